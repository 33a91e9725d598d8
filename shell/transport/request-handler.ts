/** Answers the requests of peers. Before a stop it drains, so that none has an unknown outcome. */
import type { Socket } from "node:net";
import type { AnswerPeer } from "../interfaces/link.ts";
import { isCall } from "../interfaces/link.ts";
import { decode, encode } from "./codec.ts";
import { endIfStalled } from "./dial.ts";
import { FRAME, frame } from "./frames.ts";
import { type ConnectionHandler, refusalFrame } from "./inbound.ts";
import type { OwnSettings } from "./settings.ts";

export const NOT_SERVED = "this server answers no requests";

/** Writes at the end of this turn of the event loop, with all others. */
export function write(socket: Socket, bytes: Buffer): void {
  if (socket.writableCorked === 0) {
    socket.cork();
    setImmediate(() => socket.uncork());
  }
  socket.write(bytes);
}

interface Connection {
  readonly socket: Socket;
  /** The highest id of a request that was taken. */
  lastId: number;
  unanswered: number;
}

export class RequestHandler {
  readonly #settings: OwnSettings;
  readonly #connections = new Set<Connection>();
  #answer: AnswerPeer | null = null;
  #answerCall: AnswerPeer | null = null;
  /** Null until it drains. */
  #onDrained: (() => void) | null = null;

  constructor(settings: OwnSettings) {
    this.#settings = settings;
  }

  readonly serve = (answer: AnswerPeer): void => {
    this.#answer = answer;
  };

  readonly serveCalls = (answer: AnswerPeer): void => {
    this.#answerCall = answer;
  };

  readonly drain = (): Promise<void> => {
    const { promise: drained, resolve } = Promise.withResolvers<void>();
    this.#onDrained = resolve;
    if (this.#connections.size === 0) resolve();
    // A peer reads nothing behind its welcome until it has asked.
    for (const it of this.#connections) if (it.lastId > 0) this.#dismissIfAnswered(it);
    return drained;
  };

  readonly handler: ConnectionHandler = (peer, socket, reader) => {
    const { limits, counts } = this.#settings;
    reader.maxBody = limits.maxFrameBytes;
    const connection = this.#open(socket);
    return (type, body) => {
      const { id, request } = (decode(body) ?? {}) as Record<string, unknown>;
      if (type !== FRAME.request || typeof id !== "number") {
        counts.add("refused_frame_type");
        socket.destroy();
        return false;
      }
      const answer = isCall(request) ? this.#answerCall : this.#answer;
      if (this.#onDrained !== null) {
        this.#dismissIfAnswered(connection);
        return false;
      }
      counts.add("requests_received");
      connection.lastId = Math.max(connection.lastId, id);
      connection.unanswered++;
      const reply = (it: object): void => this.#reply(connection, id, it);
      if (answer === null) reply({ reason: NOT_SERVED });
      else answer(peer, request, (it) => reply({ answer: it }));
      return true;
    };
  };

  #open(socket: Socket): Connection {
    const connection = { socket, lastId: 0, unanswered: 0 };
    endIfStalled(socket, this.#settings);
    socket.on("drain", () => socket.resume());
    this.#connections.add(connection);
    socket.once("close", () => {
      this.#connections.delete(connection);
      if (this.#connections.size === 0) this.#onDrained?.();
    });
    return connection;
  }

  #reply(connection: Connection, id: number, fields: object): void {
    const { socket } = connection;
    const { maxQueuedBytes, maxFrameBytes } = this.#settings.limits;
    if (socket.destroyed) return;
    const bytes = frame(FRAME.answer, encode({ id, ...fields }));
    // A frame that is too large would end the connection, and all other requests with it.
    const fits = bytes.length <= maxFrameBytes;
    write(socket, fits ? bytes : frame(FRAME.answer, encode({ id, answer: null })));
    // Backpressure: takes no more requests until the peer has read these answers.
    if (socket.writableNeedDrain && socket.writableLength > maxQueuedBytes) socket.pause();
    connection.unanswered--;
    if (this.#onDrained !== null) this.#dismissIfAnswered(connection);
  }

  /** As GOAWAY in HTTP/2. The peer closes: a reset could discard answers that it has not read. */
  #dismissIfAnswered({ socket, lastId, unanswered }: Connection): void {
    if (unanswered > 0 || !socket.writable) return;
    socket.end(refusalFrame("this server stops", { lastId }));
  }
}
