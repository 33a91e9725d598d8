/**
 * The thorough test of a snapshot: restore it, and compare the result with the state. Nothing
 * undoes the side effects of `restore`. So a running server makes a round trip only if the program
 * has asked for that with `checkSnapshots: "round-trip"`.
 */
import type { StateMachine } from "./state-machine.ts";
import { isObject, isOfPlainData, type Part, type Survey, surveyOf } from "./state-parts.ts";
import { type Differences, differencesOf, nameOf } from "./type-loss.ts";
import { silenceIfPromise } from "./unhandled-rejection.ts";

export const ADVICE: string =
  "Let `snapshot` and `restore` keep it. " +
  "`defaultSnapshot` and `defaultRestore` keep Map, Set, Date and bigint";
export const OTHER_SHAPE =
  "`restore` only parses JSON, which does not undo this `snapshot`. Give one that does";

/**
 * How many Maps and Sets that came back empty are probed by `isDropped` in one round trip. Each
 * costs up to two more calls of `restore`.
 */
const MAX_EMPTIED = 8;
const EMPTY_FIELD = /"([^"]*)": ?\{\}/g;

/**
 * Throws TypeError if `restore` loses a part of `state`, whose snapshot is `text`. Otherwise it
 * returns a description of an object that has come back as two, if there is one.
 */
export function roundTrip<S>(
  machine: StateMachine<S, unknown>,
  state: S,
  text: string,
  allowsTextDates = false,
): string | undefined {
  // This comes first, because `restore` may load the text into the very objects of `state`.
  const survey = surveyOf(state);
  const restored = restoredBy(machine, state, text);
  if (isOnlyParsed(machine, state, text, restored)) throw new TypeError(OTHER_SHAPE);
  const { lostType, emptied, split } = differencesOf(survey, restored, allowsTextDates);
  const compare = (probe: string): Differences => differencesOf(survey, machine.restore(probe));
  const dropped = emptied.slice(0, MAX_EMPTIED).find((it) => isDropped(it, survey, text, compare));
  const loss = lostType ?? (dropped && `${nameOf(dropped)} is empty now`);
  if (loss === undefined) return split;
  throw new TypeError(`\`snapshot\` and \`restore\` lose data: ${loss}. ${ADVICE}`);
}

function restoredBy<S>(machine: StateMachine<S, unknown>, state: S, text: string): S {
  try {
    const restored = machine.restore(text);
    if (restored === undefined || silenceIfPromise(restored))
      throw new TypeError("it gives no state");
    if (isObject(state) && typeof restored !== "object")
      throw new TypeError(`it gives a ${typeof restored} for an object`);
    return restored;
  } catch (error) {
    throw new TypeError(`\`restore\` cannot read what \`snapshot\` writes: ${error}`);
  }
}

/**
 * Tells a Map whose entries are lost from a cache that `restore` leaves empty on purpose. It puts
 * an entry in the place of the `{}` in the text. If `restore` reads that entry, the Map was data.
 */
function isDropped(
  { value, key, owner }: Part,
  { contents }: Survey,
  text: string,
  compare: (probe: string) => Differences,
): boolean {
  if (owner === null) return true;
  const first = contents.get(value as object)?.slice(0, 1) ?? [];
  const asList = value instanceof Map ? first : first.map(([, item]) => item);
  return [() => Object.fromEntries(first), () => asList].some((entries) => {
    try {
      const probe = withEntries(text, key, JSON.stringify(entries()));
      return probe !== text && compare(probe).emptied.every((it) => it.value !== value);
    } catch {
      return false;
    }
  });
}

/** Fills the empty fields that are named `key`. If the snapshot has none, it fills every `{}`. */
function withEntries(text: string, key: unknown, entries: string): string {
  const named = text.replace(EMPTY_FIELD, (field, name) =>
    name === key ? `"${name}":${entries}` : field,
  );
  return named === text ? text.replaceAll("{}", () => entries) : named;
}

/** Whether the state has come back in the wrapping of its snapshot, such as `{ json, meta }`. */
function isOnlyParsed<S>(
  machine: StateMachine<S, unknown>,
  state: S,
  text: string,
  restored: S,
): boolean {
  const isParsed = text.replace(/\s/g, "") === jsonOf(restored)?.replace(/\s/g, "");
  if (!isParsed || text === jsonOf(state)) return false;
  try {
    // A text with the time in it is never the same twice.
    return machine.snapshot(restored) !== text && machine.snapshot(state) === text;
  } catch {
    return true;
  }
}

function jsonOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}

/**
 * Whether `restored` cannot stand for the surveyed state at all: it is a list instead of an object,
 * for example, or has none of the state's fields.
 */
export function isOtherShape({ state, contents }: Survey, restored: unknown): boolean {
  if (!isObject(state)) return isObject(restored);
  const isPlain = isOfPlainData(Object.getPrototypeOf(state)) && !("toJSON" in state);
  if (!isPlain || (contents.get(state)?.length ?? 0) === 0) return false;
  if (!isObject(restored) || Array.isArray(state) !== Array.isArray(restored)) return true;
  const names = Array.isArray(restored) ? [] : Object.keys(restored);
  return names.length > 0 && !names.some((name) => name in state);
}
