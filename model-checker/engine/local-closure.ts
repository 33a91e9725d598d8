/**
 * All local behaviour before the search: every process and message that can be if any message that
 * is ever sent may arrive at any time. These are more than there are in any run, and still few.
 */

import { MOVER, TO, WIDTH } from "./layout.ts";
import type { LocalTransitions } from "./local-transitions.ts";
import { SymmetricTransitions } from "./symmetric-transitions.ts";
import type { Task } from "./task.ts";

/** After so many calls of the protocol, or different processes, there is too much to know. */
export interface ClosureLimits {
  readonly calls: number;
  readonly processes: number;
}

/** Processes and messages, by the position of the process that they are or that gets them. */
export interface Closure {
  readonly processes: readonly (readonly number[])[];
  readonly packets: readonly (readonly number[])[];
}

/** Finds a closure in slices. */
export class Closing {
  private readonly processes: number[][];
  private readonly packets: number[][];
  private readonly known = { processes: new Set<number>(), packets: new Set<number>() };
  /** By position: how many packets each process met; its own moves were met with the first. */
  private readonly met: number[][];
  private readonly behaviour: LocalTransitions;
  /** Null where no processes are alike, or lies quote them by name. */
  private readonly sharing: SymmetricTransitions | null;
  private readonly patience: ClosureLimits;
  /** Processes that were made here. With many renamings, they come long before they are met. */
  private made = 0;
  /** Calls of the protocol so far. */
  calls = 0;

  /** Everything that follows from the beginning, unless that is more than `patience` allows. */
  constructor({ behaviour, initial, packets, group }: Task, patience: ClosureLimits) {
    this.behaviour = behaviour;
    const isShared = group.length > 1 && !behaviour.hasLies;
    this.sharing = isShared ? new SymmetricTransitions(behaviour, group) : null;
    this.patience = patience;
    this.processes = initial.map(() => []);
    this.packets = initial.map(() => []);
    this.met = initial.map(() => []);
    initial.forEach((process, position) => {
      this.meet(process, position);
    });
    for (const packet of packets) this.send(behaviour.network.atRank(packet, 0));
  }

  /**
   * Goes on for about `calls` calls. `undefined`: there is more to do. Null: there is too much of
   * it, or the protocol throws outside of a step, as it may for what is in no run.
   */
  advance(calls: number): Closure | null | undefined {
    const { behaviour } = this;
    const [start, before] = [behaviour.calls, this.calls];
    const ofOthers = behaviour.processes.values.length - this.made;
    behaviour.judge.looksAhead = true;
    try {
      for (let isMore = true; isMore; ) {
        isMore = false;
        for (const [position, processes] of this.processes.entries()) {
          for (let p = 0; p < processes.length; p++) {
            if (this.meetAll(position, p)) isMore = true;
            this.calls = before + behaviour.calls - start;
            this.made = behaviour.processes.values.length - ofOthers;
            if (this.isTooMuch) return null;
            if (this.calls > before + calls) return undefined;
          }
        }
      }
    } catch {
      return null;
    } finally {
      behaviour.judge.looksAhead = false;
    }
    return { processes: this.processes, packets: this.packets };
  }

  private get isTooMuch(): boolean {
    const { calls, processes } = this.patience;
    return this.calls > calls || Math.max(this.made, this.known.processes.size) > processes;
  }

  /** Lets one process meet the packets that it did not meet yet; false where there are none. */
  private meetAll(position: number, place: number): boolean {
    const process = this.processes[position]?.[place] as number;
    const packets = this.packets[position] as number[];
    const met = this.met[position] as number[];
    const from = met[place];
    const { behaviour } = this;
    if (from === undefined) {
      for (const slot of behaviour.own(process)) this.follow(slot);
      this.sharing?.own(process);
    }
    const count = packets.length;
    for (let q = from ?? 0; q < count; q++) {
      const packet = packets[q] as number;
      const slot = behaviour.onPacket(process, packet);
      this.sharing?.packet(process, packet, slot);
      this.follow(slot);
    }
    met[place] = count;
    return from !== count;
  }

  private meet(process: number, position: number): void {
    if (this.known.processes.has(process)) return;
    this.known.processes.add(process);
    this.processes[position]?.push(process);
  }

  private follow(slot: number): void {
    if (slot < 0) return;
    const { cells } = this.behaviour.moves;
    this.meet(cells[slot * WIDTH + TO] as number, cells[slot * WIDTH + MOVER] as number);
    for (const packet of this.behaviour.moves.sentBy(slot)) this.send(packet);
  }

  private send(packet: number): void {
    if (this.known.packets.has(packet)) return;
    this.known.packets.add(packet);
    this.packets[this.behaviour.network.receivers.data[packet] as number]?.push(packet);
  }
}
