/** Simulations of a machine in any form, as simulations of one in memory with text commands. */

import type { Model } from "../linearizability/index.ts";
import { unlessThrows } from "../shell/base/error-message.ts";
import {
  type CommandCodec,
  isEncoding,
  type TextMachine,
  textMachineOf,
} from "../state-machine/command-codec.ts";
import { withDefaultSnapshot } from "../state-machine/default-snapshot.ts";
import type { StateMachine } from "../state-machine/index.ts";
import { isStoredMachine } from "../state-machine/stored-machine.ts";
import { withAddedFields } from "./added-fields.ts";
import { databaseOf, inMemory } from "./database-machine.ts";
import { shown } from "./format.ts";
import { TwoShapes } from "./plan.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

type AnyModel<I, R> = Model<unknown, I, R>;
export type Encoder = (command: unknown) => string | TwoShapes;

/** No smaller form of a new kind of command fits the old schema, so the search needs an end. */
const MAX_OLD_CALLS = 64;

/** The machine as a server runs it. What is no machine stays, to be refused later. */
export function textFormOf<S, R>(given: unknown): TextMachine<S, R> {
  if (isEncoding(given)) return textMachineOf<S, R>(given);
  return { machine: withDefaultSnapshot(given as StateMachine<S, R>), codec: null };
}

function simulatedFormOf<S, R>(given: unknown): TextMachine<S, R> {
  const { machine, codec } = textFormOf<S, R>(given);
  return { machine: isStoredMachine(given) ? (inMemory(given) as typeof machine) : machine, codec };
}

/** Between the user's machine and the simulated one. */
export interface Translation {
  /** The text of a command of the user's. What is no command stays, to be refused later. */
  readonly textOf: Encoder;
  /** A simulated state as the user's code knows it. */
  readonly viewOf: (state: unknown) => unknown;
  /** False while `upgradeFrom` has a schema that has accepted none of the commands. */
  readonly fitsOldSchema: () => boolean;
}

/** The system with text commands. */
export function systemOf<S, R>(
  given: unknown,
  options: object,
): Translation & { readonly system: SystemUnderTest<S, R> } {
  const { upgradeFrom, model, invariant } = options as {
    upgradeFrom?: unknown;
    model?: AnyModel<unknown, R>;
    invariant?: unknown;
  };
  const { machine, codec } = simulatedFormOf<S, R>(given);
  if (upgradeFrom !== undefined && isSameCode(Object(upgradeFrom), Object(given))) {
    const cure = "Keep the source of the release that runs today, and pass its machine";
    throw new RangeError(`upgradeFrom: it is the new machine, so no upgrade is tested. ${cure}`);
  }
  if (invariant === undefined && Object.hasOwn(Object(given), "invariant")) {
    throw new RangeError("invariant: it belongs in the options, beside `commands`");
  }
  const system = {
    ...options,
    machine,
    ...(upgradeFrom !== undefined &&
      withAddedFields({ machine, upgradeFrom: simulatedFormOf(upgradeFrom).machine })),
    ...(isStoredMachine(given) &&
      typeof invariant === "function" && {
        invariant: (state: S, before: S) =>
          invariant(databaseOf(given, state), databaseOf(given, before)),
      }),
    ...(codec && typeof model?.step === "function" && { model: overText(model, codec) }),
  };
  const viewOf = (state: unknown): unknown =>
    isStoredMachine(given) ? databaseOf(given, state) : state;
  // What `typedMachine` has made takes texts, but can encode too.
  const old = isEncoding(upgradeFrom) ? textMachineOf(upgradeFrom).codec : Object(upgradeFrom);
  const hasOldSchema = typeof old.encode === "function" && !codec?.isBytes;
  let fits = !hasOldSchema;
  const oldTextOf = (command: unknown): string | undefined => {
    const text = unlessThrows(() => old.encode(command));
    fits ||= text !== undefined;
    return text;
  };
  const textOf: Encoder = hasOldSchema
    ? inTwoShapes(codec, oldTextOf)
    : (command) => (codec ? encoded(command, codec) : (command as string));
  return { system, textOf, viewOf, fitsOldSchema: () => fits };
}

/** Two instances of a class may differ in private fields. */
function isSameCode(one: Record<string, unknown>, other: Record<string, unknown>): boolean {
  if (one.constructor !== Object || other.constructor !== Object) return one === other;
  return Object.keys({ ...one, ...other }).every((name) => one[name] === other[name]);
}

function inTwoShapes(
  codec: CommandCodec | null,
  oldTextOf: (command: unknown) => string | undefined,
): Encoder {
  return (command) => {
    // A log still holds the commands that only the old schema accepts.
    if (codec && unlessThrows(() => codec.encode(command)) === undefined)
      return oldTextOf(command) ?? encoded(command, codec);
    const text = codec ? encoded(command, codec) : (command as string);
    for (const call of oldCalls(codec ? command : unlessThrows(() => JSON.parse(text)))) {
      const oldShape = oldTextOf(call);
      if (oldShape === text) break;
      if (typeof oldShape === "string") return new TwoShapes(text, oldShape);
    }
    return text;
  };
}

/** How a caller of the old release may have put `command`. A strict schema refuses a new field. */
function* oldCalls(command: unknown): Generator<unknown> {
  const calls = new Map<string, unknown>(command === undefined ? [] : [[shown(command), command]]);
  for (const call of calls.values()) {
    yield call;
    for (const smaller of withOneFieldLess(call)) {
      if (calls.size >= MAX_OLD_CALLS) break;
      calls.set(shown(smaller), smaller);
    }
  }
}

function* withOneFieldLess(value: unknown): Generator<unknown> {
  if (typeof value !== "object" || value === null) return;
  const fields = Object.entries(value);
  const isList = Array.isArray(value);
  if (!isList) for (const at of fields.keys()) yield Object.fromEntries(fields.toSpliced(at, 1));
  for (const [name, part] of fields) {
    for (const smaller of withOneFieldLess(part))
      yield Object.assign(isList ? [] : {}, value, { [name]: smaller });
  }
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
export function commandTexts(commands: unknown, { textOf, viewOf }: Translation): unknown {
  if (Array.isArray(commands)) return commands.map((it) => textOf(it));
  if (typeof commands !== "function") return commands;
  return (random: unknown, now: number, state: unknown) =>
    textOf(commands(random, now, viewOf(state)));
}
