/** Gives the space of compacted entries back to the file system. */
import type { DatabaseSync } from "node:sqlite";
import { pragma } from "./database.ts";

/** So many free pages of 4 KiB may stay, because the log will soon need them again. */
const SPARE_PAGES = 1024;
/** The pages that one step gives back. It bounds the latency. */
const PAGES_IN_A_STEP = 256;
/** The value of `PRAGMA auto_vacuum` under which pages can be given back step by step. */
const INCREMENTAL = 2;

const freePagesOf = (database: DatabaseSync): number => Number(pragma(database, "freelist_count"));

export function hasPagesToReturn(database: DatabaseSync): boolean {
  return freePagesOf(database) > SPARE_PAGES && pragma(database, "auto_vacuum") === INCREMENTAL;
}

/** Returns how many pages it has written, at most. The file shrinks at the next checkpoint. */
export function returnSomePages(database: DatabaseSync): number {
  database.exec(`PRAGMA incremental_vacuum(${PAGES_IN_A_STEP})`);
  return PAGES_IN_A_STEP;
}

/**
 * A database of an earlier release cannot shrink step by step. If it is mostly free after
 * `deleteCompacted`, this writes it anew as one that can. Every release reads both kinds.
 */
export function rebuildIfMostlyFree(database: DatabaseSync, deleteCompacted: () => void): void {
  const pages = Number(pragma(database, "page_count"));
  if (pages <= SPARE_PAGES || pragma(database, "auto_vacuum") === INCREMENTAL) return;
  try {
    deleteCompacted();
    if (2 * freePagesOf(database) < pages) return;
    database.exec(`PRAGMA auto_vacuum = ${INCREMENTAL}; VACUUM`);
  } catch {
    // Each is one transaction, which needs room on the disk. A server can do without them.
  }
}
