/**
 * States that random runs have reached, from which later runs go on, as in a coverage-guided
 * fuzzer. Without them, a rare situation that one run has reached would be thrown away.
 */
import type { WalkState, WalkStep } from "./walker.ts";

export type Step = Omit<WalkStep, "next">;

/** The steps of a run, the last one first. Runs that begin alike share those links. */
export interface Path {
  readonly last: Step;
  readonly before: Path | null;
}

/** A state with the way to it. */
export interface Reached {
  readonly state: WalkState;
  readonly path: Path | null;
  readonly depth: number;
  /** By process: the different packets that it has sent on the way. */
  readonly sent: readonly (readonly number[])[];
}

/**
 * The saved state for one *situation*: a local state of one process, and the messages that this
 * process has sent. The messages matter because a process may have forgotten what it has promised,
 * as after a crash.
 */
export interface Saved {
  /** A hash. If two situations share one, then only one of them is saved. */
  readonly situation: number;
  reached: Reached;
  /** `reached` with only the steps that caused the situation. Null until a run needs it. */
  trimmed: Reached | null;
  /** How often runs have come into this situation. */
  arrivals: number;
  /** Its position among the saved states. */
  readonly at: number;
}

/** Bounds the memory. Beyond so many, a new situation replaces a random one. */
const MOST_SAVED = 50_000;
/** Of so many random situations, a run goes on from the one that runs have seen least often. */
const RIVALS = 64;

export class SavedStates {
  private readonly all: Saved[] = [];
  /**
   * By position: how often runs have come into the situation or gone on from it. `choose` reads
   * many of these numbers, so they lie together.
   */
  private readonly visits = new Int32Array(MOST_SAVED);
  private readonly bySituation = new Map<number, Saved>();

  /** Notes a state in which the process at `actor` has just changed, or sent something new. */
  note(reached: Reached, actor: number, random: () => number): void {
    // The sign keeps the id of a local state apart from that of a packet.
    let situation = mixed(-2 - (reached.state.processes[actor] as number));
    // A sum, so that the order of the messages makes no difference.
    for (const packet of reached.sent[actor] ?? []) situation = (situation + mixed(packet)) | 0;
    const known = this.bySituation.get(situation);
    if (known !== undefined) {
      // So each state that has had this situation is equally likely to be the saved one.
      if (random() * ++known.arrivals < 1) Object.assign(known, { reached, trimmed: null });
      (this.visits[known.at] as number)++;
      return;
    }
    const at = this.all.length < MOST_SAVED ? this.all.length : Math.floor(random() * MOST_SAVED);
    this.bySituation.delete(this.all[at]?.situation ?? -1);
    this.all[at] = { situation, reached, trimmed: null, arrivals: 1, at };
    this.visits[at] = 1;
    this.bySituation.set(situation, this.all[at]);
  }

  /** A state to go on from; undefined if none is saved yet. */
  choose(random: () => number): Saved | undefined {
    const { all, visits } = this;
    if (all.length === 0) return undefined;
    let chosen = Math.floor(random() * all.length);
    for (let drawn = 1; drawn < RIVALS; drawn++) {
      const rival = Math.floor(random() * all.length);
      if ((visits[rival] as number) < (visits[chosen] as number)) chosen = rival;
    }
    (visits[chosen] as number)++;
    return all[chosen];
  }
}

/** Spreads small numbers over 32 bits. */
function mixed(id: number): number {
  const once = Math.imul(id + 1, 0x9e3779b1);
  const twice = Math.imul(once ^ (once >>> 15), 0x85ebca6b);
  return twice ^ (twice >>> 13);
}
