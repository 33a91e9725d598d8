/** The reports that replicas exchange about their state machines, beside Raft's messages. */
import type { LogIndex } from "../../kernel/index.ts";

/** The answer to a replica of an earlier release, which asks what became of a command. */
export type FailureVote = "failed" | "succeeded" | "acknowledged" | "unknown";

/** A replica sends one to each member every few heartbeat intervals. Any may be lost. */
export interface ReplicaReport {
  /** Names this run of the sender. */
  readonly run: string;
  /** It has applied the entries up to here. */
  readonly confirmed: LogIndex;
  /** `stopped`: it applies nothing. `diverged`: a quorum has another state. */
  readonly health: "sound" | "diverged" | "stopped";
  /** The version that its machine declares. Absent if its release keeps no ledger. */
  readonly version?: number;
  /** The highest format of ledger records that it reads. Absent before release 0.4.0. */
  readonly ledgerFormat?: number;
  /** Its `withSessions` takes a response with an `undefined` field. Absent before 0.5.0. */
  readonly dropsUndefined?: boolean;
  /** Its `withSessions` takes any response. Absent before 0.9.0. */
  readonly anyResponse?: boolean;
  /** It makes a snapshot that may block its event loop. Absent before 0.5.0. */
  readonly mayPause?: boolean;
  /** Absent if it takes no digests. */
  readonly checkpoints?: CheckpointReport;
  /** Absent if its release is 0.2.0 or earlier. */
  readonly outcomes?: OutcomeReport;
  /** Only an earlier release asks for votes on the entries at which it threw. */
  readonly failures: readonly LogIndex[];
  /** On the receiver's `failures`. */
  readonly votes: readonly (readonly [LogIndex, FailureVote])[];
  /** Only an earlier release sends these. They have no scheme, and are not compared. */
  readonly digests: readonly (readonly [LogIndex, string])[];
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
  /** False if it may append no records: under its leadership each replica decides for itself. */
  readonly canJudge: boolean;
  /** A leader sends such reports between the periodic ones. Only their notice counts. */
  readonly isBrief: boolean;
}

/** The digests that a replica has taken at the checkpoints of the log. */
export interface CheckpointReport {
  /** Names the way in which they are made. Digests of different schemes are not compared. */
  readonly scheme: string;
  /** The latest ones, the oldest first. */
  readonly digests: readonly (readonly [LogIndex, string])[];
  /** Its state has changed since its last digest, and it has time for another. */
  readonly wantsNext: boolean;
}
