/**
 * The log in formats 1 and 2: a table of the database. It is only read, and `migrate.ts` converts
 * it. The checksums of the rows form a chain that ends in the meta record, so an old or foreign row
 * fits nowhere.
 */
import type { DatabaseSync } from "node:sqlite";
import type { Entry, LogIndex, Payload } from "../../kernel/index.ts";
import { checksumOf } from "../base/checksum.ts";
import { decodeBlock } from "../base/entry-block.ts";
import { fail, REPLACE, withErrorContext } from "./errors.ts";
import { type FoundLog, type Meta, type MetaRow, ownerOf } from "./records.ts";

interface Row {
  readonly entries: readonly Entry[];
  readonly checksum: string;
}

type Refuse = (what: string) => never;

interface LogTable {
  readonly name: string;
  /** Selects the rows that end after an index, in order. */
  readonly after: string;
  /** Checks a row that must hold the entry at `index`. `previous` is null for the first row. */
  read(found: object, index: LogIndex, previous: string | null, meta: MetaRow, no: Refuse): Row;
}

interface EntryRow {
  readonly index: number;
  readonly term: number;
  readonly kind: string;
  readonly body: string;
}

function chained(meta: Meta, previous: string | undefined, row: EntryRow): string {
  const { index, term, kind, body } = row;
  return checksumOf(`entry ${ownerOf(meta)} ${previous} ${index} ${term} ${kind}\n${body}`);
}

function payloadOf({ kind, body }: EntryRow): Payload {
  if (kind === "command") return { kind, command: body };
  return kind === "no-op" ? { kind } : { kind: "configuration", configuration: JSON.parse(body) };
}

/** Format 1: a row for each entry. */
const ENTRIES: LogTable = {
  name: "entries",
  after: `SELECT "index", term, kind, body, checksum
    FROM entries WHERE "index" > ? ORDER BY "index"`,
  read(found, index, previous, meta, no) {
    const row = found as EntryRow & { checksum: string };
    if (row.index !== index) no("the entry is missing");
    const checksum = chained(meta, previous ?? meta.baseChecksum, row);
    if (row.checksum !== checksum) no("the entry's checksum does not match");
    return { entries: [{ index, term: row.term, payload: payloadOf(row) }], checksum };
  },
};

/** Format 2: a row for each block of entries. The first block may begin before the log. */
const BLOCKS: LogTable = {
  name: "blocks",
  after: "SELECT * FROM blocks WHERE last > ? ORDER BY last",
  read(found, index, previous, _meta, no) {
    const { last, checksum, body } = found as { last: number; checksum: string; body: Uint8Array };
    if (checksumOf(body) !== checksum) no("the block's checksum does not match");
    const { label, entries } = decodeBlock(body) ?? no("the block is malformed");
    const first = (entries[0] as Entry).index;
    if (first > index) no("the entry is missing");
    if (first + entries.length - 1 !== last) no("the block is out of place");
    if (previous !== null && label !== previous) no("the block does not follow the one before");
    return { entries: entries.slice(index - first), checksum };
  },
};

const TABLES = { 1: ENTRIES, 2: BLOCKS } as const;

/** The log of a table. Its entries are read when they are first asked for. */
export function loadTable(
  database: DatabaseSync,
  format: 1 | 2,
  row: MetaRow,
  path: string,
): FoundLog {
  const { baseChecksum, lastChecksum, ...meta } = row;
  let read: readonly Entry[] | undefined;
  const entries = (): readonly Entry[] => {
    read ??= withErrorContext(path, () => [...entriesOfTable(database, format, row, path)]);
    return read;
  };
  return { meta, end: path, entries };
}

/** Throws at the first entry that is missing, changed or out of place. */
export function* entriesOfTable(
  database: DatabaseSync,
  format: 1 | 2,
  meta: MetaRow,
  path: string,
): Generator<Entry> {
  const table = TABLES[format];
  let last = meta.snapshot.lastIndex;
  const refuse = (index: LogIndex, what: string): never =>
    fail(`${path}, table ${table.name}, index ${index}`, what, REPLACE);
  const no: Refuse = (what) => refuse(last + 1, what);
  let previous: string | null = null;
  for (const found of database.prepare(table.after).iterate(last)) {
    if (last >= meta.lastIndex) no(`the log ends at ${meta.lastIndex}`);
    const row = table.read(found, last + 1, previous, meta, no);
    yield* row.entries;
    last += row.entries.length;
    previous = row.checksum;
  }
  if (last !== meta.lastIndex || (previous !== null && previous !== meta.lastChecksum)) {
    refuse(last, `the log ends here, but should end with another entry at ${meta.lastIndex}`);
  }
}

export function dropTable(database: DatabaseSync, format: 1 | 2): void {
  database.exec(`DROP TABLE ${TABLES[format].name}`);
}
