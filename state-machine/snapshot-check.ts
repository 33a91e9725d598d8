/**
 * Finds out whether a snapshot would lose data, before the log is dropped for it.
 *
 * The test is a round trip through `snapshot` and `restore`. That blocks the process, and a
 * careless `restore` changes data that the running machine uses. So the check first lists the risks
 * of a state, such as "a Date in the field `due` of `jobs`", and makes a round trip for new ones.
 */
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
import { differencesOf, splitText } from "./type-loss.ts";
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

/** What `JSON.stringify` and `String` leave of a Map or a Set. */
const DROPPED = /\{\}|\[object /;

const ADVICE = "Let `snapshot` and `restore` keep it, for example with the library devalue";

/** `contents` are those of a `collection`. Anything else that JSON changes is a `value`. */
type RiskKind = "collection" | "contents" | "value";

interface Survey {
  readonly risks: Map<string, RiskKind>;
  isWhole: boolean;
  hasHugeTable: boolean;
  shared?: string;
}

/** A part, with the names of the last two fields on its path. */
interface Named extends Part {
  readonly outer: string;
  readonly name: string;
}

/** Looks at about `values` values, breadth first, and at both ends of long lists and tables. */
function surveyOf(state: unknown, values: number, isImmutable: boolean): Survey {
  const survey: Survey = { risks: new Map(), isWhole: true, hasHugeTable: false };
  const seen = new Map<object, Part>();
  const parts: Named[] = [{ value: state, owner: null, key: null, outer: "", name: "" }];
  let left = values;
  for (const part of parts) {
    const { value } = part;
    const note = (what: string, kind: RiskKind): void =>
      void survey.risks.set(`${what} ${part.outer}.${part.name}`, kind);
    const type = typeBeyondJson(value);
    if (type !== null) note(type, isCollection(value) ? "collection" : "value");
    if (isCollection(value)) note(value.size > 0 ? "entries" : "no entries", "contents");
    if (!isObject(value)) continue;
    const first = seen.get(value);
    if (first !== undefined && !isImmutable && isChangeable(value)) {
      note("shared", "value");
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
      const outer = part.name === "*" ? part.outer : part.name;
      parts.push({ value: inner, owner: part, key, outer, name });
    }
  }
  return survey;
}

/** Runs `work`, which calls `restore`, and undoes what that does to the machine's own data. */
export type Undoing = <A>(work: () => A) => A;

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

  /** `restore` has just made `state` of so many characters, so it can make these types. */
  restored(state: S, chars: number): void {
    const { risks, isWhole } = this.#survey(this.#innerState(state), SMALL);
    this.isSmall = isWhole && chars <= SMALL.chars;
    for (const [risk, kind] of risks) {
      if (kind === "collection" || (kind === "value" && !this.isSmall)) this.#known.add(risk);
    }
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
    const fresh = isDefault ? [] : [...risks].filter(([risk]) => !this.#known.has(risk));
    const isSuspect = this.#loss !== undefined;
    const isRisky = fresh.length > 0 && (this.isSmall || this.#largeTrips < LARGE_TRIPS);
    const isTrial = occasion === "start" || (occasion === "trial" && isWhole);
    if (!isSuspect && !isRisky && !isTrial) return;

    const text = textWithin(limits.chars, snapshotParts(machine, state));
    this.isSmall &&= text !== null && text.length <= SMALL.chars;
    if (text !== null && !isDefault) {
      const needsRestore =
        isSuspect ||
        [restoreJson, JSON.parse].includes(machine.restore) ||
        fresh.some(([, kind]) => kind !== "contents" || DROPPED.test(text)) ||
        (occasion === "start" && isObject(state) && text !== jsonOf(state));
      if (needsRestore) this.#loss = this.#undoing(() => this.#lossIn(state, text));
    }
    if (this.#loss !== undefined) throw new TypeError(this.#loss);
    if (!this.isSmall) this.#largeTrips++;
    if (text === null) return;
    if (this.#known.size > MAX_KNOWN_RISKS) this.#known.clear();
    for (const [risk] of fresh) this.#known.add(risk);
  }

  #lossIn(state: unknown, text: string): string | undefined {
    let restored: unknown;
    try {
      restored = this.#restore(text);
    } catch (error) {
      return `\`restore\` cannot read what \`snapshot\` writes: ${error}`;
    }
    const { lostType, emptied, split } = differencesOf(state, restored);
    const isSuspect = emptied !== undefined && DROPPED.test(text);
    const loss = lostType ?? (isSuspect ? this.#droppedEntries(state, restored) : undefined);
    if (this.#isOnlyParsed(state, text, restored))
      return "`restore` only parses JSON, which does not undo this `snapshot`. Give one that does";
    if (loss !== undefined) return `\`snapshot\` and \`restore\` lose data: ${loss}. ${ADVICE}`;
    if (this.#machine.isImmutable !== true) this.split ??= split;
    return undefined;
  }

  /** The state is not used, so no field of the machine may go on pointing into it. */
  #restore(text: string): unknown {
    const own = convertedFrom.get(this.#machine) ?? this.#machine;
    const fields = Object.getOwnPropertyDescriptors(own);
    try {
      const state = this.#machine.restore(text);
      if (state === undefined || silenceIfPromise(state)) throw new TypeError("it gives no state");
      return state;
    } finally {
      Object.defineProperties(own, fields);
    }
  }

  /** Tells a Map that JSON has dropped from a cache: only the first is read from the text. */
  #droppedEntries(state: unknown, restored: unknown): string | undefined {
    const withEntries = (_: string, part: unknown): unknown =>
      isCollection(part) ? Object.fromEntries(part.entries()) : part;
    try {
      return differencesOf(this.#restore(JSON.stringify(state, withEntries)), restored).emptied;
    } catch {
      return undefined;
    }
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
