/**
 * Places for connections. A newcomer always gets one. If all are taken, the address that holds the
 * most loses the connection that it used least recently. So a flood only drives itself out, and an
 * operator still reaches a server in trouble.
 */
import { readFileSync } from "node:fs";
import type { Socket } from "node:net";

/** Whose connection it is: an IPv4 address, or the network (/64) of an IPv6 address. */
export function holderOf(address = ""): string {
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(address)?.[1];
  if (mapped !== undefined || !address.includes(":")) return mapped ?? address;
  const [head = "", tail] = address.split("%", 1)[0]?.split("::") ?? [];
  const groups = head === "" ? [] : head.split(":");
  const behind = tail === undefined || tail === "" ? [] : tail.split(":");
  const zeros = Math.max(0, 8 - groups.length - behind.length);
  const all = [...groups, ...Array<string>(tail === undefined ? 0 : zeros).fill("0"), ...behind];
  return all.slice(0, 4).join(":");
}

/** How many files this process may open; infinite if that is not known. */
function maxOpenFiles(): number {
  try {
    const limits = readFileSync("/proc/self/limits", "utf8");
    return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? Infinity);
  } catch {
    return Infinity;
  }
}

/** The connections that hold a place. A TLS connection and the TCP connection below it are one. */
export class ConnectionSlots {
  readonly #max: number;
  /** The connections of each holder by their port there, in the order of their last use. */
  readonly #byHolder = new Map<string, Map<number, Socket>>();
  #size = 0;

  /**
   * At most `max` places, and at most this share of the files that the process may open: without a
   * free file its storage fails, and the server stops.
   */
  constructor(max: number, share: number) {
    this.#max = Math.max(1, Math.min(max, Math.floor(maxOpenFiles() * share)));
  }

  get size(): number {
    return this.#size;
  }

  /** Gives `socket` a place until it closes or leaves. Gives the connection that must close. */
  enter(socket: Socket): Socket | null {
    const [holder, port] = [holderOf(socket.remoteAddress), socket.remotePort ?? 0];
    const crowded = this.#size < this.#max ? null : this.#oldestOfMost();
    if (crowded !== null) this.leave(crowded);
    const sockets = this.#byHolder.get(holder) ?? new Map<number, Socket>();
    this.#byHolder.set(holder, sockets.set(port, socket));
    this.#size++;
    socket.once("close", () => {
      if (sockets.get(port) === socket) this.#remove(holder, port);
    });
    return crowded;
  }

  /** The connection from `port` of `holder` is the one that was used most recently. */
  used(holder: string, port: number): void {
    const sockets = this.#byHolder.get(holder);
    const socket = sockets?.get(port);
    if (sockets === undefined || socket === undefined || sockets.size === 1) return;
    sockets.delete(port);
    sockets.set(port, socket);
  }

  /** `socket` needs its place no more. */
  leave(socket: Socket): void {
    this.#remove(holderOf(socket.remoteAddress), socket.remotePort ?? 0);
  }

  #remove(holder: string, port: number): void {
    const sockets = this.#byHolder.get(holder);
    if (!sockets?.delete(port)) return;
    this.#size--;
    if (sockets.size === 0) this.#byHolder.delete(holder);
  }

  #oldestOfMost(): Socket | null {
    let most: ReadonlyMap<number, Socket> = new Map();
    for (const sockets of this.#byHolder.values()) if (sockets.size > most.size) most = sockets;
    return most.values().next().value ?? null;
  }
}
