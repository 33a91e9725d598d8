/**
 * A server's checks of identity: whom it talks to, and when it takes part. `AdmissionController`
 * has them all, and `LocalAdmission` is a whole stand-in for servers in one process.
 */
import type { Durable, Entry, LogIndex, ServerId, State, Term } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import type { Fact } from "../participation/participation.ts";
import type { Credentials, MemberAddress, PeerRefusal } from "./identity.ts";

/**
 * The part that a link uses. Both ends of each connection show their credentials in the handshake.
 * A connection for messages shows them again before its first message, and whenever the watcher is
 * called.
 */
export interface PeerAdmission {
  /** The id of this server's directory; null while it may still get any id of its name. */
  ownId(): ServerId | null;
  /** The credentials for `peer`. Those of a handshake are abbreviated. */
  credentials(peer: ServerId, isHandshake: boolean): Credentials;
  /**
   * Checks the credentials of `peer`. `mayBeLate` if a later run of the peer may have overtaken
   * them, as on a connection that the peer has opened.
   */
  meet(peer: ServerId, credentials: Credentials, mayBeLate?: boolean): PeerRefusal | null;
  /** Whether a connection on which `peer` last presented these credentials may stay open. */
  admits(peer: ServerId, credentials: Credentials): boolean;
  /** The link refuses `peer` because of its release. That raises an alarm while the peer dials. */
  refusedRelease(peer: ServerId, why: string): void;
  /** `watcher` is called when credentials or admissions may have changed. */
  watch(watcher: () => void): void;
  /**
   * This run of `peer` has opened its connection for messages. Call the result when that ends.
   * While the run speaks on it, no other is admitted under its name.
   */
  connected(peer: ServerId, run: string): () => void;
}

/** The server's `AddressBook`, which takes the addresses that peers send. */
export interface AddressSink {
  learn(replicated: readonly MemberAddress[]): void;
}

export interface Admission extends PeerAdmission {
  /** What the status of the server shows. */
  readonly clusterId: string | undefined;
  readonly alarms: readonly Diagnosis[];
  /** The members that this blank server must still hear; undefined if it waits for none. */
  readonly awaits: readonly ServerId[] | undefined;
  /** Why a member with an empty or old disk might not be kept out; null if it would be. */
  readonly whyUnchecked: string | null;
  /** The index at which a peer says that this server was removed; undefined if none has. */
  readonly removedAt: LogIndex | undefined;
  /** Whether a member ran 0.10.0 when this server last met it, even before a restart. */
  readonly hasOlderMember: boolean;

  /** Calls `note` with each reason to limit this server's participation, now and at each change. */
  reportTo(note: (fact: Fact) => void): void;
  /** Called when the kernel starts on `stored`. Returns the durable state to give it. */
  starting(stored: Durable): Durable;
  /** Called after each step of the kernel. */
  stepped(state: State): void;
  /** Called every heartbeat interval. */
  tick(): void;
  /** Called for each committed configuration. */
  knowsConfigurationAt(index: LogIndex): void;
  /** Whether to take a snapshot now, which replaces one whose voters are in doubt. */
  takeSnapshotRequest(appliedIndex: LogIndex): boolean;
  /**
   * Called when `leader` has contradicted a committed entry. Returns true if refusing that peer is
   * enough. Otherwise this server must not go on.
   */
  refusesLeader(leader: ServerId, why: string): boolean;

  /** The identity records in the log. */
  readonly records: IdentityRecords;
  /** All ids that have had a directory. */
  readonly boundIds: readonly ServerId[];
  /** Whether a server with an empty directory has lately answered in the place of `id`. */
  isVacant(id: ServerId): boolean;
  /** Why a name that has been a member cannot return with a new directory; null if it can. */
  whyNoReturn(name: ServerId): string | null;

  /** The replicated addresses. */
  readonly addresses: readonly MemberAddress[];
  storeAddresses(addresses: readonly MemberAddress[]): void;
  useBook(book: AddressSink): void;
  /** This server's configured address if it has moved, until `announced` has stored that. */
  readonly movedTo: string | undefined;
  announced(ownAddress: string): void;
}

export interface IdentityRecords {
  /** Called for each committed entry. Throws `StorageError`. */
  applied(entry: Entry): void;
  /** The cluster's id, or the one that this server has proposed in `term`. */
  clusterIdIn(term: Term): string | undefined;
  /** Proposes the record that is due, if one is. `propose` says whether the kernel has taken it. */
  register(state: State, propose: (command: string) => boolean): void;
  /** Whether a change to these voters must wait, because a new voter's record is still due. */
  mustWait(state: State, voters: readonly ServerId[]): boolean;
}
