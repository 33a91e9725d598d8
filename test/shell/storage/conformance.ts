/**
 * Checks that the store on disk and its stand-in must both pass. Each opens a new storage, closes it,
 * and opens it again. A check that fails rejects with AssertionError or StorageError.
 */

import { deepStrictEqual } from "node:assert";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import type * as Scope from "effect/Scope";
import {
  type Configuration,
  type Durable,
  durableAfter,
  type Entry,
  initialDurable,
  type PersistEffect,
  type Snapshot,
} from "../../../kernel/index.ts";
import { StorageError } from "../../../shell/base/errors.ts";
import type { Calls } from "./in-effects.ts";
import { randomWrites } from "./random-writes.ts";

/** The location of one server's storage, such as a directory. */
export interface StoragePlace {
  /** Opens the storage there, until the scope closes. Never called while one is open. */
  readonly open: Effect.Effect<Calls, StorageError, Scope.Scope>;
}

export interface StorageCheck {
  readonly name: string;
  /** Rejects if the storage fails the check. */
  readonly run: () => Promise<void>;
}

/** The bootstrap configuration of every storage under test. */
export const conformanceConfiguration: Configuration = {
  voters: ["n1", "n2", "n3"],
  outgoingVoters: [],
  learners: ["n4"],
};

type Use<A> = (storage: Calls) => Effect.fn.Return<A, StorageError>;

function using<A>(place: StoragePlace, use: Use<A>): Promise<A> {
  return Effect.runPromise(Effect.scoped(Effect.flatMap(place.open, Effect.fnUntraced(use))));
}

function command(index: number, term: number, text: string): Entry {
  return { index, term, payload: { kind: "command", command: text } };
}

function commands(from: number, to: number, term: number): readonly Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) => command(from + i, term, `c${from + i}`));
}

/** The write that puts `entries` into the log, which then ends at the given entry. */
function put(
  term: number,
  entries: readonly Entry[],
  { lastIndex, lastTerm }: { readonly lastIndex: number; readonly lastTerm: number },
  snapshot: Snapshot | null = null,
): PersistEffect {
  const hard = { currentTerm: term, votedFor: "n2", snapshot };
  const replaceFrom = lastIndex + 1 - entries.length;
  return { kind: "persist", ...hard, replaceFrom, entries, lastIndex, lastTerm };
}

/** Makes each list of writes after a restart, and compares what is durable before and after. */
async function follows(place: StoragePlace, ...runs: (readonly PersistEffect[])[]): Promise<void> {
  let expected: Durable = initialDurable(conformanceConfiguration);
  for (const writes of [...runs, []]) {
    await using(place, function* (storage) {
      deepStrictEqual(yield* storage.load, expected);
      for (const write of writes) {
        if (write.snapshot !== null) yield* storage.saveSnapshot(write.snapshot, chunks("s"));
        yield* storage.write(write);
        expected = durableAfter(expected, write);
      }
    });
  }
}

function bytes(text: string): Uint8Array {
  return new Uint8Array(Buffer.from(text));
}

function chunks(...texts: readonly string[]): readonly Uint8Array[] {
  return texts.map(bytes);
}

function* broken(): Generator<Uint8Array> {
  yield bytes("half");
  throw new Error("the machine broke");
}

const at: Snapshot = { lastIndex: 3, lastTerm: 1, configuration: conformanceConfiguration };
const six = put(1, commands(1, 6, 1), { lastIndex: 6, lastTerm: 1 });
const joint: Configuration = {
  voters: ["n1", "n4"],
  outgoingVoters: ["n1", "n2"],
  learners: ["n5"],
};
const joining: Entry = {
  index: 4,
  term: 1,
  payload: { kind: "configuration", configuration: joint },
};

const jointLog = put(1, [...commands(1, 3, 1), joining], { lastIndex: 4, lastTerm: 1 });

const odd: readonly Entry[] = [
  { index: 1, term: 1, payload: { kind: "no-op" } },
  {
    index: 2,
    term: 1,
    payload: { kind: "configuration", configuration: conformanceConfiguration },
  },
  command(3, 1, ""),
  command(4, 1, "a\0b\n\u2028\u{1F600}\uFFFD'\"\\"),
  command(5, 1, "x".repeat(100_000)),
  command(6, 2 ** 40, "a late term"),
];

const writeCases: Readonly<Record<string, readonly PersistEffect[]>> = {
  "a new storage holds the bootstrap configuration": [],
  "entries of every kind and any text come back": [
    put(2 ** 40, odd, { lastIndex: 6, lastTerm: 2 ** 40 }),
  ],
  "a term and a vote come back without entries": [put(7, [], { lastIndex: 0, lastTerm: 0 })],
  "a lease promise comes back": [{ ...six, leasePromise: 400 }],
  "a write that changes only the lease promise replaces it": [
    { ...six, leasePromise: 400 },
    { ...put(1, [], six), leasePromise: 900 },
  ],
  "a write without a lease promise deletes it": [{ ...six, leasePromise: 400 }, put(1, [], six)],
  "an entry with a joint configuration comes back": [jointLog],
  "a snapshot with a joint configuration comes back": [
    jointLog,
    put(1, [], jointLog, { lastIndex: 4, lastTerm: 1, configuration: joint }),
  ],
  "entries replace those of their index and all after": [
    six,
    put(2, commands(4, 5, 2), { lastIndex: 5, lastTerm: 2 }),
  ],
  "the log is cut without new entries": [six, put(2, [], { lastIndex: 2, lastTerm: 1 })],
  "a log that was cut grows again": [
    six,
    put(2, [], { lastIndex: 2, lastTerm: 1 }),
    put(2, commands(3, 4, 2), { lastIndex: 4, lastTerm: 2 }),
  ],
  "a snapshot takes the log's beginning away and keeps its end": [
    six,
    put(1, [], { lastIndex: 6, lastTerm: 1 }, at),
  ],
  "a snapshot and entries are one write": [
    six,
    put(2, commands(5, 7, 2), { lastIndex: 7, lastTerm: 2 }, at),
    put(2, commands(8, 8, 2), { lastIndex: 8, lastTerm: 2 }),
  ],
  "a snapshot beyond the log replaces all of it": [
    six,
    put(2, [], { lastIndex: 9, lastTerm: 2 }, { ...at, lastIndex: 9, lastTerm: 2 }),
    put(2, commands(10, 11, 2), { lastIndex: 11, lastTerm: 2 }),
  ],
  "a snapshot within the log replaces all of it where it conflicts": [
    six,
    put(2, [], { lastIndex: 3, lastTerm: 2 }, { ...at, lastTerm: 2 }),
    put(2, commands(4, 4, 2), { lastIndex: 4, lastTerm: 2 }),
  ],
};

const readBack: Use<Uint8Array> = function* (storage) {
  return yield* storage.readSnapshot(at);
};

const snapshotCases: Readonly<Record<string, (place: StoragePlace) => Promise<void>>> = {
  "a snapshot's bytes come back, also when reopened": async (place) => {
    const all = Uint8Array.from({ length: 256 }, (_, i) => i);
    const first = await using(place, function* (storage) {
      yield* storage.load;
      yield* storage.write(six);
      yield* storage.saveSnapshot(at, [all]);
      return yield* readBack(storage);
    });
    deepStrictEqual(new Uint8Array(first), all);
    deepStrictEqual(new Uint8Array(await using(place, readBack)), all);
  },
  "chunks are one snapshot, and writes go on meanwhile": async (place) => {
    const texts = Array.from({ length: 50 }, (_, i) => `${i} `);
    const read = await using(place, function* (storage) {
      const saving = yield* Effect.forkChild(storage.saveSnapshot(at, chunks(...texts, "")));
      yield* storage.write(six);
      yield* storage.write(put(2, commands(7, 7, 2), { lastIndex: 7, lastTerm: 2 }));
      yield* Fiber.join(saving);
      return [yield* storage.readSnapshot(at), (yield* storage.load).entries.length] as const;
    });
    deepStrictEqual([new Uint8Array(read[0]), read[1]], [bytes(texts.join("")), 7]);
  },
  "a snapshot that is broken off is not stored, and can be stored again": async (place) => {
    const first = await using(place, function* (storage) {
      yield* Effect.exit(Effect.suspend(() => storage.saveSnapshot(at, broken())));
      yield* asError(storage.readSnapshot(at));
      yield* storage.saveSnapshot(at, chunks("whole"));
      return yield* readBack(storage);
    });
    deepStrictEqual(new Uint8Array(first), bytes("whole"));
    deepStrictEqual(new Uint8Array(await using(place, readBack)), bytes("whole"));
  },
  "a snapshot that is stored is left as it is": async (place) => {
    const read = await using(place, function* (storage) {
      yield* storage.saveSnapshot(at, chunks("first"));
      yield* storage.saveSnapshot(at, chunks("second"));
      return yield* storage.readSnapshot(at);
    });
    deepStrictEqual(new Uint8Array(read), bytes("first"));
  },
  "snapshots of one index and two terms are two": async (place) => {
    const other = { ...at, lastTerm: 2 };
    const read = await using(place, function* (storage) {
      yield* storage.saveSnapshot(at, chunks("of 1"));
      yield* storage.saveSnapshot(other, chunks(""));
      return [yield* storage.readSnapshot(at), yield* storage.readSnapshot(other)];
    });
    deepStrictEqual(
      read.map((it) => new Uint8Array(it)),
      [bytes("of 1"), bytes("")],
    );
  },
  "the durable snapshot's bytes outlive the writes and a restart": async (place) => {
    const later = put(2, commands(7, 8, 2), { lastIndex: 8, lastTerm: 2 });
    await follows(place, [six, put(1, [], { lastIndex: 6, lastTerm: 1 }, at), later]);
    const read = await using(place, function* (storage) {
      return yield* storage.readSnapshot((yield* storage.load).snapshot);
    });
    deepStrictEqual(new Uint8Array(read), bytes("s"));
  },
  "a snapshot that is not stored cannot be read": async (place) => {
    const error = await using(place, function* (storage) {
      return yield* asError(storage.readSnapshot(at));
    });
    deepStrictEqual(error instanceof StorageError, true);
  },
};

function asError<A>(effect: Effect.Effect<A, StorageError>): Effect.Effect<StorageError> {
  return Effect.flip(
    Effect.andThen(effect, Effect.die(new Error("it should have failed, but did not"))),
  );
}

/** Random writes, with restarts between them. */
function randomCheck(newPlace: () => StoragePlace, seed: number): StorageCheck {
  const run = async (): Promise<void> => {
    let expected = initialDurable(conformanceConfiguration);
    const next = randomWrites(seed);
    const write = (): PersistEffect => {
      const drawn = next(expected);
      expected = durableAfter(expected, drawn);
      return drawn;
    };
    const runs = Array.from({ length: 5 }, () => Array.from({ length: 20 }, write));
    await follows(newPlace(), ...runs);
  };
  return { name: `random writes come back: seed ${seed}`, run };
}

/**
 * All checks. `newPlace` gives a new, empty location with the bootstrap configuration
 * `conformanceConfiguration`.
 */
export function storageChecks(newPlace: () => StoragePlace): readonly StorageCheck[] {
  const ofWrites = Object.entries(writeCases).map(([name, writes]) => ({
    name,
    run: () => follows(newPlace(), writes),
  }));
  const ofSnapshots = Object.entries(snapshotCases).map(([name, run]) => ({
    name,
    run: () => run(newPlace()),
  }));
  const random = [1, 2, 3, 4, 5].map((seed) => randomCheck(newPlace, seed));
  return [...ofWrites, ...ofSnapshots, ...random];
}
