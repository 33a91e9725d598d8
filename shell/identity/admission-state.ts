/** The state of the admission protocol in one server, and its input. */
import type { Configuration, ServerId } from "../../kernel/index.ts";
import { isLaterId } from "../base/names.ts";
import {
  type Credentials,
  type DataIdentity,
  hasWritten,
  type StoredIdentity,
  valueFor,
} from "../interfaces/identity.ts";
import type { Blank } from "./bootstrap.ts";

/** The state of one server. Only `stored` and `data` outlive a restart. */
export interface AdmissionState {
  readonly id: ServerId;
  readonly data: DataIdentity;
  readonly stored: StoredIdentity;
  /** The state of the bootstrap, while the kernel waits. Null once the server has a cluster. */
  readonly blank: Blank | null;
  /**
   * Why this server does not participate; null if it does. An exclusion that is not also in
   * `stored.excluded` lasts only until the server restarts or gets a new id.
   */
  readonly excluded: string | null;
  /** The fingerprint of its bootstrap members; "" if there are none. */
  readonly bootstrapHash: string;
  /** The latest configuration of its kernel. */
  readonly configuration: Configuration;
  /** The voters of its snapshot. A server that has just joined has none. */
  readonly snapshotVoters: readonly ServerId[];
  /**
   * The other members, and the former members whose removal this server does not know to be
   * committed.
   */
  readonly liveIds: readonly ServerId[];
  /** Its kernel has a term, which may not be durable yet. */
  readonly hasTerm: boolean;
  /**
   * The peers that have said, in this run or in `stored.accusers`, that this server lacks writes.
   * Each has the identity of its own data at the time of the accusation.
   */
  readonly accusers: Readonly<Record<ServerId, DataIdentity>>;
  /**
   * By peer: a run that has accused that peer under this server's name, but is not in this
   * directory's lineage. This server tells the peer so, which shows the accuser to be a stray copy.
   */
  readonly disowned: Readonly<Record<ServerId, string>>;
  /** The runs of accusers that turned out to be stray copies. */
  readonly strays: readonly string[];
  /**
   * The peers that, while this server was excluded, have called it a member with this very
   * directory, and have not accused it since.
   */
  readonly vouchers: readonly ServerId[];
  /** How many of this server's writes each peer has seen, if that is above `stored.witnessed`. */
  readonly witnesses: Readonly<Record<ServerId, number>>;
}

/** A peer, and the credentials that it has just presented. */
export interface Peer extends Credentials {
  readonly id: ServerId;
  /** These credentials may be of a run that has ended, and whose successor was met already. */
  readonly mayBeLate?: boolean;
  /** Another run under the peer's name is connected and admitted, and has just spoken. */
  readonly hasTwin?: boolean;
}

export function hasNothingToLose({ data, stored }: AdmissionState): boolean {
  return !hasWritten(data) && stored.cluster === undefined;
}

/**
 * Whether this server is blank and cannot use the id that its name has had, so that it waits for
 * the cluster to give it a new one.
 */
export function awaitsId({ blank, excluded, stored }: AdmissionState): boolean {
  return blank !== null && excluded !== null && stored.excluded === undefined;
}

/** The directory to which `id` is bound, or else the one with which it was seen. */
export function directoryOf({ cluster, peers }: StoredIdentity, id: ServerId): string | undefined {
  return valueFor(cluster?.incarnations, id) ?? valueFor(peers, id)?.directory;
}

/**
 * Whether `id` may be a voter of a restore, and this server knows no directory of it. A cluster
 * that 0.10.0 has restored began without a bootstrap, so such a voter may have voted all the same.
 */
export function isUnknownVoter({ stored, snapshotVoters }: AdmissionState, id: ServerId): boolean {
  if (stored.backup === undefined || isLaterId(id)) return false;
  const mayBeVoter = snapshotVoters.length === 0 || snapshotVoters.includes(id);
  return mayBeVoter && directoryOf(stored, id) === undefined;
}

/** `record` without the entries of `ids`. */
export function without<V>(
  record: Readonly<Record<ServerId, V>>,
  ...ids: readonly ServerId[]
): Readonly<Record<ServerId, V>> {
  return Object.fromEntries(Object.entries(record).filter(([id]) => !ids.includes(id)));
}
