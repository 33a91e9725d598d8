/**
 * A user's invariants and goals. They travel with the kernel under test, so each check, replay and
 * random run that takes a kernel can evaluate them.
 */

import { BlindReads } from "../../../lib/reads/blind-reads.ts";
import { messageOf } from "../../../lib/text/error-message.ts";
import {
  always,
  type CommittedHistory,
  FAIR_PROGRESS,
  type Fail,
  type Invariant,
  type Part,
  PROGRESS,
  type Reachable,
  type Reason,
  situations,
} from "../../../spec/index.ts";
import {
  describeValue,
  frozen,
  IMPURE,
  isWriteToFrozen,
  ProtocolError,
} from "../../protocol/plain-data.ts";
import { CONFORMANCE, KERNEL_INVARIANTS } from "./evaluate.ts";
import { carrying, type Kernel, type OwnProperty } from "./kernel.ts";

/** A user's property is wrong in itself, whatever the kernel does. */
export class PropertyError extends ProtocolError {}

/** The function of a property, with the arguments of any view. */
export type Predicate<T = boolean> = (first: object, second?: object) => T;

const VIEWS: readonly Invariant["over"][] = [
  "server",
  "cluster",
  "step",
  "restart",
  "pair",
  "history",
  "server-history",
  "quorum-history",
];

/** A trace has the name on a line of its own, where `#` would begin a comment. */
const NAME = /^[^\s#\p{C}]+( [^\s#\p{C}]+)*$/u;

const PARAMETERS: Partial<Record<Invariant["over"], readonly string[]>> = {
  cluster: ["servers"],
  pair: ["one", "other"],
  "server-history": ["server", "history"],
  "quorum-history": ["server", "history"],
};

/** The kernel's optional fields. A check whose bounds leave their feature out never sees them. */
export const OPTIONAL_FIELDS: readonly string[] = [
  "atLeast",
  "blocksCandidate",
  "force",
  "isUnreachable",
  "leasePromise",
  "minimumElectionTimeout",
  "pairReads",
  "removedAt",
  "roundEnd",
  "silent",
];

export const CHANGES_ITS_ARGUMENTS = "it changes its arguments. Work on a copy, as `toSorted` does";

/**
 * `kernel` with your own invariants and goals, for `check`, `replay` and `kernelProperty`. The
 * result of each property must depend only on the data in its arguments.
 * @throws TypeError for a value that neither `invariant` nor `reachable` has made, and for a name
 * that another property has.
 * @example
 * ```ts
 * import { check, realKernel, withProperties } from "quorate/model-checker";
 * import { reachable } from "quorate/spec";
 *
 * const leads = reachable("server", "n2 Leads", "The server n2 leads.", ({ id, state }) => {
 *   return id === "n2" && state?.role.kind === "leader";
 * });
 * const bounds = { terms: 1, proposals: 0, crashes: 0, messages: 2, loss: true, preVote: false };
 * const { runs } = await check({ bounds, kernel: withProperties(realKernel, [leads]) });
 * console.log(runs?.[0]?.schedule[0]); // timeout n2
 * ```
 */
export function withProperties(
  kernel: Kernel,
  properties: readonly (Invariant | Reachable)[],
): Kernel {
  if (typeof kernel?.step !== "function" || !Array.isArray(properties)) {
    throw new TypeError("expected a kernel and a list: withProperties(realKernel, [property])");
  }
  const own = [...(kernel.own ?? [])];
  for (const property of properties) {
    const error = validateProperty(property, own);
    if (error !== null) throw new TypeError(error);
    own.push(guarded(property));
  }
  return carrying(kernel, own);
}

/**
 * `kernel`, and a function that names those of its properties that were not called so far. Such a
 * property has held only because it has seen nothing. So has one that reads a field which no view
 * has: `refuseBlind` throws a `PropertyError` if one of `names` did.
 */
export function notingCalls(kernel: Kernel): {
  readonly kernel: Kernel;
  readonly unevaluated: () => readonly string[];
  readonly blind: (names: readonly string[]) => readonly string[];
  readonly refuseBlind: (names: readonly string[]) => void;
} {
  const uncalled = new Set(kernel.own?.map(({ name }) => name));
  const readsOf = new Map<string, BlindReads>();
  const own = (kernel.own ?? []).map((property) => {
    const reads = new BlindReads({
      title: `the property "${property.name}"`,
      call: property.unguarded as (...values: readonly unknown[]) => unknown,
      parameters: PARAMETERS[property.over] ?? [property.over],
      mayReadNothing: true,
      judge: (field) => (OPTIONAL_FIELDS.includes(field) ? "optional" : null),
    });
    readsOf.set(property.name, reads);
    const holds: Predicate = (first, second) => {
      uncalled.delete(property.name);
      const result = (property.holds as Predicate)(first, second);
      reads.offer([first, second]);
      return result;
    };
    return { ...property, holds } as OwnProperty;
  });
  const blind = (names: readonly string[]): readonly string[] =>
    names.flatMap((name) => readsOf.get(name)?.gaps ?? []);
  const refuseBlind = (names: readonly string[]): void => {
    const gaps = blind(names);
    if (gaps.length > 0) throw new PropertyError(gaps.join("; and "));
  };
  return { kernel: carrying(kernel, own), unevaluated: () => [...uncalled], blind, refuseBlind };
}

function validateProperty(property: unknown, others: readonly OwnProperty[]): string | null {
  const { name, over, rule, holds, why, reached } = Object(property) as Record<string, unknown>;
  const isInvariant = typeof holds === "function" && typeof why === "function";
  if (typeof name !== "string" || typeof rule !== "string" || (!isInvariant && !reached)) {
    const form = "(view, name, rule, predicate)";
    const found = typeof name === "string" ? `"${name}"` : "a value";
    return `${found} is no property: make one with invariant${form} or reachable${form}`;
  }
  if (!NAME.test(name))
    return `the name ${JSON.stringify(name)} must be words on a line, without #`;
  if (!isInvariant && typeof reached !== "function") return `"${name}" needs a function`;
  const views = VIEWS.filter((it) => isInvariant || it !== "quorum-history");
  if (!views.some((it) => it === over)) {
    return `"${name}" has the view ${JSON.stringify(over)}: expected one of ${views.join(", ")}`;
  }
  const names = [...always, ...situations, ...others].map((it) => it.name);
  const isTaken = [...names, KERNEL_INVARIANTS, CONFORMANCE, PROGRESS, FAIR_PROGRESS].includes(
    name,
  );
  return isTaken ? `another property has the name "${name}" already` : null;
}

/** The property as an invariant. Its functions throw `PropertyError` if the user's is faulty. */
function guarded(property: Invariant | Reachable): OwnProperty {
  const { over, name, rule } = property;
  const isGoal = !("holds" in property);
  const test = isGoal ? (property.reached as Predicate) : strictly(property.holds as Predicate);
  const fail = (why: string, cause?: unknown): never => {
    throw new PropertyError(`the property "${name}": ${why}`, { cause });
  };
  // A search shares values between states, so a property that changed one would corrupt others.
  const call = <T>(given: Predicate<T>, first: object, second: object | undefined): T => {
    try {
      if (over === "history") return given(frozen(first), second);
      // Each call gets a list of its own, because the methods of a frozen array are slow.
      if (over === "cluster") return given((first as readonly object[]).map(frozen));
      if (over === "pair") return given(frozen(first), frozen(second));
      if (!over.endsWith("-history")) return given(frozen(first));
      // A search keeps only these two fields of the history beside a server.
      const { founding, committed } = second as CommittedHistory;
      return given(frozen(first), frozen({ founding, committed }));
    } catch (error) {
      const why = messageOf(error);
      if (error instanceof PropertyError) return fail(why);
      const isWrite = isWriteToFrozen(error);
      return fail(isWrite ? `${CHANGES_ITS_ARGUMENTS} (${why})` : `it throws: ${why}`, error);
    }
  };
  const holds: Predicate = (first, second) => {
    const result = call(test, first, second);
    // An unhandled rejection would end the process before the error below is printed.
    if (result instanceof Promise) result.catch(() => {});
    if (typeof result !== "boolean")
      fail(`expected true or false, and it returns ${describeValue(result)}`);
    return result !== isGoal;
  };
  const why: Predicate<Reason | null> = (first, second) => {
    if (holds(first, second)) return null;
    if (isGoal) return [rule.replace(/\.$/, "")];
    const reason = call(property.why as Predicate<Reason | null>, first, second) ?? fail(IMPURE);
    return reason.map(printable);
  };
  const own = isGoal ? "goal" : "invariant";
  const functions = { holds, why, unguarded: test };
  return { kind: "always", over, name, rule, own, isSought: !isGoal, ...functions } as OwnProperty;
}

/**
 * `holds` with a `fail` that notices two slips, which would make an invariant true everywhere: a
 * predicate that takes `fail` for its view, and one that calls `fail` as if it threw.
 */
function strictly(holds: Predicate): Predicate<unknown> {
  const { predicate } = holds as { predicate?: (fail: Fail, ...view: unknown[]) => unknown };
  if (predicate === undefined) return holds;
  let hasFailed = false;
  const noting: Fail = () => {
    hasFailed = true;
    return false;
  };
  const fail = new Proxy(noting, {
    get(target, key) {
      if (key === "call" || key === "apply" || key === "bind") return target[key];
      throw new PropertyError("its first parameter is `fail`, and the view comes second");
    },
  });
  return (first, second) => {
    hasFailed = false;
    const result = predicate(fail, first, second);
    if (!hasFailed || result !== true) return result;
    throw new PropertyError("it calls `fail`, and then returns true. Return the result of `fail`");
  };
}

/** A program in JavaScript may put any value into the sentence of `fail`, such as a null. */
function printable(part: Part): Part {
  if (typeof part !== "object") return part;
  if (Array.isArray(part))
    return part.map((it) => (typeof it === "string" ? it : JSON.stringify(it)));
  return part !== null && ("did" in part || "subject" in part) ? part : JSON.stringify(part);
}
