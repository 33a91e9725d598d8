/**
 * One server as its journal shows it: the kernel's state, the disk, and the effects that wait for
 * writes. Thesis §3.8, §10.2.1. Like `process.ts`, but its logs are long, so they share structure.
 */
import {
  appendEntries,
  baseIndex,
  compactTo,
  type Durable,
  type Effect,
  entriesBetween,
  type Log,
  lastIndex,
  logAfter,
  type Message,
  type PersistEffect,
  promiseOf,
  type Snapshot,
  type State,
  termAt,
  truncateAfter,
} from "../../../kernel/index.ts";
import { isEqual } from "../../search/canonical.ts";
import { awaitedWrites } from "../model/awaited-writes.ts";

/** The durable state. */
export interface Disk {
  readonly currentTerm: number;
  readonly votedFor: string | null;
  readonly snapshot: Snapshot;
  readonly log: Log;
  readonly leasePromise?: number;
}

/** A write that was asked for and is not confirmed yet. */
export interface Write {
  readonly effect: PersistEffect;
  /** The disk after this write. */
  readonly disk: Disk;
  /** The messages that wait for it. */
  readonly held: readonly Message[];
}

export interface Host {
  readonly state: State;
  readonly disk: Disk;
  /** The oldest first. */
  readonly writes: readonly Write[];
}

/** Throws if the entries are no valid log. */
export function diskOf(durable: Durable): Disk {
  const { currentTerm, votedFor, snapshot, entries } = durable;
  const log = appendEntries(logAfter(snapshot.lastIndex, snapshot.lastTerm), entries);
  return { currentTerm, votedFor, snapshot, log, ...promiseOf(durable) };
}

export function durableOf(disk: Disk): Durable {
  const { currentTerm, votedFor, snapshot, log } = disk;
  const entries = entriesBetween(log, baseIndex(log) + 1, lastIndex(log));
  return { currentTerm, votedFor, snapshot, entries, ...promiseOf(disk) };
}

/** The disk once `write` is durable. */
export function stored(disk: Disk, write: PersistEffect): Disk {
  const { currentTerm, votedFor, replaceFrom, entries } = write;
  const snapshot = write.snapshot ?? disk.snapshot;
  let { log } = disk;
  if (replaceFrom <= lastIndex(log)) log = truncateAfter(log, replaceFrom - 1);
  const { lastIndex: base, lastTerm } = snapshot;
  if (base > lastIndex(log)) log = logAfter(base, lastTerm);
  else if (base > baseIndex(log)) log = { ...compactTo(log, base), baseTerm: lastTerm };
  return { currentTerm, votedFor, snapshot, log: appendEntries(log, entries), ...promiseOf(write) };
}

/** Whether `durable` is what is on the disk. A longer lease promise does no harm. O(log). */
export function isOnDisk(disk: Disk, durable: Durable): boolean {
  const { currentTerm, votedFor, snapshot, log } = disk;
  if (currentTerm !== durable.currentTerm || votedFor !== durable.votedFor) return false;
  if ((durable.leasePromise ?? -1) < (disk.leasePromise ?? -1)) return false;
  if (!isEqual(snapshot, durable.snapshot)) return false;
  if (lastIndex(log) !== snapshot.lastIndex + durable.entries.length) return false;
  const entries = entriesBetween(log, baseIndex(log) + 1, lastIndex(log));
  return entries.every((entry, i) => isEqual(entry, durable.entries[i]));
}

/** Whether `durable` is the disk after some prefix of the pending writes. */
export function isPossibleAfterCrash({ disk, writes }: Host, durable: Durable): boolean {
  return [disk, ...writes.map((write) => write.disk)].some((it) => isOnDisk(it, durable));
}

/** The host after a step of its kernel, and the messages that leave now. */
export function performEffects(
  { disk, writes }: Host,
  state: State,
  effects: readonly Effect[],
): { readonly host: Host; readonly sent: readonly Message[] } {
  const sent: Message[] = [];
  const waiting = [...writes];
  for (const effect of effects) {
    const last = waiting.at(-1);
    if (effect.kind === "persist") {
      waiting.push({ effect, disk: stored(last?.disk ?? disk, effect), held: [] });
    } else if (effect.kind === "send-snapshot") sent.push(effect.message);
    else if (effect.kind === "send") {
      if (effect.early || last === undefined) sent.push(effect.message);
      else waiting[waiting.length - 1] = { ...last, held: [...last.held, effect.message] };
    }
  }
  return { host: { state, disk, writes: waiting }, sent };
}

/** The held messages that a host may have sent all the same: they depend on no pending write. */
export function overtaking({ disk, writes }: Host): readonly Message[] {
  const summary = { ...disk, lastIndex: lastIndex(disk.log) };
  const effects = writes.map(({ effect }) => effect);
  return writes.flatMap(({ held }, k) =>
    held.filter((message) => {
      const send = { kind: "send", message, early: false } as const;
      return awaitedWrites(summary, effects.slice(0, k + 1), send) === 0;
    }),
  );
}

/** The term of the entry at `index` of a log, where it is still known. */
export function knownTerm(log: Log, index: number): number | null {
  return index >= baseIndex(log) && index <= lastIndex(log) ? termAt(log, index) : null;
}
