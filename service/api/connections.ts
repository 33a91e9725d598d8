/**
 * Client connections, with backpressure: the requests of one connection are handled in sequence,
 * and a client that does not read its response is disconnected.
 */
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { ConnectionSlots, clientKeyOf } from "../../shell/transport/connection-slots.ts";

/** The maximum number of pipelined requests on one connection. */
const MAX_PIPELINED = 16;

interface Connection {
  readonly client: string;
  readonly port: number;
  readonly pipelined: (() => void)[];
  isBusy: boolean;
}

export class Connections {
  readonly #slots: ConnectionSlots;
  readonly #known = new WeakMap<Socket, Connection>();

  /** At most `max` connections, and at most half of the files that this process may open. */
  constructor(max: number) {
    this.#slots = new ConnectionSlots(max, 0.5);
  }

  /** Accepts a connection, which may evict another. */
  readonly accept = (socket: Socket): void => {
    this.#slots.enter(socket)?.destroy();
  };

  /** Calls `begin` when all earlier requests of this connection are answered. */
  inTurn({ socket }: IncomingMessage, response: ServerResponse, begin: Begin): void {
    let connection = this.#known.get(socket);
    if (connection === undefined) {
      const [client, port] = [clientKeyOf(socket.remoteAddress), socket.remotePort ?? 0];
      connection = { client, port, pipelined: [], isBusy: false };
      this.#known.set(socket, connection);
    }
    const { pipelined, client, port } = connection;
    const start = (): void => {
      const atEnd: (() => void)[] = [];
      response.once("close", () => {
        for (const end of atEnd) end();
        connection.isBusy = false;
        if (!socket.destroyed) pipelined.shift()?.();
      });
      connection.isBusy = true;
      this.#slots.used(client, port);
      begin({ client, atEnd });
    };
    if (!connection.isBusy) return start();
    pipelined.push(start);
    if (pipelined.length > MAX_PIPELINED) socket.destroy();
  }
}

export interface Turn {
  readonly client: string;
  /** Called when the client has the answer, or has left. */
  readonly atEnd: (() => void)[];
}

type Begin = (turn: Turn) => void;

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
