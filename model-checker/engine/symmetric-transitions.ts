/**
 * Under symmetry, the moves of one local state determine those of its images. So the protocol is
 * called once for each orbit, and the other moves are derived by permutation.
 */

import type { Permutation } from "../protocol/symmetry.ts";
import { ACTOR, CHANGE, NO_MOVE, TO, TRIGGERED, UNKNOWN, WIDTH } from "./layout.ts";
import { LocalOrbits } from "./local-orbits.ts";
import type { LocalTransitions } from "./local-transitions.ts";

/** One in so many derived moves is also computed, and must be equal. */
const STRIDE = 64;

/** Derives moves by permutation. */
export class SymmetricTransitions {
  private readonly transitions: LocalTransitions;
  private readonly group: readonly Permutation[];
  readonly orbits: LocalOrbits;
  private shared = 0;

  /** Null without symmetry, or if Byzantine messages refer to processes by name. */
  static of(
    transitions: LocalTransitions,
    group: readonly Permutation[],
  ): SymmetricTransitions | null {
    const applies = group.length > 1 && !transitions.hasByzantineMessages;
    return applies ? new SymmetricTransitions(transitions, group) : null;
  }

  private constructor(transitions: LocalTransitions, group: readonly Permutation[]) {
    this.transitions = transitions;
    this.group = group;
    this.orbits = new LocalOrbits(transitions, group);
  }

  /** As `LocalTransitions.onPacket`, but the protocol is called on the orbit's representative. */
  onPacket(process: number, packet: number): number {
    const { transitions } = this;
    const known = transitions.moves.onPacket(process, packet);
    if (known !== UNKNOWN) return known;
    const { representative, r, inverse } = this.orbits.of(process);
    if (representative === process) return transitions.onPacket(process, packet);
    const original = transitions.network.components.image(packet, inverse);
    const slot = this.image(transitions.onPacket(representative, original), process, packet, r);
    transitions.moves.setOnPacket(process, packet, slot);
    return slot;
  }

  /** As `LocalTransitions.own`, but the protocol is called on the orbit's representative. */
  own(process: number): readonly number[] {
    const { transitions } = this;
    const { representative, r } = this.orbits.of(process);
    if (representative === process) return transitions.own(process);
    transitions.moves.own[process] ??= transitions
      .own(representative)
      .map((slot) => this.image(slot, process, NO_MOVE, r));
    return transitions.moves.own[process];
  }

  /**
   * Derives the images of `slot`, the delivery of `packet` to `process`.
   * @throws Error if a sampled image differs from what the protocol computes.
   */
  packetImages(process: number, packet: number, slot: number): void {
    const { moves, processes, network } = this.transitions;
    for (let r = 1; r < this.group.length; r++) {
      const [other, arrives] = [processes.image(process, r), network.components.image(packet, r)];
      if (moves.onPacket(other, arrives) !== UNKNOWN) continue;
      if (this.isSample()) this.compare(this.transitions.onPacket(other, arrives), slot, r);
      else moves.setOnPacket(other, arrives, this.image(slot, other, arrives, r));
    }
  }

  /** Derives the local moves of the images of `process`. */
  ownImages(process: number): void {
    const { moves, processes } = this.transitions;
    const slots = this.transitions.own(process);
    for (let r = 1; r < this.group.length; r++) {
      const other = processes.image(process, r);
      moves.own[other] ??= slots.map((slot) => this.image(slot, other, NO_MOVE, r));
    }
  }

  private isSample(): boolean {
    this.shared += 1;
    return this.shared % STRIDE === 0;
  }

  /** Adds the image of `slot` under permutation `r`. */
  private image(slot: number, from: number, arrives: number, r: number): number {
    if (slot < 0) return slot;
    const { transitions } = this;
    const { moves, processes, auxiliary, rename } = transitions;
    const cell = (column: number): number => moves.cells[slot * WIDTH + column] as number;
    const { names, to } = this.group[r] as Permutation;
    const action = transitions.actions[slot] ?? null;
    return transitions.add(action && rename(action, names), {
      actor: to[cell(ACTOR)] as number,
      from,
      to: processes.image(cell(TO), r),
      arrives,
      sent: this.sent(slot, r),
      change: auxiliary.changeUnder(cell(CHANGE), r),
      triggered: cell(TRIGGERED),
      quotes: 0,
    });
  }

  private sent(slot: number, r: number): readonly number[] {
    const { moves, network } = this.transitions;
    return [...moves.sentBy(slot)].map((it) => network.components.image(it, r));
  }

  /** Throws unless `own` is the image of `slot` under permutation `r`. */
  private compare(own: number, slot: number, r: number): void {
    const { moves, processes, auxiliary } = this.transitions;
    const cell = (of: number, column: number): number => moves.cells[of * WIDTH + column] as number;
    const isSame =
      own < 0 || slot < 0
        ? own === slot
        : cell(own, TO) === processes.image(cell(slot, TO), r) &&
          cell(own, TRIGGERED) === cell(slot, TRIGGERED) &&
          cell(own, CHANGE) === auxiliary.changeUnder(cell(slot, CHANGE), r) &&
          this.sent(own, 0).toSorted().join() === this.sent(slot, r).toSorted().join();
    if (!isSame) throw new Error("symmetric processes have different transitions");
  }
}
