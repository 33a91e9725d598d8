/** The temporary database from which an import or an export makes its new file. */
import { randomUUID } from "node:crypto";
import { existsSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { tagged } from "../base/codes.ts";
import { messageOf } from "../base/error-message.ts";
import { StorageError } from "../base/errors.ts";
import { diagnose, fail } from "../storage/errors.ts";
import { removeDatabase } from "./sqlite-image.ts";

export function assertPath(name: string, path: unknown): void {
  if (typeof path !== "string" || path === "") throw new TypeError(`${name}: expected a path`);
}

/** Gives `work` a free name beside `file`, and removes what it leaves there. */
export async function withDraft(
  file: string,
  from: string,
  work: (draft: string) => Promise<void>,
): Promise<void> {
  assertPath("file", file);
  // SQLite would play the log of an earlier database onto the new one.
  for (const path of [file, `${file}-wal`, `${file}-journal`]) {
    if (existsSync(path)) fail(path, "the file exists", "give the name of a new file");
  }
  const database = /^(.+)-(wal|shm|journal)$/.exec(file)?.[1];
  if (database !== undefined && statSync(database, { throwIfNoEntry: false })?.isFile()) {
    fail(file, `SQLite would take it for a part of ${database}`, "give another name");
  }
  if (!existsSync(dirname(file))) fail(file, "its folder does not exist", "check the path");
  const draft = resolve(dirname(file), `.${randomUUID()}.tmp`);
  try {
    await work(draft);
  } catch (error) {
    if (error instanceof StorageError) throw error;
    throw new StorageError(
      tagged({
        code: diagnose(error).code,
        message: `${file} was not written from ${from}: ${messageOf(error)}`,
      }),
    );
  } finally {
    await removeDatabase(draft).catch(() => {});
  }
}
