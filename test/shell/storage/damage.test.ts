/** Corruption of fsynced data is detected: a server starts on what was stored, or not at all. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import * as Effect from "effect/Effect";
import { describe, expect, it } from "vitest";
import type { Durable, Entry, PersistEffect, Snapshot } from "../../../kernel/index.ts";
import { conformanceConfiguration } from "../../../shell/storage/conformance.ts";
import {
  type DatabaseFormat,
  migrateStorage,
  type StorageOptions,
} from "../../../shell/storage/index.ts";
import { Store } from "../../../shell/storage/store.ts";
import { newFolder } from "../../tools/folders.ts";
import { FAST, FORMATS, newOptions, newOptionsOf, using } from "./directories.ts";
import { flipped, type Image, imageOf, startOn, zeroed } from "./images.ts";

const DB = "log.sqlite";
const WAL = "log.sqlite-wal";
const SNAPSHOT = "snapshots/0000000000000004-0000000000000001.snapshot";
const at: Snapshot = { lastIndex: 4, lastTerm: 1, configuration: conformanceConfiguration };

function commands(from: number, to: number, term: number): readonly Entry[] {
  return Array.from({ length: to - from + 1 }, (_, i) => {
    return { index: from + i, term, payload: { kind: "command", command: `set ${from + i}` } };
  });
}

function put(entries: readonly Entry[], lastIndex: number, lastTerm: number): PersistEffect {
  const hard = { currentTerm: lastTerm + 1, votedFor: "n2", snapshot: null };
  const replaceFrom = lastIndex + 1 - entries.length;
  return { kind: "persist", ...hard, replaceFrom, entries, lastIndex, lastTerm };
}

/** The durable state after the last write. */
const durable: Durable = {
  ...{ currentTerm: 9, votedFor: null, snapshot: at },
  entries: [...commands(5, 7, 1), ...commands(8, 12, 2)],
};

/** The files of one server: before its last writes, with all of them, and then closed. */
interface Images {
  readonly old: Image;
  readonly crashed: Image;
  readonly closed: Image;
}

async function imagesOf(format: DatabaseFormat): Promise<Images> {
  const options = newOptionsOf(format);
  const [old, crashed] = await using(options, (storage) =>
    Effect.gen(function* () {
      yield* storage.write(put(commands(1, 9, 1), 9, 1));
      yield* storage.saveSnapshot(at, [new Uint8Array(Buffer.from("the state at 4"))]);
      yield* storage.write({ ...put([], 9, 1), snapshot: at });
      const before = imageOf(options.directory);
      yield* storage.write(put(commands(8, 10, 2), 10, 2));
      yield* storage.write(put(commands(11, 12, 2), 12, 2));
      yield* storage.write({ ...put([], 12, 2), currentTerm: 9, votedFor: null });
      return [before, imageOf(options.directory)] as const;
    }),
  );
  return { old, crashed, closed: imageOf(options.directory) };
}

/** Starts on images in a folder of its own. */
function starter(): (image: Image) => Durable | string {
  const options = { ...newOptions(), directory: join(newFolder(FAST), "damaged") };
  return (image) => startOn(image, options);
}

/** Whether a start on `image` was refused; if not, it must have found what was stored. */
function isRefused(found: Durable | string, what: string): boolean {
  if (typeof found === "string") return true;
  expect(found, what).toEqual(durable);
  return false;
}

function bytesOf(image: Image, name: string): Buffer {
  const bytes = image[name];
  if (bytes === undefined) throw new Error(`there is no file ${name}`);
  return bytes;
}

/** Offsets in a file, `stride` bytes apart. */
function positions(length: number, stride: number): readonly number[] {
  return Array.from({ length: Math.ceil(length / stride) }, (_, i) => i * stride);
}

describe.each(FORMATS)("in format %i a flipped bit is detected, or changes nothing", (format) => {
  it.each([
    ["closed", DB, 67],
    ["crashed", WAL, 293],
    ["closed", "mark", 31],
  ] as const)("server %s, file %s", async (which, name, stride) => {
    const image = (await imagesOf(format))[which];
    const start = starter();
    expect(start(image)).toEqual(durable);
    const bytes = bytesOf(image, name);
    const refused = positions(bytes.length, stride).filter((position) => {
      const found = start({ ...image, [name]: flipped(bytes, position, position % 8) });
      return isRefused(found, `${name}, byte ${position}, bit ${position % 8}`);
    });
    // Where nothing is stored a bit may flip; the high-water mark is stored twice, and one is enough.
    if (name !== "mark") expect(refused.length).toBeGreaterThan(3);
  });

  it("in the snapshot's file it is always detected", async () => {
    const { closed } = await imagesOf(format);
    const options = { ...newOptions(), directory: join(newFolder(FAST), "damaged") };
    expect(startOn(closed, options)).toEqual(durable);
    const bytes = bytesOf(closed, SNAPSHOT);
    for (const position of positions(bytes.length, 7)) {
      const damaged = flipped(bytes, position, position % 8);
      writeFileSync(join(options.directory, SNAPSHOT), damaged);
      const read = using(options, ({ readSnapshot }) => readSnapshot(at));
      await expect(read, `byte ${position}`).rejects.toThrow(
        /\.snapshot: .*checksum does not match; do not start this server from it/,
      );
    }
  });

  it.each(["set 9", '"currentTerm":9', '"votedFor":null'])("in the record of %s", async (text) => {
    const { closed } = await imagesOf(format);
    const start = starter();
    const bytes = bytesOf(closed, DB);
    const position = bytes.lastIndexOf(text);
    expect(position).toBeGreaterThan(0);
    for (let i = 0; i < text.length * 8; i += 3) {
      const found = start({ ...closed, [DB]: flipped(bytes, position + (i >> 3), i % 8) });
      expect(found, `byte ${i >> 3}, bit ${i % 8}`).toMatch(/does not match|damaged|server "/);
    }
  });
});

describe.each(FORMATS)("in format %i lost data is detected", (format) => {
  it.each([
    ["closed", DB],
    ["crashed", WAL],
  ] as const)("a page of zeros: server %s, file %s", async (which, name) => {
    const image = (await imagesOf(format))[which];
    const start = starter();
    const bytes = bytesOf(image, name);
    const refused = positions(bytes.length, 4096).filter((position) => {
      const found = start({ ...image, [name]: zeroed(bytes, position, 4096) });
      return isRefused(found, `${name}, page at ${position}`);
    });
    expect(refused.length).toBeGreaterThan(1);
  });

  it("a stale page among newer ones", async () => {
    const [{ closed, old: older }, start] = [await imagesOf(format), starter()];
    // The older files as one database: a start and stop of their own brings SQLite's WAL into it.
    const options = { ...newOptions(), directory: join(newFolder(), "older") };
    startOn(older, options);
    const [old, fresh] = [bytesOf(imageOf(options.directory), DB), bytesOf(closed, DB)];
    let refused = 0;
    for (let page = 4096; page < old.length; page += 4096) {
      const mixed = Buffer.from(fresh);
      old.copy(mixed, page, page, page + 4096);
      if (mixed.equals(fresh)) continue;
      expect(start({ ...closed, [DB]: mixed }), `page at ${page}`).toBeTypeOf("string");
      refused++;
    }
    expect(refused).toBeGreaterThan(1);
  });

  it("SQLite's WAL, by the high-water mark", async () => {
    const { crashed, old } = await imagesOf(format);
    const start = starter();
    const lost = { ...crashed, [WAL]: bytesOf(old, WAL) };
    expect(start(lost)).toMatch(/log\.sqlite: it holds 3 writes, but 6 were made durable; do not/);
    const silent = start({ ...lost, mark: bytesOf(old, "mark") });
    expect(silent).toMatchObject({ currentTerm: 2, votedFor: "n2" });
  });

  it.each([
    [DB, /it holds "mark" but no "log.sqlite"; give an empty directory/],
    ["mark", /the file "mark" is missing/],
  ])("the file %s", async (name, message) => {
    const { [name]: _, ...rest } = (await imagesOf(format)).closed;
    expect(starter()(rest)).toMatch(message);
  });

  it("the snapshot that the log begins at", async () => {
    const { [SNAPSHOT]: _, ...rest } = (await imagesOf(format)).closed;
    const options = { ...newOptions(), directory: join(newFolder(FAST), "damaged") };
    startOn(rest, options);
    await expect(using(options, ({ readSnapshot }) => readSnapshot(at))).rejects.toThrow(
      /0004-0000000000000001\.snapshot: there is no such file; do not start this server from it/,
    );
  });

  it("the whole database", async () => {
    const { closed } = await imagesOf(format);
    expect(starter()({ ...closed, [DB]: Buffer.alloc(0) })).toMatch(/empty, but was not always/);
  });
});

describe("a replaced record of format 1", () => {
  it.each([
    [`UPDATE entries SET term = 1 WHERE "index" = 10`, /entries, index 10: the entry's checksum/],
    [`UPDATE entries SET kind = 'no-op' WHERE "index" = 8`, /entries, index 8: the entry's/],
    [`UPDATE entries SET body = body || ' ' WHERE "index" = 12`, /entries, index 12: the entry's/],
    [`UPDATE entries SET "index" = 13 WHERE "index" = 12`, /entries, index 12: the entry is miss/],
    [`DELETE FROM entries WHERE "index" = 7`, /entries, index 7: the entry is missing/],
    [`DELETE FROM entries WHERE "index" = 12`, /entries, index 11: the log ends here, .* at 12/],
    [`INSERT INTO entries VALUES (13, 2, 'no-op', '', '')`, /index 13: the log ends at 12/],
    [`UPDATE meta SET record = replace(record, '"n2"', '"n3"')`, /table meta: the checksum/],
    [`UPDATE meta SET checksum = 'x'`, /table meta: the checksum of the record does not match/],
    ["DELETE FROM meta", /table meta: 0 records, not 1/],
    ["PRAGMA user_version = 3", /its format is 3, not 1 or 2; use the version that wrote it/],
    ["PRAGMA application_id = 7", /it is not a database of quorate/],
  ])("%s", async (sql, message) => {
    const { closed } = await imagesOf(1);
    const path = join(newFolder(), DB);
    writeFileSync(path, bytesOf(closed, DB));
    const database = new DatabaseSync(path);
    database.exec(sql);
    database.exec("PRAGMA wal_checkpoint(TRUNCATE)");
    database.close();
    const changed = bytesOf(imageOf(join(path, "..")), DB);
    expect(starter()({ ...closed, [DB]: changed })).toMatch(message);
  });

  it("an entry as it was before it was replaced, with a valid checksum", async () => {
    const { old, closed } = await imagesOf(1);
    const options = { ...newOptions(), directory: join(newFolder(), "older") };
    startOn(old, options);
    const path = join(newFolder(), DB);
    writeFileSync(path, bytesOf(closed, DB));
    const database = new DatabaseSync(path);
    database.exec(`ATTACH '${join(options.directory, DB)}' AS older`);
    database.exec(`REPLACE INTO main.entries SELECT * FROM older.entries WHERE "index" = 8`);
    database.close();
    const changed = bytesOf(imageOf(join(path, "..")), DB);
    expect(starter()({ ...closed, [DB]: changed })).toMatch(/index 9: the entry's checksum/);
  });

  it("SQLite's own book-keeping", async () => {
    const { closed } = await imagesOf(1);
    // The count of free pages: only SQLite's own check reads it.
    const changed = flipped(bytesOf(closed, DB), 39, 3);
    expect(starter()({ ...closed, [DB]: changed })).toMatch(/the database is damaged: /);
  });

  it("an entry of another log, with a valid checksum, does not fit", async () => {
    const [mine, other] = [(await imagesOf(1)).closed, newOptionsOf(1)];
    await using(other, (storage) => storage.write(put(commands(1, 9, 1), 9, 1)));
    const path = join(newFolder(), DB);
    writeFileSync(path, bytesOf(mine, DB));
    const database = new DatabaseSync(path);
    database.exec(`ATTACH '${join(other.directory, DB)}' AS other`);
    database.exec(`REPLACE INTO main.entries SELECT * FROM other.entries WHERE "index" = 7`);
    database.close();
    const changed = bytesOf(imageOf(join(path, "..")), DB);
    expect(starter()({ ...mine, [DB]: changed })).toEqual(durable);
    const again = { ...other, cluster: "d", directory: join(newFolder(), "n1") };
    Store.open(again).close();
    migrateStorage(again.directory, 1);
    await using(again, (storage) => storage.write(put(commands(1, 9, 1), 9, 1)));
    const foreign = new DatabaseSync(path);
    foreign.exec(`ATTACH '${join(again.directory, DB)}' AS other`);
    foreign.exec(`REPLACE INTO main.entries SELECT * FROM other.entries WHERE "index" = 7`);
    foreign.close();
    const mixed = bytesOf(imageOf(join(path, "..")), DB);
    expect(starter()({ ...mine, [DB]: mixed })).toMatch(/index 7: the entry's checksum/);
  });
});

/** Its blocks are 1-10, which was cut after 7 and written anew, and 11-12. */
describe("a replaced record of format 2", () => {
  /** The options of a directory with `image`, after `sql`. */
  function changed(image: Image, sql: string): StorageOptions {
    const options = newOptions();
    startOn(image, options);
    using database = new DatabaseSync(join(options.directory, DB));
    database.exec(sql);
    return options;
  }
  const startAfter = (image: Image, sql: string) =>
    starter()(imageOf(changed(image, sql).directory));
  const DAMAGE = "UPDATE blocks SET body = CAST(replace(body, 'set 6', 'set 0') AS BLOB)";

  it.each([
    [DAMAGE, /blocks, index 5: the block's checksum does not match/],
    ["UPDATE blocks SET checksum = 'x' WHERE last = 12", /index 11: the block's checksum/],
    ["UPDATE blocks SET last = 9 WHERE last = 10", /index 5: the block is out of place/],
    ["UPDATE blocks SET last = 13 WHERE last = 12", /index 11: the block is out of place/],
    ["DELETE FROM blocks WHERE last = 10", /index 5: the entry is missing/],
    ["DELETE FROM blocks WHERE last = 12", /index 10: the log ends here, .* at 12/],
    ["DELETE FROM blocks", /index 4: the log ends here, .* at 12/],
    ["INSERT INTO blocks VALUES (13, '', x'')", /index 13: the log ends at 12/],
    ["PRAGMA user_version = 1", /no such table: entries/],
  ])("%s", async (sql, message) => {
    expect(startAfter((await imagesOf(2)).closed, sql)).toMatch(message);
  });

  it.each([
    [10, /index 11: the block does not follow the one before/],
    [12, /index 11: the block does not follow the one before/],
    ["10, 12", /index 12: the log ends here, but should end with another entry at 12/],
  ])("the blocks %s of another log, with valid checksums, do not fit", async (lasts, message) => {
    const other = newOptions();
    await using(other, (storage) =>
      Effect.andThen(
        storage.write(put(commands(1, 10, 1), 10, 1)),
        storage.write(put(commands(11, 12, 2), 12, 2)),
      ),
    );
    const sql = `ATTACH '${join(other.directory, DB)}' AS other;
      REPLACE INTO main.blocks SELECT * FROM other.blocks WHERE last IN (${lasts})`;
    expect(startAfter((await imagesOf(2)).closed, sql)).toMatch(message);
  });

  it("neither a cut nor a migration gives a damaged block a new checksum", async () => {
    const options = changed((await imagesOf(2)).closed, DAMAGE);
    const cut = { ...put(commands(9, 9, 9), 9, 9), currentTerm: 9 };
    const message = /the block's checksum does not match/;
    await expect(using(options, ({ write }) => write(cut))).rejects.toThrow(message);
    expect(() => migrateStorage(options.directory, 1)).toThrow(message);
    expect(starter()(imageOf(options.directory))).toMatch(message);
  });
});
