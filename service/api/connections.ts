/**
 * Client connections, with backpressure: the requests of one connection are handled in sequence,
 * and a client that does not read its response is disconnected.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { ConnectionSlots, clientKeyOf, type Slot } from "../../shell/transport/connection-slots.ts";
import { hasBody } from "./body.ts";
import { FairQueue } from "./fair-queue.ts";
import { LoadShedder } from "./load-shedder.ts";

/**
 * The most requests that may wait on one connection. Nothing is read while any waits, so only those
 * count that arrive together.
 */
const MAX_PIPELINED = 32;

/** Node's own answers to what it cannot read, by the code of its error. All others get 400. */
const UNREADABLE = new Map<string | undefined, string>([
  ["ERR_HTTP_REQUEST_TIMEOUT", "408 Request Timeout"],
  ["HPE_CHUNK_EXTENSIONS_OVERFLOW", "413 Payload Too Large"],
  ["HPE_HEADER_OVERFLOW", "431 Request Header Fields Too Large"],
]);

export interface Turn {
  readonly client: string;
  /** It has waited too long, while other clients have given up. */
  readonly isLate: boolean;
  /** Called when the client has the answer, or has left. */
  readonly atEnd: (() => void)[];
  /** Runs further work for this request in the client's share of the time, unless it has left. */
  readonly schedule: (task: () => void) => void;
}

type Begin = (turn: Turn) => void;

interface Exchange {
  readonly response: ServerResponse;
  readonly begin: Begin;
}

class Connection {
  readonly client: string;
  readonly slot: Slot | undefined;
  readonly #socket: Socket;
  readonly #queue: FairQueue;
  readonly #shedder: LoadShedder;
  /** The requests that are not answered yet. Only the first can have begun. */
  readonly #open: Exchange[] = [];
  /** Nothing is read until the last open request begins. */
  #hasBacklog = false;
  #isHeld = false;
  /** When the first open request joined the queue. */
  #queuedAt = 0;
  #isNew = true;

  constructor(socket: Socket, slot: Slot | undefined, queue: FairQueue, shedder: LoadShedder) {
    this.client = clientKeyOf(socket.remoteAddress);
    this.slot = slot;
    this.#socket = socket;
    this.#queue = queue;
    this.#shedder = shedder;
    // Before Node closes the open response.
    socket.prependOnceListener("close", () => {
      if (this.#open[0]?.response.writableEnded === false) shedder.abandoned();
    });
    // Node resumes a socket after each request that it has parsed.
    socket.on("resume", () => {
      if (this.#hasBacklog || this.#isHeld) this.#regulate();
    });
  }

  add(exchange: Exchange): void {
    const waiting = this.#open.push(exchange) - 1;
    if (waiting === 0) return this.#enqueue();
    if (waiting > MAX_PIPELINED) return abort(this.#socket);
    this.#hasBacklog = true;
    keepParsing(this.#socket);
    this.#regulate();
  }

  /** Nothing is read from a connection while it is held. */
  hold(isHeld: boolean): void {
    // Node may have paused it, for a body that nobody reads yet. Then Node resumes it, too.
    if (isHeld ? this.#socket.isPaused() : !this.#isHeld) return;
    this.#isHeld = isHeld;
    this.#regulate();
  }

  /** The last open request is answered with `Connection: close`. */
  drain(): void {
    const response = this.#open.at(-1)?.response;
    if (response?.headersSent === false) response.shouldKeepAlive = false;
  }

  /** The client takes a refusal for the answer to its oldest request, which must have no effect. */
  get mayRefuse(): boolean {
    const response = this.#open[0]?.response;
    if (response === undefined) return true;
    return !response.headersSent && hasBody(response.req) && !response.req.readableEnded;
  }

  readonly #schedule = (task: () => void): void => {
    this.#queue.run(this.client, () => {
      if (!this.#socket.destroyed) task();
    });
  };

  #enqueue(): void {
    const mayBeStale = this.#isNew && this.#shedder.isActive;
    this.#isNew = false;
    // Node accepts one connection in each turn, so its client may have left long ago. Only the next
    // read shows that.
    if (mayBeStale) return void setImmediate(() => setImmediate(() => this.#enqueueLate()));
    this.#queuedAt = performance.now();
    this.#schedule(this.#begin);
  }

  /** The queue may have forgotten the accept by now, and would begin the request alone. */
  #enqueueLate(): void {
    this.#queue.accepted();
    this.#enqueue();
  }

  readonly #begin = (): void => {
    // Nobody would hear the answer, and after `Connection: close` the client may send it again.
    if (!this.#socket.writable) return;
    const { response, begin } = this.#open[0] as Exchange;
    const atEnd: (() => void)[] = [];
    response.once("close", () => {
      for (const end of atEnd) end();
      this.#open.shift();
      if (this.#open.length > 0) this.#enqueue();
    });
    if (this.#hasBacklog && this.#open.length === 1) {
      this.#hasBacklog = false;
      this.#regulate();
    }
    const isLate = this.#shedder.sheds(performance.now() - this.#queuedAt);
    begin({ client: this.client, isLate, atEnd, schedule: this.#schedule });
  };

  #regulate(): void {
    if (!this.#hasBacklog && !this.#isHeld) return void this.#socket.resume();
    // Node's parser obeys the event, and a late `resume` restarts it although the stream is paused.
    if (this.#socket.isPaused()) this.#socket.emit("pause");
    else this.#socket.pause();
  }
}

/**
 * Closes a connection, and stops its parser. Node has no public way to do so, and would make a
 * request, a response and an error for each of the thousands of requests that one read can hold.
 */
function abort(socket: Socket & { parser?: { onIncoming: () => number } | null }): void {
  if (socket.parser) socket.parser.onIncoming = () => -1;
  socket.destroy();
}

/**
 * Behind a long answer Node pauses its parser, which then fails at the records that TLS has read
 * already. The backlog stops the reading anyway.
 */
function keepParsing(socket: Socket & { _paused?: boolean }): void {
  socket._paused = false;
}

export class Connections {
  readonly #slots: ConnectionSlots;
  /** With few free slots, further connections would evict those whose requests wait for them. */
  readonly #queue = new FairQueue(() => this.#slots.size < this.#slots.max / 2);
  readonly #shedder = new LoadShedder();
  readonly #known = new Map<Socket, Connection>();
  #isDraining = false;
  #isHolding = false;

  /** At most `max` connections, and at most half of the files that this process may open. */
  constructor(max: number) {
    this.#slots = new ConnectionSlots(max, 0.5);
  }

  /** Accepts a connection, which may evict another. */
  readonly accept = (socket: Socket): void => {
    this.#slots.enter(socket)?.destroy();
    this.#queue.accepted();
  };

  /** Takes over a connection that is about to carry HTTP: with TLS, after its handshake. */
  readonly open = (socket: Socket): Connection => {
    const connection = new Connection(
      socket,
      this.#slots.slotOf(socket),
      this.#queue,
      this.#shedder,
    );
    this.#known.set(socket, connection);
    socket.once("close", () => this.#known.delete(socket));
    return connection;
  };

  /** Closes a connection that Node cannot read. Node's own answer could deny an earlier write. */
  readonly fail = ({ code }: NodeJS.ErrnoException, socket: Socket): void => {
    if (socket.writable && this.#known.get(socket)?.mayRefuse) {
      const status = UNREADABLE.get(code) ?? "400 Bad Request";
      socket.write(`HTTP/1.1 ${status}\r\nConnection: close\r\n\r\n`);
    }
    socket.destroy();
  };

  /** Calls `begin` when all earlier requests of this connection are answered, and there is time. */
  inTurn({ socket }: IncomingMessage, response: ServerResponse, begin: Begin): void {
    if (socket.destroyed) return;
    const connection = this.#known.get(socket) ?? this.open(socket);
    if (connection.slot !== undefined) this.#slots.used(connection.slot);
    if (this.#isDraining) response.shouldKeepAlive = false;
    connection.add({ response, begin });
    if (!this.#isHolding && this.#queue.isOverrun) this.#holdAll();
  }

  /** Parsing alone can take seconds, so the other connections are read in the next turn. */
  #holdAll(): void {
    const hold = (isHeld: boolean): void => {
      this.#isHolding = isHeld;
      for (const connection of this.#known.values()) connection.hold(isHeld);
    };
    hold(true);
    setImmediate(hold, false);
  }

  /** From now on connections end with an answer, so that none is cut under a request. */
  drain(): void {
    this.#isDraining = true;
    for (const connection of this.#known.values()) connection.drain();
  }

  /** Node's `closeAllConnections` would miss a connection whose TLS handshake is not done. */
  closeAll(): void {
    this.#slots.closeAll();
  }
}

/** Closes the connection if the client reads nothing of its response for `timeout` ms. */
export function endIfUnread(response: ServerResponse, timeout: number): void {
  const { socket } = response;
  // Nearly every answer has left by now.
  if (socket === null || (response.writableEnded && socket.writableLength === 0)) return;
  let before = bytesFlushed(socket);
  const timer = setInterval(() => {
    const taken = bytesFlushed(socket);
    if (taken === before) socket.destroy();
    before = taken;
  }, timeout);
  response.once("close", () => clearInterval(timer));
}

function bytesFlushed(socket: Socket): number {
  return socket.bytesWritten - socket.writableLength;
}
