/** What a server says about itself. */
import type { Configuration, LogIndex, ServerId, State, Term } from "../../kernel/index.ts";
import { baseIndex, configurationOf, lastIndex } from "../../kernel/index.ts";
import { idsOf, memberIds, nameOf, withNames } from "./names.ts";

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

/** The part of a status that says where a request goes. It has the kernel's ids, not names. */
export interface Route
  extends Pick<
    Status,
    | "id"
    | "term"
    | "role"
    | "leaderId"
    | "configuration"
    | "appliedIndex"
    | "lastIndex"
    | "removedAt"
  > {
  readonly trouble?: string | undefined;
  /** The leader before this one, if it was replaced because it had fallen silent. */
  readonly silentLeader?: string | undefined;
  /** It has heard a leader, or has started, less than an election timeout ago. */
  readonly expectsLeader?: boolean;
}

/** While a voter's new directory catches up, its name is a learner too. `peers` has that one. */
export function statusWithNames(status: Status): Status {
  const isLatest = ({ id }: PeerStatus): boolean => (idsIn(status, nameOf(id)).at(-1) ?? id) === id;
  return {
    ...status,
    id: nameOf(status.id),
    leaderId: nameOf(status.leaderId),
    configuration: withNames(status.configuration),
    peers: status.peers.filter(isLatest).map((it) => ({ ...it, id: nameOf(it.id) })),
  };
}

/** The members that have this name, the earliest first. */
export function idsIn(
  { configuration }: Pick<Route, "configuration">,
  name: ServerId,
): readonly ServerId[] {
  return idsOf(name, memberIds(configuration));
}
