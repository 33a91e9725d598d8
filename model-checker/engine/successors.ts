/**
 * The successors of states, in columns: which move leads to each, and its fingerprint. That is the
 * sum of the keys of a state's parts, so it follows from the parent's by what the move changes,
 * and a state that was seen before is never built.
 */
import type { Behaviour, Exchange } from "./behaviour.ts";
import type { Evidence } from "./evidence.ts";
import type { Facts } from "./facts.ts";
import {
  ARRIVES_BIT,
  CHANGE,
  CHANGE_AGAIN,
  DROPPED,
  MATTERS,
  MOVER,
  type Moves,
  ORDER,
  QUOTES,
  SENT_BITS,
  SENT_COUNT,
  SENT_FROM,
  TO,
  WIDTH,
} from "./moves.ts";
import { Orbits } from "./orbits.ts";
import { HEAD, LOSS, NONE, Records, type Rules } from "./records.ts";
import { IMPOSSIBLE, NO_CHANGE, UNKNOWN } from "./surroundings.ts";

/** What the loop of a search reads. */
export interface Plan {
  readonly behaviour: Facts;
  /** The moves to follow: those of `behaviour`, or fewer that do the same. */
  readonly moves: Moves;
  /** The processes at the beginning, as `moves` knows them. */
  readonly initial: readonly number[];
  readonly rules: Rules;
  readonly group: readonly Exchange[];
  readonly exact: boolean;
  /** Leave out what other orders of the same moves cover. */
  readonly isReduced: boolean;
}

/** What to search. */
export interface Task extends Plan {
  readonly behaviour: Behaviour;
  /** What is in flight at the beginning. */
  readonly packets: readonly number[];
  /** The slot of `behaviour` that does to `process` what `slot` of `moves` stands for. */
  slotFor(process: number, slot: number): number;
}

const COLUMNS = [
  "low",
  "high",
  "parentAt",
  "parent",
  "slot",
  "removed",
  "surroundings",
  "ordinal",
  "serial",
] as const;

/** The batch of successors that wait to be looked up. */
export class Successors {
  size = 0;
  /** Steps that led to them, also where another order of the same steps covers one. */
  generated = 0;
  /** The most messages of a step that was left out for lack of room in the network, or `NONE`. */
  mostUnsent = NONE;

  low: Int32Array = new Int32Array(1024);
  high: Int32Array = new Int32Array(1024);
  /** Where in `record` the parent is, and how many were expanded before it. */
  parentAt: Int32Array = new Int32Array(1024);
  parent: Int32Array = new Int32Array(1024);
  slot: Int32Array = new Int32Array(1024);
  /** The place of the packet that leaves the network among the parent's, or -1. */
  removed: Int32Array = new Int32Array(1024);
  surroundings: Int32Array = new Int32Array(1024);
  ordinal: Int32Array = new Int32Array(1024);
  /** `generated` with this one. */
  serial: Int32Array = new Int32Array(1024);

  readonly processCount: number;
  readonly headSize: number;
  private readonly task: Plan;
  private readonly evidence: Pick<Evidence, "ofStep"> | null;
  private readonly moves: Moves;
  private readonly rules: Rules;
  private readonly renamings: number;
  private readonly isSkipping: boolean;
  private readonly isBuilt: boolean;
  private readonly orbits: Orbits;
  readonly records: Records;
  private readonly signatureOf: (number | undefined)[] = [];

  /** The state that is expanded. */
  private record: Int32Array = new Int32Array(0);
  private at = 0;
  private number = 0;
  private next = 0;
  /** A bit for each of its packets. */
  private bits = 0;
  private readonly signatures: Int32Array;
  private readonly baseLow: Int32Array;
  private readonly baseHigh: Int32Array;
  /** By exchange: the state whose base is known, as `expansions` counts. */
  private readonly baseOf: Int32Array;
  private expansions = 0;
  /** What to take away from the sum of the parent and the move. */
  private minus: Int32Array = new Int32Array(64);
  private minusCount = 0;
  private scratch: Int32Array = new Int32Array(64);

  /**
   * `evidence` is told of the steps that matter to a property. A search for `states` skips a step
   * whose state it finds in another order. A caller that follows runs or loops needs all `steps`.
   */
  constructor(task: Plan, evidence: Pick<Evidence, "ofStep"> | null, wanted: "states" | "steps") {
    const { behaviour, moves, rules, group, exact } = task;
    this.task = task;
    this.evidence = evidence;
    this.moves = moves;
    this.rules = rules;
    this.processCount = task.initial.length;
    this.headSize = this.processCount + HEAD;
    this.renamings = group.length;
    this.isBuilt = exact || rules.isFifo;
    this.isSkipping = wanted === "states" && !rules.isFifo;
    this.orbits = new Orbits(this.processCount, group);
    this.records = new Records(behaviour, moves, rules, this.processCount, group, exact);
    this.signatures = new Int32Array(this.processCount);
    this.baseLow = new Int32Array(group.length);
    this.baseHigh = new Int32Array(group.length);
    this.baseOf = new Int32Array(group.length);
  }

  /** Begins a new batch. */
  clear(): void {
    this.size = 0;
    this.generated = 0;
  }

  /** Puts the successors of the state at `at` of `record` into the batch, in a fixed order. */
  expand(record: Int32Array, at: number, number: number): void {
    const { processCount, headSize, rules, moves, task } = this;
    this.begin(record, at, number);
    const count = record[at + headSize - 1] as number;
    // On FIFO links a loss lets the next message arrive, so it cannot wait.
    const hasRoom = count + moves.mostSent <= rules.capacity;
    const losesMore = rules.mayLose && !(task.isReduced && !rules.isFifo && hasRoom);
    const { ranks, receivers } = task.behaviour.network;
    for (let i = 0; i < count; i++) {
      const packet = record[at + headSize + i] as number;
      if (receivers.data[packet] === -1 || (rules.isFifo && ranks.data[packet] !== 0)) continue;
      const process = record[at + 1 + (receivers.data[packet] as number)] as number;
      let slot = moves.onPacket(process, packet);
      if (slot === UNKNOWN) slot = task.behaviour.onPacket(process, packet);
      if (slot >= 0) {
        const change = moves.cells[slot * WIDTH + CHANGE] as number;
        this.add(slot, i, rules.isKept ? NONE : i, change);
        if (rules.mayRepeat) {
          this.add(slot, i, NONE, moves.cells[slot * WIDTH + CHANGE_AGAIN] as number);
        }
      }
      if (losesMore) this.add(LOSS, i, i, NO_CHANGE);
    }
    for (let i = 0; i < processCount; i++) {
      const process = record[at + 1 + i] as number;
      let from = moves.onItself(process);
      if (from === UNKNOWN) from = task.behaviour.onItself(process);
      const end = from + (moves.own.data[from] as number);
      for (let own = from + 1; own <= end; own++) {
        const slot = moves.own.data[own] as number;
        const quotes = moves.cells[slot * WIDTH + QUOTES] as number;
        if (quotes !== 0 && !this.areKnown(quotes)) continue;
        this.add(slot, NONE, NONE, moves.cells[slot * WIDTH + CHANGE] as number);
      }
    }
  }

  private begin(record: Int32Array, at: number, number: number): void {
    this.record = record;
    this.at = at;
    this.number = number;
    this.next = 0;
    this.expansions = (this.expansions + 1) | 0;
    const count = record[at + this.headSize - 1] as number;
    let bits = 0;
    for (let i = 0; i < count; i++) bits |= 1 << ((record[at + this.headSize + i] as number) & 31);
    this.bits = bits;
    if (this.minus.length < count + 64) this.minus = new Int32Array(2 * count + 64);
    if (this.renamings === 1) return;
    for (let i = 0; i < this.processCount; i++) {
      this.signatures[i] = this.signature(record[at + 1 + i] as number, i);
    }
  }

  /** Whether all that a lie quotes was sent. */
  private areKnown(quotes: number): boolean {
    const { record, at, headSize } = this;
    const { signatures } = this.task.behaviour.network;
    const end = at + headSize + (record[at + headSize - 1] as number);
    return (this.task.behaviour.quotes[quotes] as readonly number[]).every((quoted) => {
      for (let i = at + headSize; i < end; i++) {
        if (signatures.data[record[i] as number] === quoted) return true;
      }
      return false;
    });
  }

  private signature(process: number, position: number): number {
    const known = this.signatureOf[process];
    if (known !== undefined) return known;
    const signature = this.orbits.signatureOf(this.moves.processes, process, position);
    this.signatureOf[process] = signature;
    return signature;
  }

  /**
   * One successor, unless the bounds exclude it. `packet` and `removed` are places among the
   * parent's packets: of the one that arrives or is lost, and of the one that leaves the network.
   */
  private add(slot: number, packet: number, removed: number, change: number): void {
    const { record, at, moves, rules } = this;
    const before = record[at] as number;
    let surroundings = before;
    if (change !== NO_CHANGE) {
      surroundings = this.task.behaviour.surroundings.after(before, change);
      if (surroundings === IMPOSSIBLE) return;
    }
    const inFlight = this.findMinus(slot, removed);
    if (inFlight > rules.capacity) {
      const sent = slot === LOSS ? 0 : (moves.cells[slot * WIDTH + SENT_COUNT] as number);
      this.mostUnsent = Math.max(this.mostUnsent, sent);
      return;
    }
    this.generated += 1;
    const ordinal = this.next++;
    const matters = slot === LOSS ? 0 : (moves.cells[slot * WIDTH + MATTERS] as number);
    if (matters !== 0) this.evidence?.ofStep(matters, this.number, ordinal, this.generated);
    if (this.isSkipping && slot !== LOSS && this.isCovered(slot, packet, removed, change)) return;
    const k = this.size++;
    if (k === this.low.length) this.grow();
    this.parentAt[k] = at;
    this.parent[k] = this.number;
    this.slot[k] = slot;
    this.removed[k] = removed;
    this.surroundings[k] = surroundings;
    this.ordinal[k] = ordinal;
    this.serial[k] = this.generated;
    if (this.isBuilt) return this.identifyBuilt(k);
    if (moves.isDropping && slot !== LOSS) this.findDropped(slot, removed);
    this.addUp(k, slot);
  }

  private grow(): void {
    const grown = this.low.length * 2;
    for (const column of COLUMNS) {
      const old = this[column];
      this[column] = new Int32Array(grown);
      this[column].set(old);
    }
  }

  /**
   * Which packets the successor lacks, although its parent has them or its move sends them, into
   * `minus`: what leaves, and what was in flight already. Returns how many packets there must be
   * room for. What nobody will react to needs it, too, until it is dropped.
   */
  private findMinus(slot: number, removed: number): number {
    const { record, at, headSize, moves, minus } = this;
    const { cells } = moves;
    const count = record[at + headSize - 1] as number;
    let found = 0;
    if (removed !== NONE) minus[found++] = record[at + headSize + removed] as number;
    if (slot === LOSS) {
      this.minusCount = found;
      return count - 1;
    }
    const sentCount = cells[slot * WIDTH + SENT_COUNT] as number;
    if (!this.rules.isFifo && ((cells[slot * WIDTH + SENT_BITS] as number) & this.bits) !== 0) {
      const from = cells[slot * WIDTH + SENT_FROM] as number;
      for (let s = from; s < from + sentCount; s++) {
        const packet = moves.sent.data[s] as number;
        for (let i = 0; i < count; i++) {
          if (record[at + headSize + i] !== packet || i === removed) continue;
          minus[found++] = packet;
          break;
        }
      }
    }
    this.minusCount = found;
    return count + sentCount - found;
  }

  /**
   * Whether the same state is found in another order. The last move led here from a state in which
   * this one was possible, too, and they do not disturb each other. So there this one comes first,
   * and the last one after it. Of all last moves into a state, the greatest is never left out.
   */
  private isCovered(slot: number, packet: number, removed: number, change: number): boolean {
    const { record, at, processCount, headSize, moves, rules } = this;
    const { cells } = moves;
    const last = (record[at + processCount + 1] as number) * WIDTH;
    const own = slot * WIDTH;
    if (last < 0 || (cells[own + ORDER] as number) >= (cells[last + ORDER] as number)) return false;
    if (cells[own + MOVER] === cells[last + MOVER] || cells[own + QUOTES] !== 0) return false;
    const lastChange = (cells[last + CHANGE] as number) | (cells[last + CHANGE_AGAIN] as number);
    if (change !== NO_CHANGE && lastChange !== NO_CHANGE) return false;
    const lastSent = cells[last + SENT_BITS] as number;
    const touched = lastSent | (cells[last + ARRIVES_BIT] as number);
    if (((cells[own + SENT_BITS] as number) & touched) !== 0) return false;
    if (packet !== NONE) {
      const count = record[at + headSize - 1] as number;
      if (packet >= count - (record[at + processCount + 2] as number)) return false;
      if (((cells[own + ARRIVES_BIT] as number) & lastSent) !== 0) return false;
    }
    // There must be room for both in the other order, whatever is dropped in between.
    const isLastGone = cells[last + ARRIVES_BIT] !== 0 && !rules.isKept && !rules.mayRepeat;
    const before = record[at + processCount + 3] as number;
    const first = before - (removed === NONE ? 0 : 1) + (cells[own + SENT_COUNT] as number);
    const second = first - (isLastGone ? 1 : 0) + (cells[last + SENT_COUNT] as number);
    return first <= rules.capacity && second <= rules.capacity;
  }

  /** The fingerprint of batch entry `k`: the least over the exchanges to try. */
  private addUp(k: number, slot: number): void {
    if (this.renamings === 1) return this.addUpUnder(k, slot, 0, true);
    const { cells } = this.moves;
    const mover = slot === LOSS ? 0 : (cells[slot * WIDTH + MOVER] as number);
    const kept = this.signatures[mover] as number;
    if (slot !== LOSS) {
      this.signatures[mover] = this.signature(cells[slot * WIDTH + TO] as number, mover);
    }
    const candidates = this.orbits.candidates(this.signatures);
    this.signatures[mover] = kept;
    for (let c = 0; c < candidates.length; c++) {
      this.addUpUnder(k, slot, candidates[c] as number, c === 0);
    }
  }

  /** Lowers the key of `k` to its key under exchange `r`, or sets it where it is the first. */
  private addUpUnder(k: number, slot: number, r: number, isFirst: boolean): void {
    const { renamings: n, record, at, minus, minusCount } = this;
    const { surroundings, network } = this.task.behaviour;
    if (this.baseOf[r] !== this.expansions) this.addUpBase(r);
    let low = this.baseLow[r] as number;
    let high = this.baseHigh[r] as number;
    if (slot !== LOSS) {
      const delta = 2 * (slot * n + r);
      low = (low + (this.moves.deltas[delta] as number)) | 0;
      high = (high + (this.moves.deltas[delta + 1] as number)) | 0;
    }
    if (this.surroundings[k] !== record[at]) {
      const keys = surroundings.components.keys.data;
      const after = 2 * ((this.surroundings[k] as number) * n + r);
      const before = 2 * ((record[at] as number) * n + r);
      low = (low + (keys[after] as number) - (keys[before] as number)) | 0;
      high = (high + (keys[after + 1] as number) - (keys[before + 1] as number)) | 0;
    }
    const ofPackets = network.components.keys.data;
    for (let i = 0; i < minusCount; i++) {
      const packet = 2 * ((minus[i] as number) * n + r);
      low = (low - (ofPackets[packet] as number)) | 0;
      high = (high - (ofPackets[packet + 1] as number)) | 0;
    }
    if (!isFirst) {
      const best = this.high[k] as number;
      if (high > best || (high === best && low >= (this.low[k] as number))) return;
    }
    this.low[k] = low;
    this.high[k] = high;
  }

  private addUpBase(r: number): void {
    this.records.sum(this.record, this.at, r);
    this.baseLow[r] = this.records.low;
    this.baseHigh[r] = this.records.high;
    this.baseOf[r] = this.expansions;
  }

  /** The most numbers in the record of batch entry `k`. */
  roomFor(k: number): number {
    return this.records.roomFor(this.record, this.parentAt[k] as number, this.slot[k] as number);
  }

  /** The identity of batch entry `k` from its record. */
  private identifyBuilt(k: number): void {
    const room = this.roomFor(k);
    if (this.scratch.length < room) this.scratch = new Int32Array(2 * room);
    this.build(k, this.scratch, 0);
    this.identify(this.scratch, 0);
    this.low[k] = this.records.low;
    this.high[k] = this.records.high;
  }

  /** The identity of the record at `at`, into `records`. */
  identify(record: Int32Array, at: number): void {
    for (let i = 0; i < this.processCount; i++) {
      this.signatures[i] = this.signature(record[at + 1 + i] as number, i);
    }
    this.records.identify(record, at, this.orbits.candidates(this.signatures));
  }

  /** Writes the record of batch entry `k`; its length. */
  build(k: number, into: Int32Array, end: number): number {
    const [slot, removed] = [this.slot[k] as number, this.removed[k] as number];
    const at = this.parentAt[k] as number;
    into[end] = this.surroundings[k] as number;
    return this.records.build(this.record, at, slot, removed, into, end);
  }

  /** Adds to `minus` what nobody will react to after this move. */
  private findDropped(slot: number, removed: number): void {
    const { record, at, headSize, moves, minus } = this;
    const { cells } = moves;
    const { receivers } = this.task.behaviour.network;
    const [mover, to] = [cells[slot * WIDTH + MOVER], cells[slot * WIDTH + TO]] as [number, number];
    const known = this.minusCount;
    const from = cells[slot * WIDTH + SENT_FROM] as number;
    const end = from + (cells[slot * WIDTH + SENT_COUNT] as number);
    for (let s = from; s < end; s++) {
      const packet = moves.sent.data[s] as number;
      const receiver = receivers.data[packet] as number;
      if (receiver === -1) continue;
      const process = receiver === mover ? to : (record[at + 1 + receiver] as number);
      if (moves.onPacket(process, packet) !== DROPPED) continue;
      let isKnown = false;
      for (let i = removed === NONE ? 0 : 1; i < known; i++)
        if (minus[i] === packet) isKnown = true;
      if (!isKnown) minus[this.minusCount++] = packet;
    }
    if (record[at + 1 + mover] === to) return;
    const count = record[at + headSize - 1] as number;
    for (let i = 0; i < count; i++) {
      const packet = record[at + headSize + i] as number;
      if (i === removed || receivers.data[packet] !== mover) continue;
      if (moves.onPacket(to, packet) === DROPPED) minus[this.minusCount++] = packet;
    }
  }
}
