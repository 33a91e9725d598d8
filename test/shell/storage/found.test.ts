/** A start fsyncs what it finds: a crash, `mkdir` or `cp` leave files that are not durable. */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { dirname, join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { afterEach, expect, it, vi } from "vitest";
import { saveBackup } from "../../../shell/backups/backup-file.ts";
import { sqliteMachine } from "../../../shell/index.ts";
import { makeDirectory } from "../../../shell/storage/files.ts";
import {
  listSegments,
  segmentPath,
  segmentsFolder,
} from "../../../shell/storage/segment-format.ts";
import { snapshotPath } from "../../../shell/storage/snapshot-file.ts";
import { DiskStore } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { append } from "./child.ts";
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
    paths.set(file, fs.realpathSync.native(path));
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

it("a directory that exists gets the fsyncs of all its parents", () => {
  const { root, a, b, c } = nested();
  const synced = watchSyncs();
  makeDirectory(c);
  expect(synced.slice(0, 3)).toEqual([b, a, root]);
});

it("each link on the way gets the fsync of its folder", () => {
  const [first, second, third] = [nested(), nested(), nested()];
  fs.symlinkSync(`${second.c}/next/`, join(first.c, "link"));
  fs.symlinkSync(third.c, join(second.b, "deep"));
  fs.symlinkSync("../deep/..", join(second.c, "next"));
  const synced = watchSyncs();
  makeDirectory(join(first.c, "link/data"));
  expect(fs.existsSync(join(third.b, "data"))).toBe(true);
  expect(synced).toEqual(expect.arrayContaining([first.c, second.c, second.b, third.b, third.a]));
});

it.each(["EACCES", "EPERM", "EROFS"])("a parent that gives %s is passed over", (code) => {
  const { root, a, b, c } = nested();
  const synced = watchSyncs({ [a]: code });
  makeDirectory(c);
  expect(synced.slice(0, 2)).toEqual([b, root]);
});

it("a link that cannot be read, or that leads to a name which is not UTF-8, is passed over", () => {
  const { c } = nested();
  const latin = Buffer.concat([Buffer.from(`${c}/caf`), Buffer.from([0xe9])]);
  fs.mkdirSync(latin);
  fs.mkdirSync(Buffer.concat([latin, Buffer.from("/inner")]));
  fs.symlinkSync(Buffer.concat([latin, Buffer.from("/inner")]), join(c, "link"));
  makeDirectory(join(c, "link/first"));
  vi.spyOn(fs, "readlinkSync").mockImplementation(() => {
    throw Object.assign(new Error("EACCES"), { code: "EACCES" });
  });
  syncBuiltinESMExports();
  makeDirectory(join(c, "link/second"));
  expect(fs.readdirSync(join(c, "link"))).toEqual(["first", "second"]);
});

it("a SQLite machine opens behind a link with `..` after another link", async () => {
  const { root, c } = nested();
  fs.symlinkSync("a/b/c", join(root, "deep"));
  fs.symlinkSync("deep/../c", join(root, "link"));
  const machine = sqliteMachine({ file: join(root, "link/state.sqlite"), apply: () => null });
  await machine.open("n1");
  await machine.close?.();
  expect(fs.readdirSync(c)).toContain("state.sqlite");
});

it("an error of the disk at a parent is thrown", () => {
  const { a, c } = nested();
  watchSyncs({ [a]: "EIO" });
  expect(() => makeDirectory(c)).toThrow("EIO");
});

it("a storage fsyncs its files and folders", async () => {
  const options = newOptions();
  const { directory } = options;
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration: options.founding };
  await using(options, (it) => it.saveSnapshot(snapshot, [new Uint8Array(1)]));
  const store = DiskStore.open(options);
  const hasRecord = (path: string) => fs.existsSync(path) && fs.readFileSync(path).some(Boolean);
  for (let at = 1; !hasRecord(segmentPath(directory, 2)); at++) await store.write(append(at));
  store.close();
  const synced = watchSyncs();
  await using(options, (it) => it.load);
  const stored = snapshotPath(directory, snapshot);
  const segments = listSegments(directory).map((it) => segmentPath(directory, it));
  expect(segments.length).toBeGreaterThan(1);
  const files = [stored, join(directory, "log.sqlite"), join(directory, "mark"), ...segments];
  const paths = [...files, dirname(stored), segmentsFolder(directory), directory].map((it) =>
    fs.realpathSync(it),
  );
  expect(synced).toEqual(expect.arrayContaining(paths));
});

it("a SQLite machine fsyncs its files and folders, also beside a reader", async () => {
  const { a, b, c } = nested();
  const [real, file] = [join(c, "state.sqlite"), join(nested().c, "link.sqlite")];
  using reader = new DatabaseSync(real);
  reader.exec("PRAGMA journal_mode = WAL; BEGIN; SELECT * FROM sqlite_schema");
  fs.symlinkSync(real, file);
  const synced = watchSyncs();
  const machine = sqliteMachine({ file, apply: () => null });
  await machine.open("n1");
  await machine.close?.();
  expect(synced).toEqual(expect.arrayContaining([real, `${real}-wal`, a, b, c, dirname(file)]));
});

it("a backup gets the fsyncs of all its folders", async () => {
  const { a, b, c } = nested();
  const { open } = fs.promises;
  const synced: unknown[] = [];
  vi.spyOn(fs.promises, "open").mockImplementation(async (path, ...rest) =>
    Object.assign(await open(path, ...rest), { sync: async () => void synced.push(path) }),
  );
  syncBuiltinESMExports();
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration: newOptions().founding };
  await saveBackup(join(c, "backup"), "shop", snapshot, new Uint8Array(1));
  expect(synced).toEqual(expect.arrayContaining([a, b, c]));
});
