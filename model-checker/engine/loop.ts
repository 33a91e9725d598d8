/**
 * The inner loop of a search, as the rest of the engine sees it. The loop itself is WebAssembly,
 * compiled from `assembly/`. This file gives it the tables, and answers its questions.
 */
import { ExactIdentity } from "../search/exact-identity.ts";
import type { Block } from "../search/spill-store.ts";
import type { Column } from "./facts.ts";
import { HEAD, LAST, SURROUNDINGS, UNKNOWN, WIDTH } from "./layout.ts";
import { type List, LoopMemory } from "./loop-memory.ts";
import { Orbits } from "./symmetry-reduction.ts";
import { type Plan, packetsIn } from "./task.ts";

/** Keys of states: the low lanes of all, then the high lanes. */
export type Keys = Block;

/** One step of a state. */
export interface Step {
  /** The move, or `LOSS`. */
  readonly slot: number;
  /** The packet that leaves the network, or `NONE`. */
  readonly removed: number;
  /** The record of the state that it leads to. */
  readonly next: Int32Array;
}

/** What some states led to, in the order in which one thread finds it. */
export interface Findings {
  /** How many states were expanded, and how many steps they have. */
  readonly expanded: number;
  readonly generated: number;
  /** The most messages of any step so far that found no room in the network, or `NONE`. */
  readonly mostUnsent: number;
  /** How many of the expanded states have such a step. */
  readonly congested: number;
  /** The records of the new states. */
  readonly pieces: readonly Block[];
  /** By new state: how many were expanded before its parent, and which step of that it is. */
  readonly parents: Block;
  readonly ordinals: Block;
  /** Items that the judge has to see. */
  readonly evidence: readonly number[];
}

/** Successors whose keys are being looked up. */
interface Batch extends Omit<Findings, "pieces" | "parents" | "ordinals"> {
  readonly list: List;
}

/** In place of Infinity: sums with it still fit 32 bits. */
const BOUNDLESS = 2 ** 30;

/** Finds the successors of states. */
export class Loop {
  private readonly plan: Plan;
  private readonly memory: LoopMemory;
  private readonly columns: readonly (readonly [List, Column])[];
  private readonly cells: List;
  private readonly owners: readonly { lows: List; highs: List; answers: List }[];
  /** The oldest comes first. */
  private readonly batches: Batch[] = [];
  private readonly spare: List[] = [];

  /** Each key belongs to one of `threads` owners. */
  constructor(plan: Plan, threads = 1) {
    this.plan = plan;
    const orbits = new Orbits(plan.initial.length, plan.group);
    const memory = new LoopMemory({ ...settingsOf(plan), ...this.answers(orbits), threads });
    this.memory = memory;
    const columns = Object.entries({ ...columnsOf(plan), pairs: orbits.pairs });
    this.columns = columns.map(([name, column]) => [memory.list(name), column]);
    this.cells = memory.list("cells");
    this.owners = Array.from({ length: threads }, (_, thread) => {
      const [lows = 0, highs = 0, answers = 0] = memory.read(memory.exports.ownerAt(thread), 3);
      return { lows, highs, answers };
    });
  }

  /**
   * Begins a batch: the keys of the successors of these states, by owner. It skips a step whose
   * state is found in another order.
   */
  expand(pieces: readonly Int32Array[]): readonly Keys[] {
    this.give(pieces);
    return this.expandInto(this.spare.pop() ?? this.memory.exports.newList());
  }

  /** The last batch once more, now that what was `UNKNOWN` is known. */
  expandAgain(): readonly Keys[] {
    this.memory.exports.forget();
    return this.expandInto((this.batches.pop() as Batch).list);
  }

  private expandInto(list: List): readonly Keys[] {
    const { memory } = this;
    memory.exports.expand(list);
    const [expanded = 0, generated = 0, mostUnsent = 0, congested = 0] = this.take("counts");
    const evidence = [...this.take("evidence")];
    this.batches.push({ list, expanded, generated, mostUnsent, congested, evidence });
    return this.owners.map(({ lows, highs }) => {
      const keys = new Int32Array(2 * memory.lengthOf(lows));
      keys.set(memory.take(lows));
      keys.set(memory.take(highs), keys.length / 2);
      return keys;
    });
  }

  /** Ends the oldest batch. `isNew` says of each of its keys whether it is new, by owner. */
  keep(isNew: readonly Uint8Array[]): Findings {
    const { list, evidence, ...counts } = this.batches.shift() as Batch;
    for (const [i, { answers }] of this.owners.entries())
      this.memory.fill(answers, [isNew[i] ?? []]);
    this.memory.exports.keep(list);
    this.spare.push(list);
    return {
      ...counts,
      pieces: this.takePieces(),
      parents: this.take("parents").slice(),
      ordinals: this.take("ordinals").slice(),
      evidence: [...evidence, ...this.take("evidence")],
    };
  }

  /** Every step of a state, by its ordinal. None is skipped. */
  stepsOf(record: Int32Array): readonly Step[] {
    this.give([record]);
    this.memory.exports.listSteps();
    const removals = this.take("removals");
    return this.takePieces().map((next, i) => {
      return { slot: next[LAST] as number, removed: removals[i] as number, next };
    });
  }

  /** The key of a state, in 64 bits with a sign. */
  keyOf(record: Int32Array): bigint {
    this.give([record]);
    return this.memory.exports.identify();
  }

  /** The thread that owns the key with this low lane. */
  ownerOf(low: number): number {
    return this.memory.exports.ownerOf(low);
  }

  private give(pieces: readonly Int32Array[]): void {
    this.catchUp();
    this.memory.fill(this.memory.list("input"), pieces);
  }

  private take(name: string): Block {
    return this.memory.take(this.memory.list(name));
  }

  private takePieces(): readonly Block[] {
    const [output, ends] = [this.take("output"), this.take("ends")];
    return [...ends].map((end, i) => output.slice(ends[i - 1] ?? 0, end));
  }

  /** Copies what is new in the tables. */
  private catchUp(): void {
    const { cells, length } = this.plan.moves;
    this.memory.catchUp(this.cells, { data: cells, length: length * WIDTH });
    for (const [list, column] of this.columns) this.memory.catchUp(list, column);
  }

  /** The functions of `assembly/host.ts`. */
  private answers(orbits: Orbits): Record<string, (a: number, b: number, c: number) => unknown> {
    const { behaviour, moves, group, initial } = this.plan;
    const { surroundings, network } = behaviour;
    const told = (answer: number): number => {
      this.catchUp();
      return answer;
    };
    const listed = (numbers: readonly number[]): number => {
      const lists = this.memory.list("lists");
      const place = this.memory.lengthOf(lists);
      this.memory.append(lists, [numbers.length, ...numbers]);
      return told(place);
    };
    let exact: ExactIdentity | undefined;
    return {
      onPacket: (process, packet) => {
        const known = moves.onPacket(process, packet);
        return told(known === UNKNOWN ? behaviour.onPacket(process, packet) : known);
      },
      own: (process) => listed(moves.own[process] ?? behaviour.own(process)),
      after: (before, change) => told(surroundings.after(before, change)),
      atRank: (packet, rank) => told(network.atRank(packet, rank)),
      quotes: (id) => listed(behaviour.quotes[id] as readonly number[]),
      exchanges: (ranking) => listed(orbits.exchanges(ranking)),
      signature: (process) => orbits.signatureOf(moves.processes, process),
      identity: (start, length, ranking) => {
        const record = this.memory.read(start, length);
        const packets = packetsIn(this.plan, record);
        const cluster = record.subarray(SURROUNDINGS, HEAD + initial.length);
        const parts = [...cluster, packets.length, ...packets];
        exact ??= new ExactIdentity(
          group,
          moves.processes,
          surroundings.components,
          network.components,
        );
        const [low, high] = exact.identify(parts, initial.length, orbits.exchanges(ranking));
        // The key 0 marks a free place.
        return (BigInt(high) << 32n) | BigInt(low + 1);
      },
    };
  }
}

/** The constants of `assembly/host.ts`. */
function settingsOf({ rules, moves, initial, group, exact, isReduced }: Plan) {
  const capacity = Math.min(rules.capacity, BOUNDLESS);
  // A loss waits until room may be short. On FIFO links it cannot: it lets the next message arrive.
  const waitsUntil = isReduced && !rules.isFifo ? capacity - moves.mostSent : 0;
  return {
    processCount: initial.length,
    renamings: group.length,
    capacity,
    losesAbove: rules.mayLose ? waitsUntil : BOUNDLESS,
    isFifo: Number(rules.isFifo),
    isSet: Number(rules.isSet),
    isKept: Number(rules.isKept),
    mayRepeat: Number(rules.mayRepeat),
    isDropping: Number(moves.isDropping),
    isExact: Number(exact),
  };
}

/** What the lists of `assembly/columns.ts` are copies of. */
function columnsOf({ behaviour, moves }: Plan): Record<string, Column> {
  const { network, surroundings, looks } = behaviour;
  return {
    sent: moves.sent,
    processKeys: moves.processes.keys,
    packetKeys: network.components.keys,
    surroundingsKeys: surroundings.components.keys,
    receivers: network.receivers,
    links: network.links,
    ranks: network.ranks,
    signatures: network.signatures,
    looks,
    historyOf: surroundings.historyOf,
  };
}
