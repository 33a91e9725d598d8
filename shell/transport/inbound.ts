/** Inbound connections. A peer must authenticate before it may send anything else. */

import { createServer as createTcpServer, type Server, type Socket } from "node:net";
import { createServer as createTlsServer, TLSSocket } from "node:tls";
import * as Result from "effect/Result";
import * as Schema from "effect/Schema";
import { type Message, type ServerId, validateMessage } from "../../kernel/index.ts";
import type { ErrorCode } from "../base/codes.ts";
import { LogThrottle } from "../base/log.ts";
import { nameOf, numberOf } from "../base/names.ts";
import type { Receiver } from "../interfaces/link.ts";
import type { OutcomeReport, ReplicaReport } from "../interfaces/replica-report.ts";
import { validateIdentity } from "./certificates.ts";
import { decode, decoderOf, encode, messageInBlock } from "./codec.ts";
import { ConnectionSlots } from "./connection-slots.ts";
import { MAX_HANDSHAKE_BYTES, prepare } from "./dial.ts";
import { FRAME, FrameError, FrameReader, frame, readFrames } from "./frames.ts";
import { answerPings } from "./pings.ts";
import {
  CredentialsSchema,
  type Greeting,
  type Hello,
  HelloSchema,
  ReportSchema,
} from "./schema.ts";
import { contextOptions, type Settings, senderOf } from "./settings.ts";

const readHello = decoderOf(HelloSchema);
const readCredentials = decoderOf(CredentialsSchema);

/** Handles the frames after the handshake. To stop, it closes the socket and returns false. */
export type FrameHandler = (type: number, body: Buffer) => boolean;

/** Makes the frame handler for an authenticated connection. */
export type ConnectionHandler = (
  peer: ServerId,
  socket: Socket,
  reader: FrameReader,
  hello: Hello,
) => FrameHandler;

/** Why a hello is refused. `kind` names the counter. */
type HelloRefusal = {
  readonly kind: string;
  readonly why: string;
  readonly code?: ErrorCode | undefined;
};

export class Inbound {
  private readonly settings: Settings;
  private readonly handlers: Readonly<Record<Hello["purpose"], ConnectionHandler>>;
  private readonly sockets = new Set<Socket>();
  /** Separate slots, so that an unauthenticated connection never evicts a peer. */
  private readonly unauthenticated: ConnectionSlots;
  private readonly authenticated: ConnectionSlots;
  /** The latest connection of each peer for each purpose. A new one replaces it. */
  private readonly current = new Map<string, Socket>();
  /** The latest credentials on each connection. */
  private readonly credentials = new Map<Socket, readonly [ServerId, Greeting]>();
  private readonly throttle = new LogThrottle();

  constructor(settings: Settings, handlers: Inbound["handlers"]) {
    this.settings = settings;
    this.handlers = handlers;
    this.unauthenticated = new ConnectionSlots(settings.limits.maxInboundConnections, 0.125);
    this.authenticated = new ConnectionSlots(settings.limits.maxInboundConnections, 0.125);
  }

  get size(): number {
    return this.sockets.size;
  }

  /** The server that accepts them. It does not listen yet. */
  readonly server = (): Server => {
    const { tls, limits } = this.settings;
    const accept = (socket: Socket): void => this.accept(socket);
    const server =
      tls === null
        ? createTcpServer(accept)
        : createTlsServer(
            {
              ...contextOptions(tls),
              requestCert: true,
              rejectUnauthorized: true,
              handshakeTimeout: limits.handshakeMs,
            },
            accept,
          );
    // Also the connections whose TLS handshake is not complete.
    server.on("connection", (socket: Socket) => {
      this.sockets.add(socket);
      socket.once("close", () => this.sockets.delete(socket));
      this.enter(this.unauthenticated, socket);
    });
    server.on("tlsClientError", ({ message }: Error, socket: Socket) => {
      this.failed("tls", message, socket);
      socket.destroy();
    });
    return server;
  };

  close(): void {
    for (const socket of this.sockets) socket.destroy();
  }

  /** Whether `peer` has a connection on which it sends messages. */
  hears(peer: ServerId): boolean {
    return this.current.has(`messages ${peer}`);
  }

  /** Ends the connection on which `peer` sends messages. It may connect again. */
  drop(peer: ServerId): void {
    this.current.get(`messages ${peer}`)?.destroy();
  }

  /** Ends the connections of peers that are no longer admitted. */
  recheck(): void {
    for (const [socket, [peer, presented]] of this.credentials) {
      if (!this.settings.peerCheck.admits(peer, presented)) socket.destroy();
    }
  }

  /** Counts a failed handshake. The log is throttled, because anybody can cause one. */
  private failed(kind: string, why: string, { remoteAddress }: Socket, code?: ErrorCode): void {
    this.settings.counts.add(`handshake_failures_${kind}`);
    this.logRefused(kind, why, remoteAddress, code);
  }

  private logRefused(kind: string, why: string, from = "?", code?: ErrorCode): void {
    const missed = this.throttle.missed(kind, performance.now());
    if (missed === null) return;
    const more = missed === 0 ? "" : ` (and ${missed} like it since the last warning)`;
    const text = `refused a server at ${from}: ${why}${more}`;
    this.settings.log("warn", "refused", text, { from, reason: kind, code });
  }

  private enter(slots: ConnectionSlots, socket: Socket): void {
    const evicted = slots.enter(socket);
    if (evicted === null) return;
    this.settings.counts.add("refused_too_many_connections");
    evicted.destroy();
  }

  private accept(socket: Socket): void {
    const { limits, counts } = this.settings;
    prepare(socket);
    let handler: FrameHandler | null = null;
    const timer = setTimeout(() => {
      this.failed("timeout", `it did not say who it is within ${limits.handshakeMs} ms`, socket);
      socket.destroy();
    }, limits.handshakeMs);
    const reader = new FrameReader(MAX_HANDSHAKE_BYTES, true, (type, body) => {
      // One piece may hold frames from after the moment at which the peer was refused.
      if (socket.destroyed) return false;
      if (handler !== null) {
        if (type === FRAME.ping) return true;
        return type === FRAME.credentials ? this.introduced(socket, body) : handler(type, body);
      }
      clearTimeout(timer);
      handler = this.greeted(socket, reader, type, body);
      return handler !== null;
    });
    socket.on("data", (piece: Buffer) => counts.add("bytes_received", piece.length));
    readFrames(socket, reader, (error) => {
      if (!(error instanceof FrameError)) throw error;
      const { reason, message } = error;
      counts.add(`refused_${reason.replace("-", "_")}`);
      const advice = handler === null ? "" : "; give all servers the same limits.maxFrameBytes";
      this.logRefused(reason, message + advice, socket.remoteAddress);
      if (handler === null) refuse(socket, message);
      else socket.destroy();
    });
    socket.on("close", () => clearTimeout(timer));
  }

  /** Answers the first frame, which must be a hello. */
  private greeted(
    socket: Socket,
    reader: FrameReader,
    type: number,
    body: Buffer,
  ): FrameHandler | null {
    const { peerCheck } = this.settings;
    const hello =
      type === FRAME.hello ? readHello(body) : Result.fail("the first frame is not a hello");
    const refusal = Result.isFailure(hello)
      ? { kind: "malformed", why: hello.failure }
      : this.validateHello(hello.success, socket);
    if (Result.isFailure(hello) || refusal !== null) {
      const { kind = "", why = "", code } = refusal ?? {};
      this.failed(kind, why, socket, code);
      // Only an authenticated peer learns what this server knows of it.
      const isProven = kind === "data" && Result.isSuccess(hello);
      const presented = isProven ? peerCheck.greeting(hello.success.from) : null;
      refuse(socket, why, { code, ...presented });
      return null;
    }
    const { from, purpose, pingMs } = hello.success;
    this.unauthenticated.leave(socket);
    this.enter(this.authenticated, socket);
    const key = `${purpose} ${from}`;
    this.current.get(key)?.destroy();
    this.current.set(key, socket);
    this.credentials.set(socket, [from, hello.success]);
    socket.on("close", () => {
      this.credentials.delete(socket);
      if (this.current.get(key) === socket) this.current.delete(key);
    });
    if (pingMs !== undefined) answerPings(socket, pingMs);
    socket.write(frame(FRAME.welcome, encode(peerCheck.greeting(from))));
    this.settings.counts.add("accepts");
    return this.handlers[purpose](from, socket, reader, hello.success);
  }

  /** Checks the credentials that a peer sends between its messages. */
  private introduced(socket: Socket, body: Buffer): boolean {
    const [peer = "", before] = this.credentials.get(socket) ?? [];
    const presented = readCredentials(body);
    if (Result.isFailure(presented)) {
      this.settings.counts.add("refused_malformed");
    } else {
      this.credentials.set(socket, [peer, { ...before, ...presented.success }]);
      const refusal = this.settings.peerCheck.meet(peer, presented.success, true);
      if (refusal === null) return true;
      this.failed("data", refusal.reason, socket, refusal.code);
    }
    socket.destroy();
    return false;
  }

  private validateHello(hello: Hello, socket: Socket): HelloRefusal | null {
    const { id, cluster } = this.settings;
    if (hello.cluster !== cluster) {
      return { kind: "cluster", why: `this is cluster ${cluster}, not ${hello.cluster}` };
    }
    if (nameOf(hello.to) !== id) return { kind: "receiver", why: `this is ${id}, not ${hello.to}` };
    if (nameOf(hello.from) === id) return { kind: "identity", why: `${id} is this server itself` };
    if (socket instanceof TLSSocket) {
      const names = socket.getPeerCertificate().subjectaltname;
      const why = validateIdentity(names, cluster, hello.from);
      if (why !== null) return { kind: "identity", why: `the certificate: ${why}` };
    }
    const { peerCheck, timeouts } = this.settings;
    const tooOld = peerCheck.checkRelease(hello.from, hello);
    if (tooOld !== null) return { kind: "release", why: tooOld.reason, code: tooOld.code };
    if (!peerCheck.releases.mayConnect(hello.from, hello, hello.purpose))
      return { kind: "release", why: `${hello.from} has not shown its release yet` };
    const own = peerCheck.admission.ownId() ?? hello.to;
    // It is refused below, but may show that this server has the wrong directory.
    if (own !== hello.to && own !== (hello.identity?.receiver ?? id))
      peerCheck.meet(hello.from, hello, true);
    if (numberOf(own) < numberOf(hello.to)) {
      // Until its successor is promoted, this directory is a healthy voter.
      const advice = "if it does not serve, start it with its latest one";
      const why = `${id} may run on a data directory that was replaced: ${advice}`;
      return { kind: "receiver", why, code: "wrong-directory" };
    }
    if (own !== hello.to) return { kind: "receiver", why: `${id} has a later data directory now` };
    const { electionTimeout = Infinity } = hello;
    if (electionTimeout < timeouts.least) {
      const found = `${hello.from} has an election timeout of ${electionTimeout} ms`;
      const why = `${found}, but lease reads of ${id} need ${timeouts.least} ms`;
      const advice = "start all servers with the same election timeout";
      return { kind: "timing", why: `${why}: ${advice}`, code: "settings-differ" };
    }
    const refusal = peerCheck.meet(hello.from, hello, true);
    return refusal && { kind: "data", why: refusal.reason, code: refusal.code };
  }
}

/** Characters of a reason. The dialler reads no refusal above `MAX_HANDSHAKE_BYTES`. */
const MAX_REASON = 600;

export function refuse(socket: Socket, why: string, more: object = {}): false {
  socket.end(refusalFrame(why, more), () => socket.destroy());
  return false;
}

export function refusalFrame(why: string, more: object = {}): Uint8Array {
  return frame(FRAME.refusal, encode({ reason: why.slice(0, MAX_REASON), ...more }));
}

/** Passes messages to the receiver. An invalid one is dropped, and the connection stays. */
export function messagesTo(
  settings: Settings,
  filter: MessageFilter,
  receiver: Receiver,
): ConnectionHandler {
  const { counts, limits, peerCheck } = settings;
  const { releases } = peerCheck;
  return (peer, socket, reader, hello) => {
    reader.maxBody = limits.maxFrameBytes;
    return (type, body) => {
      if (!releases.isKnown(peer, hello)) {
        if (type === FRAME.report) releases.reported(peer, hello, decode(body));
        else counts.add("dropped_unknown_release");
        if (peerCheck.checkRelease(peer, hello) !== null) socket.destroy();
        if (!releases.isKnown(peer, hello)) return !socket.destroyed;
      }
      if (type === FRAME.report) {
        const report = reportIn(body);
        if (report === null) counts.add("refused_malformed");
        else receiver.reported(peer, report);
        return true;
      }
      const isBlock = type === FRAME.block;
      if (type !== FRAME.message && !isBlock) {
        counts.add("refused_frame_type");
        socket.destroy();
        return false;
      }
      counts.add("messages_received");
      const message = filter.admit(isBlock ? messageInBlock(body) : decode(body), peer);
      if (typeof message === "string") counts.add(`refused_${message}`);
      // A snapshot's bytes come before its message, on a connection of their own.
      else if (message.kind === "install-snapshot-request") counts.add("refused_bare_snapshot");
      else {
        // A PreVote from our leader shows that it has stepped down, whatever heartbeats follow.
        if (message.kind === "pre-vote-request") receiver.hint(peer, false);
        if (!receiver.receive({ kind: "message", message })) counts.add("dropped_no_room");
      }
      return true;
    };
  };
}

const readWhole = Schema.decodeUnknownResult(ReportSchema);

/** Null if it is malformed. */
export function reportIn(body: Uint8Array): ReplicaReport | null {
  const value = decode(body) as ReplicaReport | null | undefined;
  if (value?.outcomes?.isBrief === true) return briefReportOf(value.outcomes);
  return Result.getOrNull(readWhole(value));
}

/** One comes with each commit, and the schema is too slow for that. Only its notice counts. */
function briefReportOf({ after, upTo, needs }: OutcomeReport): ReplicaReport | null {
  if (![after, upTo, needs].every((it) => Number.isSafeInteger(it) && it >= 0)) return null;
  const outcomes = { after, upTo, needs, source: "", isBrief: true };
  return { run: "", version: 0, confirmed: upTo, health: "sound", outcomes };
}

/** Why a message was refused, as the name of a counter. */
export type Refusal = "malformed" | "wrong_sender" | "wrong_receiver" | "term_jump";

/** Validates the shape, sender and receiver of messages, and their term against the highest. */
export class MessageFilter {
  private readonly settings: Settings;
  private highestTerm = 0;

  constructor(settings: Settings) {
    this.settings = settings;
  }

  /** A message of this term was sent, so answers may have this term too. */
  sent(term: number): void {
    if (term > this.highestTerm) this.highestTerm = term;
  }

  /** The message that `value` is, if `peer` may send it on its connection. */
  admit(value: unknown, peer: ServerId): Message | Refusal {
    // The kernel checks messages too. But the host journals and stores them before that.
    if (validateMessage(value) !== null) return "malformed";
    const message = value as Message;
    const { limits } = this.settings;
    if (message.from !== peer) return "wrong_sender";
    if (message.to !== senderOf(this.settings)) return "wrong_receiver";
    if (message.term - this.highestTerm > limits.maxTermJump) return "term_jump";
    this.sent(message.term);
    return message;
  }
}
