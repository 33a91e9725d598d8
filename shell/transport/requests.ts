/**
 * Requests from one server to another, beside the kernel's messages: each is sent at most once, and
 * has one answer. They have connections of their own, which are opened when they are needed.
 */
import type { Socket } from "node:net";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import type * as Fiber from "effect/Fiber";
import type { ServerId } from "../../kernel/index.ts";
import { OutcomeUnknown } from "../interfaces/server.ts";
import { TransportError } from "../interfaces/services.ts";
import { decode, encode } from "./codec.ts";
import { dial, endIfStalled } from "./dial.ts";
import { FRAME, FrameReader, frame } from "./frames.ts";
import { type ConnectionHandler, refuse } from "./inbound.ts";
import { endIfSilent } from "./pings.ts";
import type { Settings } from "./settings.ts";

/** Answers a request of `peer`, which is authenticated. Both are any JSON. */
export type AnswerPeer = (peer: ServerId, request: unknown) => Effect.Effect<unknown>;

/** Asks other servers, and answers them. */
export class PeerRequests extends Context.Service<
  PeerRequests,
  {
    /**
     * Sends `request` to `peer`, and returns the answer. Fails with `TransportError` if it was not
     * sent, and with `OutcomeUnknown` if the connection broke before the answer came.
     */
    readonly ask: (
      peer: ServerId,
      request: unknown,
    ) => Effect.Effect<unknown, TransportError | OutcomeUnknown>;
    /** Answers the requests of others from now on. Before that, nobody may ask. */
    readonly serve: (answer: AnswerPeer) => void;
  }
>()("quorate/shell/transport/requests/PeerRequests") {}

const NOT_SERVED = "this server answers no requests";

/** The peer answers no requests at all. So this one had no effect, whatever the tag says. */
export class NotServed extends OutcomeUnknown {}

/** The request was not sent, because too many bytes wait for the peer. */
export class QueueFull extends TransportError {}

type Fork = <A>(effect: Effect.Effect<A>) => Fiber.Fiber<A>;
type Outcome = Effect.Effect<unknown, TransportError | OutcomeUnknown>;

/** Writes at the end of this turn of the event loop, with all others. */
function write(socket: Socket, bytes: Buffer): void {
  if (socket.writableCorked === 0) {
    socket.cork();
    setImmediate(() => socket.uncork());
  }
  socket.write(bytes);
}

/** The requests to one peer that wait for an answer, and their connection. */
class RequestChannel {
  readonly #settings: Settings;
  readonly #heardAt: () => number;
  readonly #waiting = new Map<number, (outcome: Outcome) => void>();
  readonly #unsent = new Map<number, Buffer>();
  readonly #dialledAt = performance.now();
  #socket: Socket | null = null;
  /** Why no request is sent any more. */
  #ended: TransportError | null = null;
  #answersPings = false;
  #bytes = 0;
  #count = 0;

  constructor(settings: Settings, heardAt: () => number) {
    this.#settings = settings;
    this.#heardAt = heardAt;
  }

  ask(request: unknown): Outcome {
    return Effect.callback<unknown, TransportError | OutcomeUnknown>((resume) => {
      if (this.#ended !== null) return resume(Effect.fail(this.#ended));
      const id = ++this.#count;
      const bytes = frame(FRAME.request, encode({ id, request }));
      const { maxFrameBytes, maxQueuedBytes } = this.#settings.limits;
      const queued = this.#bytes + (this.#socket?.writableLength ?? 0);
      if (bytes.length > maxFrameBytes || queued + bytes.length > maxQueuedBytes) {
        return resume(Effect.fail(new QueueFull({ message: "too many bytes wait already" })));
      }
      this.#waiting.set(id, resume);
      if (this.#socket !== null) write(this.#socket, bytes);
      else {
        this.#unsent.set(id, bytes);
        this.#bytes += bytes.length;
      }
      return Effect.sync(() => {
        this.#waiting.delete(id);
        if (this.#unsent.delete(id)) this.#bytes -= bytes.length;
      });
    });
  }

  /** Connects, and completes when the connection is lost. */
  readonly run = (peer: ServerId, address: string): Effect.Effect<void> =>
    dial(this.#settings, peer, address, "requests", ({ pongs }) => {
      this.#answersPings = pongs === true;
    }).pipe(
      Effect.flatMap((socket) => this.#exchange(peer, socket)),
      Effect.catch((error) => Effect.sync(() => this.#end(error))),
      Effect.scoped,
    );

  #exchange(peer: ServerId, socket: Socket): Effect.Effect<void> {
    return Effect.callback<void>((resume) => {
      let isRefused = false;
      const reader = new FrameReader(this.#settings.limits.maxFrameBytes, false, (type, body) => {
        if (type === FRAME.pong) return true;
        const { id, answer, reason } = (decode(body) ?? {}) as Readonly<Record<string, unknown>>;
        isRefused ||= type === FRAME.refusal && reason === NOT_SERVED;
        if (type !== FRAME.answer || typeof id !== "number") return false;
        this.#waiting.get(id)?.(Effect.succeed(answer));
        this.#waiting.delete(id);
        return true;
      });
      socket.on("data", (piece: Buffer) => {
        try {
          reader.push(piece);
        } catch {
          socket.destroy();
        }
      });
      const ended = (): void => {
        const message = "the connection broke before the answer came";
        const error = isRefused
          ? new NotServed({ message: "it answers no requests" })
          : new OutcomeUnknown({ message });
        this.#end(error);
        resume(Effect.void);
      };
      endIfStalled(socket, this.#settings);
      if (this.#answersPings)
        endIfSilent(socket, this.#settings, peer, this.#dialledAt, this.#heardAt);
      if (socket.closed) return ended();
      socket.once("close", ended);
      this.#socket = socket;
      for (const bytes of this.#unsent.values()) write(socket, bytes);
      this.#unsent.clear();
      this.#bytes = 0;
    });
  }

  #end(error: TransportError | OutcomeUnknown): void {
    this.#ended = new TransportError({ message: error.message });
    for (const resume of this.#waiting.values()) resume(Effect.fail(error));
    this.#waiting.clear();
  }
}

/** All requests of one server, and its answers to those of others. */
export class Requests {
  readonly #settings: Settings;
  readonly #heardAt: (peer: ServerId) => number;
  readonly #channels = new Map<ServerId, RequestChannel>();
  #answer: AnswerPeer | null = null;

  /** `heardAt` says when a peer last answered on the connection of messages. */
  constructor(settings: Settings, heardAt: (peer: ServerId) => number) {
    this.#settings = settings;
    this.#heardAt = heardAt;
  }

  readonly serve = (answer: AnswerPeer): void => {
    this.#answer = answer;
  };

  ask(peer: ServerId, address: string, request: unknown, fork: Fork): Outcome {
    return Effect.suspend(() => {
      const known = this.#channels.get(peer);
      if (known !== undefined) return known.ask(request);
      const channel = new RequestChannel(this.#settings, () => this.#heardAt(peer));
      this.#channels.set(peer, channel);
      const forget = Effect.sync(() => this.#channels.delete(peer));
      fork(Effect.ensuring(channel.run(peer, address), forget));
      return channel.ask(request);
    });
  }

  readonly handler = (fork: Fork): ConnectionHandler => {
    const { limits, counts } = this.#settings;
    return (peer, socket, reader) => {
      const answer = this.#answer;
      // Requests that nobody answers would fill the memory.
      if (answer === null) return () => refuse(socket, NOT_SERVED);
      reader.maxBody = limits.maxFrameBytes;
      endIfStalled(socket, this.#settings);
      return (type, body) => {
        const { id, request } = (decode(body) ?? {}) as { id?: unknown; request?: unknown };
        if (type !== FRAME.request || typeof id !== "number") {
          counts.add("refused_frame_type");
          socket.destroy();
          return false;
        }
        counts.add("requests_received");
        const answered = Effect.tap(answer(peer, request), (answer) =>
          Effect.sync(() => {
            // A peer that asks and never reads ends its connection.
            if (socket.writableLength > limits.maxQueuedBytes) socket.destroy();
            if (socket.destroyed) return;
            const bytes = frame(FRAME.answer, encode({ id, answer }));
            // A frame that is too large would end the connection, and all other requests with it.
            const fits = bytes.length <= limits.maxFrameBytes;
            write(socket, fits ? bytes : frame(FRAME.answer, encode({ id, answer: null })));
          }),
        );
        fork(answered);
        return true;
      };
    };
  };
}
