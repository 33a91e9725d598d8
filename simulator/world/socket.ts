/** One end of a TCP connection, with the members of `net.Socket` that the shell uses. */
import { EventEmitter } from "node:events";
import { Timer } from "./node-time.ts";
import type { Process } from "./process.ts";

/** What travels to the other end: bytes, or null for the end of the connection. */
interface Segment {
  readonly bytes: Buffer | null;
  readonly due: number;
}

/** The bytes that the system takes before a writer has to wait. */
const SEND_BUFFER = 16_384;
/** Milliseconds until what got no answer is sent again. */
export const RETRANSMIT_MS = 100;
/** The chance that bytes arrive in two pieces. */
const SPLIT_CHANCE = 0.05;

export class Socket extends EventEmitter {
  readonly kind = "socket";
  readonly remoteAddress = "127.0.0.1";
  readonly remotePort: number;
  readonly process: Process;
  peer: Socket | null = null;
  destroyed = false;
  closed = false;
  writable = true;
  writableCorked = 0;
  readonly #corked: Buffer[] = [];
  #segments: Segment[] = [];
  #queuedBytes = 0;
  #whenFlushed: (() => void)[] = [];
  readonly #madeAt: number;
  #isPumping = false;
  #isPaused = false;
  #idle: Timer | undefined;
  #keepAlive: Timer | undefined;

  constructor(process: Process) {
    super();
    this.process = process;
    this.#madeAt = process.around.events.now;
    this.remotePort = process.around.network.nextPort++;
    process.resources.add(this);
  }

  get writableLength(): number {
    return Math.max(0, this.#queuedBytes - SEND_BUFFER);
  }

  setNoDelay(): void {}

  cork(): void {
    this.writableCorked++;
  }

  /** As one write, so that faults and checks see whole frames. */
  uncork(): void {
    this.writableCorked = Math.max(0, this.writableCorked - 1);
    if (this.writableCorked === 0 && this.#corked.length > 0)
      this.write(Buffer.concat(this.#corked.splice(0)));
  }

  setKeepAlive(_: true, milliseconds: number): void {
    const probe = (): unknown => this.peer && this.writable && this.#send(Buffer.alloc(0));
    this.#keepAlive = new Timer(probe, milliseconds, true).unref();
  }

  setTimeout(milliseconds: number, act?: () => void): this {
    this.#idle?.clear();
    this.#idle = undefined;
    if (milliseconds === 0 || this.destroyed) return this;
    this.#idle = new Timer(() => this.emit("timeout"), milliseconds).unref();
    return act ? this.once("timeout", act) : this;
  }

  pause(): void {
    this.#isPaused = true;
  }

  resume(): void {
    this.#isPaused = false;
  }

  write(written: Buffer, done?: () => void): void {
    const { name, network, events, onSend } = this.process.around;
    if (this.writableCorked > 0) this.#corked.push(written);
    else if (this.writable && this.process.isAlive && this.peer !== null) {
      onSend(written);
      const to = this.peer.process.around.name;
      for (const { bytes, delay } of network.piecesOf(name, to, written)) {
        if (delay === 0) this.#send(bytes);
        else events.after(delay, () => this.writable && this.#send(bytes));
      }
      this.#idle?.refresh();
    }
    if (done !== undefined) this.#whenFlushed.push(done);
    this.#flushed();
  }

  end(last: Buffer, done?: () => void): void {
    const { network } = this.process.around;
    if (network.lastResetChance > 0 && network.random() < network.lastResetChance) {
      return this.destroy("ECONNRESET");
    }
    while (this.writableCorked > 0) this.uncork();
    this.write(last, done);
    if (this.writable) this.#send(null);
    this.writable = false;
  }

  /** With `code`, the system has ended the connection. */
  destroy(code?: string): void {
    if (this.destroyed || !this.process.isAlive) return;
    this.release(false);
    this.process.resources.delete(this);
    this.#flushed();
    this.process.after(0, () => {
      this.closed = true;
      if (code !== undefined) this.emit("error", Object.assign(new Error(code), { code }));
      this.emit("close");
    });
  }

  release(isPowerCut: boolean): void {
    this.destroyed = true;
    this.writable = false;
    this.#idle?.clear();
    this.#keepAlive?.clear();
    if (isPowerCut) this.#segments = [];
    else if (this.peer !== null) this.#send(null);
  }

  #flushed(): void {
    if (this.#whenFlushed.length === 0 || (this.writableLength > 0 && !this.destroyed)) return;
    for (const done of this.#whenFlushed.splice(0)) this.process.after(0, done);
  }

  #send(bytes: Buffer | null): void {
    const { events, network } = this.process.around;
    const latency = network.latency();
    this.#segments.push({ bytes, due: events.now + latency });
    this.#queuedBytes += bytes?.length ?? 0;
    if (!this.#isPumping) this.#pumpAfter(latency);
  }

  #pumpAfter(milliseconds: number): void {
    this.#isPumping = true;
    this.process.around.events.after(milliseconds, () => this.#pump());
  }

  #pump(): void {
    const { name, events, network } = this.process.around;
    const peer = this.peer as Socket;
    this.#isPumping = false;
    if (this.#segments.length === 0 || (this.destroyed && peer.destroyed)) return;
    const isSilent = Math.max(this.#madeAt, peer.#madeAt) < network.silentBefore;
    if (isSilent || network.isCut(name, peer.process.around.name))
      return this.#pumpAfter(RETRANSMIT_MS);
    if (peer.destroyed || network.random() < network.resetChance) return this.#reset(peer);
    if (peer.#isPaused) return this.#pumpAfter(network.latency());
    const waiting = this.#segments.findIndex(({ due }) => due > events.now);
    const arrived = this.#segments.splice(0, waiting < 0 ? this.#segments.length : waiting);
    const [next] = this.#segments;
    if (next !== undefined) this.#pumpAfter(next.due - events.now);
    const bytes = Buffer.concat(arrived.flatMap((it) => it.bytes ?? []));
    this.#queuedBytes -= bytes.length;
    this.#flushed();
    const cut = network.random() < SPLIT_CHANCE ? Math.floor(network.random() * bytes.length) : 0;
    if (cut > 0) peer.#receive(bytes.subarray(0, cut));
    if (cut < bytes.length) peer.#receive(bytes.subarray(cut));
    if (arrived.some((it) => it.bytes === null)) peer.process.run(() => peer.destroy());
  }

  #receive(bytes: Buffer): void {
    this.process.run(() => {
      if (this.destroyed) return;
      this.#idle?.refresh();
      this.emit("data", bytes);
    });
  }

  /** What the other end has sent before still arrives. */
  #reset(peer: Socket): void {
    this.#segments = [];
    this.writable = false;
    if (peer.destroyed) peer.#send(null);
    else peer.destroy("ECONNRESET");
  }
}
