/**
 * Everything that single processes can do, as flat tables of numbers: all that the search reads.
 * A move is known by its slot. Which slots a process has is filled in when it is first asked, or
 * all at once.
 */
import { Int32List } from "../../tables/growable.ts";
import { PairTable } from "../../tables/pair-table.ts";
import type { KeyedBy } from "./facts.ts";
import {
  ARRIVES,
  ARRIVES_BIT,
  CHANGE,
  CHANGE_AGAIN,
  MATTERS,
  MOVER,
  ORDER,
  QUOTES,
  SENT_BITS,
  SENT_COUNT,
  SENT_FROM,
  TO,
  UNKNOWN,
  WIDTH,
} from "./layout.ts";

/** What a move does. */
export interface Move {
  readonly mover: number;
  readonly from: number;
  readonly to: number;
  readonly arrives: number;
  readonly sent: readonly number[];
  readonly change: number;
  readonly changeAgain: number;
  readonly matters: number;
  /** Which of `quotes` must have been sent before; 0: nothing. */
  readonly quotes: number;
}

/** Slots, and who has which. */
export class Moves {
  cells = new Int32Array(WIDTH * 256);
  readonly sent = new Int32List();
  length = 0;
  /** The most messages that a move sends, where all moves are known; else Infinity. */
  mostSent = Number.POSITIVE_INFINITY;
  /** Whether there are messages to drop. */
  isDropping = false;
  readonly processes: KeyedBy;

  /** By process and packet. */
  private readonly slots = new PairTable();
  /** By process: the slots of what it does by itself, if these are known. */
  readonly own: (readonly number[] | undefined)[] = [];

  private readonly packets: KeyedBy;
  private readonly renamings: number;

  constructor(processes: KeyedBy, packets: KeyedBy, renamings: number) {
    this.processes = processes;
    this.packets = packets;
    this.renamings = renamings;
  }

  /** For another thread, which has the processes and the packets already. */
  data() {
    const { processes: _, packets: __, slots, ...tables } = this;
    return { ...tables, slots: { ...slots } };
  }

  /** What `data` was made of. */
  static from(data: MovesData, processes: KeyedBy, packets: KeyedBy, renamings: number): Moves {
    const moves = new Moves(processes, packets, renamings);
    return Object.assign(moves, data, { slots: Object.assign(moves.slots, data.slots) });
  }

  /** The slot of a new move. */
  add(move: Move): number {
    const slot = this.length++;
    if (this.length * WIDTH > this.cells.length) this.cells = doubled(this.cells);
    const { cells } = this;
    const at = slot * WIDTH;
    cells[at + MOVER] = move.mover;
    cells[at + TO] = move.to;
    cells[at + CHANGE] = move.change;
    cells[at + CHANGE_AGAIN] = move.changeAgain;
    cells[at + SENT_FROM] = this.sent.length;
    cells[at + SENT_COUNT] = move.sent.length;
    cells[at + SENT_BITS] = move.sent.reduce((bits, packet) => bits | (1 << (packet & 31)), 0);
    cells[at + ARRIVES] = move.arrives;
    cells[at + ARRIVES_BIT] = move.arrives < 0 ? 0 : 1 << (move.arrives & 31);
    cells[at + MATTERS] = move.matters;
    cells[at + QUOTES] = move.quotes;
    for (const packet of move.sent) this.sent.push(packet);
    cells[at + ORDER] = this.orderOf(move);
    return slot;
  }

  /** The packets that the move of `slot` sends. Do not change them. */
  sentBy(slot: number): Int32Array {
    const from = this.cells[slot * WIDTH + SENT_FROM] as number;
    return this.sent.data.subarray(from, from + (this.cells[slot * WIDTH + SENT_COUNT] as number));
  }

  /** A hash of all moves with their ids. A search that was kept fits only where it is the same. */
  get digest(): number {
    return this.cells.reduce((hash, cell) => Math.imul(hash ^ (hash >>> 15) ^ cell, 0x9e3779b1), 1);
  }

  /** The least hash of the move under any renaming. */
  private orderOf({ from, to, sent, arrives }: Move): number {
    const { processes, packets, renamings } = this;
    let order = Number.POSITIVE_INFINITY;
    for (let r = 0; r < renamings; r++) {
      const keyOf = ({ keys }: KeyedBy, id: number) =>
        keys.data[2 * (id * renamings + r)] as number;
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

function doubled(data: Int32Array<ArrayBuffer>): Int32Array<ArrayBuffer> {
  const grown = new Int32Array(data.length * 2);
  grown.set(data);
  return grown;
}
