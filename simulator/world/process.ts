/** A simulated process: its event loop, and what it has open. */
import type { EventQueue } from "../event-queue.ts";
import type { KernelCode } from "../system-under-test.ts";
import type { Clock } from "./clock.ts";
import type { Disk } from "./disk.ts";
import type { Network } from "./network.ts";

/** The hardware under a disk's files. */
export interface Drive {
  /** The code with which a change or fsync fails, if any. To `allocate` is to fsync new blocks. */
  readonly access: (kind: "write" | "sync" | "allocate" | "name") => "ENOSPC" | "EIO" | null;
  /** Calls `done` when an asynchronous operation has taken its time. */
  readonly wait: (isSync: boolean, done: () => void) => void;
  /** For how long a synchronous fsync blocks the event loop. */
  readonly blockMs: () => number;
  /** Whether an fsync that has taken so long reports success without any effect. */
  readonly lies: (milliseconds: number) => boolean;
}

export interface Surroundings {
  /** The name by which partitions know its computer. */
  readonly name: string;
  readonly events: EventQueue;
  readonly clock: Clock;
  readonly disk: Disk;
  readonly drive: Drive;
  readonly network: Network;
  readonly kernel: KernelCode;
  readonly random: () => number;
  /** The path of a new real file, which lasts until the end of the run. */
  readonly scratchFile: () => string;
  readonly runMicrotasks: () => void;
  readonly onUncaught: (error: unknown) => void;
  /** Sees all bytes that it writes to sockets. */
  readonly onSend: (bytes: Buffer) => void;
}

export interface Resource {
  readonly kind: "file" | "database" | "socket" | "timer";
  /** The process has ended. After a power cut, no peer is told. */
  readonly release?: (isPowerCut: boolean) => void;
  readonly destroy?: (code: string) => void;
}

/** How often a suspended process looks whether it may go on, in milliseconds. */
const SLEEP_STEP = 10;

let current: Process | null = null;

export function currentProcess(): Process {
  if (current === null) throw new Error("the shell does I/O outside of any simulated process");
  return current;
}

export function blockForFsync(): void {
  const process = currentProcess();
  process.spend(process.around.drive.blockMs());
}

export class Process {
  readonly around: Surroundings;
  readonly kernel: KernelCode;
  readonly resources: Set<Resource> = new Set();
  /** A task may go on after the end of its process, but nobody sees what it does then. */
  isAlive = true;
  #busyUntil = 0;
  #latest = 0;
  /** The tasks that came while it was busy or suspended, in order. */
  readonly #backlog: (() => void)[] = [];

  constructor(around: Surroundings) {
    this.around = around;
    this.kernel = around.kernel;
  }

  get monotonic(): number {
    this.#latest = Math.max(this.#latest, this.around.clock.monotonic(this.#now));
    return this.#latest;
  }

  get wall(): number {
    return this.around.clock.wall(this.#now);
  }

  get isStalled(): boolean {
    return this.around.clock.isSuspended || this.#busyUntil > this.around.events.now;
  }

  get #now(): number {
    return Math.max(this.around.events.now, this.#busyUntil);
  }

  /** Blocks the event loop. */
  spend(milliseconds: number): void {
    this.#busyUntil = this.#now + milliseconds;
  }

  after(milliseconds: number, task: () => void): void {
    this.around.events.after(milliseconds, () => this.run(task));
  }

  /** Runs `task` and its microtasks as soon as the event loop is free. */
  run(task: () => void): void {
    if (!this.isAlive) return;
    if (current !== null) return this.after(0, task);
    if (this.#backlog.push(task) === 1) this.#work();
  }

  /** Calls a synchronous function of the shell that only reads. */
  peek<A>(read: () => A): A {
    const outer = current;
    current = this;
    try {
      return read();
    } finally {
      current = outer;
    }
  }

  /** What is on its way to this process is lost. */
  dropConnections(): void {
    for (const resource of [...this.resources]) resource.destroy?.("ECONNRESET");
  }

  end(isPowerCut: boolean): void {
    this.isAlive = false;
    if (current === this) return this.around.events.after(0, () => this.end(isPowerCut));
    for (const resource of [...this.resources]) resource.release?.(isPowerCut);
    this.resources.clear();
  }

  #work(): void {
    const { events, runMicrotasks, onUncaught } = this.around;
    while (this.isAlive && this.#backlog.length > 0) {
      if (this.isStalled) {
        return events.after(this.#now - events.now || SLEEP_STEP, () => this.#work());
      }
      current = this;
      try {
        this.#backlog.shift()?.();
      } catch (error) {
        if (this.isAlive) onUncaught(error);
      }
      runMicrotasks();
      current = null;
    }
  }
}
