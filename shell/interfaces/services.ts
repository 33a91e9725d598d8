/**
 * The services that a server needs: storage, transport and journal. The same driver runs on real
 * ones and in a simulation. The kernel's time and randomness come from Effect's `Clock` and
 * `Random`; the rest of the shell also reads `performance.now()`.
 */

import * as Context from "effect/Context";
import type * as Effect from "effect/Effect";
import * as Schema from "effect/Schema";
import type * as Scope from "effect/Scope";
import type {
  Durable,
  Event,
  InstallSnapshotRequest,
  KernelConfig,
  Effect as KernelEffect,
  LogIndex,
  Message,
  PersistEffect,
  ServerId,
  Snapshot,
  State,
} from "../../kernel/index.ts";
import { diagnosisFields, socketFields } from "./error-fields.ts";
import type { Credentials, DataIdentity, PeerRefusal, StoredIdentity } from "./identity.ts";
import type { LogFunction } from "./log.ts";
import type { ReplicaReport } from "./replica-report.ts";
import type { SnapshotSource } from "./snapshot-source.ts";

/**
 * The storage cannot be read, written or trusted. The message says what is wrong, where, and what
 * to do. After one failure every later call fails too: a write that failed may have happened, and
 * a retry would hide that.
 */
export class StorageError extends Schema.TaggedError<StorageError>()(
  "StorageError",
  diagnosisFields,
) {}

/**
 * The journal cannot be written. The message says what is wrong, where, and what to do. The server
 * stops, because nobody could audit what it does then.
 */
export class JournalError extends Schema.TaggedError<JournalError>()(
  "JournalError",
  diagnosisFields,
) {}

/** The server that a service belongs to. A server refuses the services of another. */
export interface Owner {
  readonly server: ServerId;
  /** The name of the cluster. */
  readonly cluster?: string;
}

export type { DataIdentity };

/** Where a server keeps its identity. */
export interface IdentityStore {
  readonly read: () => StoredIdentity;
  /** With `mustBeDurable` it returns after the fsync, or throws `StorageError`. */
  readonly write: (identity: StoredIdentity, mustBeDurable: boolean) => void;
}

/** The incarnations of the peers. It keeps a peer that has lost its data from rejoining. */
export interface PeerRegistry {
  /** Without it the server gets no cluster id, and shows its peers no identity. */
  readonly identity?: IdentityStore;
  readonly own: () => DataIdentity;
  /** Why `peer`, which has this data, must not participate; null if it may. */
  readonly meet: (peer: ServerId, data: DataIdentity) => string | null;
  /** Whether the removal of this server from the cluster was committed. */
  readonly isRemoved: (id: ServerId) => boolean;
  /** All servers whose removal was committed. */
  readonly removed: () => readonly ServerId[];
  readonly remove: (ids: readonly ServerId[]) => void;
  /** Undoes `remove` for names that were never members. */
  readonly forgetRemoval?: (ids: readonly ServerId[]) => void;
}

/** Snapshots that need not fit in memory, for machines on disk. */
export interface SnapshotStreams {
  /** Where they are stored. With it, an image for or from a peer leaves room for the log. */
  readonly folder?: string;
  /** As `saveSnapshot`, but it replaces a stored one. It stores nothing if `chunks` throws. */
  readonly save: (
    snapshot: Snapshot,
    chunks: AsyncIterable<Uint8Array>,
  ) => Effect.Effect<void, StorageError>;
  /** It can be read until the scope closes, even if it is deleted meanwhile. */
  readonly open: (snapshot: Snapshot) => Effect.Effect<SnapshotSource, StorageError, Scope.Scope>;
}

/**
 * Lets the server delete snapshots at which its log will never begin. The calls are rare, and
 * synchronous so that no deletion overtakes a later save. An error stops the server.
 */
export interface SnapshotFiles {
  /** The `lastIndex` of each stored snapshot. */
  readonly list: () => readonly LogIndex[];
  /** Does nothing if there is no such snapshot. It need not be durable. */
  readonly delete: (lastIndex: LogIndex) => void;
  /** Whether their folder was deleted or moved. The server then keeps its whole log. */
  readonly isGone?: () => boolean;
}

/** What survives a crash: Figure 3.1's persistent state, and snapshots (§5.1). */
export class Storage extends Context.Service<
  Storage,
  {
    readonly owner?: Owner;
    /** The bytes of its files, for the metrics; null if they are not known. */
    readonly diskUsage?: () => { readonly log: number; readonly snapshots: number } | null;
    /**
     * A file that the next start needs, and that was deleted or replaced while the storage is open;
     * null if there is none. The server asks once a second, and raises an alarm.
     */
    readonly lostFile?: () => string | null;
    /** What is durable now. Called once, before anything is written. */
    readonly load: Effect.Effect<Durable, StorageError>;
    /**
     * Makes one write durable, all of it or nothing. `PersistEffect` says what it changes, and
     * `durableAfter` what is stored then. Calls do not overlap.
     */
    readonly write: (write: PersistEffect) => Effect.Effect<void, StorageError>;
    /**
     * Stores the bytes of a snapshot durably: all of them, or none if this fails, is interrupted or
     * crashes. They come in chunks, and each is made when it is asked for. Writes go on meanwhile,
     * so a storage lets other work happen between chunks. A snapshot is known by `lastIndex` and
     * `lastTerm`; one that is stored already stays as it is. Snapshots from before the beginning of
     * the durable log may be deleted at any time. Calls for one snapshot may overlap.
     */
    readonly saveSnapshot: (
      snapshot: Snapshot,
      chunks: Iterable<Uint8Array>,
    ) => Effect.Effect<void, StorageError>;
    /** The bytes of a snapshot that was stored: those of `load().snapshot` always are. */
    readonly readSnapshot: (snapshot: Snapshot) => Effect.Effect<Uint8Array, StorageError>;
    readonly snapshotStreams?: SnapshotStreams;
    /** Without it, an unused snapshot stays until the log begins after it. */
    readonly snapshotFiles?: SnapshotFiles;
    readonly peerRegistry?: PeerRegistry;
    /** Keeps any server from starting on this storage until an operator has examined it. */
    readonly quarantine?: (why: string) => Effect.Effect<void, StorageError>;
  }
>()("quorate/shell/driver/services/Storage") {}

/** An inbound event. */
export type Received =
  | { readonly kind: "message"; readonly message: Message }
  /** The connection to `peer` broke: messages on their way are probably lost. */
  | { readonly kind: "peer-unreachable"; readonly peer: ServerId };

/** Election timeouts in milliseconds. */
export interface ElectionTimeouts {
  readonly own: number;
  /** The minimum required of peers: one with less may elect another leader during a lease. */
  readonly least: number;
}

/**
 * Decides whom a transport talks to. Both ends of each connection show their credentials in the
 * handshake. A connection for messages shows them again before its first message, and whenever the
 * watcher is called.
 */
export interface PeerAdmission {
  /** The id of this server's directory; null while it may still get any id of its name. */
  readonly ownId?: () => ServerId | null;
  /** The credentials for `peer`. Those of a handshake are abbreviated. */
  readonly credentials: (peer: ServerId, isHandshake: boolean) => Required<Credentials>;
  /**
   * Checks the credentials of `peer`; `hasWelcomed` if they came in its answer to a hello.
   * `mayBeLate` if a later run of the peer may have overtaken them, as on a connection of its own.
   */
  readonly meet: (
    peer: ServerId,
    credentials: Credentials,
    hasWelcomed?: boolean,
    mayBeLate?: boolean,
  ) => PeerRefusal | null;
  /** Whether a connection on which `peer` last presented these credentials may stay open. */
  readonly admits: (peer: ServerId, credentials: Credentials) => boolean;
  /** A peer that shows no identity refuses this server permanently. */
  readonly refusedPermanently: (why: string) => void;
  /** `watcher` is called when credentials or admissions may have changed. */
  readonly watch: (watcher: () => void) => void;
  /**
   * This run of `peer` has opened its connection for messages. Call the result when that ends.
   * While the run speaks on it, no other is admitted under its name.
   */
  readonly connected?: (peer: ServerId, run: string) => () => void;
}

/** The server's end of a transport: it receives all inbound events. */
export interface Receiver {
  /** Returns false under backpressure: the transport then counts the event as dropped. */
  readonly receive: (arrival: Received) => boolean;
  /**
   * Optional for a transport: it makes elections early. `isUp`: a connection with `peer` was just
   * made. Otherwise it has none left and refuses new ones, or it asks for pre-votes. A wrong hint
   * harms no data.
   */
  readonly hint?: (peer: ServerId, isUp: boolean) => void;
  /** A transport that uses it needs neither `peerRegistry.meet`, `onExcluded` nor `welcomed`. */
  readonly admission?: PeerAdmission;
  /** Takes the report of a peer's replica. Null: the transport of the peer has no `report`. */
  readonly reported?: (peer: ServerId, report: ReplicaReport | null) => void;
  readonly peerRegistry?: PeerRegistry;
  readonly timeouts?: ElectionTimeouts;
  /** Logs peers that are lost or found, and connections that were refused. */
  readonly log?: LogFunction;
  /** A peer refuses this server permanently: it must not participate any more. */
  readonly onExcluded?: (why: string) => void;
  /** A peer accepts this server with the data that it has. */
  readonly welcomed?: (peer: ServerId) => void;
  /**
   * Takes a snapshot whose bytes have all arrived and match their checksum. Completes when it is
   * stored; then the sender may be told. Fails with the reason if the snapshot is refused.
   */
  readonly receiveSnapshot: (
    message: InstallSnapshotRequest,
    data: Uint8Array,
  ) => Effect.Effect<void, TransportError>;
  /**
   * Present if the server takes a snapshot while it arrives, whatever its size. `chunks` must throw
   * instead of ending if they are incomplete or damaged. `bytes` is their length, if it is known.
   */
  readonly receiveSnapshotStream?: (
    message: InstallSnapshotRequest,
    chunks: AsyncIterable<Uint8Array>,
    bytes?: number,
  ) => Effect.Effect<void, TransportError>;
}

/** The transport cannot start, or could not transfer a snapshot. */
export class TransportError extends Schema.TaggedError<TransportError>()(
  "TransportError",
  socketFields,
) {}

/** How servers reach each other. Messages may be lost, late, repeated and out of order. */
export class Transport extends Context.Service<
  Transport,
  {
    readonly owner?: Owner;
    /** Whether it shows peers the data of this server, and uses `admission` or calls `welcomed`. */
    readonly introduces?: boolean;
    /** Whether it uses `admission.ownId`, and reaches `n2~directory:2` as `n2`. */
    readonly takesLaterIds?: boolean;
    /** The size of its largest message, as JSON in UTF-8. Larger commands are refused. */
    readonly maxMessageBytes?: number;
    /**
     * Listens, and keeps connections to the peers, until the scope closes. Called once. Fails if it
     * cannot listen.
     */
    readonly start: (receiver: Receiver) => Effect.Effect<void, TransportError, Scope.Scope>;
    /**
     * Sends a message. It never waits and never fails: messages for a slow or unreachable peer are
     * dropped and counted. It is not an Effect, because it runs for every message.
     */
    readonly send: (message: Message) => void;
    /** Sends a report as `send` does. Without it, the log gets no ledger records. */
    readonly report?: (peer: ServerId, report: ReplicaReport) => void;
    /**
     * Sends the bytes of a snapshot to the receiver of `message`, and then the message. Completes
     * when the receiver has stored the snapshot. Messages do not wait for it.
     */
    readonly sendSnapshot: (
      message: InstallSnapshotRequest,
      data: Uint8Array,
    ) => Effect.Effect<void, TransportError>;
    /** As `sendSnapshot`, for bytes that need not fit in memory. */
    readonly streamSnapshot?: (
      message: InstallSnapshotRequest,
      source: SnapshotSource,
    ) => Effect.Effect<void, TransportError>;
    /**
     * Sets the addresses of the peers, `host:port` each. Several are separated by commas, and tried
     * in turn: the handshake verifies who answers. Connections to other servers are closed.
     * This server's own address may be among them: peers that do not know it are told, so that they
     * can answer.
     */
    readonly setPeers: (addresses: ReadonlyMap<ServerId, string>) => void;
    /**
     * The text that all spellings of one address have in common; null if it is no address. Without
     * it, a member may have any address, also that of another.
     */
    readonly canonicalAddress?: (address: string) => string | null;
  }
>()("quorate/shell/driver/services/Transport") {}

/**
 * Records what a kernel does, for an audit. Plain functions, because they run at every step. Unlike
 * a storage or a transport, a journal gets the kernel's own objects, and must not change them.
 */
export class Journal extends Context.Service<
  Journal,
  {
    /** A kernel started from this durable state. Called once, before `stepped`. */
    readonly started: (config: KernelConfig, durable: Durable, state: State) => void;
    /** The kernel took `event`, which led to `state` and `effects`. */
    readonly stepped: (event: Event, state: State, effects: readonly KernelEffect[]) => void;
    /**
     * Writes what was recorded so far. The driver calls it before any effect of these steps becomes
     * visible. So a crash loses no step that another server has seen. Throws `JournalError`.
     */
    readonly flush: () => void;
  }
>()("quorate/shell/driver/services/Journal") {}
