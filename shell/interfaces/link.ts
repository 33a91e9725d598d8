/**
 * A server's network. The transport over TCP is one, and `LocalNetwork` gives a whole stand-in for
 * tests. Messages may be lost, late, repeated and out of order, but nobody may change one.
 */
import type * as Effect from "effect/Effect";
import type * as Scope from "effect/Scope";
import type { InstallSnapshotRequest, Message, ServerId } from "../../kernel/index.ts";
import type { PeerAdmission } from "./admission.ts";
import type { LogFunction } from "./log.ts";
import type { ReplicaReport } from "./replica-report.ts";
import type { Counters, OutcomeUnknown } from "./server.ts";
import type { TransportError } from "./services.ts";
import type { SnapshotSource } from "./snapshot-source.ts";
import type { PeerRegistry } from "./store.ts";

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

/** The server's end of a link: it receives all inbound events. */
export interface Receiver {
  readonly admission: PeerAdmission;
  readonly peerRegistry: Pick<PeerRegistry, "removed" | "remove">;
  readonly timeouts: ElectionTimeouts;
  /** Logs peers that are lost or found, and connections that were refused. */
  readonly log: LogFunction;
  /** Returns false under backpressure: the link then counts the event as dropped. */
  readonly receive: (arrival: Received) => boolean;
  /**
   * Makes elections early. `isUp`: a connection with `peer` was just made. Otherwise it has none
   * left and refuses new ones, or it asks for pre-votes. A wrong hint harms no data.
   */
  readonly hint: (peer: ServerId, isUp: boolean) => void;
  readonly reported: (peer: ServerId, report: ReplicaReport) => void;
  /**
   * Takes a snapshot whose bytes have all arrived and match their checksum. Completes when it is
   * stored; then the sender may be told. Fails with the reason if the snapshot is refused.
   */
  readonly receiveSnapshot: (
    message: InstallSnapshotRequest,
    data: Uint8Array,
  ) => Effect.Effect<void, TransportError>;
  /**
   * A machine on disk takes a snapshot while it arrives, whatever its size. Null for a machine in
   * memory. `chunks` must throw instead of ending if they are incomplete or damaged.
   */
  readonly receiveSnapshotStream:
    | ((
        message: InstallSnapshotRequest,
        chunks: AsyncIterable<Uint8Array>,
        bytes: number,
      ) => Effect.Effect<void, TransportError>)
    | null;
}

/** Answers a request of `peer`, which is authenticated. Both are any JSON. */
export type AnswerPeer = (peer: ServerId, request: unknown) => Effect.Effect<unknown>;

/** Asks other servers, and answers them. Each request is sent at most once. */
export interface PeerRequests {
  /**
   * Sends `request` to `peer`, and returns the answer. Fails with `TransportError` if it was not
   * sent or not taken, and with `OutcomeUnknown` if the connection broke before the answer came.
   */
  readonly ask: (
    peer: ServerId,
    request: unknown,
  ) => Effect.Effect<unknown, TransportError | OutcomeUnknown>;
  /** Answers the requests of the service's other servers from now on. */
  readonly serve: (answer: AnswerPeer) => void;
  /** As `serve`, for the server's own requests: objects with the field `quorate.call`. */
  readonly serveCalls: (answer: AnswerPeer) => void;
  /**
   * For a server that stops: takes no more requests. Ends when each peer has its answers, and
   * knows that its other requests had no effect. A frozen peer holds that up.
   */
  readonly drain: Effect.Effect<void>;
}

export interface Link extends PeerRequests {
  /** The size of its largest message, as JSON in UTF-8. Larger commands are refused. */
  readonly maxMessageBytes: number;
  /** False if it reaches a peer by its name alone. Members may then share an address. */
  readonly dialsAddresses: boolean;
  /** The text that all spellings of one address have in common; null if it is no address. */
  readonly canonicalAddress: (address: string) => string | null;
  /** Why it will never connect to this address; null if it would. */
  readonly whyNotDial: (address: string) => string | null;
  /**
   * Listens, and keeps connections to the peers, until the scope closes. Called once. Fails if it
   * cannot listen.
   */
  readonly start: (receiver: Receiver) => Effect.Effect<void, TransportError, Scope.Scope>;
  /**
   * Sets the addresses of the peers, `host:port` each. Several are separated by commas, and tried
   * in turn: the handshake verifies who answers. Connections to other servers are closed.
   * This server's own address may be among them: peers that do not know it are told, so that they
   * can answer.
   */
  readonly setPeers: (addresses: ReadonlyMap<ServerId, string>) => void;
  /**
   * Sends a message. It never waits and never fails: messages for a slow or unreachable peer are
   * dropped and counted.
   */
  readonly send: (message: Message) => void;
  /** Sends a report as `send` does. */
  readonly report: (peer: ServerId, report: ReplicaReport) => void;
  /**
   * Sends the bytes of a snapshot to the receiver of `message`, and then the message. Completes
   * when the receiver has stored the snapshot. Messages do not wait for it.
   */
  readonly sendSnapshot: (
    message: InstallSnapshotRequest,
    source: SnapshotSource,
  ) => Effect.Effect<void, TransportError>;
  readonly counters: () => Counters;
  /** When its certificate or that of its authority expires, in milliseconds; null without TLS. */
  readonly expiry: () => number | null;
}
