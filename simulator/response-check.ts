/**
 * Finds a response that a later command changes before its caller looks. A server copies data,
 * but no function and no instance of a class, and nothing of a machine that declares `isImmutable`.
 */
import { inspect, types } from "node:util";
import { copyOfResponse } from "../shell/machine/apply-entry.ts";
import type { StateMachine } from "../state-machine/index.ts";
import { callPure } from "../state-machine/purity.ts";
import { versionOf, versionsUpTo } from "../state-machine/version.ts";
import type { Finding } from "./agreement.ts";
import { diffExcerpts, quoted } from "./format.ts";
import { stepsInPlace } from "./in-place.ts";

const ADVICE =
  "Respond with plain data or a new object. A server cannot copy an instance of a class, " +
  "a function or a getter, and copies nothing under `isImmutable`";

/** Without arguments, calls and assignments: `() => lock.token`, or `n() { return this.#n; }`. */
const ONLY_READS = /^(?!async)[\w\s]*\(\)\s*(=>|(=>\s*)?\{\s*return\b)[\w\s$#.?[\]"']+;?\s*\}?$/;
/** A getter may return a new object with the same getter, and so on without end. */
const NESTED_CALLS = 2;

interface Answered {
  readonly command: string;
  readonly response: unknown;
  readonly text: string;
}

/** Looks at each response again after the next command, and after the last. */
export function checkResponses<S, R>(
  machine: StateMachine<S, R>,
  commands: readonly string[],
): Finding | null {
  for (const version of versionsUpTo(versionOf(machine))) {
    const answered: Answered[] = [];
    for (const { command, response: given } of stepsInPlace(machine, commands, version)) {
      const finding = firstChange(answered.slice(-1));
      if (finding !== null) return finding;
      const response = machine.isImmutable === true ? given : copyOfResponse(given);
      // A getter may fill a cache at the first look, or give something else at each.
      appearanceOf(response);
      const text = appearanceOf(response);
      if (text === appearanceOf(response)) answered.push({ command, response, text });
    }
    const finding = firstChange(answered);
    if (finding !== null) return finding;
  }
  return null;
}

function firstChange(answered: readonly Answered[]): Finding | null {
  const changed = answered.find(({ response, text }) => appearanceOf(response) !== text);
  if (changed === undefined) return null;
  const [was, is] = diffExcerpts(changed.text, appearanceOf(changed.response));
  const what = `a later command changes the response to ${quoted(changed.command)}. ${ADVICE}`;
  return { rule: "Your State Machine", what, details: [`was: ${was}`, `is:  ${is}`] };
}

/** What a caller can see of `value`. Private fields show only through getters and methods. */
function appearanceOf(value: unknown, calls = NESTED_CALLS, seen = new Set<unknown>()): string {
  const resultOf = (read: () => unknown): string => {
    if (calls === 0) return "...";
    try {
      const result = callPure(() => read.call(value), Error);
      return appearanceOf(result, calls - 1, seen);
    } catch {
      return "throws";
    }
  };
  if (isReader(value)) return resultOf(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (types.isDate(value) || types.isAnyArrayBuffer(value) || ArrayBuffer.isView(value))
    return inspect(value, { maxArrayLength: null, customInspect: false });
  // `inspect` shows the items without using them up.
  if (types.isMapIterator(value) || types.isSetIterator(value))
    return inspect(value, { maxArrayLength: null, depth: null, customInspect: false });
  if (seen.has(value)) return "...";
  seen.add(value);
  const items = types.isMap(value) || types.isSet(value) ? [...value] : [];
  const parts = items.map((it) => appearanceOf(it, calls, seen));
  for (let owner = value; owner !== null; owner = Object.getPrototypeOf(owner)) {
    if (owner === Object.prototype || owner === Array.prototype) break;
    for (const [name, field] of Object.entries(Object.getOwnPropertyDescriptors(owner))) {
      const read = name === "toJSON" || isReader(field.value) ? field.value : field.get;
      if (read !== undefined) parts.push(`${name}: ${resultOf(read)}`);
      else if (owner === value) parts.push(`${name}: ${appearanceOf(field.value, calls, seen)}`);
    }
  }
  return `{ ${parts.join(", ")} }`;
}

/** Any other function may have effects, so it is not called. */
function isReader(value: unknown): value is () => unknown {
  return typeof value === "function" && ONLY_READS.test(String(value));
}
