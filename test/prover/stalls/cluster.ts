/**
 * A punctual cluster of kernels in memory. A message or a write takes one tick, and every timer
 * runs out on time. Nothing is lost unless a scenario says so.
 */
import type * as kernel from "../../../kernel/index.ts";
import type { Durable, Effect, Event, KernelConfig, State, Timer } from "../../../kernel/index.ts";

export type Kernel = typeof kernel;

/** The shortest election timeout, in ticks. The longest is twice that. */
export const TIMEOUT = 20;
const HEARTBEAT = 4;
const SNAPSHOT_TRANSFER = 10;
/** What has not happened after so many of the longest election timeouts never happens. */
const PATIENCE = 300 * 2 * TIMEOUT;

interface Server {
  readonly config: KernelConfig;
  readonly timers: Map<Timer, number>;
  state: State;
}

export class Cluster {
  /** These servers run, but all messages from and to them are lost. */
  readonly isolated = new Set<string>();
  readonly #kernel: Kernel;
  readonly #servers = new Map<string, Server>();
  #agenda: { readonly at: number; readonly action: () => void }[] = [];
  #now = 0;
  #random = 1;

  /** Starts a server on each of `disks`. Any other member is down. */
  constructor(kernel: Kernel, disks: Record<string, Durable>, settings?: Partial<KernelConfig>) {
    this.#kernel = kernel;
    for (const [id, disk] of Object.entries(disks)) {
      const config = kernel.kernelConfig(id, settings);
      const { state, effects } = kernel.recover(config, disk);
      const server = { config, state, timers: new Map() };
      this.#servers.set(id, server);
      for (const effect of effects) this.#perform(server, effect);
    }
  }

  state(id: string): State {
    const server = this.#servers.get(id);
    if (server === undefined) throw new Error(`${id} is down`);
    return server.state;
  }

  leader(): string | undefined {
    return [...this.#servers.keys()].find((id) => this.state(id).role.kind === "leader");
  }

  /** Whether `id` knows that an entry with `command` is committed. */
  hasCommitted(id: string, command: string): boolean {
    const { log, commitIndex } = this.state(id);
    return this.#kernel
      .entriesBetween(log, this.#kernel.baseIndex(log) + 1, commitIndex)
      .some(({ payload }) => payload.kind === "command" && payload.command === command);
  }

  stop(id: string): void {
    this.#servers.delete(id);
  }

  /** Gives `event` to server `id` now, unless it is down. */
  give(id: string, event: Event): void {
    const server = this.#servers.get(id);
    if (server === undefined) return;
    const { state, effects } = this.#kernel.step(server.config, server.state, event);
    server.state = state;
    for (const effect of effects) this.#perform(server, effect);
  }

  run(ticks: number): void {
    for (let i = 0; i < ticks; i++) this.#tick();
  }

  /** Runs until `goal` holds. False if it never does. */
  reaches(goal: () => boolean): boolean {
    const end = this.#now + PATIENCE;
    while (this.#now < end) {
      if (goal()) return true;
      this.#tick();
    }
    return false;
  }

  /** Runs until `condition` holds. It only prepares a scenario, so it throws if it never does. */
  runUntil(condition: () => boolean): void {
    if (!this.reaches(condition)) throw new Error(`never happened: ${condition}`);
  }

  #tick(): void {
    this.#now += 1;
    const due = this.#agenda.filter(({ at }) => at === this.#now);
    this.#agenda = this.#agenda.filter(({ at }) => at > this.#now);
    for (const { action } of due) action();
    for (const [id, { timers }] of this.#servers) {
      for (const [timer, at] of timers) {
        if (at > this.#now) continue;
        timers.delete(timer);
        this.give(id, { kind: `${timer}-timeout` });
      }
    }
  }

  #perform({ config: { id }, timers }: Server, effect: Effect): void {
    if (effect.kind === "reset-timer") {
      timers.set(effect.timer, this.#now + this.#durationOf(effect.timer));
    } else if (effect.kind === "persist") {
      const { currentTerm, lastIndex, lastTerm } = effect;
      this.#after(1, () => this.give(id, { kind: "persisted", currentTerm, lastIndex, lastTerm }));
    } else if (effect.kind === "send") {
      this.#after(1, () => this.#deliver(effect.message));
    } else if (effect.kind === "send-snapshot") {
      this.#after(SNAPSHOT_TRANSFER, () => {
        const kind = this.#deliver(effect.message) ? "snapshot-sent" : "snapshot-failed";
        this.give(id, { kind, ...this.#kernel.transferOf(effect.message) });
      });
    }
  }

  #deliver(message: kernel.Message): boolean {
    const { from, to } = message;
    if (this.isolated.has(from) || this.isolated.has(to) || !this.#servers.has(to)) return false;
    this.give(to, { kind: "message", message });
    return true;
  }

  #after(ticks: number, action: () => void): void {
    this.#agenda.push({ at: this.#now + ticks, action });
  }

  #durationOf(timer: Timer): number {
    if (timer === "heartbeat") return HEARTBEAT;
    if (timer !== "election") return TIMEOUT;
    // The generator of Park and Miller.
    this.#random = (this.#random * 48271) % 2147483647;
    return TIMEOUT + 1 + (this.#random % TIMEOUT);
  }
}
