/** The state of the admission protocol in one server, and its input. */
import type { Configuration, ServerId } from "../../kernel/index.ts";
import {
  type Credentials,
  type DataIdentity,
  hasWritten,
  type StoredIdentity,
} from "../interfaces/identity.ts";
import type { Blank } from "./bootstrap.ts";

/** The state of one server. Only `stored` and `data` outlive a restart. */
export interface Admission {
  readonly id: ServerId;
  readonly data: DataIdentity;
  readonly stored: StoredIdentity;
  /** The bootstrap state, while its kernel waits. Null once it belongs to a cluster. */
  readonly blank: Blank | null;
  /** Why it does not participate: as `stored.excluded` says, or until a restart or a new id. */
  readonly excluded: string | null;
  /** Its state machine ignores identity records, so peers of earlier releases may get them. */
  readonly isRecordHarmless: boolean;
  /** The fingerprint of its bootstrap members; "" if there are none. */
  readonly bootstrapHash: string;
  /** The latest configuration of its kernel. */
  readonly configuration: Configuration;
  /** The voters of its snapshot. A server that has just joined has none. */
  readonly snapshotVoters: readonly ServerId[];
  /** Its members, and those whose removal it does not know to be committed. */
  readonly liveIds: readonly ServerId[];
  /** Its kernel has a term, which may not be durable yet. */
  readonly hasTerm: boolean;
  /** The data of each peer that has said in this run that this server lacks writes. */
  readonly accusers: Readonly<Record<ServerId, DataIdentity>>;
  /** The run of a copy of this server that has accused each of these peers. */
  readonly disowned: Readonly<Record<ServerId, string>>;
  /** The runs of accusers that turned out to be stray copies. */
  readonly strays: readonly string[];
  /** The peers that know this server's data and had no objection while it was excluded. */
  readonly vouchers: readonly ServerId[];
  /** How many of this server's writes each peer has seen, if that is above `stored.witnessed`. */
  readonly witnesses: Readonly<Record<ServerId, number>>;
}

/** A peer, and the credentials that it has just presented. */
export interface Peer extends Credentials {
  readonly id: ServerId;
  /** It has accepted a connection of this server. Earlier releases say no more than that. */
  readonly hasWelcomed?: boolean;
  /** These credentials may be of a run that has ended, and whose successor was met already. */
  readonly mayBeLate?: boolean;
  /** Another run under its name is connected and admitted, and has just spoken. */
  readonly hasTwin?: boolean;
}

export function hasNothingToLose({ data, stored }: Admission): boolean {
  return !hasWritten(data) && stored.cluster === undefined;
}

/** It is blank, and cannot take part under the id that its name has had. */
export function awaitsId({ blank, excluded, stored }: Admission): boolean {
  return blank !== null && excluded !== null && stored.excluded === undefined;
}

/** `record` without the entries of `ids`. */
export function without<V>(
  record: Readonly<Record<ServerId, V>>,
  ...ids: readonly ServerId[]
): Readonly<Record<ServerId, V>> {
  return Object.fromEntries(Object.entries(record).filter(([id]) => !ids.includes(id)));
}
