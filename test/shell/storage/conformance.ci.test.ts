/** The storages pass the conformance suite, and the suite fails faulty storages. */
import * as Effect from "effect/Effect";
import { describe, expect, it } from "vitest";
import type { Snapshot } from "../../../kernel/index.ts";
import type { Storage } from "../../../shell/interfaces/services.ts";
import {
  conformanceConfiguration,
  type StoragePlace,
  storageChecks,
} from "../../../shell/storage/conformance.ts";
import { memoryStorage, openStorage } from "../../../shell/storage/index.ts";
import { newOptions } from "./directories.ts";

function inMemory(change: (storage: Storage["Service"]) => Storage["Service"]): StoragePlace {
  return { open: Effect.succeed(change(memoryStorage(conformanceConfiguration))) };
}

describe("SQLite", () => {
  it.each(storageChecks(() => ({ open: openStorage(newOptions()) })))("$name", ({ run }) => run());
});

describe("memory", () => {
  it.each(storageChecks(() => inMemory((it) => it)))("$name", ({ run }) => run());

  it("lets go of snapshots from before its log", async () => {
    const storage = memoryStorage(conformanceConfiguration);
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

type Service = Storage["Service"];
const faulty: Readonly<Record<string, (storage: Service) => Service>> = {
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
