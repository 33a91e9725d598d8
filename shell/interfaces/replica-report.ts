/** The reports that replicas exchange about their state machines, beside Raft's messages. */
import type { LogIndex } from "../../kernel/index.ts";
import type { Note } from "../../state-machine/seals/notes.ts";

/** A replica sends one to each member every few heartbeat intervals. Any may be lost. */
export interface ReplicaReport {
  /** Names this run of the sender. */
  readonly run: string;
  /** It has applied the entries up to here. */
  readonly confirmed: LogIndex;
  /** `stopped`: it applies nothing. `diverged`: its seal is wrong. */
  readonly health: "sound" | "diverged" | "stopped";
  /** The version that its machine declares. */
  readonly version: number;
  /** The latest format of ledger records that it can read. A brief report need not say. */
  readonly ledgerFormat?: number;
  /** It makes a snapshot or a seal that may block its event loop. */
  readonly mayPause?: boolean;
  /** Absent if it makes no seals. */
  readonly seals?: Note;
  readonly outcomes: OutcomeReport;
}

/** Each command in (`after`, `upTo`] has succeeded, unless the log up to `needs` says no. */
export interface Notice {
  readonly after: LogIndex;
  readonly upTo: LogIndex;
  readonly needs: LogIndex;
}

export interface OutcomeReport extends Notice {
  /** A hash of the text of its `apply`. */
  readonly source: string;
  /** A leader sends such reports between the periodic ones. Only their notice counts. */
  readonly isBrief: boolean;
}
