/** Loads the durable state, and verifies every checksum. */
import type { DatabaseSync } from "node:sqlite";
import type { Snapshot } from "../../kernel/index.ts";
import { databasePath, formatOf, loadMeta } from "./database.ts";
import { type Advice, advise, fail, REPLACE, withErrorContext } from "./errors.ts";
import { loadTable } from "./log-tables.ts";
import { readMark } from "./mark.ts";
import { readIdentityFile } from "./peer-registry.ts";
import type { FoundLog, Identity } from "./records.ts";
import { replaySegments } from "./segment-format.ts";
import { type OpenSnapshotFile, openSnapshotFile, snapshotPath, wholeOf } from "./snapshot-file.ts";

/** Reads a log of any format, and changes nothing. Throws if its meta record cannot be read. */
export function loadLog(database: DatabaseSync, directory: string): FoundLog {
  const path = databasePath(directory);
  return withErrorContext(path, () => {
    const [format, row] = [formatOf(database), loadMeta(database, directory)];
    return format === 3 ? replaySegments(directory, row) : loadTable(database, format, row, path);
  });
}

/** Throws if the storage belongs to another server or cluster. */
export function checkIdentity(meta: Identity, asked: Identity, directory: string): void {
  if (meta.cluster === asked.cluster && meta.server === asked.server) return;
  const name = (it: Identity): string => `server "${it.server}" of cluster "${it.cluster}"`;
  fail(
    directory,
    `it belongs to ${name(meta)}, not to ${name(asked)}`,
    advise("wrong-directory", "give the right directory"),
  );
}

/** Throws if the log has lost writes. */
export function checkMark({ meta, end }: FoundLog, directory: string): void {
  const marked = readMark(directory, meta);
  // After the first write a crash may have prevented the first mark. The identity comes after it.
  if (marked === null && (meta.sequence > 1 || readIdentityFile(directory) !== null)) {
    fail(directory, 'the file "mark" is missing', REPLACE);
  }
  if ((marked ?? 0) <= meta.sequence) return;
  const what = `it holds ${meta.sequence} writes, but ${marked} were made durable`;
  fail(end, what, REPLACE);
}

/** Opens a snapshot, and checks that it is the one that is meant, and this server's. */
export async function openSnapshot(
  directory: string,
  owner: Identity,
  { lastIndex, lastTerm }: Pick<Snapshot, "lastIndex" | "lastTerm">,
  advice: Advice,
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
