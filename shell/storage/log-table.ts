/** The table that holds the entries of a log. Each format of the database has its own. */
import type { Entry, LogIndex, PersistEffect } from "../../kernel/index.ts";
import type { Meta } from "./records.ts";

export type LogChange = Pick<PersistEffect, "snapshot" | "replaceFrom" | "entries">;

export interface Changed extends Pick<Meta, "baseChecksum" | "lastChecksum"> {
  /** About how many pages of 4 KiB were written. */
  readonly pages: number;
}

export interface LogTable {
  /** The entries of the log. Throws at the first that is missing, changed or out of place. */
  load(meta: Meta): readonly Entry[];
  /** Replaces the end of the log that `old` describes, within the transaction of the caller. */
  change(old: Meta, change: LogChange): Changed;
  /** Deletes the rows that hold nothing after `index`. */
  compact(index: LogIndex): void;
  /** The least index at which `compact` deletes something; null if the table is empty. */
  leastToCompact(): LogIndex | null;
}
