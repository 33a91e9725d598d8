/** The calls that change the members of a cluster. */
import type { ServerId } from "../../kernel/index.ts";

/** The members that an operator asks for. */
export interface MembersWanted {
  readonly voters: readonly ServerId[];
  readonly learners: readonly ServerId[];
  /**
   * Do not ask whether the servers that must agree have answered recently. If they never answer
   * again, the cluster is blocked for ever.
   */
  readonly force?: boolean;
}

/** The addresses of servers, `host:port` each. */
export type Peers = ReadonlyMap<ServerId, string> | Readonly<Record<ServerId, string>>;

/** How to change a member. */
export interface MemberOptions {
  /** The new server stays a learner. It is sent the log, and the call does not wait for that. */
  readonly learner?: boolean;
  /** Go on although servers are silent or lag. If they never answer, the cluster is blocked. */
  readonly force?: boolean;
  /** Another member may have this address too, as when two servers swap theirs. */
  readonly mayShareAddress?: boolean;
  /**
   * No attempt begins after so many milliseconds, but the last one may still wait for the server to
   * answer. By default a call waits 20 election timeouts for a leader (at least 10 s), and three
   * times as long for a new server that makes no progress.
   */
  readonly waitMs?: number;
}

/**
 * Any member takes these calls, and they outlast changes of leader. After `OutcomeUnknown`, repeat
 * the call: it goes on where it was, and succeeds if all is done. Any other error has changed
 * nothing. They return `A`, and take the options `O`.
 */
export interface MemberCalls<A, O = MemberOptions> {
  /** Replicates the address, adds a learner, and promotes it once it serves. */
  readonly addMember: (id: ServerId, address: string, options?: O) => A;
  /**
   * Makes a learner a voter, once it has stored the log, has applied it up to the entry that added
   * it, and reports no fault of its state machine.
   */
  readonly promoteMember: (id: ServerId, options?: O) => A;
  /** Removes a voter or a learner. Its name can return with an empty directory. */
  readonly removeMember: (id: ServerId, options?: O) => A;
  /**
   * As `addMember`, but the promotion also removes `old`, whose address the server may have. With
   * one name twice, it brings back a member that has lost its disk and runs on an empty directory.
   * That member stays a voter or a learner, whatever the options say.
   */
  readonly replaceMember: (old: ServerId, id: ServerId, address: string, options?: O) => A;
  /** Replicates another address of a member, before or after it has moved there. */
  readonly moveMember: (id: ServerId, address: string, options?: O) => A;
  /**
   * Sets addresses on this server only, until it stops. They are tried beside the replicated ones.
   * A member that is left out keeps its address. Throws TypeError for anything but addresses.
   */
  readonly setPeers: (addresses: Peers) => void;
}
