/**
 * The effects of one server in order: which may be done now, and which wait for a write.
 * A `persist` is a barrier that only early sends may overtake (thesis §10.2.1). Writes that wait
 * while another is in flight are made as one (group commit).
 */
import type { Effect, PersistEffect } from "../../kernel/index.ts";

export type Action = Exclude<Effect, PersistEffect>;

/** A write, and the effects that wait until it is durable. */
interface Barrier<T> {
  readonly write: PersistEffect;
  readonly waiting: T[];
}

export function overtakes(effect: Action): boolean {
  if (effect.kind === "send") return effect.early;
  return effect.kind === "reset-timer" || effect.kind === "send-snapshot";
}

export class EffectStream<T> {
  #barriers: Barrier<T>[] = [];
  #inFlight = 0;

  /** Items that come later wait until this write is durable. */
  pushWrite(write: PersistEffect): void {
    this.#barriers.push({ write, waiting: [] });
  }

  /** Whether `item` may be done now. If not, it waits for the last write. */
  mayPass(item: T): boolean {
    const last = this.#barriers.at(-1);
    last?.waiting.push(item);
    return last === undefined;
  }

  /**
   * All waiting writes as one, which is in flight from now on. Null if there is none, or if another
   * write is still in flight.
   */
  takeWrite(): PersistEffect | null {
    if (this.#inFlight > 0 || this.#barriers.length === 0) return null;
    this.#inFlight = this.#barriers.length;
    return merged(this.#barriers.map(({ write }) => write));
  }

  /**
   * The write in flight is durable. Calls `next` for each of the writes that it stands for, in
   * order, with the items that waited for it. What `next` pushes goes to the end of the stream.
   */
  written(next: (write: PersistEffect, released: readonly T[]) => void): void {
    for (; this.#inFlight > 0; this.#inFlight--) {
      const { write, waiting } = this.#barriers.shift() as Barrier<T>;
      next(write, waiting);
    }
  }
}

/** Group commit: one write with the effect of all `writes` (at least one). O(their entries). */
export function merged(writes: readonly PersistEffect[]): PersistEffect {
  const last = writes.at(-1) as PersistEffect;
  const entries: PersistEffect["entries"][number][] = [];
  let snapshot: PersistEffect["snapshot"] = null;
  for (const write of writes) {
    while ((entries.at(-1)?.index ?? 0) >= write.replaceFrom) entries.pop();
    for (const entry of write.entries) entries.push(entry);
    snapshot = write.snapshot ?? snapshot;
  }
  const base = snapshot?.lastIndex ?? 0;
  const rest = entries.filter(({ index }) => index > base);
  return { ...last, snapshot, replaceFrom: last.lastIndex + 1 - rest.length, entries: rest };
}
