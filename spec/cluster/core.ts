/**
 * A state of `tla/RaftHosts.tla`, as TypeScript sees it. Indexes here are the kernel's: those of
 * the modules are one higher, because their logs begin with a founding entry.
 */
import type { LogIndex, Payload, ServerId, Term } from "../../kernel/index.ts";
import type { Voters } from "./voters.ts";

export interface CoreEntry {
  readonly term: Term;
  readonly value: Payload;
  /** The voters in force after it. */
  readonly config: Voters;
}

/** What the disks and the leaders of a cluster have done. It only grows. */
export interface Core {
  /** The last index in the log of the leader of `term`. Without one it is -1, but 0 in term 0. */
  readonly last: (term: Term) => LogIndex;
  readonly entry: (term: Term, index: LogIndex) => CoreEntry;
  readonly hasLeader: (term: Term) => boolean;
  /** Whether the leader of `term`, or an earlier one, has committed `index`. */
  readonly isCommitted: (term: Term, index: LogIndex) => boolean;
  readonly requested: (id: ServerId, term: Term, lastIndex: LogIndex, lastTerm: Term) => boolean;
  readonly voted: (id: ServerId, term: Term, candidate: ServerId) => boolean;
  /** How far `id` has stored the log of the leader of `term`, or 0. */
  readonly stored: (id: ServerId, term: Term) => LogIndex;
  readonly termOnDisk: (id: ServerId) => Term;
}

/** The parts of the core that only the theorem reads. */
export interface History {
  readonly hasLed: (id: ServerId, term: Term) => boolean;
  /** The sequence that all servers commit, and its last index. */
  readonly committed: (index: LogIndex) => CoreEntry;
  readonly lastCommitted: LogIndex;
}

export type Committed = Pick<History, "committed" | "lastCommitted">;

/** A server in `RaftHosts.tla`, with the indexes of that module. */
export interface View {
  readonly term: Term;
  readonly hasVoted: boolean;
  readonly vote: ServerId;
  readonly last: number;
  readonly lastTerm: Term;
  readonly commit: number;
  /** What the messages that wait for the write of this view say. */
  readonly promise: "none" | "ask" | "grant" | "take";
  readonly upTo: number;
  readonly upToTerm: Term;
}

export type HostRole = "follower" | "candidate" | "leader";
