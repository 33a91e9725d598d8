/**
 * The contract with a host: an event goes in, effects come out. The host has the clock, the disk
 * and the network; the kernel has none. Thesis §10.2.1 (what may happen while a disk writes).
 */
import type { InstallSnapshotRequest, Message } from "./messages.ts";
import type { Entry, LogIndex, ServerId, Snapshot, Term } from "./types.ts";

/** One input of `step`. */
export type Event =
  | { readonly kind: "message"; readonly message: Message }
  /** The election timer ran out. A follower campaigns; a leader checks that it has a quorum. */
  | { readonly kind: "election-timeout" }
  /** The heartbeat timer ran out. A leader sends heartbeats; a follower forwards reads again. */
  | { readonly kind: "heartbeat-timeout" }
  /** The minimum election timeout has passed since the last word of a leader (thesis §4.2.3). */
  | { readonly kind: "minimum-election-timeout" }
  /**
   * The lease timer ran out (thesis §6.4.1). If the host is late with this event, it must still
   * deliver it before any event that happened after that moment.
   */
  | { readonly kind: "lease-timeout" }
  /** A client asks to replicate `command`. */
  | { readonly kind: "propose"; readonly command: string }
  /**
   * Clients ask to replicate `commands`, in this order: with one write, and as few messages as the
   * limits allow (thesis §10.2.2). The leader takes all of them or none. It takes them exactly if
   * it would take each in turn, and they become the last entries of its log.
   */
  | { readonly kind: "propose-batch"; readonly commands: readonly string[] }
  /**
   * An operator asks for these members, whatever the members are now (thesis §4.3). With `force`,
   * the leader does not ask whether the servers that must agree have answered recently. If they
   * never answer again, the cluster is paused for ever.
   */
  | {
      readonly kind: "propose-configuration";
      readonly voters: readonly ServerId[];
      readonly learners: readonly ServerId[];
      readonly force?: boolean;
    }
  /**
   * A client asks to read the state machine. `read` is a name that this host never uses again, not
   * even after a restart, because an answer to the earlier read may still arrive.
   */
  | { readonly kind: "read"; readonly read: string }
  /** An operator asks this leader to make `to` the leader (thesis §3.10). */
  | { readonly kind: "transfer-leadership"; readonly to: ServerId }
  /** An operator asks this server to start an election now. */
  | { readonly kind: "campaign" }
  /** The host has stored a snapshot up to `lastIndex`. The log may now begin after it. */
  | { readonly kind: "snapshot-taken"; readonly lastIndex: LogIndex }
  /** The host has delivered what `send-snapshot` asked for, as far as it can know. */
  | (SnapshotTransfer & { readonly kind: "snapshot-sent" })
  /** The host could not deliver what `send-snapshot` asked for. */
  | (SnapshotTransfer & { readonly kind: "snapshot-failed" })
  /** The connection to `peer` broke: messages in flight are probably lost, and it may be dead. */
  | { readonly kind: "peer-unreachable"; readonly peer: ServerId }
  /** A `persist` is durable. The fields are copied from that effect. */
  | {
      readonly kind: "persisted";
      readonly currentTerm: Term;
      readonly lastIndex: LogIndex;
      readonly lastTerm: Term;
    };

/** Says which `send-snapshot` a report is about. `transferOf` copies it from its message. */
export interface SnapshotTransfer {
  readonly peer: ServerId;
  readonly term: Term;
  readonly lastIndex: LogIndex;
}

/**
 * Something that the host must do. It does all effects in order, and each `persist` is a barrier:
 * what comes after it waits until the write is durable. `reset-timer`, `send-snapshot` and
 * messages marked `early` do not wait. Timers must not: a lease timer has to start before the
 * heartbeats of its round leave. `host/README.md` lists what else a host may let pass.
 */
export type Effect =
  | PersistEffect
  | SendEffect
  /** Apply these committed entries to the state machine, in order. */
  | { readonly kind: "apply"; readonly entries: readonly Entry[] }
  /**
   * Start this timer, or start it again. With `atLeast`, it must not run out within so many
   * milliseconds from now, even if it is started again meanwhile: a lease rests on that.
   */
  | { readonly kind: "reset-timer"; readonly timer: Timer; readonly atLeast?: number }
  /**
   * Send the bytes of a snapshot and then `message`. The receiver's host stores the bytes before it
   * gives the message to its kernel. Report `snapshot-sent` or `snapshot-failed`.
   */
  | { readonly kind: "send-snapshot"; readonly message: InstallSnapshotRequest }
  /** Replace the state machine by this snapshot, whose bytes are stored here. */
  | { readonly kind: "install-snapshot"; readonly snapshot: Snapshot }
  /** Answer this read as soon as the state machine has applied the entry at `index`. */
  | { readonly kind: "read-ready"; readonly read: string; readonly index: LogIndex }
  | RejectEffect
  /**
   * A peer's last committed configuration, at `index`, excludes this server. It may have been
   * added again since: then a leader will send it entries.
   */
  | { readonly kind: "removed"; readonly index: LogIndex }
  /**
   * An input changed nothing, or less than its sender hoped for. Nothing to do: this is for logs.
   */
  | { readonly kind: "ignored"; readonly reason: IgnoreReason; readonly detail: string };

/**
 * Store all of this in one atomic write. Delete every stored entry from `replaceFrom` on, then
 * append `entries`. If there is a `snapshot`, also delete every entry up to its `lastIndex`.
 * `durableAfter` is this contract as code.
 */
export interface PersistEffect {
  readonly kind: "persist";
  readonly currentTerm: Term;
  readonly votedFor: ServerId | null;
  /** Store the lease promise like the vote. If it is absent, delete the stored one (§6.4.1). */
  readonly leasePromise?: number;
  /** The log now begins after this snapshot. Null: it begins where it did. */
  readonly snapshot: Snapshot | null;
  readonly replaceFrom: LogIndex;
  readonly entries: readonly Entry[];
  /** The last entry of the log after this write. `persisted` reports it back. */
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
}

/** A message for the network. An `early` message does not wait for a `persist` before it. */
export interface SendEffect {
  readonly kind: "send";
  readonly message: Message;
  readonly early: boolean;
}

/** The timers of a host. Each gives the timeout event of its name when it runs out. */
export type Timer = "election" | "minimum-election" | "heartbeat" | "lease";

/** The kernel refuses a request, or can no longer answer it. */
export interface RejectEffect {
  readonly kind: "reject";
  readonly request: Request;
  readonly reason: RejectReason;
  /** The name of the read, if the request was a read. */
  readonly read: string | null;
  readonly leaderId: ServerId | null;
  /** The servers that did not answer, if that is the reason. */
  readonly silent?: readonly ServerId[];
}

/** The events that ask for something and may be rejected. */
export type Request = Extract<
  Event["kind"],
  | "propose"
  | "propose-batch"
  | "propose-configuration"
  | "read"
  | "transfer-leadership"
  | "campaign"
>;

/** Why a request was rejected. */
export type RejectReason =
  | "not-leader"
  | "malformed"
  /** The command is longer than `maxCommandChars`. */
  | "too-large"
  /** The leader has too much uncommitted: try again later. */
  | "overloaded"
  /** The leader is handing over leadership and accepts nothing until that ends. */
  | "transferring"
  /** The leader has not yet committed an entry of its term (thesis §4.1). */
  | "not-ready"
  | "change-in-progress"
  | "unchanged"
  /** Servers that must agree to the change have not answered recently. `silent` names them. */
  | "silent"
  /** A learner that should become a voter lags by more than an election timeout (§4.2.1). */
  | "not-caught-up"
  | "already-leader"
  | "not-a-voter"
  /** The server hears a leader, and has promised not to campaign against it (thesis §4.2.3). */
  | "leader-contact"
  /** The transfer took longer than an election timeout. It may still happen. */
  | "timed-out"
  /** The server that should answer no longer leads. */
  | "leader-lost"
  /** A read of that name is already pending here. */
  | "repeated";

/** Why an input was ignored. */
export type IgnoreReason =
  | "malformed"
  | "not-addressed-here"
  | "stale-term"
  | "impossible-term"
  | "leader-contact"
  | "not-a-voter"
  | "not-leader"
  | "not-campaigning"
  | "vote-refused"
  | "stale-acknowledgement"
  | "stale-rejection"
  | "impossible-acknowledgement"
  | "impossible-commit"
  | "conflicts-with-committed"
  | "no-leader-contact"
  | "second-leader-of-term"
  | "nothing-awaits-persistence"
  | "unknown-peer"
  | "no-snapshot-transfer"
  | "awaits-snapshot"
  | "stale-snapshot"
  | "impossible-snapshot"
  | "no-lease"
  | "unknown-read"
  | "repeated-read"
  | "too-many-reads";

/** The result of a step: the next state, and the effects for the host. */
export interface StepResult<S> {
  readonly state: S;
  readonly effects: readonly Effect[];
}
