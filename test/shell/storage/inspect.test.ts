/**
 * `inspect` describes a stopped server's directory and its errors; a backup bootstraps a cluster.
 */

import { hash } from "node:crypto";
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import * as Effect from "effect/Effect";
import { describe, expect, it } from "vitest";
import type { Entry, PersistEffect, Snapshot } from "../../../kernel/index.ts";
import {
  diskUsage,
  inspectStorage,
  readBackup,
  readStored,
  restoreBackup,
  type StorageOptions,
  saveBackup,
} from "../../../shell/index.ts";
import { DiskStore } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { append } from "./child.ts";
import { conformanceConfiguration } from "./conformance.ts";
import { newOptions, using } from "./directories.ts";
import { imageOf } from "./images.ts";
import { giveFormat } from "./old-formats.ts";

const entries: readonly Entry[] = [1, 2, 3, 4, 5].map((index) => {
  return { index, term: 2, payload: { kind: "command", command: `set ${index}` } };
});
const end = { lastIndex: 5, lastTerm: 2 };
const five: PersistEffect = {
  ...{ kind: "persist", currentTerm: 3, votedFor: "n2", snapshot: null },
  ...{ replaceFrom: 1, entries, ...end },
};
const snapshot: Snapshot = { lastIndex: 2, lastTerm: 2, configuration: conformanceConfiguration };
const bytes = new Uint8Array(Buffer.from('{"a":1}'));

/** A stopped server with five entries, of which a snapshot holds two. */
async function stopped(): Promise<StorageOptions> {
  const options = newOptions();
  await using(options, (storage) =>
    Effect.gen(function* () {
      yield* storage.load;
      yield* storage.write(five);
      yield* storage.saveSnapshot(snapshot, [bytes]);
      yield* storage.write({ ...five, snapshot, replaceFrom: 6, entries: [] });
    }),
  );
  return options;
}

/** The names and hashes of all files below a folder, but for what SQLite's readers leave there. */
function contentOf(folder: string): readonly (readonly [string, string])[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((it) => it.isFile() && !/-(wal|shm)$/.test(it.name))
    .map((it) => join(it.parentPath, it.name))
    .sort()
    .map((path) => [path, hash("sha256", readFileSync(path))] as const);
}

/** Changes the database of a stopped server. */
function change(options: StorageOptions, sql: string): void {
  const database = new DatabaseSync(join(options.directory, "log.sqlite"));
  database.exec(sql);
  database.close();
}

describe("inspectStorage", () => {
  it.each([1, 2, 3] as const)("reads format %i, and changes nothing durable", async (format) => {
    const options = await stopped();
    const { directory } = options;
    giveFormat(directory, format);
    const before = contentOf(directory);
    const found = await inspectStorage(directory);
    expect(found).toMatchObject({
      ...{ cluster: "c", server: "n1", currentTerm: 3, votedFor: "n2", snapshot },
      ...{ firstIndex: 3, lastIndex: 5, lastTerm: 2, writes: 3, records: 5, faults: [] },
      snapshots: [{ lastIndex: 2, lastTerm: 2, fault: null }],
    });
    expect(found.format).toBe(format);
    expect((await readStored(directory)).durable.entries).toEqual(entries.slice(2));
    expect(found.logBytes).toBeGreaterThan(4096);
    expect(contentOf(directory)).toEqual(before);
    const durable = await using(options, ({ load }) => load);
    expect(durable.entries).toEqual(entries.slice(2));
  });

  it("reports what a crashed server has", async () => {
    const options = newOptions();
    const copy = join(newFolder(), "copy");
    await using(options, (storage) =>
      Effect.andThen(
        storage.write(five),
        Effect.sync(() => cpSync(options.directory, copy, { recursive: true })),
      ),
    );
    expect(await inspectStorage(copy)).toMatchObject({ lastIndex: 5, currentTerm: 3, faults: [] });
    const durable = await using({ ...options, directory: copy }, ({ load }) => load);
    expect(durable.entries).toEqual(entries);
  });

  it.each([
    [1, `UPDATE entries SET body = 'set 9' WHERE "index" = 4`, "entries, index 4: the entry's"],
    [2, "UPDATE blocks SET body = x'00'", "blocks, index 3: the block's"],
  ] as const)("names the entry that is bad in format %i", async (format, sql, where) => {
    const options = await stopped();
    giveFormat(options.directory, format);
    change(options, sql);
    expect(await inspectStorage(options.directory)).toMatchObject({
      format,
      faults: [expect.stringMatching(`log\\.sqlite, table ${where} checksum .* server`)],
    });
  });

  it("names the snapshot that is bad, and gives no verdict that it is good", async () => {
    const options = await stopped();
    const path = (await inspectStorage(options.directory)).snapshots[0]?.path ?? "";
    const file = readFileSync(path);
    file[file.length - 1] = 0;
    writeFileSync(path, file);
    const { faults, snapshots } = await inspectStorage(options.directory);
    expect(snapshots[0]?.fault).toMatch(/the checksum does not match/);
    expect(faults).toEqual([snapshots[0]?.fault]);
  });

  it("fails if there is no storage", async () => {
    await expect(inspectStorage(newFolder())).rejects.toThrow(/log\.sqlite: there is no such file/);
  });

  it("fails where the server runs", async () => {
    const options = newOptions();
    await using(options, () =>
      Effect.promise(() =>
        expect(inspectStorage(options.directory)).rejects.toThrow(/another process has it open/),
      ),
    );
  });
});

describe("what is stored", () => {
  it("is for its user only", async () => {
    const { directory } = await stopped();
    expect(statSync(directory).mode & 0o777).toBe(0o700);
    const modes = contentOf(directory).map(([path]) => statSync(path).mode & 0o777);
    expect(modes.length).toBeGreaterThan(2);
    expect(new Set(modes)).toEqual(new Set([0o600]));
  });
});

describe("a backup", () => {
  const bootstrap = { voters: ["m1"], outgoingVoters: [], learners: [] };

  async function backup(): Promise<string> {
    const file = join(newFolder(), "backup");
    await saveBackup(file, "c", snapshot, bytes);
    return file;
  }

  function target(): StorageOptions {
    return { directory: join(newFolder(), "m1"), cluster: "d", server: "m1", founding: bootstrap };
  }

  it("bootstraps a cluster whose log begins at the snapshot", async () => {
    const [file, options] = [await backup(), target()];
    expect((await readBackup(file)).header).toMatchObject({ cluster: "c", snapshot, bytes: 7 });
    const restored = await restoreBackup(file, options);
    expect(restored).toEqual({ ...snapshot, configuration: bootstrap });
    const currentTerm = expect.toSatisfy((term) => term > snapshot.lastTerm);
    const durable = { currentTerm, votedFor: null, snapshot: restored, entries: [] };
    await using(options, (storage) =>
      Effect.gen(function* () {
        expect(yield* storage.load).toEqual(durable);
        expect(yield* storage.readSnapshot(restored)).toEqual(bytes);
      }),
    );
  });

  it("is refused where it is damaged, wherever", async () => {
    const file = await backup();
    const good = readFileSync(file);
    for (let i = 0; i < good.length; i++) {
      const bad = Buffer.from(good);
      bad[i] = (bad[i] ?? 0) ^ 4;
      writeFileSync(file, bad);
      await expect(readBackup(file), `byte ${i}`).rejects.toThrow(/does not match/);
    }
    writeFileSync(file, good.subarray(0, -1));
    await expect(readBackup(file)).rejects.toThrow(/holds 6 bytes, not 7/);
    await expect(restoreBackup(file, target())).rejects.toThrow(/holds 6 bytes, not 7/);
  });

  it("goes into no directory that holds something", async () => {
    const options = await stopped();
    const other = { ...options, cluster: "d" };
    await expect(restoreBackup(await backup(), other)).rejects.toThrow(/it is not empty/);
  });

  it("restores no second cluster of the same name", async () => {
    const same = { ...target(), cluster: "c" };
    await expect(restoreBackup(await backup(), same)).rejects.toThrow(/the cluster "c" itself/);
  });

  it("overwrites no file", async () => {
    const file = await backup();
    await expect(saveBackup(file, "c", snapshot, bytes)).rejects.toThrow(/the file exists/);
  });

  it("is not a server's snapshot", async () => {
    const path = (await inspectStorage((await stopped()).directory)).snapshots[0]?.path ?? "";
    await expect(readBackup(path)).rejects.toThrow(/a snapshot of server "n1", not a backup/);
  });
});

it("the disk usage of a directory is the size of its files, whichever are there", async () => {
  const options = newOptions();
  const { directory } = options;
  expect(diskUsage(directory)).toEqual({ log: 0, snapshots: 0 });
  const store = DiskStore.open(options);
  for (let index = 1; index <= 50; index++) await store.write(append(index));
  store.close();
  const sizes = Object.entries(imageOf(directory)).filter(([name]) => /^(log|segments)/.test(name));
  const log = sizes.reduce((sum, [, it]) => sum + it.length, 0);
  expect(log).toBeGreaterThan(100_000);
  expect(diskUsage(directory)).toEqual({ log, snapshots: 0 });
  writeFileSync(join(directory, "snapshots", "1.snapshot"), "x".repeat(300));
  writeFileSync(join(directory, "snapshots", "2.tmp"), "x".repeat(40));
  expect(diskUsage(directory)).toEqual({ log, snapshots: 340 });
  for (const [name] of sizes) rmSync(join(directory, name));
  expect(diskUsage(directory)).toEqual({ log: 0, snapshots: 340 });
});
