/** What the subscribers of a server get. */
import type { LogIndex, Term } from "../../kernel/index.ts";

/** A committed command that this server has applied. Indexes rise, but skip Raft's own entries. */
export interface AppliedCommand<R, C = string> {
  readonly kind: "applied";
  readonly index: LogIndex;
  readonly term: Term;
  readonly command: C;
  /** The machine's response, as `propose` gives it. */
  readonly result: R;
}

/** A committed command at which the machine threw. */
export interface FailedCommand {
  readonly kind: "failed";
  readonly index: LogIndex;
  readonly term: Term;
  /** Its text, which a typed machine may have refused. Only its beginning, near the size limit. */
  readonly command: string;
  /** The `MachineFailed` with which `propose` fails. */
  readonly error: Error;
}

/** The subscriber misses the entries after `after`, up to `index`. It goes on from `state`. */
export interface Gap<S> {
  readonly kind: "gap";
  /**
   * A snapshot replaced the entries, the buffer was full, the subscription began after them, or the
   * cluster was restored from a backup.
   */
  readonly reason: "snapshot" | "overflow" | "late" | "restore";
  readonly after: LogIndex;
  readonly index: LogIndex;
  /** The machine's state after entry `index`. */
  readonly state: S;
}

/** What a subscriber gets, in the order of the log. */
export type AppliedEvent<S, R, C = string> = AppliedCommand<R, C> | FailedCommand | Gap<S>;

export interface SubscribeOptions {
  /**
   * The last index that the subscriber knows. If the server has applied more, a gap comes first.
   * By default, the last index that the server has applied.
   */
  readonly after?: LogIndex | undefined;
  /** How many events may wait for the subscriber: 10,000. A gap stands for further ones. */
  readonly capacity?: number | undefined;
}
