/**
 * The messages between servers. Thesis Figure 3.1 (RequestVote, AppendEntries), §9.6 (PreVote),
 * §3.4 (heartbeats), Figure 5.3 (InstallSnapshot), §3.10 (TimeoutNow), §6.4 (reads).
 * A request and its response are two independent messages: either may be lost, late or repeated.
 */
import type { Entry, LogIndex, ServerId, Snapshot, Term } from "./types.ts";

interface Envelope {
  readonly from: ServerId;
  readonly to: ServerId;
  /** The sender's current term, except in some PreVote messages. */
  readonly term: Term;
}

/** The additional fields of a response that refuses a vote. */
interface Refusal {
  /** The receiver is no member any more since this index. */
  readonly removedAt?: LogIndex;
}

/**
 * "Would you vote for me?" `term` is the next term, which the sender has not entered yet. A learner
 * asks too when it hears no leader, only to learn whether it was removed.
 */
export interface PreVoteRequest extends Envelope {
  readonly kind: "pre-vote-request";
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
}

/** `term` repeats the request's term if the vote is granted, else it is the sender's own. */
export interface PreVoteResponse extends Envelope, Refusal {
  readonly kind: "pre-vote-response";
  readonly voteGranted: boolean;
}

export interface RequestVoteRequest extends Envelope {
  readonly kind: "request-vote-request";
  readonly lastLogIndex: LogIndex;
  readonly lastLogTerm: Term;
  /** The leader asked for this election, so servers that hear the leader may vote too (§4.2.3). */
  readonly leadershipTransfer: boolean;
}

export interface RequestVoteResponse extends Envelope, Refusal {
  readonly kind: "request-vote-response";
  readonly voteGranted: boolean;
}

export interface AppendEntriesRequest extends Envelope {
  readonly kind: "append-entries-request";
  readonly prevLogIndex: LogIndex;
  readonly prevLogTerm: Term;
  readonly entries: readonly Entry[];
  readonly leaderCommit: LogIndex;
}

/** The follower has stored the same entries as the leader up to `matchIndex`. */
export interface AppendEntriesAccepted extends Envelope {
  readonly kind: "append-entries-accepted";
  readonly matchIndex: LogIndex;
}

/**
 * The follower has another entry at `prevLogIndex`, or none. `conflictTerm` is the term of its
 * entry there and `conflictIndex` the first index of that term, so that the leader can skip the
 * whole term (thesis §3.5). If the log is too short, they are 0 and the index after its last entry.
 */
export interface AppendEntriesRejected extends Envelope {
  readonly kind: "append-entries-rejected";
  readonly prevLogIndex: LogIndex;
  readonly conflictTerm: Term;
  readonly conflictIndex: LogIndex;
}

/** Identifies a read in the whole cluster: the server that a client asked, and its name there. */
export interface ReadName {
  readonly origin: ServerId;
  readonly read: string;
}

/**
 * Keeps the leader's authority and carries no entries. `leaderCommit` never exceeds what the
 * receiver has acknowledged. `context` identifies the running round of reads (§6.4), if any. The
 * response repeats it and so confirms that round.
 */
export interface HeartbeatRequest extends Envelope {
  readonly kind: "heartbeat-request";
  readonly leaderCommit: LogIndex;
  readonly context: readonly ReadName[];
}

/** `context` is copied from the heartbeat. It is empty in the answer to a stale leader. */
export interface HeartbeatResponse extends Envelope {
  readonly kind: "heartbeat-response";
  readonly context: readonly ReadName[];
}

/** Replaces entries that the leader no longer has. The receiver's host has stored the bytes. */
export interface InstallSnapshotRequest extends Envelope {
  readonly kind: "install-snapshot-request";
  readonly snapshot: Snapshot;
}

/** The leader hands over leadership: start an election at once (§3.10). */
export interface TimeoutNowRequest extends Envelope {
  readonly kind: "timeout-now-request";
}

/** A follower asks its leader for the commit index that a read must wait for (§6.4). */
export interface ReadIndexRequest extends Envelope {
  readonly kind: "read-index-request";
  readonly read: string;
}

export interface ReadIndexResponse extends Envelope {
  readonly kind: "read-index-response";
  readonly read: string;
  readonly index: LogIndex;
}

export type Message =
  | PreVoteRequest
  | PreVoteResponse
  | RequestVoteRequest
  | RequestVoteResponse
  | AppendEntriesRequest
  | AppendEntriesAccepted
  | AppendEntriesRejected
  | HeartbeatRequest
  | HeartbeatResponse
  | InstallSnapshotRequest
  | TimeoutNowRequest
  | ReadIndexRequest
  | ReadIndexResponse;
