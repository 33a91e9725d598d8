/**
 * The local transitions as flat tables of numbers, which is all that the search reads. A move is
 * one local transition, and its slot is its row. Rows are filled on demand, or all in advance.
 */
import { doubled, Int32List } from "../../lib/tables/growable.ts";
import { PairTable } from "../../lib/tables/pair-table.ts";
import {
  ACTOR,
  ARRIVES,
  ARRIVES_BIT,
  CHANGE,
  CHANGE_AGAIN,
  EMPTY_SET,
  NO_CHANGE,
  ORDER,
  QUOTES,
  SENT_BITS,
  SENT_COUNT,
  SENT_FROM,
  TO,
  TRIGGERED,
  UNKNOWN,
  WIDTH,
} from "./layout.ts";
import type { KeyedBy } from "./loop-tables.ts";

/** One row: see `layout.ts`. */
export interface Move {
  readonly actor: number;
  readonly from: number;
  readonly to: number;
  readonly arrives: number;
  readonly sent: readonly number[];
  readonly change: number;
  readonly changeAgain: number;
  readonly triggered: number;
  /** The index in `quotes` of the messages that must have been sent; 0: none. */
  readonly quotes: number;
}

/** The moves, with their indexes by local state. */
export class Moves {
  cells = new Int32Array(WIDTH * 256);
  readonly sent = new Int32List();
  length = 0;
  /** The most messages that a move sends, where all moves are known; else Infinity. */
  mostSent = Number.POSITIVE_INFINITY;
  /** Whether some message can be dead. */
  isDropping = false;
  readonly processes: KeyedBy;

  /** By process and packet. */
  private readonly slots = new PairTable();
  /** By process: the slots of its local moves, once computed. */
  readonly own: (readonly number[] | undefined)[] = [];

  private readonly packets: KeyedBy;
  private readonly groupSize: number;

  constructor(processes: KeyedBy, packets: KeyedBy, groupSize: number) {
    this.processes = processes;
    this.packets = packets;
    this.groupSize = groupSize;
  }

  /** For another thread, which has the processes and the packets already. */
  data() {
    const { processes: _, packets: __, slots, ...tables } = this;
    return { ...tables, slots: { ...slots } };
  }

  /** The inverse of `data`. */
  static from(data: MovesData, processes: KeyedBy, packets: KeyedBy, groupSize: number): Moves {
    const moves = new Moves(processes, packets, groupSize);
    return Object.assign(moves, data, { slots: Object.assign(moves.slots, data.slots) });
  }

  /** The slot of a new move. */
  add(move: Move): number {
    const slot = this.length++;
    if (this.length * WIDTH > this.cells.length) this.cells = doubled(this.cells);
    const { cells } = this;
    const at = slot * WIDTH;
    cells[at + ACTOR] = move.actor;
    cells[at + TO] = move.to;
    cells[at + CHANGE] = move.change;
    cells[at + CHANGE_AGAIN] = move.changeAgain;
    cells[at + SENT_FROM] = this.sent.length;
    cells[at + SENT_COUNT] = move.sent.length;
    cells[at + SENT_BITS] = move.sent.reduce((bits, packet) => bits | (1 << (packet & 31)), 0);
    cells[at + ARRIVES] = move.arrives;
    cells[at + ARRIVES_BIT] = move.arrives < 0 ? 0 : 1 << (move.arrives & 31);
    cells[at + TRIGGERED] = move.triggered;
    cells[at + QUOTES] = move.quotes;
    for (const packet of move.sent) this.sent.push(packet);
    cells[at + ORDER] = this.processes.hasKeys === false ? 0 : this.orderOf(move);
    return slot;
  }

  /** The packets that the move of `slot` sends. Do not change them. */
  sentBy(slot: number): Int32Array {
    const from = this.cells[slot * WIDTH + SENT_FROM] as number;
    return this.sent.data.subarray(from, from + (this.cells[slot * WIDTH + SENT_COUNT] as number));
  }

  /**
   * `packets`, followed by those that the move of `slot` sends. With `isSet`, only by those that
   * are new. It is `packets` itself if that adds none.
   */
  withSent(packets: readonly number[], slot: number, isSet: boolean): readonly number[] {
    const from = this.cells[slot * WIDTH + SENT_FROM] as number;
    const end = from + (this.cells[slot * WIDTH + SENT_COUNT] as number);
    let all: number[] | null = null;
    for (let at = from; at < end; at++) {
      const packet = this.sent.data[at] as number;
      if (isSet && packets.includes(packet)) continue;
      all ??= packets.slice();
      all.push(packet);
    }
    return all ?? packets;
  }

  /** Whether the move of `slot` sends one of `packets`. */
  sendsAny(slot: number, packets: readonly number[]): boolean {
    const from = this.cells[slot * WIDTH + SENT_FROM] as number;
    const end = from + (this.cells[slot * WIDTH + SENT_COUNT] as number);
    for (let at = from; at < end; at++) {
      if (packets.includes(this.sent.data[at] as number)) return true;
    }
    return false;
  }

  /** Whether `slot` is a move of `process` that changes, sends, reports and triggers nothing. */
  isIdle(process: number, slot: number): boolean {
    const { cells } = this;
    const at = slot * WIDTH;
    if (slot < 0 || cells[at + TO] !== process || cells[at + SENT_COUNT] !== 0) return false;
    return cells[at + CHANGE] === NO_CHANGE && cells[at + TRIGGERED] === EMPTY_SET;
  }

  /** A hash of all moves with their ids. A checkpoint resumes only if it is equal. */
  get digest(): number {
    return this.cells.reduce((hash, cell) => Math.imul(hash ^ (hash >>> 15) ^ cell, 0x9e3779b1), 1);
  }

  /** The least hash of the move under any permutation. */
  private orderOf({ from, to, sent, arrives }: Move): number {
    const { processes, packets, groupSize } = this;
    let order = Number.POSITIVE_INFINITY;
    for (let r = 0; r < groupSize; r++) {
      const keyOf = ({ keys }: KeyedBy, id: number) =>
        keys.data[2 * (id * groupSize + r)] as number;
      const before = keyOf(processes, from);
      const sum = sent.reduce((sum, it) => sum + keyOf(packets, it), keyOf(processes, to) - before);
      const message = arrives < 0 ? 1 : keyOf(packets, arrives);
      order = Math.min(order, Math.imul(sum ^ before, message | 1));
    }
    return order;
  }

  /** The slot of `packet` at `process`, `UNKNOWN`, `NO_MOVE` or `DROPPED`. */
  onPacket(process: number, packet: number): number {
    return this.slots.get(process, packet, UNKNOWN);
  }

  setOnPacket(process: number, packet: number, slot: number): void {
    this.slots.add(process, packet, slot);
  }
}

/** The tables of moves, for another thread. */
export type MovesData = ReturnType<Moves["data"]>;
