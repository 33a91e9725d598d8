/** Images are checked, and take the room of one copy. */
import { readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { Readable } from "node:stream";
import { expect, it } from "vitest";
import { collected } from "../../../shell/base/snapshot-source.ts";
import { drainFile } from "../../../shell/storage/drain-file.ts";
import { CHUNK, gathered } from "../../../shell/storage/pieces.ts";
import { newFolder } from "../../tools/folders.ts";
import { opened } from "./opened.ts";

it.each([0, 0.5, 1, 1.5, 2, 4.5, 5.5])("a file of %d chunks shrinks as it is read", async (n) => {
  const path = join(newFolder(), "file");
  const bytes = Buffer.alloc(n * CHUNK, "eleven long");
  writeFileSync(path, bytes);
  const chunks: Uint8Array[] = [];
  let read = 0;
  for await (const chunk of drainFile(path)) {
    read += chunk.length;
    expect(chunk.buffer.byteLength).toBeLessThan(CHUNK / 8);
    chunks.push(chunk);
    expect(statSync(path).size + read).toBeLessThanOrEqual(bytes.length + CHUNK / 2);
  }
  expect(Buffer.concat(chunks).equals(bytes)).toBe(true);
});

it("small pieces are gathered, and keep their place among large ones", async () => {
  const sizes = [1, 0, CHUNK + 1, ...Array(20).fill(60_000), 70_000, 5];
  const pieces = sizes.map((size, at) => Buffer.alloc(size, at));
  const chunks: Buffer[] = [];
  for await (const chunk of gathered(Readable.from(pieces))) chunks.push(Buffer.from(chunk));
  expect(chunks).toHaveLength(6);
  expect(Buffer.concat(chunks).equals(Buffer.concat(pieces))).toBe(true);
});

it("a table that is named as a function of SQLite hides nothing from the server", async () => {
  const { machine, apply } = await opened();
  const names = ["page_size", "table_list", "table_xinfo", "index_list", "user_version"];
  apply(names.map((name) => `CREATE TABLE pragma_${name} (a);`).join(""), "lax");
  const { digest } = machine.rangeDigests!.of("");
  apply("INSERT INTO t (x) VALUES (1)");
  expect(machine.rangeDigests!.of("").digest).not.toBe(digest);
  const receiver = await opened();
  await receiver.machine.install(machine.capture());
  expect(receiver.values()).toEqual([1]);
});

const HARMS: Record<string, (bytes: Buffer) => void> = {
  "a page of a table with functions": (bytes) => {
    const page = bytes.indexOf("Computed") & ~4095;
    bytes.fill(255, page, page + 4096);
  },
  "an indexed value": (bytes) => void bytes.write("m", bytes.indexOf("needle")),
  "the count of free pages": (bytes) => void bytes.writeUInt32BE(3, 36),
};

it.each([0, 600_000])("with %d more bytes, damage is found, and nothing else", async (more) => {
  const { machine, apply, file } = await opened();
  apply((db) => {
    db.function("own", { deterministic: true }, (it) => `${it}!`);
    db.function("lower", { deterministic: true }, (it) => `${it}?`);
    db.exec(`
      CREATE TABLE f (a CHECK (own(a) <> ''), b AS (own(a)) NOT NULL, c AS (own(a)) STORED);
      CREATE TABLE g (a CHECK (lower(a) = 'A?')); CREATE INDEX g1 ON g (lower(a));
      CREATE TABLE h (a); CREATE INDEX h1 ON h (a) WHERE own(a) = 'A!';
      CREATE VIRTUAL TABLE words USING fts5 (a, content = g);
      CREATE VIEW v AS SELECT own(a) FROM g;
      INSERT INTO f VALUES ('Computed'); INSERT INTO g VALUES ('A');
      INSERT INTO h VALUES ('A'), (zeroblob(${more})); INSERT INTO t (x) VALUES ('needle')`);
  });
  const receiver = await opened();
  await receiver.machine.install(machine.capture());
  await machine.close?.();
  const sound = readFileSync(file);
  for (const [name, harm] of Object.entries(HARMS)) {
    const bytes = Buffer.from(sound);
    harm(bytes);
    writeFileSync(file, bytes);
    await machine.open("n1");
    await expect(collected(machine.capture()), name).rejects.toThrow(/damaged.*replace this/);
    await machine.close?.();
    await expect(receiver.machine.install(Readable.from([bytes])), name).rejects.toThrow("damaged");
    expect(receiver.values()).toEqual(["needle"]);
  }
  expect(readdirSync(dirname(file)).join()).not.toContain("tmp");
});
