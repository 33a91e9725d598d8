/** The store of the reference host, on real files. */
import fs from "node:fs";
import { basename, join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { storeIn } from "../../examples/reference-host/store.ts";
import { newFolder } from "../tools/folders.ts";

it("it drops all of an append that is torn at any byte, but never its first write", async () => {
  const folder = newFolder();
  const [store, file] = [storeIn(folder), join(folder, "log")];
  expect(await store.load()).toEqual([]);
  await store.replace(["één"]);
  await store.append(["twéé", "drie"]);
  expect(await store.load()).toEqual(["één", "twéé", "drie"]);
  const bytes = fs.readFileSync(file);
  for (let end = 0; end < bytes.length; end++) {
    fs.writeFileSync(file, bytes.subarray(0, end));
    // The server refuses a cut text, but would take no text at all for a first start.
    expect(await store.load()).toEqual([end > bytes.indexOf("\n") ? "één" : expect.any(String)]);
  }
  fs.rmSync(file);
  await expect(store.append(["vier"])).rejects.toThrow("ENOENT");
});

// No kill shows a missing fsync: the page cache outlives the process.
it("it syncs contents before names, and both before a write ends", async () => {
  const parent = newFolder();
  const folder = join(parent, "data");
  const synced: string[] = [];
  const note = (path: unknown): void => {
    const files = fs.readdirSync(folder).map((it) => `${it} ${fs.statSync(join(folder, it)).size}`);
    synced.push(`${basename(String(path))}: ${files}`);
  };
  const { open } = fs.promises;
  onTestFinished(() => void vi.restoreAllMocks());
  vi.spyOn(fs.promises, "open").mockImplementation(async (path, flags) =>
    Object.assign(await open(path, flags), { sync: async () => note(path) }),
  );
  await storeIn(folder).replace(["a"]);
  expect(synced.splice(0)).toEqual([
    "log.new: log.new 2",
    "data: log 2",
    `${basename(parent)}: log 2`,
  ]);
  await storeIn(folder).append(["b"]);
  expect(synced).toEqual(["log: log 4"]);
});
