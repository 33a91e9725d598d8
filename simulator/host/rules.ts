/** The duties of a host, checked against the calls of its kernel. */
import {
  type Durable,
  durableAfter,
  type Effect,
  type Event,
  type Message,
  type PersistEffect,
  type SnapshotTransfer,
  transferOf,
} from "../../kernel/index.ts";
import { awaitedWrites } from "../awaited-writes.ts";

/**
 * The rules that `simulateHost` checks. A host may give up on a read, so Released Reads Are
 * Answered demands an answer only if the kernel released the read within 200 ms, the host then had
 * no write, entry or snapshot left to handle, and the server kept its term and role for 500 ms.
 */
export type HostRule =
  | "Persist Before Send"
  | "Persist Before Apply"
  | "Persisted Means Durable"
  | "Restart Recovers What Was Persisted"
  | "Sync Before Recover"
  | "One Disk Votes For A Name"
  | "Sends What The Kernel Asked"
  | "Snapshot Transfers Are Reported"
  | "Applies What Is Committed"
  | "Acknowledged Means Committed"
  | "Responses Match Commands"
  | "Refused Means Never Committed"
  | "Reads Are Linearizable"
  | "Released Reads Are Answered"
  | "Read Names Are Unique"
  | "Steps From The Last State"
  | "No Timeouts Without Faults"
  | "No Flood Of Snapshots"
  | "A Hung Leader Is Replaced"
  | "Requests End"
  | "Servers Run"
  | "Progress";

export type Report = (rule: HostRule, what: string, details?: readonly string[]) => void;

/** JSON with sorted keys: a host may store and send fields in any order. */
function textOf(value: unknown): string {
  return JSON.stringify(value, (_, it) => {
    if (typeof it !== "object" || it === null || Array.isArray(it)) return it;
    return Object.fromEntries(Object.entries(it).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}

export function durableText({
  currentTerm,
  votedFor,
  leasePromise,
  snapshot,
  entries,
}: Durable): string {
  return textOf({ currentTerm, votedFor, leasePromise, snapshot, entries });
}

export function summary({ currentTerm, votedFor, snapshot, entries }: Durable): string {
  const log = entries.map(({ index, term }) => `${index}/${term}`).join(" ") || "none";
  const start = `term ${currentTerm}, vote ${votedFor}, snapshot ${snapshot.lastIndex}`;
  return `${start}, entries (index/term) ${log}`;
}

const keyOf = (it: SnapshotTransfer): string => `${it.peer} ${it.term} ${it.lastIndex}`;

/** What the kernel has asked of one run of a host, and how much of it is done. */
export class Obligations {
  /** The snapshot transfers that are not reported yet. */
  readonly transfers = new Map<string, object>();
  readonly #id: string;
  readonly #report: Report;
  readonly #writes: PersistEffect[] = [];
  /** The durable state after each number of writes, also as text. */
  readonly #states: Durable[];
  readonly #texts: string[];
  /** The disk holds at least so many writes, and this state. */
  #least = 0;
  #onDisk: string;
  /** For each message, the number of writes that it must wait for. */
  readonly #barriers = new Map<string, number>();
  /** The same for each command of the state machine, by its position. */
  readonly #applyBarriers: number[] = [];

  constructor(id: string, durable: Durable, report: Report) {
    this.#id = id;
    this.#report = report;
    this.#states = [durable];
    this.#onDisk = durableText(durable);
    this.#texts = [this.#onDisk];
  }

  get #stored(): number {
    return this.#texts.lastIndexOf(this.#onDisk);
  }

  /** The disk has changed: a restart would now give `durable` to the kernel. */
  recovers(durable: Durable): void {
    this.#onDisk = durableText(durable);
    const count = this.#texts.indexOf(this.#onDisk, this.#least);
    if (count >= 0) {
      this.#least = count;
      return;
    }
    const expected = this.#states.slice(this.#least, this.#least + 3);
    this.#report(
      "Restart Recovers What Was Persisted",
      `after a crash now, ${this.#id} would recover a state that no sequence of its writes leaves`,
      [`found:    ${summary(durable)}`, ...expected.map((it) => `possible: ${summary(it)}`)],
    );
  }

  takes(event: Event): void {
    if (event.kind === "snapshot-sent" || event.kind === "snapshot-failed") {
      this.transfers.delete(keyOf(event));
    }
    if (event.kind !== "persisted") return;
    const { currentTerm, lastIndex, lastTerm } = event;
    const isIt = (it: PersistEffect): boolean =>
      it.currentTerm === currentTerm && it.lastIndex === lastIndex && it.lastTerm === lastTerm;
    if (this.#writes.slice(0, this.#stored).some(isIt)) return;
    const write = `the write of term ${currentTerm} up to entry ${lastIndex}`;
    this.#report("Persisted Means Durable", `${this.#id} reports ${write}, which is not durable`, [
      `a restart would recover: ${summary(this.#states[this.#least] as Durable)}`,
    ]);
  }

  asked(effect: Effect): void {
    if (effect.kind === "persist") {
      const next = durableAfter(this.#states.at(-1) as Durable, effect);
      this.#writes.push(effect);
      this.#states.push(next);
      this.#texts.push(durableText(next));
    }
    if (effect.kind === "send-snapshot")
      this.transfers.set(keyOf(transferOf(effect.message)), effect);
    if (effect.kind !== "send" && effect.kind !== "send-snapshot") return;
    const text = textOf(effect.message);
    const barrier = this.#barrierOf(effect);
    // The network may duplicate a message, so an equal one needs no later barrier.
    this.#barriers.set(text, Math.min(barrier, this.#barriers.get(text) ?? barrier));
  }

  sends(message: Message): void {
    const barrier = this.#barriers.get(textOf(message));
    const what = `${this.#id} sends ${message.kind} to ${message.to}`;
    if (barrier === undefined) {
      this.#report("Sends What The Kernel Asked", `${what}, which its kernel did not ask for`);
    } else this.#checkBarrier("Persist Before Send", what, barrier);
  }

  /** An `apply` or `install-snapshot` is to bring the state machine to so many commands. */
  askedToApply(effect: Effect, count: number): void {
    const barrier = this.#barrierOf(effect);
    while (this.#applyBarriers.length < count) this.#applyBarriers.push(barrier);
  }

  /** The state machine, or an answer to a client, shows that so many commands are applied. */
  applied(count: number): void {
    const barrier = this.#applyBarriers[count - 1];
    if (barrier === undefined) return;
    this.#checkBarrier("Persist Before Apply", `${this.#id} applies command ${count}`, barrier);
  }

  #barrierOf(effect: Effect): number {
    return awaitedWrites(this.#states[0] as Durable, this.#writes, effect);
  }

  #checkBarrier(rule: HostRule, what: string, barrier: number): void {
    if (barrier <= this.#stored) return;
    this.#report(rule, `${what} before an earlier persist is durable`, [
      `needed:  ${summary(this.#states[barrier] as Durable)}`,
      `on disk: ${summary(this.#states[this.#least] as Durable)}`,
    ]);
  }
}
