/** The log in format 1: a row and a checksum for each entry. */
import type { DatabaseSync } from "node:sqlite";
import type { Entry, LogIndex } from "../../kernel/index.ts";
import { fail, REPLACE } from "./errors.ts";
import type { Changed, LogChange, LogTable } from "./log-table.ts";
import {
  chainStart,
  decodeEntry,
  type EntryRow,
  encodeEntry,
  type Meta,
  ownerOf,
} from "./records.ts";

function prepare(database: DatabaseSync) {
  return {
    insert: database.prepare("INSERT INTO entries VALUES (?, ?, ?, ?, ?)"),
    truncate: database.prepare(`DELETE FROM entries WHERE "index" > ?`),
    compact: database.prepare(`DELETE FROM entries WHERE "index" <= ?`),
    checksum: database.prepare(`SELECT checksum FROM entries WHERE "index" = ?`),
    // As bytes, because Node 22 and early releases of 24 end a text at its first U+0000.
    after: database.prepare(`SELECT "index", term, kind, CAST(body AS BLOB) AS body, checksum
      FROM entries WHERE "index" > ? ORDER BY "index"`),
    least: database.prepare(`SELECT min("index") AS least FROM entries`),
  };
}

export class EntryTable implements LogTable {
  readonly #statements: ReturnType<typeof prepare>;
  readonly #path: string;

  constructor(database: DatabaseSync, path: string) {
    this.#statements = prepare(database);
    this.#path = path;
  }

  load(meta: Meta): readonly Entry[] {
    const owner = ownerOf(meta);
    const entries: Entry[] = [];
    let [index, previous] = [meta.snapshot.lastIndex, meta.baseChecksum];
    for (const it of this.#statements.after.iterate(index)) {
      const body = Buffer.from((it["body"] ?? []) as Uint8Array).toString();
      const row = { ...it, body } as EntryRow;
      index += 1;
      if (row.index !== index) this.#fail(index, "the entry is missing");
      if (index > meta.lastIndex) this.#fail(index, `the log ends at ${meta.lastIndex}`);
      const entry = decodeEntry(owner, previous, row);
      entries.push(entry ?? this.#fail(index, "the entry's checksum does not match"));
      previous = row.checksum;
    }
    if (index !== meta.lastIndex || (entries.length > 0 && previous !== meta.lastChecksum)) {
      const what = `the log ends here, but should end with another entry at ${meta.lastIndex}`;
      this.#fail(index, what);
    }
    return entries;
  }

  change(old: Meta, { snapshot, replaceFrom, entries }: LogChange): Changed {
    const begin = replaceFrom - 1;
    const base = snapshot === null ? old.baseChecksum : this.#checksumAt(old, snapshot.lastIndex);
    let last = begin === (snapshot ?? old.snapshot).lastIndex ? base : this.#checksumAt(old, begin);
    if (begin < old.lastIndex) this.#statements.truncate.run(begin);
    let pages = 0;
    const owner = ownerOf(old);
    for (const entry of entries) {
      const row = encodeEntry(owner, last, entry);
      this.#statements.insert.run(row.index, row.term, row.kind, row.body, row.checksum);
      last = row.checksum;
      pages += (row.body.length + 64) / 4096;
    }
    return { baseChecksum: base, lastChecksum: last, pages };
  }

  compact(index: LogIndex): void {
    this.#statements.compact.run(index);
  }

  leastToCompact(): LogIndex | null {
    return this.#statements.least.get()?.["least"] as LogIndex | null;
  }

  /** The chain's checksum at `index`. If no entry is stored there, a new chain begins. */
  #checksumAt(meta: Meta, index: LogIndex): string {
    if (index === meta.lastIndex) return meta.lastChecksum;
    if (index === meta.snapshot.lastIndex) return meta.baseChecksum;
    if (index > meta.lastIndex) return chainStart(meta);
    const row = this.#statements.checksum.get(index) ?? this.#fail(index, "the entry is missing");
    return String(row["checksum"]);
  }

  #fail(index: LogIndex, what: string): never {
    return fail(`${this.#path}, table entries, index ${index}`, what, REPLACE);
  }
}
