/** Loads the durable state, and verifies every checksum. */
import type { DatabaseSync } from "node:sqlite";
import type { Entry, Snapshot } from "../../kernel/index.ts";
import { databasePath, logTableOf } from "./database.ts";
import { fail, REPLACE, withErrorContext } from "./errors.ts";
import { readMark } from "./mark.ts";
import { decodeMeta, type Identity, type Meta } from "./records.ts";
import { type OpenSnapshotFile, openSnapshotFile, snapshotPath, wholeOf } from "./snapshot-file.ts";

/** Reads the meta record. Throws if it is missing or damaged. */
export function loadMeta(database: DatabaseSync, directory: string): Meta {
  const where = `${databasePath(directory)}, table meta`;
  const rows = database.prepare("SELECT id, record, checksum FROM meta").all();
  const [row] = rows;
  if (row === undefined || rows.length > 1) fail(where, `${rows.length} records, not 1`, REPLACE);
  const meta = decodeMeta(String(row["record"]), String(row["checksum"]));
  return meta ?? fail(where, "the checksum of the record does not match", REPLACE);
}

/** Throws if the storage belongs to another server or cluster. */
export function checkIdentity(meta: Identity, asked: Identity, directory: string): void {
  if (meta.cluster === asked.cluster && meta.server === asked.server) return;
  const name = (it: Identity): string => `server "${it.server}" of cluster "${it.cluster}"`;
  fail(directory, `it belongs to ${name(meta)}, not to ${name(asked)}`, "give the right directory");
}

/** Throws if the database has lost writes. */
export function checkMark(meta: Meta, directory: string): void {
  const marked = readMark(directory, meta);
  // After the first write a crash may have prevented the first mark.
  if (marked === null && meta.sequence > 1) {
    fail(directory, 'the file "mark" is missing', REPLACE);
  }
  if ((marked ?? 0) <= meta.sequence) return;
  const what = `it holds ${meta.sequence} writes, but ${marked} were made durable`;
  fail(databasePath(directory), what, REPLACE);
}

/**
 * The entries of the log. Throws at the first entry that is missing, was changed, or should not be
 * there.
 */
export function loadEntries(
  database: DatabaseSync,
  directory: string,
  meta: Meta,
): readonly Entry[] {
  return withErrorContext(databasePath(directory), () =>
    logTableOf(database, directory).load(meta),
  );
}

/** Opens a snapshot, and checks that it is the one that is meant, and this server's. */
export async function openSnapshot(
  directory: string,
  owner: Identity,
  { lastIndex, lastTerm }: Pick<Snapshot, "lastIndex" | "lastTerm">,
  advice: string,
): Promise<OpenSnapshotFile> {
  const path = snapshotPath(directory, { lastIndex, lastTerm });
  const file = await openSnapshotFile(path, advice);
  try {
    const { cluster, server, snapshot: found } = file.header;
    checkIdentity({ cluster, server: server ?? "" }, owner, path);
    if (found.lastIndex === lastIndex && found.lastTerm === lastTerm) return file;
    return fail(
      path,
      `it is the snapshot of index ${found.lastIndex}, term ${found.lastTerm}`,
      advice,
    );
  } catch (error) {
    await file[Symbol.asyncDispose]();
    throw error;
  }
}

/** The bytes of the snapshot that `openSnapshot` opens. */
export async function loadSnapshot(...where: Parameters<typeof openSnapshot>): Promise<Uint8Array> {
  await using file = await openSnapshot(...where);
  return await wholeOf(file);
}

/** Reads that snapshot only to check it. */
export async function verifySnapshot(...where: Parameters<typeof openSnapshot>): Promise<void> {
  await using file = await openSnapshot(...where);
  for await (const _ of file.read(0));
}
