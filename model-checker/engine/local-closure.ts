/**
 * Precomputes the local transitions: every local state and message that can exist if any message
 * that is ever sent may arrive at any time. This over-approximates all runs, and is still small.
 */

import { ACTOR, TO, WIDTH } from "./layout.ts";
import type { LocalTransitions } from "./local-transitions.ts";
import { SymmetricTransitions } from "./symmetric-transitions.ts";
import type { Task } from "./task.ts";

/** The precomputation gives up beyond so many protocol calls, or local states. */
export interface ClosureLimits {
  readonly calls: number;
  readonly processes: number;
}

/** Local states by the position of their process, and packets by that of their receiver. */
export interface Closure {
  readonly processes: readonly (readonly number[])[];
  readonly packets: readonly (readonly number[])[];
}

/** Computes a closure incrementally. */
export class ClosureBuilder {
  private readonly processes: number[][];
  private readonly packets: number[][];
  /** Each with its depth: the length of the chain of causes by which it was found. */
  private readonly known = {
    processes: new Map<number, number>(),
    packets: new Map<number, number>(),
  };
  private deepest = 0;
  /** By position and local state: how many packets it got. Local moves precede the first. */
  private readonly delivered: number[][];
  private readonly transitions: LocalTransitions;
  private readonly symmetric: SymmetricTransitions | null;
  private readonly limits: ClosureLimits;
  /** Local states interned here. Under a large group, images exist long before they are reached. */
  private made = 0;
  /** Calls of the protocol so far. */
  calls = 0;

  constructor({ transitions, initial, packets, group }: Task, limits: ClosureLimits) {
    this.transitions = transitions;
    this.symmetric = SymmetricTransitions.of(transitions, group);
    this.limits = limits;
    this.processes = initial.map(() => []);
    this.packets = initial.map(() => []);
    this.delivered = initial.map(() => []);
    initial.forEach((process, position) => {
      this.addProcess(process, position, 0);
    });
    for (const packet of packets) this.send(transitions.network.atRank(packet, 0), 0);
  }

  /**
   * Runs for about `calls` calls. `undefined`: not finished. Null: a limit is exceeded, or the
   * protocol throws outside of a step, as it may for an unreachable state. A local state beyond
   * `maxDepth` is taken for a counter that only budgets keep finite.
   */
  advance(calls: number, maxDepth = Number.POSITIVE_INFINITY): Closure | null | undefined {
    const { transitions } = this;
    const [start, before] = [transitions.calls, this.calls];
    const ofOthers = transitions.processes.values.length - this.made;
    transitions.evaluator.isSpeculative = true;
    try {
      for (let isMore = true; isMore;) {
        isMore = false;
        for (const [position, processes] of this.processes.entries()) {
          for (let p = 0; p < processes.length; p++) {
            if (this.deliverAll(position, p)) isMore = true;
            this.calls = before + transitions.calls - start;
            this.made = transitions.processes.values.length - ofOthers;
            if (this.exceedsLimits || this.deepest > maxDepth) return null;
            if (this.calls > before + calls) return undefined;
          }
        }
      }
    } catch {
      return null;
    } finally {
      transitions.evaluator.isSpeculative = false;
    }
    return { processes: this.processes, packets: this.packets };
  }

  private get exceedsLimits(): boolean {
    const { calls, processes } = this.limits;
    return this.calls > calls || Math.max(this.made, this.known.processes.size) > processes;
  }

  /** Delivers to one local state the packets that it has not had yet; false if there are none. */
  private deliverAll(position: number, place: number): boolean {
    const process = this.processes[position]?.[place] as number;
    const packets = this.packets[position] as number[];
    const delivered = this.delivered[position] as number[];
    const from = delivered[place];
    const { transitions } = this;
    const depth = this.known.processes.get(process) as number;
    if (from === undefined) {
      for (const slot of transitions.own(process)) this.follow(slot, depth + 1);
      this.symmetric?.ownImages(process);
    }
    const count = packets.length;
    for (let q = from ?? 0; q < count; q++) {
      const packet = packets[q] as number;
      const slot = transitions.onPacket(process, packet);
      this.symmetric?.packetImages(process, packet, slot);
      this.follow(slot, Math.max(depth, this.known.packets.get(packet) as number) + 1);
    }
    delivered[place] = count;
    return from !== count;
  }

  private addProcess(process: number, position: number, depth: number): void {
    if (this.known.processes.has(process)) return;
    this.known.processes.set(process, depth);
    this.deepest = Math.max(this.deepest, depth);
    this.processes[position]?.push(process);
  }

  private follow(slot: number, depth: number): void {
    if (slot < 0) return;
    const { cells } = this.transitions.moves;
    this.addProcess(
      cells[slot * WIDTH + TO] as number,
      cells[slot * WIDTH + ACTOR] as number,
      depth,
    );
    for (const packet of this.transitions.moves.sentBy(slot)) this.send(packet, depth);
  }

  private send(packet: number, depth: number): void {
    if (this.known.packets.has(packet)) return;
    this.known.packets.set(packet, depth);
    this.packets[this.transitions.network.receivers.data[packet] as number]?.push(packet);
  }
}
