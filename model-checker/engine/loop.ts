/**
 * The TypeScript side of the inner loop, which is WebAssembly compiled from `assembly/`. It copies
 * the tables in, and provides the host functions.
 */
import { ExactIdentity } from "../search/exact-identity.ts";
import type { Block } from "../search/spill-store.ts";
import { AUXILIARY, HEAD, LAST, NO_MOVE, UNKNOWN, WIDTH } from "./layout.ts";
import { type List, LoopMemory } from "./loop-memory.ts";
import type { Column } from "./loop-tables.ts";
import { PiecePool } from "./piece-pool.ts";
import { Orbits } from "./symmetry-reduction.ts";
import { type Plan, packetsIn } from "./task.ts";

/** Keys of states: all low 32-bit halves, then all high halves. */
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

/** The result of expanding a batch, in the order of a sequential search. */
export interface Findings {
  /** How many states were expanded, and how many steps they have. */
  readonly expanded: number;
  readonly generated: number;
  /** The most messages that a step was disabled for, because the network was full; or `NONE`. */
  readonly mostUnsent: number;
  /** How many of the expanded states have such a step. */
  readonly congested: number;
  /** The records of the new states. */
  readonly pieces: readonly Block[];
  /** By new state: how many were expanded before its parent, and which step of that it is. */
  readonly parents: Block;
  readonly ordinals: Block;
  /** The states and steps on which properties must be evaluated. */
  readonly evaluationQueue: readonly number[];
}

/** Successors whose keys are being looked up. */
interface Batch extends Omit<Findings, "pieces" | "parents" | "ordinals"> {
  /** Of the batch in the loop's memory. */
  readonly address: number;
}

/** In place of Infinity: sums with it still fit 32 bits. */
const UNBOUNDED = 2 ** 30;

/** Finds the successors of states. */
export class Loop {
  private readonly plan: Plan;
  private readonly memory: LoopMemory;
  private readonly columns: readonly (readonly [List, Column])[];
  private readonly cells: List;
  private readonly owners: readonly { keys: List; answers: List }[];
  /** The oldest comes first. */
  private readonly batches: Batch[] = [];
  private readonly pool = new PiecePool();
  private readonly spare: number[] = [];

  /** Each key belongs to one of `threads` owners. */
  constructor(plan: Plan, threads = 1) {
    this.plan = plan;
    const orbits = new Orbits(plan.initial.length, plan.group);
    const memory = new LoopMemory({ ...settingsOf(plan), ...this.hostFunctions(orbits), threads });
    this.memory = memory;
    const columns = Object.entries({ ...columnsOf(plan), pairs: orbits.pairs });
    this.columns = columns.map(([name, column]) => [memory.list(name), column]);
    this.cells = memory.list("cells");
    this.owners = Array.from({ length: threads }, (_, thread) => {
      const [keys = 0, answers = 0] = memory.read(memory.exports.ownerAt(thread), 2);
      return { keys, answers };
    });
  }

  /**
   * Begins a batch: the keys of the successors of these states, by owner. Applies the partial-order
   * reduction. The keys are valid until the loop runs again, and the pieces are overwritten later.
   */
  expand(pieces: readonly Block[]): readonly Keys[] {
    this.give(pieces);
    for (const piece of pieces) this.pool.release(piece);
    return this.expandInto(this.spare.pop() ?? this.memory.exports.newBatch());
  }

  /** Expands the last batch again, after its `UNKNOWN` entries were supplied. */
  expandAgain(): readonly Keys[] {
    this.memory.exports.forget();
    return this.expandInto((this.batches.pop() as Batch).address);
  }

  private expandInto(address: number): readonly Keys[] {
    const { memory } = this;
    memory.exports.expand(address);
    const [expanded = 0, generated = 0, mostUnsent = 0, congested = 0] = this.take("counts");
    const evaluationQueue = [...this.take("evaluationQueue")];
    this.batches.push({ address, expanded, generated, mostUnsent, congested, evaluationQueue });
    return this.owners.map(({ keys }) => memory.take(keys));
  }

  /**
   * Ends the oldest batch. `isNew` says of each of its keys whether it is new, by owner. The
   * parents and ordinals are valid until the loop runs again.
   */
  keep(isNew: readonly Uint8Array[]): Findings {
    const { address, evaluationQueue, ...counts } = this.batches.shift() as Batch;
    for (const [i, { answers }] of this.owners.entries())
      this.memory.fill(answers, [isNew[i] ?? []]);
    this.memory.exports.keep(address);
    this.spare.push(address);
    return {
      ...counts,
      pieces: this.takePieces().map((piece) => this.pool.copyOf(piece)),
      parents: this.take("parents"),
      ordinals: this.take("ordinals"),
      evaluationQueue: [...evaluationQueue, ...this.take("evaluationQueue")],
    };
  }

  /** Every step of a state, by its ordinal. No partial-order reduction. */
  stepsOf(record: Int32Array): readonly Step[] {
    this.give([record]);
    this.memory.exports.listSteps();
    const removals = this.take("removals");
    return this.takePieces().map((next, i) => {
      return { slot: next[LAST] as number, removed: removals[i] as number, next: next.slice() };
    });
  }

  /** The key of a state, a signed 64-bit integer. */
  keyOf(record: Int32Array): bigint {
    this.give([record]);
    return this.memory.exports.identify();
  }

  /** The thread that owns the key with these low 32 bits. */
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
    return [...ends].map((end, i) => output.subarray(ends[i - 1] ?? 0, end));
  }

  /** Copies what is new in the tables. */
  private catchUp(): void {
    const { cells, length } = this.plan.moves;
    this.memory.catchUp(this.cells, { data: cells, length: length * WIDTH });
    for (const [list, column] of this.columns) this.memory.catchUp(list, column);
  }

  /** The functions of `assembly/host.ts`. */
  private hostFunctions(
    orbits: Orbits,
  ): Record<string, (a: number, b: number, c: number) => unknown> {
    const { transitions, moves, group, initial, rules } = this.plan;
    const { auxiliary, network } = transitions;
    const { onDemand = transitions } = this.plan;
    const synced = (answer: number): number => {
      this.catchUp();
      return answer;
    };
    const listed = (numbers: readonly number[]): number => {
      const lists = this.memory.list("lists");
      const place = this.memory.lengthOf(lists);
      this.memory.append(lists, [numbers.length, ...numbers]);
      return synced(place);
    };
    let exact: ExactIdentity | undefined;
    return {
      onPacket: (process, packet) => {
        const known = moves.onPacket(process, packet);
        const slot = known === UNKNOWN ? onDemand.onPacket(process, packet) : known;
        return synced(rules.keepsIdle && moves.isIdle(process, slot) ? NO_MOVE : slot);
      },
      own: (process) => listed(moves.own[process] ?? onDemand.own(process)),
      after: (before, change) => synced(auxiliary.after(before, change)),
      atRank: (packet, rank) => synced(network.atRank(packet, rank)),
      quotes: (id) => listed(transitions.quotes[id] as readonly number[]),
      permutations: (ranking) => listed(orbits.permutations(ranking)),
      signature: (process) => orbits.signatureOf(moves.processes, process),
      identity: (start, length, ranking) => {
        const record = this.memory.read(start, length);
        const packets = packetsIn(this.plan, record);
        const cluster = record.subarray(AUXILIARY, HEAD + initial.length);
        const parts = [...cluster, packets.length, ...packets];
        exact ??= new ExactIdentity(
          group,
          moves.processes,
          auxiliary.components,
          network.components,
        );
        const [low, high] = exact.identify(parts, initial.length, orbits.permutations(ranking));
        // The key 0 marks a free slot of the visited set.
        return (BigInt(high) << 32n) | BigInt(low + 1);
      },
    };
  }
}

/** The constants of `assembly/host.ts`. */
function settingsOf({ transitions, rules, moves, initial, group, exact, isReduced }: Plan) {
  const capacity = Math.min(rules.capacity, UNBOUNDED);
  // A loss waits until room may be short. On FIFO links it cannot: it lets the next message arrive.
  const waitsUntil = isReduced && !rules.isFifo ? capacity - moves.mostSent : 0;
  return {
    processCount: initial.length,
    groupSize: group.length,
    capacity,
    losesAbove: rules.mayLose && !rules.keepsIdle ? waitsUntil : UNBOUNDED,
    isFifo: Number(rules.isFifo),
    isSet: Number(rules.isSet),
    isDuplicating: Number(rules.isDuplicating),
    mayRepeat: Number(rules.mayRepeat),
    isDropping: Number(moves.isDropping),
    isExact: Number(exact),
    isPairwise: Number(transitions.isPairwise),
  };
}

/** The originals of the lists in `assembly/columns.ts`. */
function columnsOf({ transitions, moves }: Plan): Record<string, Column> {
  const { network, auxiliary, projections } = transitions;
  return {
    sent: moves.sent,
    processKeys: moves.processes.keys,
    packetKeys: network.components.keys,
    auxiliaryKeys: auxiliary.components.keys,
    receivers: network.receivers,
    links: network.links,
    ranks: network.ranks,
    signatures: network.signatures,
    projections,
    historyOf: auxiliary.historyOf,
  };
}
