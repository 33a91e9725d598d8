/**
 * Finds processes that behave alike, and gives them one class. They look the same to properties.
 * Every event has the same effects on them, and leads to processes of one class again.
 */
import { Tuples } from "../../tables/tuples.ts";
import { CHANGE, MATTERS, NO_CHANGE, QUOTES, TO, WIDTH } from "./layout.ts";
import type { Closure } from "./local-closure.ts";
import type { LocalTransitions } from "./local-transitions.ts";

/** What a move does to others. */
const NO_EFFECT = 0;

/** The classes of processes. */
export class BisimulationClasses {
  /** By process: its class. */
  readonly of = new Map<number, number>();
  count = 0;
  /** By slot: what its move does to others and shows to properties. */
  private readonly effects: number[] = [];
  private readonly effectIds = new Tuples();
  /** What still matters, by what did. */
  private readonly open = new Map<number, number>();
  private readonly behaviour: LocalTransitions;
  private readonly isIdleAsNone: boolean;
  private readonly isFifo: boolean;

  /** `isIdleAsNone`: a message that changes nothing is as good as one that cannot arrive. */
  constructor(
    behaviour: LocalTransitions,
    closure: Closure,
    isIdleAsNone: boolean,
    isFifo: boolean,
  ) {
    this.behaviour = behaviour;
    this.isIdleAsNone = isIdleAsNone;
    this.isFifo = isFifo;
    this.effectIds.intern([NO_CHANGE, 0, -1]);
    const { viewOf, setOf, seesProcesses } = behaviour.judge;
    this.divide(closure, (process, position) => [
      position,
      seesProcesses ? process : (viewOf.data[process] as number),
      this.stillIn(setOf.data[process] as number),
    ]);
    for (let before = 0; before !== this.count; ) {
      before = this.count;
      this.divide(closure, (process, position) => [
        this.of.get(process) as number,
        ...(closure.packets[position] as number[]).flatMap((packet) =>
          this.actOf(process, behaviour.onPacket(process, packet), false),
        ),
        ...this.ownActs(process).flat(),
      ]);
    }
  }

  /** Puts processes with equal signatures into one class. */
  private divide(
    closure: Closure,
    signatureOf: (process: number, position: number) => readonly number[],
  ): void {
    const signatures = new Tuples();
    const next = closure.processes.map((processes, position) =>
      processes.map((process) => signatures.intern(signatureOf(process, position))),
    );
    closure.processes.forEach((processes, position) => {
      processes.forEach((process, i) => {
        this.of.set(process, next[position]?.[i] as number);
      });
    });
    this.count = signatures.size;
  }

  /** What `slot` does: the class it leads to, and its effect. */
  actOf(process: number, slot: number, isOwn: boolean): readonly [to: number, effect: number] {
    if (slot < 0) return [-1, NO_EFFECT];
    const to = this.of.get(this.behaviour.moves.cells[slot * WIDTH + TO] as number) as number;
    const effect = this.effectOf(slot);
    const isIdle = effect === NO_EFFECT && to === this.of.get(process);
    return isIdle && (isOwn || this.isIdleAsNone) ? [-1, NO_EFFECT] : [to, effect];
  }

  /** Whether `process` does not react: what arrives changes nothing, or cannot arrive. */
  isIdle(process: number, slot: number): boolean {
    if (slot < 0) return true;
    const to = this.of.get(this.behaviour.moves.cells[slot * WIDTH + TO] as number);
    return to === this.of.get(process) && this.effectOf(slot) === NO_EFFECT;
  }

  /** What the own moves of `process` do, each once and sorted; what does nothing is left out. */
  ownActs(process: number): readonly (readonly [to: number, effect: number])[] {
    const acts = new Map<string, readonly [number, number]>();
    for (const slot of this.behaviour.own(process)) {
      const act = this.actOf(process, slot, true);
      if (act[0] !== -1) acts.set(act.join(), act);
    }
    return [...acts.values()].sort((a, b) => a[0] - b[0] || a[1] - b[1]);
  }

  private stillIn(set: number): number {
    const known = this.open.get(set) ?? this.behaviour.judge.stillIn(set);
    this.open.set(set, known);
    return known;
  }

  private effectOf(slot: number): number {
    const known = this.effects[slot];
    if (known !== undefined) return known;
    const { cells } = this.behaviour.moves;
    const packets = this.behaviour.moves.sentBy(slot);
    const [change, matters] = [cells[slot * WIDTH + CHANGE], cells[slot * WIDTH + MATTERS]];
    const quotes = this.behaviour.quotes[cells[slot * WIDTH + QUOTES] as number] ?? [];
    const effect = this.effectIds.intern([
      change as number,
      this.stillIn(matters as number),
      ...quotes,
      -1,
      ...(this.isFifo ? packets : packets.toSorted()),
    ]);
    this.effects[slot] = effect;
    return effect;
  }
}
