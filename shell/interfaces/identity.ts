/**
 * Incarnations and cluster ids. Raft assumes that a name stands for one disk that forgets
 * nothing, and that all servers descend from one bootstrap. These types let servers check both.
 */
import type { LogIndex, ServerId } from "../../kernel/index.ts";
import type { ErrorCode } from "../base/codes.ts";

/** A run of a server, and the number of durable writes when it began. */
export interface RunStart {
  readonly run: string;
  readonly found: number;
}

/** The incarnation and write count of a server's data. */
export interface DataIdentity {
  /** Its incarnation: a random name of its data directory, which no other has. */
  readonly directory: string;
  /** A name of this run of the server. */
  readonly run: string;
  /** The number of durable writes when this run began. Making the directory is the first. */
  readonly found: number;
  /** The number of durable writes so far. It never falls. */
  readonly writes: number;
  /** The runs just before this one, oldest first. Absent if this run could not be recorded. */
  readonly earlier?: readonly RunStart[];
  /** Its release reads snapshots with back references. 0.10.0 neither sends nor stores this. */
  readonly readsReferences?: boolean;
}

/** What a cluster has agreed on, at its bootstrap or in its log. It only grows. */
export interface ClusterIdentity {
  /** Random. A bootstrap, a restore and the upgrade of an older cluster each choose one. */
  readonly id: string;
  /** The incarnation of each member. From the first term on, a name is bound once. */
  readonly incarnations: Readonly<Record<ServerId, string>>;
  /** The log holds identity records. After a restore: it holds the one with `floor`. */
  readonly isLogged: boolean;
  /** The first incarnation of each bootstrap member that got another before the first term. */
  readonly replaced?: Readonly<Record<ServerId, string>>;
}

/** Where a member is, according to the log entry at `index`. */
export interface MemberAddress {
  readonly id: ServerId;
  readonly address: string;
  readonly index: LogIndex;
}

/** What a server keeps on its disk, beside its log. */
export interface StoredIdentity {
  /** The id of this directory, if its server's name had another directory before. */
  readonly id?: ServerId;
  /** Its configured address. If a start finds another, the server has moved, and announces that. */
  readonly ownAddress?: string;
  readonly cluster?: ClusterIdentity;
  /** The replicated addresses. Only members are told them, and never in a handshake. */
  readonly addresses?: readonly MemberAddress[];
  /** The fingerprint of the backup from which its cluster was restored. */
  readonly backup?: string;
  /** Before the bootstrap: the one cluster id that it would accept from the coordinator. */
  readonly promised?: string;
  /** The ids that it had promised before. A late message must not revive one. */
  readonly superseded?: readonly string[];
  /** It was made to found a cluster, but was added to one: its first configuration is void. */
  readonly isAdded?: boolean;
  /** With `isAdded`: no snapshot of this index or a later one has the void configuration. */
  readonly configuredFrom?: LogIndex;
  /** Why this directory must not participate. The peer that knew it may not be there later. */
  readonly excluded?: string;
  /** With `excluded`: the data of the peers that take this directory for an old copy. */
  readonly accusers?: Readonly<Record<ServerId, DataIdentity>>;
  /** The most of its own writes that a quorum has seen. */
  readonly witnessed?: number;
  /** How each of these peers, as a leader, has contradicted an entry that is committed here. */
  readonly contradictions?: Readonly<Record<ServerId, string>>;
  /** The high-water mark of each peer: the most writes that it was seen with. */
  readonly peers: Readonly<Record<ServerId, DataIdentity>>;
}

/** The identity that a server presents in the handshake, and again whenever it changes. */
export interface Introduction
  extends Pick<StoredIdentity, "cluster" | "addresses" | "backup" | "promised"> {
  /**
   * Present while it is blank: the fingerprint of its bootstrap members, or "" if it waits to be
   * added.
   */
  readonly founding?: string;
  /** The id that it takes the receiver to have, unless that is the receiver's name. */
  readonly receiver?: ServerId;
  /** With `receiver`: the removal of all earlier ids of that name is committed. */
  readonly isSuccessor?: boolean;
  /** It was restored, and the receiver has become a voter since, without a known directory. */
  readonly isNewVoter?: boolean;
  /** It is blank, and knows that its name had another directory. It waits for a new id. */
  readonly awaitsId?: boolean;
  /** A handshake is short: it has only the receiver's incarnation. */
  readonly isPartial?: boolean;
  /** Its high-water mark of the receiver. */
  readonly seen?: DataIdentity;
  /** In a handshake: its high-water marks of other members, each with its last run only. */
  readonly marks?: readonly DataIdentity[];
  /** The run under the receiver's name that takes it for an old copy. */
  readonly accuser?: string;
  /** The `accuser` that the receiver has named, if that is no run of this directory's lineage. */
  readonly disowns?: string;
  /** It does not participate, so its data must not become a high-water mark. */
  readonly isExcluded?: boolean;
  /** Whether its configuration has the receiver. */
  readonly isMember: boolean;
  /** The same, as a voter. */
  readonly isVoter?: boolean;
  /** The fingerprint of its voters, if they are not in doubt. */
  readonly votersHash?: string;
  /** The index of a committed configuration that lacks the receiver, which was a member before. */
  readonly removedAt?: LogIndex;
}

/** What a peer presents. */
export interface Credentials {
  readonly data: DataIdentity;
  readonly identity: Introduction;
}

export interface PeerRefusal {
  readonly reason: string;
  readonly code?: ErrorCode | undefined;
  /** The peer has lost data that it had under this name. */
  readonly isFinal: boolean;
}

/** The value of `id`. A server may be called `constructor`. */
export function valueFor<V>(
  record: Readonly<Record<ServerId, V>> | undefined,
  id: ServerId,
): V | undefined {
  return record !== undefined && Object.hasOwn(record, id) ? record[id] : undefined;
}

/** Whether Raft has ever written to this directory. */
export function hasWritten({ writes }: DataIdentity): boolean {
  return writes > 1;
}

/** `known` with the bindings of `update` that it lacks. It is `known` itself if there are none. */
export function mergedIdentity(
  known: ClusterIdentity | undefined,
  update: ClusterIdentity,
): ClusterIdentity {
  if (known === undefined) return update;
  const hasChanged =
    (update.isLogged && !known.isLogged) ||
    Object.keys(update.incarnations).some((id) => !Object.hasOwn(known.incarnations, id));
  if (!hasChanged) return known;
  const incarnations = { ...update.incarnations, ...known.incarnations };
  return { ...known, incarnations, isLogged: known.isLogged || update.isLogged };
}
