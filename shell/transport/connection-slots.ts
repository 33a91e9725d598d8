/**
 * A connection limit with eviction. A new connection always gets a slot. If all are taken, the
 * address with the most connections loses its least recently used one. So a flood evicts only
 * itself, and an operator still reaches the server.
 */

import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { unlessThrows } from "../base/error-message.ts";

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

/** The place of one connection. */
export interface Slot {
  readonly socket: Socket;
  readonly client: string;
  readonly ends: string;
}

/** What a TLS socket has in common with the TCP socket below it. */
function endsOf({ remoteAddress, remotePort, localAddress }: Socket): string {
  return `${remoteAddress} ${remotePort} ${localAddress}`;
}

/** A TLS connection and the TCP connection below it are one. */
export class ConnectionSlots {
  readonly #max: number;
  /** The slots of each client, least recently used first. */
  readonly #byClient = new Map<string, Set<Slot>>();
  /**
   * The latest slot with these ends. Several can have the same: a socket that was reset before it
   * was accepted has no address, and a client can use a port again before the old socket closes.
   */
  readonly #byEnds = new Map<string, Slot>();
  #size = 0;

  /**
   * At most `max` slots, and at most this share of the files that the process may open: without a
   * free file its storage fails, and the server stops.
   */
  constructor(max: number, share: number) {
    this.#max = Math.max(1, Math.min(max, Math.floor(maxOpenFiles() * share)));
  }

  get max(): number {
    return this.#max;
  }

  get size(): number {
    return this.#size;
  }

  /** Gives `socket` a slot until it closes or leaves. Returns the evicted connection. */
  enter(socket: Socket): Socket | null {
    const evicted = this.#size < this.#max ? undefined : this.#evictionCandidate();
    if (evicted !== undefined) this.#free(evicted);
    const slot = { socket, client: clientKeyOf(socket.remoteAddress), ends: endsOf(socket) };
    const slots = this.#byClient.get(slot.client) ?? new Set<Slot>();
    this.#byClient.set(slot.client, slots.add(slot));
    this.#byEnds.set(slot.ends, slot);
    this.#size++;
    socket.once("close", () => this.#free(slot));
    return evicted?.socket ?? null;
  }

  /** The slot of `socket`, or of the TCP socket below it. */
  slotOf(socket: Socket): Slot | undefined {
    return this.#byEnds.get(endsOf(socket));
  }

  /** Marks a connection as the most recently used. */
  used(slot: Slot): void {
    const slots = this.#byClient.get(slot.client);
    if (slots !== undefined && slots.size > 1 && slots.delete(slot)) slots.add(slot);
  }

  leave(socket: Socket): void {
    const slot = this.slotOf(socket);
    if (slot !== undefined) this.#free(slot);
  }

  /** Closes every connection that has a slot. */
  closeAll(): void {
    for (const slots of this.#byClient.values()) for (const { socket } of slots) socket.destroy();
  }

  #free(slot: Slot): void {
    const slots = this.#byClient.get(slot.client);
    if (!slots?.delete(slot)) return;
    this.#size--;
    if (slots.size === 0) this.#byClient.delete(slot.client);
    if (this.#byEnds.get(slot.ends) === slot) this.#byEnds.delete(slot.ends);
  }

  #evictionCandidate(): Slot | undefined {
    let most: ReadonlySet<Slot> = new Set();
    for (const slots of this.#byClient.values()) if (slots.size > most.size) most = slots;
    return most.values().next().value;
  }
}
