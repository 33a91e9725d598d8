/**
 * Finds a property that passes because it reads nothing: a field that is misspelt, renamed, dropped
 * by a view or never set is `undefined` in every state. The property is called once more, on
 * stand-ins that note each such read.
 */
import { isTypoOf } from "../text/typo.ts";
import { isCollection, isSetOrMap, isWatchable, Place } from "./places.ts";
import { ALL_FIELDS, type Located, type OnMiss, WatchedCall } from "./watched-call.ts";

/** A function of the user, and what it is called with. */
export interface Watched {
  /** How a gap names it. */
  readonly title: string;
  readonly call: (...values: readonly unknown[]) => unknown;
  /** The first is what the function is about. See also `SAME_KIND`. */
  readonly parameters: readonly string[];
  /** Keys that are data, and no fields: the names of processes. */
  readonly names?: readonly string[];
  /** A first argument with the fields that may be read although no real one has them. */
  readonly sample?: unknown;
  /** Converts the offered arguments to those of `call`. */
  readonly unpack?: (values: readonly unknown[]) => readonly unknown[];
  readonly watchesAll?: boolean;
  readonly mayReadNothing?: boolean;
  /** Why a field of this name is absent, if that is known. */
  readonly judge?: (field: string) => "optional" | "dropped" | null;
}

/** A field that was read, and that no value at its place has had so far. */
interface Miss {
  readonly holder: Located;
  readonly key: string;
  /** Whether the function demands that it be absent, as `!process.error` does. */
  isDemand: boolean;
}

/** Parameters that have the fields of an earlier one. */
const SAME_KIND: Readonly<Record<string, string>> = {
  other: "one",
  previous: "state",
  before: "state",
};
/**
 * A watched call costs as much as dozens of others. So the first are all watched, and then ever
 * fewer up to the last, unless there is a gap that a later call may close.
 */
const FIRST = 100;
const GROWTH = 1.1;
const LAST = 10_000;
/** So many calls are also made with objects in the place of texts and numbers. */
const FIRST_BOXED = 8;
/** What an absent field might be if it were set: a flag, and a count or a collection. */
const SET_VALUES = [true, { length: 1, size: 1, valueOf: () => 1 }];
const FIELD_NAME = /^(?!null$|undefined$)[\p{L}_$][\p{L}\d_$]*$/u;
/** Short or numbered names differ by one letter without being misspelt, as `tx1` and `tx2` do. */
const WORD = /^\D{4,}$/;
/** Libraries ask each value for fields that it seldom has, such as `toJSON`. */
const FOREIGN_FRAME = /node_modules|\bnode:|\(<anonymous>\)/;
/** In a bundle no frame shows a library, but its own data is behind such a field. */
const PRIVATE_FIELD = "._";
/** These read on behalf of their caller. */
const LISTING_FRAME = /\.(?:keys|values|entries|from) \(<anonymous>\)/;
const FIRST_VALUE = "give the field a first value, such as null";

export class BlindReads {
  readonly #watched: Watched;
  readonly #roots = new Map<string, Place>();
  /** Null for a read by a library. */
  readonly #misses = new Map<Place, Map<string, Miss | null>>();
  #open: Miss[] = [];
  #calls = 0;
  #hasRead: boolean;
  #next = 0;
  /** The arguments whose fields are not in the places yet. */
  #unnoted: (readonly unknown[])[] = [];
  #isInDoubt = false;
  #isDone = false;

  constructor(watched: Watched) {
    this.#watched = watched;
    this.#hasRead = watched.mayReadNothing ?? false;
    const isEntry = (key: string): boolean => this.#isEntry(key);
    for (const name of watched.parameters)
      this.#roots.set(name, this.#roots.get(SAME_KIND[name] ?? "") ?? new Place(isEntry));
    this.#roots.get(watched.parameters[0] ?? "")?.note(watched.sample);
  }

  /** Takes the arguments of a real call, and watches a sample of such calls. */
  offer(values: readonly unknown[]): void {
    const calls = ++this.#calls;
    if (this.#isDone) return;
    if (calls < this.#next && !this.#isInDoubt && !this.#watched.watchesAll) {
      this.#unnoted.push(values);
      return;
    }
    this.#watch(values);
    this.#next = calls < FIRST ? 0 : calls * GROWTH;
    this.#isDone = calls >= LAST && !this.#isInDoubt && !this.#watched.watchesAll;
    if (this.#isDone) this.#unnoted = [];
  }

  #watch(values: readonly unknown[]): void {
    const args = this.#located(values);
    const missed = new Set<Miss>();
    const call = new WatchedCall(this.#noting(missed));
    const result = this.#resultOf(call, args);
    this.#hasRead ||= call.hasRead || args.some(isReadUnseen);
    if (this.#calls <= FIRST_BOXED) this.#watchBoxed(args);
    this.#unnoted.push(values);
    if (this.#open.length > 0) this.#noteFields();
    this.#open = this.#open.filter(({ holder, key }) => !holder.place.fields.has(key));
    for (const miss of this.#open)
      miss.isDemand ||= missed.has(miss) && this.#demandsAbsence(miss, args, result);
    this.#isInDoubt = this.gaps.length > 0;
  }

  /** Which fields exist matters only once a read has missed one. */
  #noteFields(): void {
    for (const values of this.#unnoted.splice(0))
      for (const { place, value } of this.#located(values)) place.note(value);
  }

  /** Sentences without a full stop, each with its cure. */
  get gaps(): readonly string[] {
    const { title, parameters } = this.#watched;
    const faults = this.#open.flatMap((it) => this.#faultOf(it) ?? []);
    if (this.#calls > 0 && !this.#hasRead && faults.length === 0)
      return [`${title} never looks into its argument: it gets (${parameters.join(", ")})`];
    return faults.map((fault) => `${title} reads ${fault}`);
  }

  #faultOf({ holder: { value, place, path }, key, isDemand }: Miss): string | null {
    const read = `${path}.${key}`;
    if (!isWatchable(value))
      return `${read}, but ${path} is a ${typeof value}, which has no fields`;
    if (key === ALL_FIELDS) {
      const cure = `a ${value.constructor.name} has none: write [...${path}.values()]`;
      return place.usedMembers.size > 0 ? null : `the fields of ${path}, but ${cure}`;
    }
    // As in `length ?? size`, which serves any collection.
    if (key === "length" && place.usedMembers.has("size")) return null;
    if (isCollection(value)) return `${read}, but no ${value.constructor.name} has such a field`;
    const verdict = this.#watched.judge?.(key);
    if (verdict === "dropped") return `${read}, which the view always drops: add it to the view`;
    if (verdict === "optional") return null;
    const meant = WORD.test(key) ? [...place.fields].find((it) => isTypoOf(key, it)) : undefined;
    const fault = `${read}, which is always undefined`;
    if (meant !== undefined) return `${fault}: write ${meant}, or ${FIRST_VALUE}`;
    if (place.wasEmpty) return null;
    if (place.hasAnywhere(key)) return `${fault}: read it in a part of ${path}, or ${FIRST_VALUE}`;
    return isDemand ? null : `${fault}: correct the name, or ${FIRST_VALUE}`;
  }

  #isEntry(key: string): boolean {
    return !FIELD_NAME.test(key) || this.#watched.names?.includes(key) === true;
  }

  #located(values: readonly unknown[]): readonly Located[] {
    const { parameters, unpack } = this.#watched;
    const own = unpack?.(values) ?? values;
    return parameters.map((path, i) => {
      return { value: own[i], place: this.#roots.get(path) as Place, path };
    });
  }

  /** Adds each open miss to `missed`. */
  #noting(missed: Set<Miss>): OnMiss {
    return (holder, key, trap) => {
      const { value, place } = holder;
      if (place.fields.has(key) || (this.#isEntry(key) && !isSetOrMap(value))) return;
      // A getter of a class may have a value at other times, which no place notes.
      if (key in Object(Object.getPrototypeOf(value))) return;
      const known = this.#misses.get(place) ?? new Map<string, Miss | null>();
      this.#misses.set(place, known);
      if (!known.has(key)) {
        const isForeign = holder.path.includes(PRIVATE_FIELD) || isCalledByLibrary(trap);
        const miss = isForeign ? null : { holder, key, isDemand: false };
        known.set(key, miss);
        if (miss !== null) this.#open.push(miss);
      }
      const miss = known.get(key);
      if (miss) missed.add(miss);
    };
  }

  /** `(name, process) => process.x` reads a text. A box can change the course of a call, though. */
  #watchBoxed(args: readonly Located[]): void {
    const noting = this.#noting(new Set());
    const onMiss: OnMiss = (holder, key, trap) =>
      isWatchable(holder.value) ? undefined : noting(holder, key, trap);
    this.#resultOf(new WatchedCall(onMiss, true), args);
  }

  /**
   * Whether the result changes if one object has the field, and also if all have it. `a.x === b.x`
   * fails only the second test, and `!(a.leads && b.leads)` only the first.
   */
  #demandsAbsence(miss: Miss, args: readonly Located[], result: unknown): boolean {
    const changes = (set: unknown, isOnlyFirst: boolean): boolean => {
      let first: Located | undefined;
      const onMiss: OnMiss = (holder, key) => {
        if (holder.place !== miss.holder.place || key !== miss.key) return undefined;
        first ??= holder;
        return isOnlyFirst && holder !== first ? undefined : set;
      };
      const changed = this.#resultOf(new WatchedCall(onMiss), args);
      return changed !== result && changed !== TypeError;
    };
    return SET_VALUES.some((it) => changes(it, true) && changes(it, false));
  }

  /** The real call reports an exception. Here a `TypeError` only shows that a stand-in is unfit. */
  #resultOf(call: WatchedCall, args: readonly Located[]): unknown {
    try {
      return this.#watched.call(...args.map((it) => call.standInFor(it)));
    } catch (error) {
      return error instanceof TypeError ? TypeError : false;
    }
  }
}

/** No proxy shows that a text or a number was read. A name or a lacking history does not count. */
function isReadUnseen({ value, path }: Located, position: number): boolean {
  return !isWatchable(value) && (position === 0 || (path === "history" && value !== null));
}

function isCalledByLibrary(trap: CallableFunction): boolean {
  const trace: { stack?: string } = {};
  Error.captureStackTrace?.(trace, trap);
  const [, caller = "", next = ""] = trace.stack?.split("\n") ?? [];
  return FOREIGN_FRAME.test(LISTING_FRAME.test(caller) ? next : caller);
}
