/** The parts of `node:net` that the shell uses. TLS and names are not simulated. */
import { EventEmitter } from "node:events";
import type { Network } from "./network.ts";
import { currentProcess, type Process } from "./process.ts";
import { RETRANSMIT_MS, Socket } from "./socket.ts";

interface Address {
  readonly host: string;
  readonly port: number;
}

const listening = new WeakMap<Network, Map<number, Server>>();

/** By port. */
function listenersOf(network: Network): Map<number, Server> {
  const listeners = listening.get(network) ?? new Map<number, Server>();
  listening.set(network, listeners);
  return listeners;
}

class Server extends EventEmitter {
  readonly kind = "socket";
  readonly process: Process = currentProcess();
  #port = 0;

  listen({ port }: Address, done: () => void): void {
    const listeners = listenersOf(this.process.around.network);
    if (!this.process.isAlive) return;
    if (listeners.get(port)?.process.isAlive) {
      return this.process.after(0, () => this.emit("error", new Error("EADDRINUSE")));
    }
    this.#port = port;
    listeners.set(port, this);
    this.process.resources.add(this);
    this.process.after(0, done);
  }

  address(): object {
    return { address: "127.0.0.1", family: "IPv4", port: this.#port };
  }

  accept(socket: Socket): void {
    if (this.process.resources.has(this)) this.emit("connection", socket);
    // The program never gets this socket, so it hears of no reset that is under way.
    else socket.on("error", () => {}).destroy();
  }

  close(done: () => void): void {
    if (this.process.isAlive) listenersOf(this.process.around.network).delete(this.#port);
    this.process.resources.delete(this);
    this.process.after(0, done);
  }
}

function connect({ port }: Address): Socket {
  const process = currentProcess();
  const { name, events, network } = process.around;
  const socket = new Socket(process);
  const arrive = (): void => {
    if (socket.destroyed) return;
    const listener = listenersOf(network).get(port);
    if (listener && network.isCut(name, listener.process.around.name)) {
      return events.after(RETRANSMIT_MS, arrive);
    }
    if (!listener?.process.isAlive) return socket.destroy("ECONNREFUSED");
    const accepted = new Socket(listener.process);
    accepted.peer = socket;
    socket.peer = accepted;
    listener.process.run(() => listener.accept(accepted));
    process.after(network.latency(), () => socket.destroyed || socket.emit("connect"));
  };
  events.after(network.latency(), arrive);
  return socket;
}

export function networkModules(): Record<string, unknown> {
  const createServer = (accept: (socket: Socket) => void): Server =>
    new Server().on("connection", accept);
  return {
    "node:dns": {},
    "node:net": { connect, createServer },
    "node:tls": { Server: class {}, TLSSocket: class {} },
  };
}
