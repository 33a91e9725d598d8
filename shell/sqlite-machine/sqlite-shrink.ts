/** Gives the free pages of a database back to the file system. No row changes. */
import { setImmediate } from "node:timers/promises";
import { type Checkpoints, pragma } from "./sqlite-checkpoints.ts";
import type { OwnConnection } from "./sqlite-guard.ts";

const BYTES_A_STEP = 1 << 20;
const INCREMENTAL = 2;

/** The pages of an imported database have any size up to 64 kB. */
function pagesIn(database: OwnConnection, bytes: number): number {
  return Math.ceil(bytes / pragma(database, "page_size"));
}

/** New rows soon take up less than a tenth. */
export function isWorthShrinking(database: OwnConnection): boolean {
  const least = Math.max(pagesIn(database, BYTES_A_STEP), pragma(database, "page_count") / 10);
  return (
    pragma(database, "freelist_count") > least && pragma(database, "auto_vacuum") === INCREMENTAL
  );
}

/** Commands run between its steps. */
export async function shrink(database: OwnConnection, checkpoints: Checkpoints): Promise<void> {
  try {
    while (pragma(database, "freelist_count") > 0) {
      checkpoints.assertHealthy();
      database.exec(`PRAGMA incremental_vacuum(${pagesIn(database, BYTES_A_STEP)})`);
      // While a reader holds the write-ahead log, each step would take room.
      if (!checkpoints.run(database)) return;
      await setImmediate();
    }
  } catch {
    // The connection was closed, or the disk has a fault, which `checkpoints` remembers.
  }
}
