/** Transports in one test process, with awaitable records of the messages that they receive. */

import { once } from "node:events";
import { connect, type Socket } from "node:net";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Layer from "effect/Layer";
import * as Scope from "effect/Scope";
import type { InstallSnapshotRequest, Message, ServerId } from "../../../kernel/index.ts";
import { effectOf } from "../../../shell/api/effect-server.ts";
import type { TransportError } from "../../../shell/base/errors.ts";
import { LocalAdmission } from "../../../shell/identity/local-admission.ts";
import type { PeerAdmission } from "../../../shell/interfaces/admission.ts";
import { Handle, Transport } from "../../../shell/interfaces/handles.ts";
import type { ElectionTimeouts, Link, Received } from "../../../shell/interfaces/link.ts";
import type { ReplicaReport } from "../../../shell/interfaces/replica-report.ts";
import { memoryRegistry } from "../../../shell/testing/memory-storage.ts";
import { encode } from "../../../shell/transport/codec.ts";
import { FRAME, frame, PREAMBLE } from "../../../shell/transport/frames.ts";
import {
  TransportCertificates,
  type TransportOptions,
  TransportStatus,
  tcpTransport,
} from "../../../shell/transport/index.ts";
import { VERSION } from "../../../shell/version.ts";
import { until } from "../../tools/until.ts";
import { replacing } from "../parts.ts";
import type { ScriptedAnswer, ScriptedAsk } from "../scripts.ts";
import { answerOf } from "../scripts.ts";

/** What a node has received. */
export interface Arrived {
  readonly message: InstallSnapshotRequest;
  readonly data: Uint8Array;
}

/** A transport at work. */
export interface Node {
  readonly id: ServerId;
  readonly port: number;
  readonly transport: Link;
  readonly certificates: typeof TransportCertificates.Service;
  readonly requests: {
    readonly ask: ScriptedAsk;
    readonly serve: (answer: ScriptedAnswer) => void;
    readonly drain: Effect.Effect<void>;
  };
  /** The node's log. */
  readonly told: string[];
  readonly received: Received[];
  readonly snapshots: Arrived[];
  readonly reports: ReplicaReport[];
  readonly counters: () => Readonly<Record<string, number>>;
  readonly close: () => Promise<void>;
}

export const CLUSTER = "test";
const LISTEN = { host: "127.0.0.1", port: 0 };

/** The options of a node that speaks plain TCP. */
export function plain(id: ServerId, more: Partial<TransportOptions> = {}): TransportOptions {
  return { id, cluster: CLUSTER, listen: LISTEN, tls: null, insecure: "loopback", ...more };
}

/** Nodes that a test opened, closed by `closeAll`. */
const opened: Node[] = [];

/** Closes all nodes of a test. */
export async function closeAll(): Promise<void> {
  await Promise.all(opened.splice(0).map((node) => node.close()));
}

/** Replacements for a node's handlers. */
export interface NodeOverrides {
  readonly room?: (arrival: Received) => boolean;
  readonly store?: (arrived: Arrived) => Effect.Effect<void, TransportError>;
  readonly hint?: (peer: ServerId, isUp: boolean) => void;
  readonly timeouts?: ElectionTimeouts;
  readonly admission?: Partial<PeerAdmission>;
}

/** No limit of time is to act, unless a test sets it: a busy machine may take any time. */
const LONG_TIMEOUTS = { handshakeMs: 3_600_000, stallMs: 3_600_000 };

/** Starts a transport; `before` is called before it listens. */
export async function open(
  options: TransportOptions,
  behaviour: NodeOverrides = {},
  before: (node: Pick<Node, "certificates">) => void = () => {},
): Promise<Node> {
  const scope = Effect.runSync(Scope.make());
  const told: string[] = [];
  const received: Received[] = [];
  const snapshots: Arrived[] = [];
  const reports: ReplicaReport[] = [];
  const { id } = options;
  const node = Effect.gen(function* () {
    const limits = { ...LONG_TIMEOUTS, ...options.limits };
    const context = yield* Layer.buildWithScope(tcpTransport({ ...options, limits }), scope);
    const transport = Handle.sourceOf(Context.get(context, Transport))!.link;
    const status = Context.get(context, TransportStatus);
    const certificates = Context.get(context, TransportCertificates);
    const peerRegistry = memoryRegistry(id);
    const admission = new LocalAdmission(id, peerRegistry, () => {});
    const receiver = {
      admission: replacing<PeerAdmission>(admission, behaviour.admission ?? {}),
      peerRegistry,
      timeouts: behaviour.timeouts ?? { own: limits.stallMs / 2, least: 0 },
      reported: (_peer: ServerId, report: ReplicaReport) => void reports.push(report),
      receiveSnapshotStream: null,
      hint: behaviour.hint ?? (() => {}),
      log: (_level: string, _event: string, text: string) => void told.push(text),
      receive: (arrival: Received) => {
        if (behaviour.room?.(arrival) === false) return false;
        received.push(arrival);
        return true;
      },
      receiveSnapshot: (message: InstallSnapshotRequest, data: Uint8Array) => {
        snapshots.push({ message, data });
        return Effect.runPromise(behaviour.store?.({ message, data }) ?? Effect.void);
      },
    };
    before({ certificates });
    yield* transport.start(receiver).pipe(Scope.provide(scope));
    const address = yield* status.address;
    return {
      id,
      port: address?.port ?? 0,
      transport,
      certificates,
      requests: {
        ask: (peer: string, request: unknown) => effectOf(transport.ask(peer, request)),
        serve: (answer: ScriptedAnswer) => transport.serve(answerOf(answer)),
        drain: Effect.promise(transport.drain),
      },
      told,
      received,
      snapshots,
      reports,
      counters: () => Effect.runSync(status.counters),
      close: () => Effect.runPromise(Scope.close(scope, Exit.void)),
    };
  });
  const result = await Effect.runPromise(node);
  opened.push(result);
  return result;
}

/** Tells nodes of each other, and waits until each has a connection to each. */
export async function connected(...nodes: readonly Node[]): Promise<void> {
  const addresses = new Map(nodes.map((it) => [it.id, `127.0.0.1:${it.port}`]));
  for (const { transport } of nodes) transport.setPeers(addresses);
  await until(() => nodes.every((it) => it.counters()["outbound"] === nodes.length - 1));
}

/** A heartbeat's answer in a term. */
export function heartbeat(from: ServerId, to: ServerId, term = 1): Message {
  return { kind: "heartbeat-response", from, to, term, context: [] };
}

/** A snapshot's message. */
export function install(from: ServerId, to: ServerId, lastIndex = 5): InstallSnapshotRequest {
  const configuration = { voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] };
  const snapshot = { lastIndex, lastTerm: 1, configuration };
  return { kind: "install-snapshot-request", from, to, term: 1, snapshot };
}

/** The terms of the messages that a node received. */
export function termsOf(node: Node): readonly number[] {
  return node.received.flatMap((it) => (it.kind === "message" ? [it.message.term] : []));
}

/** What a correct peer presents in its hello or its welcome. */
export function greetingOf(id: ServerId) {
  return { release: VERSION, data: memoryRegistry(id).own(), identity: { isMember: true } };
}

/** The hello of a correct dialling peer. */
export function hello(from: ServerId, to: ServerId, change: Record<string, unknown> = {}): Buffer {
  const body = { cluster: CLUSTER, from, to, purpose: "messages", ...change };
  return Buffer.concat([PREAMBLE, frame(FRAME.hello, encode({ ...greetingOf(from), ...body }))]);
}

/** A connection that says what a test wants, and everything that came back. */
export async function raw(node: Node): Promise<{ socket: Socket; answer: () => Buffer }> {
  const socket = connect({ host: "127.0.0.1", port: node.port });
  const pieces: Buffer[] = [];
  socket.on("data", (piece: Buffer) => pieces.push(piece));
  socket.on("error", () => {});
  await once(socket, "connect");
  return { socket, answer: () => Buffer.concat(pieces) };
}

/** Completes when the connection has closed, for whatever cause. */
export function closed(socket: Socket): Promise<void> {
  if (socket.closed) return Promise.resolve();
  return new Promise((resolve) => socket.once("close", () => resolve()));
}
