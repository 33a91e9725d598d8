/**
 * A server of a replicated state machine, as a program uses it. Every request ends in one of three
 * ways: it succeeded; it failed, and nothing happened or will happen; or the outcome is unknown.
 */
import type * as Effect from "effect/Effect";
import * as Schema from "effect/Schema";
import type * as Stream from "effect/Stream";
import {
  baseIndex,
  type Configuration,
  configurationOf,
  type LogIndex,
  lastIndex,
  type RejectReason,
  type ServerId,
  type Snapshot,
  type State,
  type Term,
} from "../../kernel/index.ts";
import { diagnosisFields } from "./error-fields.ts";

/** Nothing happened: this server is not the leader. `leaderId` is, as far as it knows. */
export class NotLeader extends Schema.TaggedError<NotLeader>()("NotLeader", {
  leaderId: Schema.NullOr(Schema.String),
  /** Why this server will not find a leader, if it knows that. */
  detail: Schema.optionalKey(Schema.String),
  code: diagnosisFields.code,
}) {
  override get message(): string {
    if (this.leaderId !== null) return `not the leader: ask ${this.leaderId}`;
    return this.detail ?? "no leader is known here: most servers must run and reach each other";
  }
}

const REFUSALS: Readonly<Record<Exclude<RejectReason, "not-leader">, string>> = {
  malformed: "the request is malformed",
  "too-large": "the command is too large",
  overloaded: "too many requests wait already: try again later",
  transferring: "leadership is being handed over: try again later",
  "not-ready": "the server is not ready yet: try again later",
  "change-in-progress": "another change of the members is in progress: try again later",
  unchanged: "these are the members already",
  silent: "servers that must agree have not answered lately",
  "not-caught-up": "the learner lacks committed entries: try again later",
  "already-leader": "the server is the leader already",
  "not-a-voter": "the server is not a voter",
  "leader-contact": "there is a leader",
  "timed-out": "the request timed out",
  "leader-lost": "the leader was lost",
  repeated: "a read of that name is pending already",
};

/** Nothing happened: the kernel refused, for this reason. */
export class Refused extends Schema.TaggedError<Refused>()("Refused", {
  reason: Schema.String as Schema.Schema<Exclude<RejectReason, "not-leader">>,
  leaderId: Schema.NullOr(Schema.String),
  /** What is wrong, where the reason does not say it all. */
  detail: Schema.optionalKey(Schema.String),
}) {
  override get message(): string {
    const { reason, detail } = this;
    // Only the detail knows what is too large: a command or a snapshot.
    if (reason === "too-large" && detail !== undefined) return detail;
    // Such a learner may have all entries, and a later try may not help.
    if (reason === "not-caught-up" && detail !== undefined) return detail;
    return detail === undefined ? REFUSALS[reason] : `${REFUSALS[reason]}: ${detail}`;
  }
}

/**
 * The state machine threw, and that failure is committed. The state is as it was before, unless
 * `apply` had changed it in place. The same command may succeed if it is proposed again.
 */
export class MachineFailed extends Schema.TaggedError<MachineFailed>()("MachineFailed", {
  message: Schema.String,
}) {}

/** The request may have taken effect, may do so later, or never will. */
export class OutcomeUnknown extends Schema.TaggedError<OutcomeUnknown>()(
  "OutcomeUnknown",
  diagnosisFields,
) {}

/** Nothing happened: the server has stopped, for the reason that the message gives. */
export class Stopped extends Schema.TaggedError<Stopped>()("Stopped", diagnosisFields) {}

export type RequestError = NotLeader | Refused | MachineFailed | OutcomeUnknown | Stopped;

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

/** What a leader knows of another server. */
export interface PeerStatus {
  readonly id: ServerId;
  readonly matchIndex: LogIndex;
  readonly mode: "probe" | "replicate" | "snapshot";
  /** Milliseconds since its last message, if it has missed heartbeats; absent if it has not. */
  readonly silentMs?: number;
  /** The last entry that it has applied; absent unless it has reported that lately. */
  readonly appliedIndex?: LogIndex;
  /** It has reported that it serves nobody, because its machine has diverged. */
  readonly hasDiverged?: true;
}

/**
 * A safeguard of the full server that can be off. An option or the state machine switches it off,
 * but for `identity`, which is off until a cluster with older or imported data has its id.
 */
export type Protection = "identity" | "state-comparison" | "machine-version" | "snapshot-check";

/** A protection that is off on a server. */
export interface ProtectionOff {
  readonly protection: Protection;
  /** Why it is off. */
  readonly cause: string;
  /** What can happen without it. */
  readonly risk: string;
}

/** A server at one moment. */
export interface Status {
  readonly id: ServerId;
  readonly role: "follower" | "pre-candidate" | "candidate" | "leader" | "stopped";
  readonly term: Term;
  readonly leaderId: ServerId | null;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly lastIndex: LogIndex;
  /** The log begins after this entry. */
  readonly snapshotIndex: LogIndex;
  /** The members: `voters`, `learners`, and during a change `outgoingVoters`. */
  readonly configuration: Configuration;
  /**
   * This server is no member any more since this entry, according to its peers or its own log. Null
   * if that is not known, or if it heard a leader since.
   */
  readonly removedAt: LogIndex | null;
  /** How far each other member has come. Empty if this server is not the leader. */
  readonly peers: readonly PeerStatus[];
  /** The id that its cluster got at its bootstrap, restore or upgrade; absent if it has none. */
  readonly clusterId?: string;
  /** Why this server does not participate although it runs; absent if it does. */
  readonly trouble?: string;
  /** What is wrong and needs an operator, although this server serves; absent if nothing is. */
  readonly alarms?: readonly string[];
  /**
   * The protections that this server lacks, each with its `protection`, `cause` and `risk`; absent
   * if it has all. They change neither its health nor its readiness.
   */
  readonly protectionsOff?: readonly ProtectionOff[];
  /** The version of the state machine that is in force; absent while that is 0. */
  readonly machineVersion?: number;
  /** This server is new, and participates once these have welcomed it; absent if it does. */
  readonly awaits?: readonly ServerId[];
}

/** The message for a server that is no member. It follows the server's name. */
export function removalText({ lastIndex }: Pick<Status, "lastIndex">): string {
  // The log of a member has the entry that added it.
  return lastIndex === 0
    ? "is not a member of the cluster, say the others: add it as a member, or stop it"
    : "was removed from the cluster: stop it, and ask another server";
}

/**
 * What a server has counted since it started, such as `writes` or `rejected_not-leader`. A count of
 * 0 may be absent. `requests_pending` can fall. `metrics` has the transport's counters too.
 */
export type Counters = Readonly<Record<string, number>>;

/** A running server with a state machine of states `S` and responses `R`. */
export interface Server<S, R> {
  readonly id: ServerId;
  /** Returns the machine's response once the command is committed and applied. */
  readonly propose: (command: string) => Effect.Effect<R, RequestError>;
  /**
   * The machine's state. It includes every command that was answered before this call (ReadIndex,
   * §6.4).
   */
  readonly read: Effect.Effect<S, RequestError>;
  /** The machine's state on this server, which may be old. */
  readonly stale: Effect.Effect<S>;
  /**
   * The commands that this server applies from the moment when the stream is run, in the order of
   * the log. It ends when the server is shut down, and fails if the server stops by itself.
   */
  readonly subscribe: (options?: SubscribeOptions) => Stream.Stream<AppliedEvent<S, R>, Stopped>;
  /** Changes the members. Completes when the new configuration is committed (§4.3). */
  readonly changeMembers: (members: MembersWanted) => Effect.Effect<void, RequestError>;
  /** Transfers leadership to `to`. Completes when this server follows it (§3.10). */
  readonly transfer: (to: ServerId) => Effect.Effect<void, RequestError>;
  /** Stores a snapshot now, and compacts the log up to it, both durably (§5.1). */
  readonly takeSnapshot: Effect.Effect<Snapshot, RequestError>;
  readonly status: Effect.Effect<Status>;
  readonly counters: Effect.Effect<Counters>;
  /** Completes with the reason when the server has stopped. */
  readonly failed: Effect.Effect<Stopped>;
}

/** Reads that give a copy of what `part` returns. If `part` throws, that is a defect. */
export interface PartialReads<S> {
  /** Calls `part` with the state that `read` would give, before any later command changes it. */
  readonly readWith: <V>(part: (state: S) => V) => Effect.Effect<V, RequestError>;
  /** Calls `part` with the state that `stale` would give. */
  readonly staleWith: <V>(part: (state: S) => V) => Effect.Effect<V>;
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

/** What a membership call gives in Effect. */
export type MemberChange = Effect.Effect<void, RequestError>;

/**
 * Any member takes these calls, and they outlast changes of leader. After `OutcomeUnknown`, repeat
 * the call: it goes on where it was, and succeeds if all is done. Any other error has changed
 * nothing. They return `A`, and take the options `O`.
 */
export interface Membership<A = MemberChange, O = MemberOptions> {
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

/** Proposes commands that take effect at most once, however often they must be sent. */
export interface Session<R> {
  /**
   * Returns the machine's response, at any server. It sends the command again across changes of
   * leader, for 20 election timeouts and at least 15 seconds. After an attempt in doubt it fails
   * only with `MachineFailed` or `OutcomeUnknown`. Concurrent calls take effect in any order.
   */
  readonly propose: (command: string) => Effect.Effect<R, RequestError>;
}

/** What `makeServer` and `serverLayer` give. A mock of `Server` needs none of these members. */
export interface RunningServer<S, R> extends Server<S, R>, PartialReads<S>, Membership {
  /** For exactly-once commands. It costs nothing, and needs no closing. */
  readonly session: () => Session<R>;
  /** The status and the counters, also the transport's, in the text format of Prometheus. */
  readonly metrics: Effect.Effect<string>;
}

/** The status of server `id` in `state`, which has applied its log up to `appliedIndex`. */
export function statusOf(
  id: ServerId,
  state: State,
  { appliedIndex, removedAt }: Pick<Status, "appliedIndex" | "removedAt">,
): Status {
  const { role, currentTerm, leaderId, commitIndex, log } = state;
  const peers = role.kind === "leader" ? role.peers : [];
  const { voters, outgoingVoters, learners } = configurationOf(state);
  return {
    id,
    role: role.kind,
    term: currentTerm,
    leaderId,
    commitIndex,
    appliedIndex,
    lastIndex: lastIndex(log),
    snapshotIndex: baseIndex(log),
    // `structuredClone` would take longer than all the rest.
    configuration: {
      voters: [...voters],
      outgoingVoters: [...outgoingVoters],
      learners: [...learners],
    },
    removedAt,
    peers: peers.map(({ id, matchIndex, mode }) => ({ id, matchIndex, mode })),
  };
}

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
