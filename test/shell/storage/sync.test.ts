/** Fsync on systems other than Linux, whose errors are mocked. */

import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { lockDatabase } from "../../../shell/storage/database.ts";
import { newFolder } from "../../tools/folders.ts";
import { newOptions, using } from "./directories.ts";

const { platform } = process;
afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
  Object.defineProperty(process, "platform", { value: platform });
});

/** From now on the sync of a directory fails with `code`. */
function refuseDirectories(code: string): void {
  const attempt = (file: number): void => {
    if (fs.fstatSync(file).isDirectory()) throw Object.assign(new Error(code), { code });
  };
  const { open } = fs.promises;
  vi.spyOn(fs, "fsyncSync").mockImplementation(attempt);
  vi.spyOn(fs.promises, "open").mockImplementation(async (...given) => {
    const handle = await open(...given);
    return Object.assign(handle, { sync: async () => attempt(handle.fd) });
  });
  syncBuiltinESMExports();
}

function storeSnapshot(system: string, code: string): Promise<void> {
  Object.defineProperty(process, "platform", { value: system });
  refuseDirectories(code);
  const options = newOptions();
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration: options.founding };
  return using(options, (storage) => storage.saveSnapshot(snapshot, [new Uint8Array(1)]));
}

it.each([
  ["win32", "EPERM"],
  ["linux", "EINVAL"],
])("a storage works on %s where directories cannot be synced (%s)", async (system, code) => {
  await expect(storeSnapshot(system, code)).resolves.toBeUndefined();
});

it.each([
  ["win32", "EIO"],
  ["linux", "EPERM"],
])("a storage fails on %s if the sync of a directory fails with %s", async (system, code) => {
  await expect(storeSnapshot(system, code)).rejects.toThrow(code);
});

it.each(["fullfsync", "checkpoint_fullfsync"])("SQLite uses %s, which macOS needs", (name) => {
  const { database, close } = lockDatabase(newFolder());
  onTestFinished(close);
  expect(database.prepare(`PRAGMA ${name}`).get()).toEqual({ [name]: 1 });
});

it("a snapshot that is found stored gets the sync of its directory, which a crash may have cut off", async () => {
  const options = newOptions();
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration: options.founding };
  const save = () => using(options, (it) => it.saveSnapshot(snapshot, [new Uint8Array(1)]));
  await save();
  refuseDirectories("EIO");
  vi.mocked(fs.fsyncSync).mockImplementation(() => {});
  await expect(save()).rejects.toThrow("EIO");
});
