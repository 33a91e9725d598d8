/**
 * Finds out whether a snapshot would lose data, before the log is dropped for it.
 *
 * The test is a round trip through `snapshot` and `restore`. That blocks the process, and a
 * careless `restore` changes data that the running machine uses. So the check first lists the risks
 * of a state, such as "a Date in the field `due` of `jobs`", and makes a round trip for new ones.
 */

import { undoerOf } from "./in-place-changes.ts";
import { jsonSnapshot, restoreJson } from "./json-snapshot.ts";
import { snapshotParts } from "./snapshot-parts.ts";
import type { StateMachine } from "./state-machine.ts";
import {
  entriesIn,
  isChangeable,
  isCollection,
  isObject,
  type Part,
  typeBeyondJson,
} from "./state-parts.ts";
import { type Differences, differencesOf, placeOf, splitText } from "./type-loss.ts";
import { silenceIfPromise } from "./unhandled-rejection.ts";
import { convertedFrom, innerMachines } from "./wrapped-initial.ts";

/** How many values of a state are listed, and the longest text that is restored. */
interface Limits {
  readonly values: number;
  readonly chars: number;
}

const SMALL: Limits = { values: 20_000, chars: 1 << 18 };
/** Between commands, and for a machine that makes its snapshots in parts to avoid pauses. */
const SHORT_PAUSE: Limits = { values: SMALL.values, chars: 1 << 22 };
/** For a snapshot in one piece, which blocks the process anyway. */
const LONG_PAUSE: Limits = { values: 500_000, chars: 1 << 24 };
/** How many round trips of a large state may find nothing. Ids as keys can look like new risks. */
const LARGE_TRIPS = 4;
const MAX_KNOWN_RISKS = 50_000;
/** An object with more fields is a table, whose keys are ids. */
const MAX_FIELDS = 32;
/** Node cannot list more keys of one object without a long pause. */
const MAX_KEYS = 100_000;

/** How much of its path names a risk. */
const MAX_PATH = 100;
/** How many empty Maps and Sets of one state are told from caches. */
const MAX_EMPTIED = 8;

/** What `String` leaves of an object. */
const DROPPED = "[object ";

const EMPTY_FIELD = /"([^"]*)": ?\{\}/g;

const ADVICE = "Let `snapshot` and `restore` keep it, for example with the library devalue";

interface Survey {
  readonly risks: Set<string>;
  isWhole: boolean;
  hasHugeTable: boolean;
  shared?: string;
}

/** A part, with a path that has `*` for positions and ids. */
interface Named extends Part {
  readonly path: string;
}

/** Looks at about `values` values, breadth first, and at both ends of long lists and tables. */
function surveyOf(state: unknown, values: number, isImmutable: boolean): Survey {
  const survey: Survey = { risks: new Set(), isWhole: true, hasHugeTable: false };
  const seen = new Map<object, Part>();
  const parts: Named[] = [{ value: state, owner: null, key: null, path: "" }];
  let left = values;
  for (const part of parts) {
    const { value } = part;
    const type = typeBeyondJson(value);
    const isEmpty = isCollection(value) && value.size === 0;
    if (type !== null) survey.risks.add(`${type}${isEmpty ? " without entries" : ""} ${part.path}`);
    if (!isObject(value)) continue;
    const first = seen.get(value);
    if (first !== undefined && !isImmutable && isChangeable(value)) {
      survey.risks.add(`shared ${part.path}`);
      survey.shared ??= splitText(first, part);
    }
    if (first !== undefined) continue;
    seen.set(value, part);
    const { entries, size } = entriesIn(value, Math.ceil(left / 4));
    const hasFields = !Array.isArray(value) && !isCollection(value);
    left -= entries.length;
    survey.isWhole &&= entries.length === size;
    survey.hasHugeTable ||= hasFields && size > MAX_KEYS;
    // The latest entries are the likeliest to have something new.
    for (const [key, inner] of size > MAX_FIELDS ? entries.toReversed() : entries) {
      if (!isObject(inner) && typeBeyondJson(inner) === null) continue;
      const name = hasFields && size <= MAX_FIELDS ? (key as string) : "*";
      parts.push({ value: inner, owner: part, key, path: `${part.path}.${name}`.slice(-MAX_PATH) });
    }
  }
  return survey;
}

/** Runs `work`, which calls `restore`, and undoes what that does to the machine's own data. */
export type Undoing = <A>(work: () => A) => A;

interface RoundTrip extends Differences {
  readonly restored: unknown;
}

/** For one machine. Its methods throw if the state has no snapshot, or only one that loses data. */
export class SnapshotCheck<S> {
  /** Two paths to one object, of which a snapshot makes two. */
  split: string | undefined;
  /** Whether the last state was small enough for `tryOut` to be cheap. */
  isSmall = true;
  /** The machine inside `withSessions`, whose own part needs no check. */
  readonly #machine: StateMachine<unknown, unknown>;
  readonly #innerState: (state: S) => unknown;
  readonly #undoing: Undoing;
  /** The risks that have survived a round trip. */
  readonly #known = new Set<string>();
  #loss: string | undefined;
  #largeTrips = 0;
  #hasHugeTable = false;

  constructor(machine: StateMachine<S, unknown>, undoing: Undoing) {
    const inner = innerMachines.get(machine.initial as object);
    this.#machine = inner ?? (machine as StateMachine<unknown, unknown>);
    this.#innerState = (state) => (inner ? (state as { machine: unknown }).machine : state);
    this.#undoing = undoing;
  }

  /** `restore` has just made `state` of so many characters. For a large one, that is the test. */
  restored(state: S, chars: number): void {
    const { risks, isWhole } = this.#survey(this.#innerState(state), SMALL);
    this.isSmall = isWhole && chars <= SMALL.chars;
    if (!this.isSmall) for (const risk of risks) this.#known.add(risk);
  }

  /** Makes a snapshot only to test it. */
  tryOut(state: S, isInitial: boolean): void {
    this.#check(this.#innerState(state), SHORT_PAUSE, isInitial ? "start" : "trial");
  }

  /** Call it before a snapshot is stored. */
  approve(state: S): void {
    const { snapshot, snapshotParts } = this.#machine;
    const isInParts = snapshotParts !== undefined || snapshot === jsonSnapshot;
    if (isInParts && this.#hasHugeTable && this.#loss === undefined) return;
    this.#check(this.#innerState(state), isInParts ? SHORT_PAUSE : LONG_PAUSE, "snapshot");
  }

  /** A round trip at any cost, for a machine that no server runs. */
  approveWhole(state: S): void {
    const inner = this.#innerState(state);
    const text = textWithin(Number.POSITIVE_INFINITY, snapshotParts(this.#machine, inner));
    const loss = text === null ? undefined : this.#lossIn(inner, text);
    if (loss !== undefined) throw new TypeError(loss);
  }

  #survey(state: unknown, { values }: Limits): Survey {
    const survey = surveyOf(state, values, this.#machine.isImmutable === true);
    this.#hasHugeTable = survey.hasHugeTable;
    return survey;
  }

  #check(state: unknown, limits: Limits, occasion: "start" | "trial" | "snapshot"): void {
    const machine = this.#machine;
    const { risks, isWhole, shared } = this.#survey(state, limits);
    this.isSmall &&= isWhole;
    // The default snapshot throws at all that it cannot keep, but for a shared object.
    const isDefault = machine.snapshot === jsonSnapshot && machine.restore === restoreJson;
    if (isDefault) this.split ??= shared;
    const fresh = isDefault ? [] : [...risks].filter((risk) => !this.#known.has(risk));
    const isSuspect = this.#loss !== undefined;
    const isRisky = fresh.length > 0 && (this.isSmall || this.#largeTrips < LARGE_TRIPS);
    const isTrial = occasion === "start" || (occasion === "trial" && isWhole);
    if (!isSuspect && !isRisky && !isTrial) return;

    const text = textWithin(limits.chars, snapshotParts(machine, state));
    this.isSmall &&= text !== null && text.length <= SMALL.chars;
    if (text !== null && !isDefault) {
      if (!this.#known.has(DROPPED) && text.includes(DROPPED)) fresh.push(DROPPED);
      const needsRestore =
        isSuspect ||
        [restoreJson, JSON.parse].includes(machine.restore) ||
        fresh.length > 0 ||
        (occasion === "start" && isObject(state));
      if (needsRestore) this.#loss = this.#undoing(() => this.#lossIn(state, text));
    }
    if (this.#loss !== undefined) throw new TypeError(this.#loss);
    if (!this.isSmall) this.#largeTrips++;
    if (text === null) return;
    if (this.#known.size > MAX_KNOWN_RISKS) this.#known.clear();
    for (const risk of fresh) this.#known.add(risk);
  }

  #lossIn(state: unknown, text: string): string | undefined {
    let trip: RoundTrip;
    try {
      trip = this.#roundTrip(state, text);
    } catch (error) {
      return `\`restore\` cannot read what \`snapshot\` writes: ${error}`;
    }
    const { restored, lostType, emptied, split } = trip;
    if (this.#isOnlyParsed(state, text, restored))
      return "`restore` only parses JSON, which does not undo this `snapshot`. Give one that does";
    const dropped = emptied.slice(0, MAX_EMPTIED).find((it) => this.#isDropped(state, text, it));
    const loss =
      lostType ?? (dropped && `${typeBeyondJson(dropped.value)}${placeOf(dropped)} is empty now`);
    if (loss !== undefined) return `\`snapshot\` and \`restore\` lose data: ${loss}. ${ADVICE}`;
    if (this.#machine.isImmutable !== true) this.split ??= split;
    return undefined;
  }

  #roundTrip(state: unknown, text: string): RoundTrip {
    const undo = undoerOf(state, convertedFrom.get(this.#machine) ?? this.#machine);
    let restored: unknown;
    let changed: ReadonlyMap<unknown, object>;
    try {
      restored = this.#machine.restore(text);
    } finally {
      changed = undo();
    }
    if (restored === undefined || silenceIfPromise(restored))
      throw new TypeError("it gives no state");
    if (isObject(state) && typeof restored !== "object")
      throw new TypeError(`it gives a ${typeof restored} for an object`);
    return { restored, ...differencesOf(state, restored, changed) };
  }

  /** Tells a Map that JSON has written as `{}` from a cache: `restore` reads only the first. */
  #isDropped(state: unknown, text: string, { value, key, owner }: Part): boolean {
    if (owner === null) return true;
    const collection = value as Map<unknown, unknown> | Set<unknown>;
    const filled = (entries: () => unknown): string =>
      text.replace(EMPTY_FIELD, (field, name) =>
        name === key ? `"${name}":${JSON.stringify(entries())}` : field,
      );
    const first = [...collection.entries()].slice(0, 1);
    const forms = [
      () => Object.fromEntries(first),
      () => (value instanceof Map ? first : first[0]),
    ];
    return forms.some((entries) => {
      try {
        const probe = filled(entries);
        return (
          probe !== text && this.#roundTrip(state, probe).emptied.every((it) => it.value !== value)
        );
      } catch {
        return false;
      }
    });
  }

  /** Whether the state has come back in the wrapping of its snapshot, such as `{ json, meta }`. */
  #isOnlyParsed(state: unknown, text: string, restored: unknown): boolean {
    if (text === jsonOf(state) || text.replace(/\s/g, "") !== jsonOf(restored)?.replace(/\s/g, ""))
      return false;
    try {
      // A text with the time in it is never the same twice.
      return this.#machine.snapshot(restored) !== text && this.#machine.snapshot(state) === text;
    } catch {
      return true;
    }
  }
}

function jsonOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return undefined;
  }
}

/** Null if it is too long. Throws if it is no text that can be stored. */
function textWithin(chars: number, parts: Iterable<string>): string | null {
  let text = "";
  let left = chars;
  for (const part of parts) {
    silenceIfPromise(part);
    if (typeof part !== "string") throw new TypeError(`expected a text, got ${typeof part}`);
    left -= Math.max(1, part.length);
    if (left < 0) return null;
    text += part;
  }
  if (text.isWellFormed()) return text;
  throw new Error("the snapshot has a lone surrogate: escape it, as JSON does");
}
