/**
 * A server's network. The transport over TCP is one, and `LocalNetwork` gives a whole stand-in for
 * tests. Messages may be lost, late, repeated and out of order, but nobody may change one.
 */
import type { InstallSnapshotRequest, Message, ServerId } from "../../kernel/index.ts";
import type { OutcomeUnknown } from "../base/errors.ts";
import { TransportError } from "../base/errors.ts";
import type { LogFunction } from "../base/log.ts";
import type { SnapshotSource } from "../base/snapshot-source.ts";
import type { Counters } from "../base/status.ts";
import type { Task } from "../base/task.ts";
import type { PeerAdmission } from "./admission.ts";
import type { ReplicaReport } from "./replica-report.ts";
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
   * Takes a snapshot whose bytes have all arrived and match their checksum. Resolves when it is
   * stored; then the sender may be told. Rejects with `TransportError` if it is refused.
   */
  readonly receiveSnapshot: (message: InstallSnapshotRequest, data: Uint8Array) => Promise<void>;
  /**
   * A machine on disk takes a snapshot while it arrives, whatever its size. Null for a machine in
   * memory. `chunks` must throw instead of ending if they are incomplete or damaged.
   */
  readonly receiveSnapshotStream:
    | ((
        message: InstallSnapshotRequest,
        chunks: AsyncIterable<Uint8Array>,
        bytes: number,
      ) => Promise<void>)
    | null;
}

/** Answers a request of `peer`, which is authenticated. Both are any JSON. */
export type AnswerPeer = (
  peer: ServerId,
  request: unknown,
  reply: (answer: unknown) => void,
) => void;

/** The field that marks the server's own requests, and their answers. */
export const CALL = "quorate.call";

export function isCall(it: unknown): it is { readonly [CALL]: unknown } {
  return typeof it === "object" && it !== null && CALL in it;
}

/** The peer answers no requests of this kind. */
export class NotServed extends TransportError {}

/** The request was not sent, because too many bytes wait for the peer. */
export class QueueFull extends TransportError {}

/** The peer has not taken the request, because it has handed over and stops. */
export class Dismissed extends TransportError {}

/** A request to a peer, which gives the peer's answer. */
export type PeerRequest = Task<unknown, TransportError | OutcomeUnknown>;

/** Asks other servers, and answers them. Each request is sent at most once. */
export interface PeerRequests {
  /**
   * Sends `request` to `peer`, and returns the answer. Fails with `TransportError` if it was not
   * sent or not taken, and with `OutcomeUnknown` if the connection broke before the answer came.
   */
  readonly ask: (peer: ServerId, request: unknown) => PeerRequest;
  /** Answers the requests of the service's other servers from now on. */
  readonly serve: (answer: AnswerPeer) => void;
  /** As `serve`, for the server's own requests: objects with the field `quorate.call`. */
  readonly serveCalls: (answer: AnswerPeer) => void;
  /**
   * For a server that stops: takes no more requests. Ends when each peer has its answers, and
   * knows that its other requests had no effect. A frozen peer holds that up.
   */
  readonly drain: () => Promise<void>;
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
   * Sends the bytes of a snapshot to the receiver of `message`, and then the message. Resolves
   * when the receiver has stored the snapshot, or rejects with `TransportError`. Messages do not
   * wait for it.
   */
  readonly sendSnapshot: (
    message: InstallSnapshotRequest,
    source: SnapshotSource,
    signal: AbortSignal,
  ) => Promise<void>;
  readonly counters: () => Counters;
  /** When its certificate or that of its authority expires, in milliseconds; null without TLS. */
  readonly expiry: () => number | null;
}
