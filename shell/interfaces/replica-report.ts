/** The reports that replicas exchange about their state machines, beside Raft's messages. */
import {
  configurationOf,
  isQuorum,
  type LogIndex,
  otherMembers,
  type ServerId,
  type State,
} from "../../kernel/index.ts";

/**
 * What became of a command at which another replica threw. `acknowledged`: it succeeded, and a
 * client was told. `unknown`: a snapshot came in its place, or this replica has diverged.
 */
export type FailureVote = "failed" | "succeeded" | "acknowledged" | "unknown";

/** A replica sends one to each member every heartbeat interval. Any may be lost. */
export interface ReplicaReport {
  /** Names this run of the sender. After a restart it applies its log again, maybe otherwise. */
  readonly run: string;
  /** It has applied the entries up to here, and the others have confirmed its failures there. */
  readonly confirmed: LogIndex;
  /** Entries at which its `apply` threw, and on which the receiver has not voted. */
  readonly failures: readonly LogIndex[];
  /** On the receiver's `failures`. */
  readonly votes: readonly (readonly [LogIndex, FailureVote])[];
  /** Its latest digests: hashes of its state after these entries. */
  readonly digests: readonly (readonly [LogIndex, string])[];
  /** `stopped`: it applies nothing until it restarts. `diverged`: its digests may agree again. */
  readonly health: "sound" | "diverged" | "stopped";
}

/** The members, as one replica sees them at one moment. */
export class ReplicaSet {
  readonly members: readonly ServerId[];
  readonly #self: ServerId;
  readonly #state: State;
  /** Whether this member has reported within an election timeout. */
  readonly isLive: (id: ServerId) => boolean;

  constructor(self: ServerId, state: State, isLive: (id: ServerId) => boolean) {
    this.members = otherMembers(configurationOf(state), self);
    this.#self = self;
    this.#state = state;
    this.isLive = isLive;
  }

  get leaderId(): ServerId | null {
    return this.#state.leaderId;
  }

  /** Whether this replica and the members that pass `test` are a quorum. */
  isQuorumWith(test: (id: ServerId) => boolean): boolean {
    return isQuorum(configurationOf(this.#state), [this.#self, ...this.members.filter(test)]);
  }
}
