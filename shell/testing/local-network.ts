/** The network between the servers of one process, which a test can delay and cut. */

import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import type { InstallSnapshotRequest, Message, ServerId } from "../../kernel/index.ts";
import { messageOf } from "../base/error-message.ts";
import { OutcomeUnknown, TransportError } from "../base/errors.ts";
import { collected, type SnapshotSource } from "../base/snapshot-source.ts";
import type { Result, Task } from "../base/task.ts";
import { DONE, ended, promiseOf } from "../base/task.ts";
import type { StartableLink } from "../interfaces/handles.ts";
import { Handle, Transport } from "../interfaces/handles.ts";
import type { AnswerPeer, PeerRequest, Receiver } from "../interfaces/link.ts";
import { isCall } from "../interfaces/link.ts";
import { timerClock } from "./timer-clock.ts";

/** Something that one server sends to another. */
export interface LocalMessage {
  readonly from: ServerId;
  readonly to: ServerId;
  /**
   * The kind of a Raft message, such as `append-entries-request`. A `call` takes a forwarded
   * proposal or the command of a session to the leader, which sends an `answer`. A `report` says
   * what a replica has applied.
   */
  readonly kind: Message["kind"] | "call" | "answer" | "report";
}

/** A server that listens. */
interface Listener {
  readonly receiver: Receiver;
  /** For each peer that waits for an answer, the function that breaks its connection. */
  readonly connections: Set<() => void>;
  /** The peers that it does not admit. */
  readonly refused: Set<ServerId>;
}

/** The errors of a request that gets no answer. */
interface Losses<E> {
  readonly unsent: () => E;
  readonly unanswered: () => E;
}

/**
 * `Transport` between servers of one process, for tests, which goes with `memoryStorage`.
 * Messages arrive in a later turn of the event loop.
 */
export class LocalNetwork {
  /**
   * Decides for how many milliseconds each message travels, or drops it. By default none is
   * delayed. For example, this lets `a` hear the others, while they do not hear `a`:
   *
   *     network.route = ({ from }) => (from === "a" ? "drop" : 0);
   */
  route: (message: LocalMessage) => number | "drop" = () => 0;

  private readonly listeners = new Map<ServerId, Listener>();
  private readonly requestHandlers = new Map<ServerId, AnswerPeer>();
  private readonly callHandlers = new Map<ServerId, AnswerPeer>();
  private readonly isolated = new Set<ServerId>();
  private arrivals: (() => void)[] = [];
  private readonly clock = timerClock();

  /**
   * The transport of server `id`. It reaches the peers of `setPeers`, whose addresses may be any
   * text. It cannot start while another server has this id.
   */
  transport(id: ServerId): Layer.Layer<Transport> {
    const source = { server: id, cluster: null, hasAnyPort: false, check: Effect.void };
    return Layer.sync(
      Transport,
      () => new Handle({ ...source, clock: this.clock, link: this.linkOf(id) }),
    );
  }

  private linkOf(id: ServerId): StartableLink {
    let peers: ReadonlyMap<ServerId, string> = new Map();
    const reaches = (to: ServerId): boolean => peers.has(to) && !this.isRefused(id, to);
    return {
      maxMessageBytes: Number.POSITIVE_INFINITY,
      dialsAddresses: false,
      canonicalAddress: (address) => address,
      whyNotDial: () => null,
      start: (receiver) => this.attach(id, receiver),
      setPeers: (addresses) => {
        peers = new Map(addresses);
      },
      send: (message) => {
        const { to } = message;
        if (!reaches(to)) return;
        this.send(message, () => this.receiver(id, to)?.receive({ kind: "message", message }));
      },
      report: (to, report) => {
        if (!reaches(to)) return;
        this.send({ from: id, to, kind: "report" }, () =>
          this.receiver(id, to)?.reported(id, report),
        );
      },
      sendSnapshot: (message, ...rest) => this.sendSnapshot(reaches(message.to), message, ...rest),
      ask: (to, request) => (answer) => this.ask(id, to, reaches(to), request)(answer),
      serve: (answer) => void this.requestHandlers.set(id, answer),
      serveCalls: (answer) => void this.callHandlers.set(id, answer),
      drain: async () => {},
      counters: () => ({}),
      expiry: () => null,
    };
  }

  /** Cuts a server off from all others, in both directions. */
  isolate(id: ServerId): void {
    this.isolated.add(id);
  }

  /** Reconnects a server. Messages that were sent meanwhile are lost. */
  reconnect(id: ServerId): void {
    this.isolated.delete(id);
  }

  /** Runs `act`, which gives the server `_id` an input. A simulation that pauses servers waits. */
  protected runAt(_id: ServerId, act: () => void): void {
    act();
  }

  /** As `runAt`, after `ms`. Never at once: a driver that sends is in the middle of a batch. */
  protected runLater(id: ServerId, ms: number, act: () => void): void {
    const arrive = (): void => this.runAt(id, act);
    if (ms > 0) setTimeout(arrive, ms).unref?.();
    else if (this.arrivals.push(arrive) === 1) setImmediate(() => this.deliver());
  }

  private deliver(): void {
    const arrivals = this.arrivals;
    this.arrivals = [];
    for (const arrive of arrivals) arrive();
  }

  private receiver(from: ServerId, to: ServerId): Receiver | undefined {
    return this.isRefused(from, to) ? undefined : this.listeners.get(to)?.receiver;
  }

  private isRefused(one: ServerId, other: ServerId): boolean {
    const refuses = (id: ServerId, peer: ServerId): boolean =>
      this.listeners.get(id)?.refused.has(peer) === true;
    return refuses(one, other) || refuses(other, one);
  }

  /** A server that starts and each that runs show each other their credentials. */
  private introduce(id: ServerId, own: Listener): void {
    const meet = (host: Listener, hostId: ServerId, guest: Listener, guestId: ServerId): void => {
      const credentials = guest.receiver.admission.credentials(hostId, true);
      if (host.receiver.admission.meet(guestId, credentials) === null) host.refused.delete(guestId);
      else host.refused.add(guestId);
    };
    for (const [peer, other] of this.listeners) {
      meet(own, id, other, peer);
      meet(other, peer, own, id);
    }
  }

  /** Calls `arrive` at the receiver. A request or an answer has a `lose` for when it is lost. */
  private send(message: LocalMessage, arrive: () => void, lose?: () => void): void {
    // `route` gets a copy, because the kernels of both servers keep parts of a message.
    const { from, to, kind } = message;
    const ms = this.isCut(from, to) ? "drop" : this.route({ from, to, kind });
    if (ms === "drop") return lose?.();
    if (!(ms >= 0 && Number.isFinite(ms))) {
      throw new RangeError(`network.route: expected milliseconds or "drop", got ${String(ms)}`);
    }
    if (ms === 0 && lose !== undefined) this.runAt(to, arrive);
    else this.runLater(to, ms, () => (this.isCut(from, to) ? lose?.() : arrive()));
  }

  private async sendSnapshot(
    isKnown: boolean,
    message: InstallSnapshotRequest,
    source: SnapshotSource,
    signal: AbortSignal,
  ): Promise<void> {
    const { from, to } = message;
    const unsent = () => new TransportError({ message: `snapshot to ${to}: it cannot be reached` });
    if (!isKnown) throw unsent();
    const data = await collected(source.read(0)).catch((error) => {
      throw new TransportError({ message: messageOf(error) });
    });
    const take = (): Task<void, TransportError> | undefined => {
      const receiver = this.receiver(from, to);
      if (receiver === undefined) return undefined;
      return (answer) =>
        void receiver.receiveSnapshot(message, data).then(
          () => answer(DONE),
          (error) => answer({ error }),
        );
    };
    await promiseOf(this.exchange(message, take, { unsent, unanswered: unsent }), signal);
  }

  private ask(from: ServerId, to: ServerId, isKnown: boolean, request: unknown): PeerRequest {
    const handlers = isCall(request) ? this.callHandlers : this.requestHandlers;
    const unsent = () => new TransportError({ message: `request to ${to}: nobody takes it` });
    const unanswered = () => new OutcomeUnknown({ message: `the answer of ${to} was lost` });
    if (!isKnown) return ended({ error: unsent() });
    const take = (): PeerRequest | undefined => {
      const handler = handlers.get(to);
      return handler && ((answer) => void handler(from, request, (value) => answer({ value })));
    };
    return this.exchange({ from, to, kind: "call" }, take, { unsent, unanswered });
  }

  /** A request and its answer. As over TCP, the receiver works on if the sender stops waiting. */
  private exchange<A, E>(
    message: LocalMessage,
    take: () => Task<A, E> | undefined,
    { unsent, unanswered }: Losses<E>,
  ): Task<A, E> {
    const { from, to } = message;
    return (answer) => {
      let isAwaited = true;
      const end = (result: Result<A, E>): void => void (isAwaited && answer(result));
      const fail = (error: () => E) => (): void => this.runAt(from, () => end({ error: error() }));
      const arrive = (): void => {
        const [listener, work] = [this.listeners.get(to), take()];
        if (listener === undefined || work === undefined) return fail(unsent)();
        const lose = fail(unanswered);
        listener.connections.add(lose);
        work((result) => {
          if (!listener.connections.delete(lose)) return;
          // The receiver of a snapshot only confirms it, on the snapshot's own connection.
          if (message.kind !== "call") this.runAt(from, () => end(result));
          else this.send({ from: to, to: from, kind: "answer" }, () => end(result), lose);
        });
      };
      this.send(message, arrive, fail(unsent));
      return () => {
        isAwaited = false;
      };
    };
  }

  private isCut(from: ServerId, to: ServerId): boolean {
    return this.isolated.has(from) || this.isolated.has(to);
  }

  private attach(id: ServerId, receiver: Receiver) {
    const connections = new Set<() => void>();
    const attached = Effect.suspend(() => {
      if (this.listeners.has(id)) {
        return Effect.fail(new TransportError({ message: `another server has the name ${id}` }));
      }
      const listener = { receiver, connections, refused: new Set<ServerId>() };
      this.introduce(id, listener);
      this.listeners.set(id, listener);
      return Effect.void;
    });
    const detach = Effect.sync(() => {
      this.listeners.delete(id);
      this.requestHandlers.delete(id);
      this.callHandlers.delete(id);
      for (const lose of connections) lose();
      connections.clear();
      // As when a connection breaks. Nobody notices this of a server that is only cut off.
      for (const [other, { receiver }] of this.listeners) {
        if (this.isCut(id, other)) continue;
        this.runAt(other, () => receiver.receive({ kind: "peer-unreachable", peer: id }));
      }
    });
    return Effect.asVoid(Effect.acquireRelease(attached, () => detach));
  }
}
