/** Images of the database of `sqliteMachine`: whole SQLite files. */
import { createReadStream } from "node:fs";
import { open, rm } from "node:fs/promises";
import { backup, DatabaseSync } from "node:sqlite";
import { CHUNK } from "../interfaces/snapshot-chunks.ts";
import { Flusher } from "../storage/files.ts";
import type { SqliteFile } from "./sqlite-file.ts";
import { positionOf, SET_OWNER } from "./sqlite-tables.ts";

const PAGES_A_STEP = 1024;

/** A read transaction fixes the image. SQLite copies it to a file, off the main thread. */
export async function* capture(file: SqliteFile): AsyncGenerator<Uint8Array> {
  const copy = file.temporary();
  const flushed = new Flusher();
  const source = new DatabaseSync(file.path, { readOnly: true });
  try {
    const copying = async (): Promise<void> => {
      try {
        source.exec("BEGIN; SELECT applied FROM quorate_machine");
        await using written = await open(copy, "wx", 0o600);
        const progress = (): void => void flushed.add(written, PAGES_A_STEP * 4096).catch(() => {});
        await backup(source, copy, { rate: PAGES_A_STEP, progress });
      } finally {
        source.close();
      }
    };
    await file.holding(copying());
    yield* createReadStream(copy, { highWaterMark: CHUNK });
  } finally {
    for (const end of ["", "-wal", "-shm"]) await rm(copy + end, { force: true });
  }
}

export async function install(file: SqliteFile, bytes: AsyncIterable<Uint8Array>): Promise<void> {
  const copy = file.temporary();
  try {
    {
      await using written = await open(copy, "wx", 0o600);
      const flushed = new Flusher();
      for await (const chunk of bytes) {
        await written.writeFile(chunk);
        await flushed.add(written, chunk.length);
      }
      await written.sync();
    }
    adopt(copy, file.owner);
    await file.replaceBy(copy);
  } finally {
    for (const end of ["", "-wal", "-shm"]) await rm(copy + end, { force: true });
  }
}

/** Checks that the image is a machine's, and makes it this server's. */
function adopt(copy: string, owner: string): void {
  using image = new DatabaseSync(copy);
  positionOf(image, copy);
  image.prepare(SET_OWNER).run(owner);
}
