/** Compaction gives disk space back, and reading a directory needs none. */

import { spawnSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { databasePath } from "../../../shell/storage/database.ts";
import { sizeOf } from "../../../shell/storage/files.ts";
import { diskUsage } from "../../../shell/storage/index.ts";
import { type StorageOptions, Store } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { append, compact } from "./child.ts";
import { FORMATS, newOptions, newOptionsOf } from "./directories.ts";

const MAIN = fileURLToPath(new URL("../../../cli/main.ts", import.meta.url));
const [ENTRIES, MB] = [20_000, 1 << 20];
const WAIT = { timeout: 60_000 };

/** A store with 40 MB of entries, of which all but the last are compacted. */
async function compacted(options: StorageOptions): Promise<Store> {
  const store = Store.open(options);
  const entries = Array.from({ length: ENTRIES }, (_, at) => append(at + 1).entries).flat();
  await store.write({ ...append(ENTRIES), replaceFrom: 1, entries });
  expect(diskUsage(options.directory)?.log).toBeGreaterThan(40 * MB);
  const snapshot = { lastIndex: ENTRIES - 1, lastTerm: 1, configuration: options.founding };
  await store.saveSnapshot(snapshot, [new Uint8Array(1)], new AbortController().signal);
  await store.write(compact(ENTRIES, snapshot));
  return store;
}

const isSmall = ({ directory }: StorageOptions) =>
  expect(diskUsage(directory)?.log).toBeLessThan(14 * MB);

describe("the space of compacted entries comes back", () => {
  it.each(FORMATS)("without further writes, in format %i", WAIT, async (format) => {
    const options = newOptionsOf(format);
    const store = await compacted(options);
    await vi.waitFor(() => isSmall(options), WAIT);
    store.close();
    const again = Store.open(options);
    onTestFinished(() => again.close());
    expect(again.load().entries).toEqual(append(ENTRIES).entries);
  });

  it("while one write follows the other", WAIT, async () => {
    const options = newOptions();
    const store = await compacted(options);
    onTestFinished(() => store.close());
    for (let index = ENTRIES + 1; index <= ENTRIES + 100; index++) await store.write(append(index));
    isSmall(options);
    expect(store.load().entries).toHaveLength(101);
  });

  it("at the start, from a database as earlier releases made it", WAIT, async () => {
    const options = newOptionsOf(1);
    const plain = new DatabaseSync(databasePath(options.directory));
    plain.exec("PRAGMA auto_vacuum = NONE; VACUUM");
    plain.close();
    (await compacted(options)).close();
    const store = Store.open(options);
    onTestFinished(() => store.close());
    expect(sizeOf(databasePath(options.directory))).toBeLessThan(MB);
    expect(store.load().entries).toEqual(append(ENTRIES).entries);
  });
});

it.each(["stopped", "crashed"])("a %s server's full disk can be inspected", async (how) => {
  const [options, copy] = [newOptions(), newFolder()];
  const store = Store.open(options);
  for (const index of [1, 2, 3]) await store.write(append(index));
  if (how === "stopped") store.close();
  cpSync(options.directory, copy, { recursive: true });
  if (how === "crashed") store.close();
  const files = () =>
    ["log.sqlite", "log.sqlite-wal"].map(
      (it) => sizeOf(join(copy, it)) && readFileSync(join(copy, it), "hex"),
    );
  const before = files();
  expect(readdirSync(copy).includes("log.sqlite-wal")).toBe(how === "crashed");
  const command = [process.execPath, MAIN, "inspect", copy, "--json"];
  const { stdout, stderr } = spawnSync("sh", ["-c", 'ulimit -f 8; exec "$@"', "sh", ...command], {
    encoding: "utf8",
    env: { ...process.env, NODE_V8_COVERAGE: undefined },
  });
  expect(stdout && JSON.parse(stdout), stderr).toMatchObject({ lastIndex: 3, faults: [] });
  expect(files()).toEqual(before);
});
