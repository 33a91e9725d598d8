/** Images of the database of `sqliteMachine`: whole SQLite files, which are checked. */
import { existsSync } from "node:fs";
import { open, rm } from "node:fs/promises";
import { dirname } from "node:path";
import { backup, DatabaseSync } from "node:sqlite";
import { messageOf } from "../base/error-message.ts";
import { drainFile } from "../storage/drain-file.ts";
import { Damaged } from "../storage/errors.ts";
import { Flusher } from "../storage/files.ts";
import { gathered } from "../storage/pieces.ts";
import { assertRoom } from "../storage/room.ts";
import { assertSound, isDamage } from "./sqlite-check.ts";
import type { SqliteFile } from "./sqlite-file.ts";
import { positionOf, SET_OWNER } from "./sqlite-tables.ts";

const BYTES_A_STEP = 1 << 22;
const REPLACE_THIS = "replace this server by one with empty directories";
const REPLACE_MAKER = "replace the server that has made it, or use another backup";

export async function* capture(file: SqliteFile): AsyncGenerator<Uint8Array> {
  const copy = file.temporary();
  try {
    await copyChecked(file, copy);
    yield* drainFile(copy);
  } finally {
    await removeDatabase(copy);
  }
}

/** A connection that is open already can still read a deleted file. */
const RESCUE =
  "Back up another server, or save the rows before this one stops, " +
  "with `backup(await server.read(), FILE)` of node:sqlite, in a folder that only you can read";

/** Makes `copy` of the database as it is at the call. */
export async function copyChecked(file: SqliteFile, copy: string): Promise<void> {
  try {
    await file.holding(copyPages(file.path, copy));
  } catch (error) {
    if (!existsSync(file.path)) throw new Error(`${file.path} was deleted or moved. ${RESCUE}`);
    throw isDamage(error) ? new Damaged(file.path, messageOf(error), REPLACE_THIS) : error;
  }
  await assertSound(copy, file.path, REPLACE_THIS);
}

/** A read transaction fixes the image. SQLite copies it off the main thread. */
async function copyPages(path: string, copy: string): Promise<void> {
  using source = new DatabaseSync(path, { readOnly: true });
  source.exec("BEGIN; SELECT applied FROM quorate_machine");
  // With `temp.`, no table of a user can stand in the place of these functions.
  const pages = source.prepare("SELECT * FROM temp.pragma_page_size, temp.pragma_page_count").get();
  const pageBytes = Number(pages?.["page_size"]);
  const bytes = pageBytes * Number(pages?.["page_count"]);
  assertRoom(dirname(copy), bytes);
  await using written = await open(copy, "wx", 0o600);
  const flushed = new Flusher();
  await backup(source, copy, {
    rate: BYTES_A_STEP / pageBytes,
    progress: ({ remainingPages }) => {
      assertRoom(dirname(copy), bytes, bytes - remainingPages * pageBytes);
      flushed.add(written, BYTES_A_STEP).catch(() => {});
    },
  });
}

export function install(file: SqliteFile, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  return checkImage(file, bytes, (copy) => {
    adopt(copy, file.owner);
    return file.replaceBy(copy);
  });
}

/** Writes the image to a temporary file, which `use` gets if it is sound. */
export async function checkImage(
  file: SqliteFile,
  bytes: AsyncIterable<Uint8Array>,
  use?: (copy: string) => Promise<void>,
): Promise<void> {
  const copy = file.temporary();
  try {
    await writeSynced(copy, bytes);
    await assertSound(copy, "the image", REPLACE_MAKER);
    await use?.(copy);
  } finally {
    await removeDatabase(copy);
  }
}

async function writeSynced(copy: string, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  await using written = await open(copy, "wx", 0o600);
  const flushed = new Flusher();
  for await (const chunk of gathered(bytes)) {
    await written.writeFile(chunk);
    await flushed.add(written, chunk.length);
  }
  await written.sync();
}

/** Checks that the image is a machine's, and makes it this server's. */
function adopt(copy: string, owner: string): void {
  using image = new DatabaseSync(copy);
  positionOf(image, copy);
  image.prepare(SET_OWNER).run(owner);
  // The checkpoint of `close` would hide its error.
  image.exec("PRAGMA wal_checkpoint(TRUNCATE)");
}

export async function removeDatabase(path: string): Promise<void> {
  for (const end of ["", "-wal", "-shm", "-journal"]) await rm(path + end, { force: true });
}
