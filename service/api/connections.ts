/**
 * The connections of clients. A client that takes no answers must not cost more than its place:
 * requests of one connection are handled one after another, and an answer that is not taken ends
 * the connection.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { ConnectionSlots, holderOf } from "../../shell/transport/connection-slots.ts";

/** Requests that a client may send ahead, before it has taken the answer to the first. */
const MAX_AHEAD = 16;

/** A connection, and the requests that it has sent ahead. */
interface Connection {
  readonly holder: string;
  readonly port: number;
  readonly ahead: (() => void)[];
  isBusy: boolean;
}

/** All connections of clients. */
export class Connections {
  readonly #places: ConnectionSlots;
  readonly #known = new WeakMap<Socket, Connection>();

  /** At most `max` connections, and at most half of the files that this process may open. */
  constructor(max: number) {
    this.#places = new ConnectionSlots(max, 0.5);
  }

  /** Takes a new connection, for which another one may have to close. */
  readonly accept = (socket: Socket): void => {
    this.#places.enter(socket)?.destroy();
  };

  /**
   * Calls `begin` when all earlier requests of this connection are answered. What it leaves in
   * `atEnd` is called when the client has the answer, or has left.
   */
  inTurn({ socket }: IncomingMessage, response: ServerResponse, begin: Begin): void {
    let connection = this.#known.get(socket);
    if (connection === undefined) {
      const [holder, port] = [holderOf(socket.remoteAddress), socket.remotePort ?? 0];
      connection = { holder, port, ahead: [], isBusy: false };
      this.#known.set(socket, connection);
    }
    const { ahead, holder, port } = connection;
    const start = (): void => {
      const atEnd: (() => void)[] = [];
      response.once("close", () => {
        for (const end of atEnd) end();
        connection.isBusy = false;
        if (!socket.destroyed) ahead.shift()?.();
      });
      connection.isBusy = true;
      this.#places.used(holder, port);
      begin({ holder, atEnd });
    };
    if (!connection.isBusy) return start();
    ahead.push(start);
    if (ahead.length > MAX_AHEAD) socket.destroy();
  }
}

/** A request whose turn it is. */
export interface Turn {
  /** Whose connection it is. */
  readonly holder: string;
  /** Called when the client has the answer, or has left. */
  readonly atEnd: (() => void)[];
}

/** Handles a request. */
type Begin = (turn: Turn) => void;

/**
 * Closes the connection when the client takes nothing for `patience` milliseconds, although there
 * is more of its answer.
 */
export function endIfNotTaken(response: ServerResponse, patience: number): void {
  const { socket } = response;
  // Nearly every answer has left by now.
  if (socket === null || (response.writableEnded && socket.writableLength === 0)) return;
  let before = takenOf(socket);
  const timer = setInterval(() => {
    const taken = takenOf(socket);
    if (taken === before) socket.destroy();
    before = taken;
  }, patience);
  response.once("close", () => clearInterval(timer));
}

function takenOf(socket: Socket): number {
  return socket.bytesWritten - socket.writableLength;
}
