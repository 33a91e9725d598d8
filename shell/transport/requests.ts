/**
 * Requests from one server to another, beside the kernel's messages: each is sent at most once, and
 * has one answer. They have connections of their own, which are opened when they are needed.
 */
import type { Socket } from "node:net";
import * as Effect from "effect/Effect";
import type { ServerId } from "../../kernel/index.ts";
import { OutcomeUnknown, TransportError } from "../base/errors.ts";
import type { Cancel } from "../base/task.ts";
import type { PeerRequest } from "../interfaces/link.ts";
import { Dismissed, NotServed, QueueFull } from "../interfaces/link.ts";
import { decode, encode } from "./codec.ts";
import { dial, endIfStalled } from "./dial.ts";
import { FRAME, FrameReader, frame, readFrames } from "./frames.ts";
import { endIfSilent } from "./pings.ts";
import { NOT_SERVED, write } from "./request-handler.ts";
import type { Settings } from "./settings.ts";

type Answer = Parameters<PeerRequest>[0];

/** The requests to one peer that wait for an answer, and their connection. */
export class RequestChannel {
  readonly #settings: Settings;
  readonly #heardAt: () => number;
  readonly #waiting = new Map<number, Answer>();
  readonly #unsent = new Map<number, Buffer>();
  readonly #dialledAt = performance.now();
  #socket: Socket | null = null;
  /** Why no request is sent any more. */
  #ended: TransportError | null = null;
  #bytes = 0;
  #count = 0;

  /** `heardAt` says when the peer last answered on the connection of messages. */
  constructor(settings: Settings, heardAt: () => number) {
    this.#settings = settings;
    this.#heardAt = heardAt;
  }

  ask(request: unknown, answer: Answer): Cancel | undefined {
    if (this.#ended !== null) return void answer({ error: this.#ended });
    const id = ++this.#count;
    // Without `single`, 0.10.0 would close the connection at a request that it does not serve.
    const bytes = frame(FRAME.request, encode({ id, request, single: true }));
    const { maxFrameBytes, maxQueuedBytes } = this.#settings.limits;
    const queued = this.#bytes + (this.#socket?.writableLength ?? 0);
    if (bytes.length > maxFrameBytes || queued + bytes.length > maxQueuedBytes)
      return void answer({ error: new QueueFull({ message: "too many bytes wait already" }) });
    this.#waiting.set(id, answer);
    if (this.#socket !== null) write(this.#socket, bytes);
    else {
      this.#unsent.set(id, bytes);
      this.#bytes += bytes.length;
    }
    return () => {
      this.#waiting.delete(id);
      if (this.#unsent.delete(id)) this.#bytes -= bytes.length;
    };
  }

  /** Connects, and completes when the connection is lost. */
  readonly run = (peer: ServerId, address: string): Effect.Effect<void> =>
    dial(this.#settings, peer, address, "requests").pipe(
      Effect.flatMap((socket) => this.#exchange(peer, socket)),
      Effect.catch((error) => Effect.sync(() => this.#end(error))),
      Effect.scoped,
    );

  #exchange(peer: ServerId, socket: Socket): Effect.Effect<void> {
    return Effect.callback<void>((resume) => {
      const reader = new FrameReader(this.#settings.limits.maxFrameBytes, false, (type, body) => {
        if (type === FRAME.pong) return true;
        const { id, answer, reason, lastId } = (decode(body) ?? {}) as Record<string, unknown>;
        if (type === FRAME.refusal && typeof lastId === "number") this.#dismissed(socket, lastId);
        if (type !== FRAME.answer || typeof id !== "number") return false;
        const error = reason === NOT_SERVED && new NotServed({ message: "it answers no requests" });
        this.#waiting.get(id)?.(error ? { error } : { value: answer });
        this.#waiting.delete(id);
        return true;
      });
      readFrames(socket, reader);
      const ended = (): void => {
        const message = "the connection broke before the answer came";
        this.#end(new OutcomeUnknown({ message }));
        resume(Effect.void);
      };
      endIfStalled(socket, this.#settings);
      endIfSilent(socket, this.#settings, peer, this.#dialledAt, this.#heardAt);
      if (socket.closed) return ended();
      socket.once("close", ended);
      this.#socket = socket;
      for (const bytes of this.#unsent.values()) write(socket, bytes);
      this.#unsent.clear();
      this.#bytes = 0;
    });
  }

  /** The peer stops, and has taken no request after `lastId`. */
  #dismissed(socket: Socket, lastId: number): void {
    this.#ended = new Dismissed({ message: "it stops" });
    socket.destroy();
    for (const [id, answer] of this.#waiting) {
      if (id <= lastId) continue;
      this.#waiting.delete(id);
      answer({ error: this.#ended });
    }
  }

  #end(error: TransportError | OutcomeUnknown): void {
    this.#ended ??= new TransportError({ message: error.message });
    for (const answer of this.#waiting.values()) answer({ error });
    this.#waiting.clear();
  }
}
