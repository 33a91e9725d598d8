/**
 * The *model* that the proof keeps beside a cluster. It has the design of `tla/RaftHosts.tla`. Each
 * of its logs begins with a founding entry, at index 0.
 */
import type { LogIndex, Payload, ServerId, Term } from "../../../kernel/index.ts";
import type { Voters } from "../../statement/voters.ts";

export interface CoreEntry {
  readonly term: Term;
  readonly value: Payload;
  /** The voters that are in force once this entry is in a log. */
  readonly config: Voters;
}

/**
 * The *core*: the record of what the disks and the leaders of a cluster have done so far. It only
 * grows.
 */
export interface Core {
  /**
   * The last index in the log of the leader of `term`. If no server has led that term, it is -1,
   * except that it is 0 for term 0.
   */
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

/** What the model keeps of one state of a server. Indexes are the kernel's plus one. */
export interface View {
  readonly term: Term;
  readonly hasVoted: boolean;
  readonly vote: ServerId;
  readonly last: number;
  readonly lastTerm: Term;
  readonly commit: number;
  /**
   * What the messages that wait for this view's write assert: a request for votes ("ask"), a vote
   * ("grant"), or an acknowledgement of entries ("take").
   */
  readonly promise: "none" | "ask" | "grant" | "take";
  /** For "take", the last index that may be acknowledged. For "grant", the candidate's last. */
  readonly upTo: number;
  readonly upToTerm: Term;
}

export type HostRole = "follower" | "candidate" | "leader";

/** The queue of a server has the views from `done`, its disk, to `now`, its memory. */
export interface Queues {
  readonly view: (id: ServerId, position: number) => View;
  readonly done: (id: ServerId) => number;
  readonly now: (id: ServerId) => number;
  readonly role: (id: ServerId) => HostRole;
}
