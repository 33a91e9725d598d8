/**
 * A connection limit with eviction. A new connection always gets a slot. If all are taken, the
 * address with the most connections loses its least recently used one. So a flood evicts only
 * itself, and an operator still reaches the server.
 */

import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { unlessThrows } from "../interfaces/error-message.ts";

/** The key of a client: an IPv4 address, or the /64 network of an IPv6 address. */
export function clientKeyOf(address = ""): string {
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
  const limits = unlessThrows(() => readFileSync("/proc/self/limits", "utf8")) ?? "";
  return Number(/^Max open files\s+(\d+)/m.exec(limits)?.[1] ?? Infinity);
}

/** A TLS connection and the TCP connection below it are one. */
export class ConnectionSlots {
  readonly #max: number;
  /** The connections of each client by remote port, least recently used first. */
  readonly #byClient = new Map<string, Map<number, Socket>>();
  #size = 0;

  /**
   * At most `max` slots, and at most this share of the files that the process may open: without a
   * free file its storage fails, and the server stops.
   */
  constructor(max: number, share: number) {
    this.#max = Math.max(1, Math.min(max, Math.floor(maxOpenFiles() * share)));
  }

  get size(): number {
    return this.#size;
  }

  /** Gives `socket` a slot until it closes or leaves. Returns the evicted connection. */
  enter(socket: Socket): Socket | null {
    const [client, port] = [clientKeyOf(socket.remoteAddress), socket.remotePort ?? 0];
    const evicted = this.#size < this.#max ? null : this.#evictionCandidate();
    if (evicted !== null) this.leave(evicted);
    const sockets = this.#byClient.get(client) ?? new Map<number, Socket>();
    this.#byClient.set(client, sockets.set(port, socket));
    this.#size++;
    socket.once("close", () => {
      if (sockets.get(port) === socket) this.#remove(client, port);
    });
    return evicted;
  }

  /** Marks a connection as the most recently used. */
  used(client: string, port: number): void {
    const sockets = this.#byClient.get(client);
    const socket = sockets?.get(port);
    if (sockets === undefined || socket === undefined || sockets.size === 1) return;
    sockets.delete(port);
    sockets.set(port, socket);
  }

  leave(socket: Socket): void {
    this.#remove(clientKeyOf(socket.remoteAddress), socket.remotePort ?? 0);
  }

  #remove(client: string, port: number): void {
    const sockets = this.#byClient.get(client);
    if (!sockets?.delete(port)) return;
    this.#size--;
    if (sockets.size === 0) this.#byClient.delete(client);
  }

  #evictionCandidate(): Socket | null {
    let most: ReadonlyMap<number, Socket> = new Map();
    for (const sockets of this.#byClient.values()) if (sockets.size > most.size) most = sockets;
    return most.values().next().value ?? null;
  }
}
