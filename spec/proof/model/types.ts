/** The types of the records that `definitions.ts` declares. */
import type { LogIndex, ServerId, Term } from "../../../kernel/index.ts";
import type { Core, History, Queues } from "./core.ts";

/** A set of servers. */
export interface Servers {
  readonly has: (id: ServerId) => boolean;
}

/** An election or a commit. The configuration at `index` of the leader's log counted. */
interface Decision {
  readonly quorum: Servers;
  readonly index: LogIndex;
}

/** Raft with pending writes and crashes, but without messages. It follows `tla/RaftHosts.tla`. */
export interface Model extends Core, History, Queues {
  readonly leader: (term: Term) => ServerId;
  readonly election: (term: Term) => Decision;
  /** Whether the leader of `term` has moved its commit index to exactly `index`. */
  readonly hasCommit: (term: Term, index: LogIndex) => boolean;
  readonly commit: (term: Term, index: LogIndex) => Decision;
  /** The highest index that a leader up to `term` has committed. */
  readonly highestCommit: (term: Term) => LogIndex;
  /** The `highestCommit` of a leader when it appended this entry. */
  readonly commitAtAppend: (term: Term, index: LogIndex) => LogIndex;
}
