/** Simulations of a typed machine or one of bytes, as simulations with text commands. */
import type { Model } from "../linearizability/index.ts";
import { type CommandCodec, textMachineOf } from "../state-machine/command-codec.ts";
import { isOfEffect3 } from "../state-machine/effect-3.ts";
import type { StateMachine } from "../state-machine/index.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

type AnyModel<I, R> = Model<unknown, I, R>;

/** A machine of text commands may have a member `command` for its own purposes. */
function isEncoding(machine: unknown): machine is object {
  const { command } = Object(machine) as { readonly command?: unknown };
  return command === "bytes" || "~standard" in Object(command) || isOfEffect3(command);
}

/** The system with text commands, and the text of a command of the user's. */
export function systemOf<S, R>(
  given: unknown,
  options: object,
): { readonly system: SystemUnderTest<S, R>; readonly textOf: ((it: unknown) => string) | null } {
  const { upgradeFrom, model } = options as { upgradeFrom?: unknown; model?: AnyModel<unknown, R> };
  const { machine, codec } = isEncoding(given)
    ? textMachineOf<S, R>(given)
    : { machine: given as StateMachine<S, R>, codec: null };
  const system = {
    ...options,
    machine,
    ...(isEncoding(upgradeFrom) && { upgradeFrom: textMachineOf(upgradeFrom).machine }),
    ...(codec && typeof model?.step === "function" && { model: overText(model, codec) }),
  };
  return { system, textOf: codec && ((command) => encoded(command, codec)) };
}

function encoded(command: unknown, { encode }: CommandCodec): string {
  try {
    return encode(command);
  } catch (error) {
    throw new RangeError(`commands: a server would refuse one: ${(error as Error).message}`);
  }
}

/** Without `lookahead` and `stateAfter`, which only make the search faster. */
function overText<R>(model: AnyModel<unknown, R>, { decode }: CommandCodec): AnyModel<string, R> {
  const { name, initial, equal, hash } = model;
  return {
    ...{ name, initial, ...(equal && { equal }), ...(hash && { hash }) },
    step: (state, text, output) => model.step(state, decode(text), output),
    partition: (text) => model.partition?.(decode(text)),
    isReadOnly: (text, output) => model.isReadOnly?.(decode(text), output) ?? false,
  };
}

/** `commands` of `simulate` as texts. What is invalid stays, to be refused later. */
export function commandTexts(commands: unknown, textOf: (it: unknown) => string): unknown {
  if (Array.isArray(commands)) return commands.map(textOf);
  if (typeof commands !== "function") return commands;
  return (random: () => number, now: number): string => textOf(commands(random, now));
}
