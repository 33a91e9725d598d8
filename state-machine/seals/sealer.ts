/** The ways to make the print of a state: from its values, its snapshot, `digest`, or a range. */

import { defaultSnapshot, jsonSnapshot, restoreJson } from "../json-snapshot.ts";
import { isImpure } from "../purity.ts";
import { partsInForm } from "../snapshot-form.ts";
import { snapshotParts } from "../snapshot-parts.ts";
import type { StateMachine } from "../state-machine.ts";
import type { RangeDigests } from "../stored-machine.ts";
import { silenceIfPromise } from "../unhandled-rejection.ts";
import { innerMachines } from "../wrapped-initial.ts";
import { fingerprintOf, finished, isRecord, Meter, type Steps } from "./fingerprint.ts";
import { hashOfText } from "./hashes.ts";
import type { Print } from "./seal.ts";

/** The text, whole or in parts, that equal states have in common. */
export type Digest<S> = (state: S) => string | Iterable<string>;

/** A state as a server holds it. */
export interface Held<S> {
  readonly state: S;
  /** The fields that the `initial` of some release has had, if a snapshot has named any. */
  readonly fields?: readonly string[] | undefined;
}

export interface Sealer<S> {
  readonly kind: "values" | "snapshot" | "digest" | "ranges";
  /** Commands may go on while a print is made. */
  readonly isImmutable: boolean;
  /** Throws if this state has no print. */
  print(held: Held<S>, meter: Meter, from: string): Steps<Print>;
}

/** A range that cannot be hashed. The pass goes on at `next`. */
export class RangeFailure extends Error {
  readonly next: string;

  constructor(message: string, next: string) {
    super(message);
    this.next = next;
  }
}

/** The names of a larger `initial` are data, such as the rows of a table. No seal lists them. */
const MOST_NAME_CHARS = 1000;
/** No server can store a longer text, so these parts probably have no end. */
const MOST_CHARS = 2 ** 32;
/** The name of a range travels between servers. */
const MOST_RANGE_CHARS = 1 << 14;
const PIECE_CHARS = 1 << 16;

export function assertDigest(digest: unknown): void {
  if (digest !== undefined && digest !== false && typeof digest !== "function")
    throw new TypeError("digest: expected a function that gives the text of a state, or false");
}

/** Call this before the machine gets its first command, which may change `initial` in place. */
export function sealerOf<S>(machine: StateMachine<S, unknown>, digest?: Digest<S>): Sealer<S> {
  const isImmutable = machine.isImmutable === true;
  // The table of sessions holds responses, whose wording a release may change.
  const inner = innerMachines.get(machine.initial as object);
  const own = inner ?? (machine as StateMachine<unknown, unknown>);
  const ownState = (state: S): unknown => (inner ? Object(state).machine : state);
  if (digest) return { isImmutable, ...byDigest(digest, machine.initial, own.initial) };
  const { snapshot, restore, initial } = own;
  if (restore === restoreJson && (snapshot === jsonSnapshot || snapshot === defaultSnapshot))
    return { isImmutable, ...byValues(initial, ownState) };
  const source = `${own.snapshotParts ?? snapshot}`;
  const sample = atFirstSight(initial, source, () => sampleOf(() => snapshotParts(own, initial)));
  const format = sample.isVague ? undefined : hashOfText(sample.sum, source);
  return {
    kind: "snapshot",
    isImmutable,
    *print({ state }, meter) {
      const sum = yield* sumOfText(() => snapshotParts(own, ownState(state)), meter);
      return { way: "snapshot", sum, format };
    },
  };
}

export function sealerOfRanges<S>(ranges: RangeDigests): Sealer<S> {
  const way = `ranges ${hashOfText(0, ranges.scheme)}`;
  return {
    kind: "ranges",
    isImmutable: false,
    *print(_, meter, from) {
      const { digest, next, failure } = ranges.of(from);
      if (typeof next !== "string") throw new TypeError("`rangeDigests.of` gave no `next`");
      if (next.length > MOST_RANGE_CHARS)
        throw new RangeError("the next range has too long a name");
      if (failure !== undefined) throw new RangeFailure(failure, next);
      return { way, sum: yield* sumOfText(() => digest, meter), from, next };
    },
  };
}

/** What was found in each `initial` when it was first seen. A later server may find it changed. */
const firstSights = new WeakMap<object, Map<string, unknown>>();

function atFirstSight<T>(initial: unknown, topic: string, look: () => T): T {
  const found = firstSights.get(Object(initial)) ?? new Map<string, unknown>();
  firstSights.set(Object(initial), found);
  if (!found.has(topic)) found.set(topic, look());
  return found.get(topic) as T;
}

type Text = () => string | Iterable<string>;
type Way<S> = Omit<Sealer<S>, "isImmutable">;

function byValues<S>(initial: unknown, ownState: (state: S) => unknown): Way<S> {
  const fits = (names: readonly string[]): boolean => names.join().length <= MOST_NAME_CHARS;
  const { first, rows, rowsSum } = atFirstSight(initial, "fields", () => {
    const names = isRecord(initial) ? Object.keys(initial) : [];
    if (names.length === 0) return { first: {} };
    const { fields, sum } = finished(fingerprintOf(initial, fits(names) ? names : [], new Meter()));
    return fits(names) ? { first: fields } : { first: {}, rows: new Set(names), rowsSum: sum };
  });
  return {
    kind: "values",
    *print({ state, fields: recorded = [] }, meter) {
      const others = recorded.filter((name) => !rows?.has(name));
      const named = [...new Set([...Object.keys(first), ...(fits(others) ? others : [])])];
      const { fields, sum } = yield* fingerprintOf(ownState(state), named, meter);
      // Only what has changed counts, so that a release may add to `initial`.
      if (rowsSum !== undefined) return { way: "changes 2", sum: (sum - rowsSum) | 0, fields };
      // A field that an old snapshot lacks is harmless as long as nobody has changed it.
      return { way: "values 2", sum, fields: { ...first, ...fields } };
    },
  };
}

/** Any sign that a release has another `digest`, in its source or its result, gives another way. */
function byDigest<S>(digest: Digest<S>, initial: S, ownInitial: unknown): Way<S> {
  const source = String(digest);
  const sample = atFirstSight(ownInitial, `digest ${source}`, () =>
    sampleOf(() => digest(initial)),
  );
  return {
    kind: "digest",
    *print({ state }, meter) {
      if (sample.isVague) throw new Error("`digest` gives different texts for one state");
      const sum = yield* sumOfText(() => digest(state), meter);
      return { way: `digest ${hashOfText(sample.sum, source)}`, sum };
    },
  };
}

/** The hash of a text's beginning, and whether another call could give another text. */
function sampleOf(textOf: Text): { sum: number; isVague: boolean } {
  const sums: number[] = [];
  const sample = (): void => {
    let start = "";
    try {
      let count = 0;
      for (const piece of piecesOf(textOf)) {
        start += piece;
        if (start.length >= PIECE_CHARS || ++count === PIECE_CHARS) break;
      }
    } catch {
      // The state may have a text only after its first command.
    }
    sums.push(hashOfText(0, start.slice(0, PIECE_CHARS)));
  };
  const readsClock = isImpure(sample);
  sample();
  return { sum: sums[0] ?? 0, isVague: readsClock || sums[0] !== sums[1] };
}

function* sumOfText(text: Text, meter: Meter): Steps<number> {
  let sum = 0;
  for (const piece of piecesOf(text)) {
    sum = hashOfText(sum, piece);
    meter.values += 1 + (piece.length >> 4);
    if (meter.values > MOST_CHARS / 16) throw new RangeError("the text is too long");
    if (meter.hasEndedSlice) yield;
  }
  return sum;
}

function* piecesOf(textOf: Text): Generator<string> {
  const partsOf = (): Iterable<string> => {
    const text = textOf();
    return typeof text === "object" && Symbol.iterator in Object(text) ? text : [text as string];
  };
  for (const part of partsInForm("values", partsOf)) {
    if (typeof part !== "string") {
      const found = silenceIfPromise(part) ? "a promise" : typeof part;
      throw new TypeError(`expected a text, got ${found}`);
    }
    for (let at = 0; at === 0 || at < part.length; at += PIECE_CHARS)
      yield part.slice(at, at + PIECE_CHARS);
  }
}
