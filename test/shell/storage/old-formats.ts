/** Writes a log in format 1 or 2, for the tests of its conversion. */
import type { DatabaseSync } from "node:sqlite";
import type { Entry, Payload } from "../../../kernel/index.ts";
import { checksumOf } from "../../../shell/base/checksum.ts";
import { encodeBlock } from "../../../shell/base/entry-block.ts";
import {
  commit,
  type DatabaseFormat,
  databasePath,
  lockDatabase,
  setMeta,
  settleDatabase,
} from "../../../shell/storage/database.ts";
import { withErrorContext } from "../../../shell/storage/errors.ts";
import { loadLog } from "../../../shell/storage/load.ts";
import { migrateStorage } from "../../../shell/storage/migrate.ts";
import { type MetaRow, ownerOf, partsOf } from "../../../shell/storage/records.ts";
import { removeSegments } from "../../../shell/storage/segment-log.ts";

/** Gives the log of a stopped server this format, and returns the one that it had. */
export function giveFormat(directory: string, format: DatabaseFormat = 3): DatabaseFormat {
  const found = migrateStorage(directory);
  if (format === 3) return found;
  const locked = lockDatabase(directory);
  try {
    withErrorContext(databasePath(directory), () => {
      const { database } = locked;
      const log = loadLog(database, directory);
      const { salt: _, ...meta } = log.meta as MetaRow;
      const baseChecksum = checksumOf(`chain\n${ownerOf(meta)}`);
      const write = format === 1 ? writeEntries : writeBlocks;
      settleDatabase(locked, directory);
      database.exec("BEGIN IMMEDIATE");
      const lastChecksum = write(database, log.entries(), baseChecksum, ownerOf(meta));
      setFormat(database, format, { ...meta, baseChecksum, lastChecksum });
      commit(locked);
      removeSegments(directory);
      settleDatabase(locked, directory);
    });
    return found;
  } finally {
    locked.close();
  }
}

export function setFormat(database: DatabaseSync, format: number, meta: MetaRow): void {
  setMeta(database, meta);
  database.exec(`PRAGMA user_version = ${format}`);
}

function bodyOf(payload: Payload): string {
  if (payload.kind === "command") return payload.command;
  return payload.kind === "configuration" ? JSON.stringify(payload.configuration) : "";
}

function writeEntries(db: DatabaseSync, all: readonly Entry[], start: string, owner: string) {
  db.exec(`CREATE TABLE entries ("index" INTEGER PRIMARY KEY, term INTEGER NOT NULL,
    kind TEXT NOT NULL, body TEXT NOT NULL, checksum TEXT NOT NULL) STRICT`);
  const insert = db.prepare("INSERT INTO entries VALUES (?, ?, ?, ?, ?)");
  return all.reduce((previous, { index, term, payload }) => {
    const [{ kind }, body] = [payload, bodyOf(payload)];
    const checksum = checksumOf(`entry ${owner} ${previous} ${index} ${term} ${kind}\n${body}`);
    insert.run(index, term, kind, body, checksum);
    return checksum;
  }, start);
}

function writeBlocks(db: DatabaseSync, all: readonly Entry[], start: string) {
  db.exec(`CREATE TABLE blocks (last INTEGER PRIMARY KEY, checksum TEXT NOT NULL,
    body BLOB NOT NULL) STRICT`);
  const insert = db.prepare("INSERT INTO blocks VALUES (?, ?, ?)");
  return [...partsOf(all)].reduce((label, entries) => {
    const body = encodeBlock({ label, entries });
    insert.run(entries.at(-1)!.index, checksumOf(body), body);
    return checksumOf(body);
  }, start);
}
