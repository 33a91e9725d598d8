/**
 * Where processes are alike, what one of them does says what the others do: only names differ. So
 * the protocol is called once, and the moves of all others follow by renaming.
 */

import { CHANGE, MATTERS, MOVER, NO_MOVE, TO, UNKNOWN, WIDTH } from "./layout.ts";
import type { LocalTransitions, Permutation } from "./local-transitions.ts";

/** Of so many moves that follow by renaming, one is computed as well, and must be the same. */
const STRIDE = 64;

/** Fills in moves by renaming. */
export class SymmetricTransitions {
  private readonly behaviour: LocalTransitions;
  private readonly group: readonly Permutation[];
  private shared = 0;

  constructor(behaviour: LocalTransitions, group: readonly Permutation[]) {
    this.behaviour = behaviour;
    this.group = group;
  }

  /**
   * `slot` is what `process` does with `packet`: the images of these two do its images.
   * @throws Error where they do not.
   */
  packet(process: number, packet: number, slot: number): void {
    const { moves, processes, network } = this.behaviour;
    for (let r = 1; r < this.group.length; r++) {
      const [other, arrives] = [processes.image(process, r), network.components.image(packet, r)];
      if (moves.onPacket(other, arrives) !== UNKNOWN) continue;
      if (this.isSample()) this.compare(this.behaviour.onPacket(other, arrives), slot, r);
      else moves.setOnPacket(other, arrives, this.image(slot, other, arrives, r));
    }
  }

  /** The images of `process` do by themselves what it does, but for the names. */
  own(process: number): void {
    const { moves, processes } = this.behaviour;
    const slots = this.behaviour.own(process);
    for (let r = 1; r < this.group.length; r++) {
      const other = processes.image(process, r);
      moves.own[other] ??= slots.map((slot) => this.image(slot, other, NO_MOVE, r));
    }
  }

  private isSample(): boolean {
    this.shared += 1;
    return this.shared % STRIDE === 0;
  }

  /** A new slot: what `slot` does under exchange `r`. */
  private image(slot: number, from: number, arrives: number, r: number): number {
    if (slot < 0) return slot;
    const { behaviour } = this;
    const { moves, processes, surroundings, rename } = behaviour;
    const cell = (column: number): number => moves.cells[slot * WIDTH + column] as number;
    const { names, to } = this.group[r] as Permutation;
    const action = behaviour.actions[slot] ?? null;
    return behaviour.add(action && rename(action, names), {
      mover: to[cell(MOVER)] as number,
      from,
      to: processes.image(cell(TO), r),
      arrives,
      sent: this.sent(slot, r),
      change: surroundings.changeUnder(cell(CHANGE), r),
      matters: cell(MATTERS),
      quotes: 0,
    });
  }

  private sent(slot: number, r: number): readonly number[] {
    const { moves, network } = this.behaviour;
    return [...moves.sentBy(slot)].map((it) => network.components.image(it, r));
  }

  /** Throws unless `own` does what `slot` does under exchange `r`. */
  private compare(own: number, slot: number, r: number): void {
    const { moves, processes, surroundings } = this.behaviour;
    const cell = (of: number, column: number): number => moves.cells[of * WIDTH + column] as number;
    const isSame =
      own < 0 || slot < 0
        ? own === slot
        : cell(own, TO) === processes.image(cell(slot, TO), r) &&
          cell(own, MATTERS) === cell(slot, MATTERS) &&
          cell(own, CHANGE) === surroundings.changeUnder(cell(slot, CHANGE), r) &&
          this.sent(own, 0).toSorted().join() === this.sent(slot, r).toSorted().join();
    if (!isSame) throw new Error("processes that are alike do not behave alike");
  }
}
