/**
 * Run-time checks of the `StateMachine` contract. Each error names the function, and says what to
 * do instead.
 */

import { adviceOnSnapshots } from "./default-snapshot.ts";
import { callPure } from "./purity.ts";
import { snapshotParts } from "./snapshot-parts.ts";
import { innermostApply } from "./source.ts";
import { sourceLocationOf } from "./source-location.ts";
import type { Applied, StateMachine } from "./state-machine.ts";
import { surveyOf } from "./state-parts.ts";
import { NEEDS_BYTES_MACHINE } from "./stored-machine.ts";
import { textOf } from "./text-of.ts";
import { differencesOf } from "./type-loss.ts";
import { silenceIfPromise } from "./unhandled-rejection.ts";
import { versionOf } from "./version.ts";
import { convertedFrom } from "./wrapped-initial.ts";

/** Thrown by `withContractChecks`. The message says which function is wrong, and how. */
export class ContractError extends Error {}

/** Thrown if `apply` changed the state that it was given. */
export class StateChanged extends ContractError {}

const ADVICE = {
  apply: "Return { state, response } at once",
  snapshot: "Return the whole state as text, such as JSON.stringify(state)",
  snapshotParts: "Yield text",
  restore: "Return the state of the text, such as JSON.parse(text)",
} as const;

const ADVICE_FOR_INPUTS =
  "Each server would see another value. Let the client put it into the command";
const ADVICE_FOR_EFFECTS =
  "Each server would do that, and again after a restart. Let the client do it";

export const RETURN_NEW =
  "Return a new state instead, such as { ...state, n: 1 }, " +
  "or change a copy: restore(snapshot(state)) makes one";

/** Validates the shape of a machine. Returns the error, or null. */
export function validateMachine(machine: StateMachine<unknown, unknown>): string | null {
  const form = "{ initial, apply }";
  if (typeof machine !== "object" || machine === null) {
    return `the state machine is ${kindOf(machine)}. Give an object: ${form}`;
  }
  if ("command" in machine && machine.command === "bytes") return NEEDS_BYTES_MACHINE;
  for (const name of ["apply", "snapshot", "restore"] as const) {
    const found: unknown = machine[name];
    if (typeof found === "function") {
      const own = name === "apply" ? innermostApply(machine) : found;
      if (Object(own).constructor.name !== "AsyncFunction") continue;
      return `\`${name}\` is async. ${ADVICE[name]}`;
    }
    const lack = `the state machine has no function \`${name}\``;
    if ("command" in machine) return `${lack}. \`typedMachine\` makes one of yours`;
    if (name === "apply") return `${lack}. It needs ${form}`;
    return `${lack}. ${adviceOnSnapshots(convertedFrom.get(machine) ?? machine)}`;
  }
  const { initial } = machine;
  if (initial !== undefined && typeof initial !== "function" && !silenceIfPromise(initial))
    return null;
  return `\`initial\` is ${kindOf(initial)}. Give the state before the first command`;
}

/**
 * Wraps `machine` to throw `ContractError` if a function returns an invalid value, if it is impure
 * during `withPurityChecks`, or if `apply` mutates its state without `mayMutate`.
 */
export function withContractChecks<S, R>(
  machine: StateMachine<S, R>,
  mayMutate = false,
): StateMachine<S, R> {
  const snapshot = (state: S): string =>
    textFrom(
      "snapshot",
      called("snapshot", () => machine.snapshot(state)),
    );
  return {
    get initial() {
      return machine.initial;
    },
    version: versionOf(machine),
    apply: (state, command, index, version = versionOf(machine)) => {
      const before = snapshot(state);
      const applied: unknown = called("apply", () => machine.apply(state, command, index, version));
      const error = validateResult(applied) ?? validateResultShape(applied as Applied<S, R>);
      if (error !== null) throw wrong("apply", error);
      const after = snapshot(state);
      if (after === before || mayMutate) return applied as Applied<S, R>;
      const isShort = before.length + after.length < 300;
      const change = isShort ? `, from ${before} to ${after}` : "";
      const what = "`apply` changed the state that it was given";
      throw new StateChanged(`${what}${change}. ${RETURN_NEW}`);
    },
    snapshot,
    *snapshotParts(state) {
      for (const part of snapshotParts(machine, state)) yield textFrom("snapshotParts", part);
    },
    restore: (text) => {
      const state: S | undefined = called("restore", () => machine.restore(text));
      if (state === undefined || silenceIfPromise(state)) throw wrong("restore", kindOf(state));
      return state;
    },
  };
}

/** Throws ContractError if `restored` has lost types that `state` had before its snapshot. */
export function assertSameTypes(state: unknown, restored: unknown): void {
  const loss = differencesOf(surveyOf(state), restored).lostType;
  if (loss === undefined) return;
  throw new ContractError(`\`restore\` gives another kind of state than \`snapshot\` got: ${loss}`);
}

function wrong(name: keyof typeof ADVICE, returned: string): ContractError {
  return new ContractError(`\`${name}\` returned ${returned}. ${ADVICE[name]}`);
}

function called<T>(name: string, work: () => T): T {
  try {
    return callPure(work, (used) => {
      const isAction = /^(fetch|set)/.test(used);
      return new ContractError(
        `\`${name}\` uses ${used}. ${isAction ? ADVICE_FOR_EFFECTS : ADVICE_FOR_INPUTS}`,
      );
    });
  } catch (error) {
    if (error instanceof ContractError) throw error;
    const isMistake = [TypeError, ReferenceError, SyntaxError].some((it) => error instanceof it);
    const isRefusal = name === "apply" && !isMistake;
    const advice = isRefusal ? ". To refuse a command, return a response" : "";
    const thrown = error instanceof Error ? String(error) : textOf(error);
    const what = `\`${name}\` throws ${thrown}${sourceLocationOf(error)}${advice}`;
    throw new ContractError(what, { cause: error });
  }
}

/**
 * Why a server must refuse what `apply` returned, or null if it accepts it. This rule must never
 * change, or servers of different releases would disagree on whether a command has failed.
 */
export function validateResult(applied: unknown): string | null {
  const isTaken = (applied as Applied<unknown, unknown> | null | undefined)?.state !== undefined;
  return isTaken ? null : kindOf(applied);
}

/** Stricter checks of a result, for tests only. */
function validateResultShape(applied: Applied<unknown, unknown>): string | null {
  const { state, response } = applied;
  const isWhole = "response" in applied || Object.keys(applied).length === 1;
  if (!isWhole) return kindOf(applied);
  for (const [name, part] of Object.entries({ state, response })) {
    if (silenceIfPromise(part)) return `a promise as ${name}`;
  }
  return null;
}

function textFrom(name: "snapshot" | "snapshotParts", text: unknown): string {
  if (typeof text !== "string") throw wrong(name, kindOf(text));
  return text;
}

function kindOf(value: unknown): string {
  if (value === undefined || value === null) return String(value);
  if (silenceIfPromise(value)) return "a promise: it must not be async";
  if (typeof value === "string") return "text";
  if (Array.isArray(value)) return "a list";
  if (typeof value !== "object") return `a ${typeof value}`;
  const names = Object.keys(value);
  return names.length === 0 ? "an empty object" : `only { ${names.slice(0, 5).join(", ")} }`;
}
