/**
 * Bisimulation of local states, by partition refinement. Two states are bisimilar if properties see
 * them as equal, and every event has the same visible effect on both and leads to bisimilar states.
 */
import { Tuples } from "../../lib/tables/tuples.ts";
import { CHANGE, NO_CHANGE, QUOTES, TO, TRIGGERED, WIDTH } from "./layout.ts";
import type { Closure } from "./local-closure.ts";
import type { LocalTransitions } from "./local-transitions.ts";

/** The id of the empty effect. */
const NO_EFFECT = 0;

/** The coarsest such partition. */
export class BisimulationClasses {
  /** By process: its class. */
  readonly of = new Map<number, number>();
  count = 0;
  /** By slot: the id of its visible effect (sends, auxiliary change, triggered properties). */
  private readonly effects: number[] = [];
  private readonly effectIds = new Tuples();
  /** By set of properties: the subset that is still undecided. */
  private readonly open = new Map<number, number>();
  private readonly transitions: LocalTransitions;
  private readonly isIdleAsNone: boolean;
  private readonly isFifo: boolean;

  /** `isIdleAsNone`: a delivery that changes nothing is equivalent to a disabled one. */
  constructor(
    transitions: LocalTransitions,
    closure: Closure,
    isIdleAsNone: boolean,
    isFifo: boolean,
  ) {
    this.transitions = transitions;
    this.isIdleAsNone = isIdleAsNone;
    this.isFifo = isFifo;
    this.effectIds.intern([NO_CHANGE, 0, -1]);
    const { viewOf, setOf, seesProcesses } = transitions.evaluator;
    this.refine(closure, (process, position) => [
      position,
      seesProcesses ? process : (viewOf.data[process] as number),
      this.undecidedIn(setOf.data[process] as number),
    ]);
    for (let before = 0; before !== this.count;) {
      before = this.count;
      this.refine(closure, (process, position) => [
        this.of.get(process) as number,
        ...(closure.packets[position] as number[]).flatMap((packet) =>
          this.abstractMoveOf(process, transitions.onPacket(process, packet), false),
        ),
        ...this.ownAbstractMoves(process).flat(),
      ]);
    }
  }

  /** Puts processes with equal signatures into one class. */
  private refine(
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

  /** The target class and the effect of `slot`. */
  abstractMoveOf(
    process: number,
    slot: number,
    isOwn: boolean,
  ): readonly [to: number, effect: number] {
    if (slot < 0) return [-1, NO_EFFECT];
    const to = this.of.get(this.transitions.moves.cells[slot * WIDTH + TO] as number) as number;
    const effect = this.effectOf(slot);
    const isIdle = effect === NO_EFFECT && to === this.of.get(process);
    return isIdle && (isOwn || this.isIdleAsNone) ? [-1, NO_EFFECT] : [to, effect];
  }

  /** Whether the delivery is disabled at `process`, or is a stuttering step. */
  isIdle(process: number, slot: number): boolean {
    if (slot < 0) return true;
    const to = this.of.get(this.transitions.moves.cells[slot * WIDTH + TO] as number);
    return to === this.of.get(process) && this.effectOf(slot) === NO_EFFECT;
  }

  /** The local moves of `process`: distinct, sorted, and without stuttering steps. */
  ownAbstractMoves(process: number): readonly (readonly [to: number, effect: number])[] {
    const abstractMoves = new Map<string, readonly [number, number]>();
    for (const slot of this.transitions.own(process)) {
      const move = this.abstractMoveOf(process, slot, true);
      if (move[0] !== -1) abstractMoves.set(move.join(), move);
    }
    return [...abstractMoves.values()].sort((a, b) => a[0] - b[0] || a[1] - b[1]);
  }

  private undecidedIn(set: number): number {
    const known = this.open.get(set) ?? this.transitions.evaluator.undecidedIn(set);
    this.open.set(set, known);
    return known;
  }

  private effectOf(slot: number): number {
    const known = this.effects[slot];
    if (known !== undefined) return known;
    const { cells } = this.transitions.moves;
    const packets = this.transitions.moves.sentBy(slot);
    const [change, triggered] = [cells[slot * WIDTH + CHANGE], cells[slot * WIDTH + TRIGGERED]];
    const quotes = this.transitions.quotes[cells[slot * WIDTH + QUOTES] as number] ?? [];
    const effect = this.effectIds.intern([
      change as number,
      this.undecidedIn(triggered as number),
      ...quotes,
      -1,
      ...(this.isFifo ? packets : packets.toSorted()),
    ]);
    this.effects[slot] = effect;
    return effect;
  }
}
