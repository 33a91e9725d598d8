/** Which directories count as empty, for a first start and for a restore. */

import { chmodSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { restoreBackup, type StorageOptions, saveBackup } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { newOptions, using } from "./directories.ts";

/** A directory with these files, and with these folders if they end in a slash. */
function holding(paths: readonly string[]): StorageOptions {
  const options = newOptions();
  for (const path of paths) {
    const whole = join(options.directory, path);
    mkdirSync(path.endsWith("/") ? whole : dirname(whole), { recursive: true });
    if (!path.endsWith("/")) writeFileSync(whole, "data");
  }
  return options;
}

async function restore(options: StorageOptions): Promise<unknown> {
  const file = join(newFolder(), "backup");
  const snapshot = { lastIndex: 3, lastTerm: 1, configuration: options.founding };
  await saveBackup(file, "earlier", snapshot, new Uint8Array(1));
  return restoreBackup(file, options);
}

describe.each([
  ["a first start", (options: StorageOptions) => using(options, (storage) => storage.load)],
  ["a restore", restore],
])("%s", (_, begin) => {
  it.each([
    ["lost+found/"],
    ["lost+found/", "journal/n1/"],
    ["System Volume Information/tracking.log", "$RECYCLE.BIN/"],
    [".fseventsd/uuid", ".DS_Store"],
  ])("takes a directory with only %s", async (...paths) => {
    const options = holding(paths);
    await begin(options);
    expect(readdirSync(options.directory)).toContain("log.sqlite");
  });

  it("takes a volume whose lost+found only root can read", async () => {
    const options = holding(["lost+found/"]);
    chmodSync(join(options.directory, "lost+found"), 0);
    onTestFinished(() => chmodSync(join(options.directory, "lost+found"), 0o700));
    await begin(options);
    expect(readdirSync(options.directory)).toContain("log.sqlite");
  });

  it.each([
    ["letters", ["lost+found/", "letters"]],
    ["lost+found", ["lost+found/#12"]],
    ["journal", ["journal/n1/n1-000001-0001.jsonl"]],
    ["snapshots", ["snapshots/"]],
  ])("refuses a directory with data in %s, and leaves it as it is", async (name, paths) => {
    const options = holding(paths);
    const before = readdirSync(options.directory);
    await expect(begin(options)).rejects.toThrow(`it holds "${name}"`);
    expect(readdirSync(options.directory)).toEqual(before);
  });
});
