/**
 * The log in format 2: a row and a checksum for all entries of a write. Each block names the
 * checksum of the one before, and the meta record has the last. So the meta record vouches for the
 * whole log, and an old or foreign block fits nowhere. The first block may begin before the log.
 */
import type { DatabaseSync } from "node:sqlite";
import type { Entry, LogIndex } from "../../kernel/index.ts";
import { checksumOf } from "../interfaces/checksum.ts";
import { decodeBlock, encodeBlock, MAX_BLOCK_ENTRIES } from "../interfaces/entry-block.ts";
import { fail, REPLACE } from "./errors.ts";
import type { Changed, LogChange, LogTable } from "./log-table.ts";
import { chainStart, type Meta } from "./records.ts";

interface BlockRow {
  /** The index of its last entry. */
  readonly last: LogIndex;
  readonly checksum: string;
  readonly body: Uint8Array;
}

interface Block {
  /** The checksum of the block before. */
  readonly previous: string;
  readonly entries: readonly Entry[];
}

/** A block is read and deleted whole, so this bounds the latency. One entry may exceed it. */
const MAX_CHARS = 1 << 20;

/** The entries of a write, in as few blocks as the bounds allow. */
function* partsOf(entries: readonly Entry[]): Generator<readonly Entry[]> {
  let [from, chars] = [0, 0];
  for (let at = 0; at < entries.length; at++) {
    const { payload } = entries[at] as Entry;
    const length = payload.kind === "command" ? payload.command.length : 0;
    if (at > from && (at - from === MAX_BLOCK_ENTRIES || chars + length > MAX_CHARS)) {
      yield entries.slice(from, at);
      [from, chars] = [at, 0];
    }
    chars += length;
  }
  if (from < entries.length) yield entries.slice(from);
}

function prepare(database: DatabaseSync) {
  return {
    insert: database.prepare("INSERT INTO blocks VALUES (?, ?, ?)"),
    truncate: database.prepare("DELETE FROM blocks WHERE last > ?"),
    compact: database.prepare("DELETE FROM blocks WHERE last <= ?"),
    holding: database.prepare("SELECT * FROM blocks WHERE last >= ? ORDER BY last LIMIT 1"),
    after: database.prepare("SELECT * FROM blocks WHERE last > ? ORDER BY last"),
    least: database.prepare("SELECT min(last) AS least FROM blocks"),
  };
}

export class BlockTable implements LogTable {
  readonly #statements: ReturnType<typeof prepare>;
  readonly #path: string;

  constructor(database: DatabaseSync, path: string) {
    this.#statements = prepare(database);
    this.#path = path;
  }

  load({ snapshot, lastIndex, lastChecksum }: Meta): readonly Entry[] {
    const entries: Entry[] = [];
    let index = snapshot.lastIndex;
    let previous: string | null = null;
    for (const it of this.#statements.after.iterate(index)) {
      const row = it as unknown as BlockRow;
      if (index >= lastIndex) this.#fail(index + 1, `the log ends at ${lastIndex}`);
      const block = this.#read(row, index + 1);
      if (previous !== null && block.previous !== previous) {
        this.#fail(index + 1, "the block does not follow the one before");
      }
      for (const entry of block.entries) if (entry.index > index) entries.push(entry);
      [index, previous] = [row.last, row.checksum];
    }
    if (index !== lastIndex || (previous !== null && previous !== lastChecksum)) {
      this.#fail(index, `the log ends here, but should end with another entry at ${lastIndex}`);
    }
    return entries;
  }

  change(old: Meta, change: LogChange): Changed {
    const kept = this.#truncate(old, change);
    let [previous, pages] = [kept.previous, 1];
    for (const entries of partsOf(kept.entries.concat(change.entries))) {
      const body = encodeBlock({ label: previous, entries });
      previous = checksumOf(body);
      this.#statements.insert.run((entries.at(-1) as Entry).index, previous, body);
      pages += body.length / 4096;
    }
    return { baseChecksum: old.baseChecksum, lastChecksum: previous, pages };
  }

  compact(index: LogIndex): void {
    this.#statements.compact.run(index);
  }

  leastToCompact(): LogIndex | null {
    return this.#statements.least.get()?.["least"] as LogIndex | null;
  }

  /**
   * Deletes the blocks with entries that are replaced. Returns the checksum at which the chain goes
   * on, and the entries that were deleted with them but must stay.
   */
  #truncate(old: Meta, { snapshot, replaceFrom }: LogChange): Block {
    const end = replaceFrom - 1;
    if (end === old.lastIndex) return { previous: old.lastChecksum, entries: [] };
    const isLogKept = end > (snapshot ?? old.snapshot).lastIndex;
    const kept = isLogKept ? this.#cutAt(end) : { previous: chainStart(old), entries: [] };
    this.#statements.truncate.run(end);
    return kept;
  }

  #cutAt(end: LogIndex): Block {
    const found = this.#statements.holding.get(end) ?? this.#fail(end, "the entry is missing");
    const row = found as unknown as BlockRow;
    // Checked first, because a new checksum would hide its damage.
    const { previous, entries } = this.#read(row, end);
    if (row.last === end) return { previous: row.checksum, entries: [] };
    return { previous, entries: entries.filter(({ index }) => index <= end) };
  }

  /** The block of `row`. Throws unless it is whole, and holds the entry at `index`. */
  #read({ last, checksum, body }: BlockRow, index: LogIndex): Block {
    if (checksumOf(body) !== checksum) this.#fail(index, "the block's checksum does not match");
    const { label, entries } = decodeBlock(body) ?? this.#fail(index, "the block is malformed");
    const first = (entries[0] as Entry).index;
    if (first > index) this.#fail(index, "the entry is missing");
    if (first + entries.length - 1 !== last) this.#fail(index, "the block is out of place");
    return { previous: label as string, entries };
  }

  #fail(index: LogIndex, what: string): never {
    return fail(`${this.#path}, table blocks, index ${index}`, what, REPLACE);
  }
}
