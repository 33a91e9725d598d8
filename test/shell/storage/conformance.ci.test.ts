/** The storages pass the conformance suite, and the suite fails faulty storages. */
import * as Effect from "effect/Effect";
import { describe, expect, it } from "vitest";
import type { Durable, Snapshot } from "../../../kernel/index.ts";
import { MemoryStore } from "../../../shell/testing/memory-storage.ts";
import { conformanceConfiguration, type StoragePlace, storageChecks } from "./conformance.ts";
import { newOptions } from "./directories.ts";
import { type Calls, inEffects, openStorage } from "./in-effects.ts";
import { skipFlock } from "./skip-flock.ts";

skipFlock();

function inMemory(change: (storage: Calls) => Calls): StoragePlace {
  return { open: Effect.succeed(change(inEffects(new MemoryStore(conformanceConfiguration)))) };
}

describe("SQLite", () => {
  it.each(storageChecks(() => ({ open: openStorage(newOptions()) })))("$name", ({ run }) => run());
});

describe("memory", () => {
  it.each(storageChecks(() => inMemory((it) => it)))("$name", ({ run }) => run());

  it("lets go of snapshots from before its log", async () => {
    const storage = inEffects(new MemoryStore(conformanceConfiguration));
    const snapshots = [1, 2].map((lastIndex) => {
      return { lastIndex, lastTerm: 1, configuration: conformanceConfiguration };
    });
    const bytes = [new Uint8Array(1)];
    for (const it of snapshots) await Effect.runPromise(storage.saveSnapshot(it, bytes));
    const [old, snapshot = null] = snapshots as [Snapshot, Snapshot];
    const hard = { kind: "persist", currentTerm: 1, votedFor: null, snapshot } as const;
    const end = { replaceFrom: 3, entries: [], lastIndex: 2, lastTerm: 1 };
    await Effect.runPromise(storage.write({ ...hard, ...end }));
    expect(await Effect.runPromise(storage.readSnapshot(snapshot as Snapshot))).toHaveLength(1);
    await expect(Effect.runPromise(storage.readSnapshot(old))).rejects.toThrow("not stored");
    // A slow one, too.
    await Effect.runPromise(storage.saveSnapshot(old, bytes));
    await expect(Effect.runPromise(storage.readSnapshot(old))).rejects.toThrow("not stored");
  });
});

const faulty: Readonly<Record<string, (storage: Calls) => Calls>> = {
  "forgets the vote": (it) => ({
    ...it,
    write: (write) => it.write({ ...write, votedFor: null }),
  }),
  "does not cut": (it) => ({
    ...it,
    write: (write) =>
      Effect.flatMap(it.load, ({ snapshot, entries }) => {
        const lastIndex = snapshot.lastIndex + entries.length;
        const cuts = write.entries.length === 0 && write.snapshot === null;
        return it.write(cuts ? { ...write, replaceFrom: lastIndex + 1, lastIndex } : write);
      }),
  }),
  "keeps the log before a snapshot": (it) => ({
    ...it,
    write: (write) => it.write({ ...write, snapshot: null }),
  }),
  "writes no entry": (it) => ({ ...it, write: (write) => it.write({ ...write, entries: [] }) }),
  "writes nothing": (it) => ({ ...it, write: () => Effect.void }),
  "gives no bytes": (it) => ({ ...it, readSnapshot: () => Effect.succeed(new Uint8Array(0)) }),
  "keeps the first chunk": (it) => ({
    ...it,
    saveSnapshot: (snapshot, chunks) => it.saveSnapshot(snapshot, [...chunks].slice(0, 1)),
  }),
  "keeps half a snapshot": (it) => ({
    ...it,
    saveSnapshot: (snapshot, chunks) => {
      const untilItBreaks = function* (): Generator<Uint8Array> {
        try {
          yield* chunks;
        } catch {}
      };
      return it.saveSnapshot(snapshot, untilItBreaks());
    },
  }),
  "knows a snapshot by its index": (it) => ({
    ...it,
    saveSnapshot: (snapshot, data) => it.saveSnapshot({ ...snapshot, lastTerm: 0 }, data),
    readSnapshot: (snapshot) => it.readSnapshot({ ...snapshot, lastTerm: 0 }),
  }),
};

describe("the checks find a storage that", () => {
  it.each(Object.entries(faulty))("%s", async (_name, change) => {
    const checks = storageChecks(() => inMemory(change));
    const failed = await Promise.all(
      checks.map(({ run }) =>
        run().then(
          () => 0,
          () => 1,
        ),
      ),
    );
    expect(failed).toContain(1);
  });
});

/** The paths to the leaves of `T`. A list of objects adds no part to a path. */
type Leaves<T> = T extends readonly (infer Item extends object)[]
  ? Leaves<Item>
  : T extends string | number | null | undefined | readonly string[]
    ? ""
    : { [K in keyof T & string]-?: `.${K}${Leaves<T[K]>}` }[keyof T & string];

/** What a storage returns if it drops a field. A new durable field does not compile without a row. */
const DROPPED: Record<Leaves<Durable>, unknown> = {
  ".currentTerm": 0,
  ".votedFor": null,
  ".leasePromise": undefined,
  ".snapshot.lastIndex": 0,
  ".snapshot.lastTerm": 0,
  ".snapshot.configuration.voters": conformanceConfiguration.voters,
  ".snapshot.configuration.outgoingVoters": [],
  ".snapshot.configuration.learners": conformanceConfiguration.learners,
  ".entries.index": 1,
  ".entries.term": 1,
  ".entries.payload.kind": "command",
  ".entries.payload.command": "",
  ".entries.payload.configuration.voters": conformanceConfiguration.voters,
  ".entries.payload.configuration.outgoingVoters": [],
  ".entries.payload.configuration.learners": conformanceConfiguration.learners,
};

function replaced(value: unknown, [name, ...rest]: readonly string[], leaf: unknown): unknown {
  if (name === undefined) return leaf;
  if (Array.isArray(value)) return value.map((it) => replaced(it, [name, ...rest], leaf));
  const fields = Object.entries(value as object).map(([key, it]) => [
    key,
    key === name ? replaced(it, rest, leaf) : it,
  ]);
  return Object.fromEntries(fields.filter(([, it]) => it !== undefined));
}

describe("the checks find a storage that drops", () => {
  const failures = async (path: string, leaf: unknown) => {
    const drop = (durable: Durable) => replaced(durable, path.split(".").slice(1), leaf) as Durable;
    const checks = storageChecks(() =>
      inMemory((it) => ({ ...it, load: Effect.map(it.load, drop) })),
    );
    const results = await Promise.allSettled(checks.map(({ run }) => run()));
    return results.filter((it) => it.status === "rejected").length;
  };

  it.each(Object.entries(DROPPED))("%s", async (path, leaf) => {
    expect(await failures(`${path}Unknown`, leaf), "a sound storage").toBe(0);
    expect(await failures(path, leaf)).toBeGreaterThan(0);
  });
});
