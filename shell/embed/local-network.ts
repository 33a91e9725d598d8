/**
 * `Transport` between servers of one process, for tests. Messages arrive in a later turn of the
 * event loop, as the same objects that were sent.
 */
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import type { Message, ServerId } from "../../kernel/index.ts";
import type { ReplicaReport } from "../interfaces/replica-report.ts";
import { OutcomeUnknown } from "../interfaces/server.ts";
import { type Receiver, Transport, TransportError } from "../interfaces/services.ts";
import { isCall } from "../transport/request-handler.ts";
import { type AnswerPeer, PeerRequests } from "../transport/requests.ts";

interface Reported {
  readonly from: ServerId;
  readonly to: ServerId;
  readonly report: ReplicaReport;
}

export class LocalNetwork {
  private readonly receivers = new Map<ServerId, Receiver>();
  private readonly requestHandlers = new Map<ServerId, AnswerPeer>();
  private readonly callHandlers = new Map<ServerId, AnswerPeer>();
  private readonly isolated = new Set<ServerId>();
  private inFlight: (Message | Reported)[] = [];

  /**
   * The transport of server `id`. It reaches the peers of `setPeers`, whose addresses may be any
   * text. It cannot start while another server has this id.
   */
  transport(id: ServerId): Layer.Layer<Transport | PeerRequests> {
    return Layer.syncContext(() => {
      let peers: ReadonlyMap<ServerId, string> = new Map();
      const reaches = (to: ServerId): boolean => peers.has(to) && !this.isCut(id, to);
      const transport: Transport["Service"] = {
        owner: { server: id },
        start: (receiver) => this.attach(id, receiver),
        setPeers: (addresses) => {
          peers = new Map(addresses);
        },
        send: (message) => {
          if (reaches(message.to)) this.send(message);
        },
        report: (to, report) => {
          if (reaches(to)) this.send({ from: id, to, report });
        },
        sendSnapshot: (message, data) =>
          Effect.suspend(() => {
            const receiver = reaches(message.to) ? this.receivers.get(message.to) : undefined;
            if (receiver !== undefined) return receiver.receiveSnapshot(message, data);
            const error = `snapshot to ${message.to}: it cannot be reached`;
            return Effect.fail(new TransportError({ message: error }));
          }),
      };
      return Context.add(Context.make(Transport, transport), PeerRequests, {
        ask: (to, request) => Effect.suspend(() => this.ask(id, to, reaches(to), request)),
        serve: (answer) => void this.requestHandlers.set(id, answer),
        serveCalls: (answer) => void this.callHandlers.set(id, answer),
      });
    });
  }

  /** Cuts a server off from all others, in both directions. */
  isolate(id: ServerId): void {
    this.isolated.add(id);
  }

  /** Reconnects a server. Messages that were sent meanwhile are lost. */
  reconnect(id: ServerId): void {
    this.isolated.delete(id);
  }

  private ask(
    from: ServerId,
    to: ServerId,
    isReached: boolean,
    request: unknown,
  ): Effect.Effect<unknown, TransportError | OutcomeUnknown> {
    const handlers = isCall(request) ? this.callHandlers : this.requestHandlers;
    const answer = isReached ? handlers.get(to) : undefined;
    if (answer === undefined) {
      return Effect.fail(new TransportError({ message: `request to ${to}: nobody takes it` }));
    }
    // The answer is lost if one of the two was cut off meanwhile.
    return Effect.flatMap(answer(from, request), (it) =>
      this.isCut(from, to)
        ? Effect.fail(new OutcomeUnknown({ message: `the answer of ${to} was lost` }))
        : Effect.succeed(it),
    );
  }

  private isCut(from: ServerId, to: ServerId): boolean {
    return this.isolated.has(from) || this.isolated.has(to);
  }

  private attach(id: ServerId, receiver: Receiver) {
    const attached = Effect.suspend(() => {
      if (this.receivers.has(id)) {
        return Effect.fail(new TransportError({ message: `another server has the name ${id}` }));
      }
      return Effect.sync(() => void this.receivers.set(id, receiver));
    });
    const detach = Effect.sync(() => {
      this.receivers.delete(id);
      this.requestHandlers.delete(id);
      this.callHandlers.delete(id);
      // As when a connection breaks. Nobody notices this of a server that is only cut off.
      for (const [other, { receive }] of this.receivers) {
        if (!this.isCut(id, other)) receive({ kind: "peer-unreachable", peer: id });
      }
    });
    return Effect.asVoid(Effect.acquireRelease(attached, () => detach));
  }

  /** Delivers later, because the driver that sends is in the middle of a batch. */
  private send(message: Message | Reported): void {
    this.inFlight.push(message);
    if (this.inFlight.length === 1) setImmediate(() => this.deliver());
  }

  private deliver(): void {
    const messages = this.inFlight;
    this.inFlight = [];
    for (const message of messages) {
      if (this.isCut(message.from, message.to)) continue;
      const receiver = this.receivers.get(message.to);
      if ("report" in message) receiver?.reported?.(message.from, message.report);
      else receiver?.receive({ kind: "message", message });
    }
  }
}
