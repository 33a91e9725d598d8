/**
 * States that random runs have reached, from which later runs go on, as in a coverage-guided
 * fuzzer. Without them, a rare situation that one run has reached would be thrown away.
 */
import { Interned } from "../search/interned.ts";
import type { AuxiliaryStates } from "./auxiliary-state.ts";
import type { WalkState, WalkStep } from "./walker.ts";

/** The steps of a run, the last one first. Runs that begin alike share those links. */
export interface Path {
  readonly last: Omit<WalkStep, "next">;
  readonly before: Path | null;
}

/** A state with the way to it. */
export interface Reached {
  readonly state: WalkState;
  readonly path: Path | null;
  readonly depth: number;
}

/** The saved state for one *situation*: a local state of one process, and the budgets used. */
interface Saved {
  readonly situation: number;
  reached: Reached;
  /** How often runs have come into this situation, and how often they have gone on from it. */
  arrivals: number;
  departures: number;
}

/** Bounds the memory. Beyond so many, a new situation replaces a random one. */
const MOST_SAVED = 20_000;
/** More than the tables of a run ever hold, so that a situation is one number. */
const LOCAL_STATES = 2 ** 22;
/** Of so many random situations, a run goes on from the one that runs have seen least often. */
const RIVALS = 16;

export class SavedStates {
  private readonly all: Saved[] = [];
  private readonly bySituation = new Map<number, Saved>();
  private readonly auxiliary: AuxiliaryStates;
  private readonly budgets = new Interned<unknown>();
  /** By auxiliary state: the id of its used budgets. */
  private readonly budgetIds: (number | undefined)[] = [];

  constructor(auxiliary: AuxiliaryStates) {
    this.auxiliary = auxiliary;
  }

  /** Notes a state in which the process at `actor` has just changed. */
  note(reached: Reached, actor: number, random: () => number): void {
    const { processes, auxiliary } = reached.state;
    this.budgetIds[auxiliary] ??= this.budgets.intern(
      this.auxiliary.components.valueOf(auxiliary).spent,
    );
    const situation = this.budgetIds[auxiliary] * LOCAL_STATES + (processes[actor] as number);
    const known = this.bySituation.get(situation);
    if (known !== undefined) {
      // So each state that has had this situation is equally likely to be the saved one.
      if (random() * ++known.arrivals < 1) known.reached = reached;
      return;
    }
    const at = this.all.length < MOST_SAVED ? this.all.length : Math.floor(random() * MOST_SAVED);
    this.bySituation.delete(this.all[at]?.situation ?? -1);
    this.all[at] = { situation, reached, arrivals: 1, departures: 0 };
    this.bySituation.set(situation, this.all[at]);
  }

  /** A state to go on from; undefined if none is saved yet. */
  choose(random: () => number): Reached | undefined {
    if (this.all.length === 0) return undefined;
    const draw = (): Saved => this.all[Math.floor(random() * this.all.length)] as Saved;
    const rivals = Array.from({ length: RIVALS }, draw);
    const visits = ({ arrivals, departures }: Saved): number => arrivals + departures;
    const chosen = rivals.reduce((best, it) => (visits(it) < visits(best) ? it : best));
    chosen.departures++;
    return chosen.reached;
  }
}
