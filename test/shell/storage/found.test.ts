/** A start fsyncs what it finds: a crash, `mkdir` or `cp` leave files that are not durable. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterEach, expect, it, vi } from "vitest";
import { sqliteMachine } from "../../../shell/index.ts";
import { makeDirectory } from "../../../shell/storage/files.ts";
import { snapshotPath } from "../../../shell/storage/snapshot-file.ts";
import { newFolder } from "../../tools/folders.ts";
import { newOptions, using } from "./directories.ts";

afterEach(() => {
  vi.restoreAllMocks();
  syncBuiltinESMExports();
});

/** The paths that are fsynced from now on. To open one of `errors` fails with that code. */
function watchSyncs(errors: Record<string, string> = {}): readonly string[] {
  const { openSync } = fs;
  const paths = new Map<number, string>();
  const synced: string[] = [];
  vi.spyOn(fs, "openSync").mockImplementation((path, ...rest) => {
    const code = errors[String(path)];
    if (code !== undefined) throw Object.assign(new Error(code), { code });
    const file = openSync(path, ...rest);
    paths.set(file, String(path));
    return file;
  });
  vi.spyOn(fs, "fsyncSync").mockImplementation((file) => void synced.push(paths.get(file) ?? ""));
  syncBuiltinESMExports();
  return synced;
}

/** Makes `root/a/b/c` as an operator would. */
function nested() {
  const root = fs.realpathSync(newFolder());
  const [a, b, c] = [join(root, "a"), join(root, "a/b"), join(root, "a/b/c")];
  for (const it of [a, b, c]) fs.mkdirSync(it);
  return { root, a, b, c };
}

it("a directory that exists gets the fsyncs of all its parents, also behind a link", () => {
  const { root, a, b, c } = nested();
  const link = join(newFolder(), "link");
  fs.symlinkSync(c, link);
  const synced = watchSyncs();
  makeDirectory(link);
  expect(synced.slice(0, 3)).toEqual([b, a, root]);
});

it.each(["EACCES", "EPERM", "EROFS"])("a parent that gives %s is passed over", (code) => {
  const { root, a, b, c } = nested();
  const synced = watchSyncs({ [a]: code });
  makeDirectory(c);
  expect(synced.slice(0, 2)).toEqual([b, root]);
});

it("an error of the disk at a parent is thrown", () => {
  const { a, c } = nested();
  watchSyncs({ [a]: "EIO" });
  expect(() => makeDirectory(c)).toThrow("EIO");
});

it.runIf(fs.existsSync("/proc/self"))("another file system is left alone", () => {
  const synced = watchSyncs({ "/": "EIO" });
  makeDirectory("/proc/sys");
  expect(synced).toEqual(["/proc"]);
});

/** SQLite fsyncs a database whenever a checkpoint has written to it. */
async function isCheckpointed(file: string, open: () => Promise<unknown>): Promise<boolean> {
  fs.utimesSync(file, 0, 0);
  await open();
  return fs.statSync(file).mtimeMs > 0;
}

it("a storage fsyncs its files and folders", async () => {
  const options = newOptions();
  const { directory } = options;
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration: options.founding };
  await using(options, (it) => it.saveSnapshot(snapshot, [new Uint8Array(1)]));
  const synced = watchSyncs();
  const open = () => using(options, (it) => it.load);
  expect(await isCheckpointed(join(directory, "log.sqlite"), open)).toBe(true);
  const stored = snapshotPath(directory, snapshot);
  const paths = [stored, dirname(stored), join(directory, "mark"), directory];
  expect(synced).toEqual(expect.arrayContaining(paths));
});

it("a SQLite machine fsyncs its database and its folders, and keeps `user_version`", async () => {
  const { a, b, c } = nested();
  const [real, file] = [join(c, "state.sqlite"), join(newFolder(), "link.sqlite")];
  fs.writeFileSync(real, "");
  fs.symlinkSync(real, file);
  const open = async () => {
    const machine = sqliteMachine({ file, apply: () => null });
    await machine.open("n1");
    expect(machine.view?.().prepare("PRAGMA user_version").get()).toEqual({ user_version: -7 });
    await machine.close?.();
  };
  {
    using database = new DatabaseSync(real);
    database.exec("PRAGMA user_version = -7");
  }
  await open();
  const synced = watchSyncs();
  expect(await isCheckpointed(real, open)).toBe(true);
  expect(synced).toEqual(expect.arrayContaining([a, b, c]));
});
