/**
 * How a random run chooses its next step. A scheduler gives each action a speed, and the run takes
 * an action with a probability in proportion to that. No scheduler is best for every protocol.
 */
import { NONE } from "./layout.ts";
import type { Candidate } from "./walker.ts";

export interface Scheduler {
  speedOf(candidate: Candidate): number;
  /** Called after each step. */
  took(candidate: Candidate): void;
}

/**
 * Makes the scheduler of one run of a protocol with so many processes. All schedulers of a search
 * share `speeds`, so only the latest one can be used.
 */
export type SchedulerMaker = (
  random: () => number,
  processCount: number,
  speeds: DrawnSpeeds,
) => Scheduler;

/** Speeds by the label of an action. A `Map` for each of the many short runs would be slower. */
export class DrawnSpeeds {
  /** Two cells for each label: the generation in which its speed was set, and that speed. */
  private cells = new Float64Array(1024);
  private generation = 1;

  clear(): void {
    this.generation++;
  }

  /** 0 if the label has no speed. */
  get(label: number): number {
    const at = cellOf(label);
    const isSet = at < this.cells.length && this.cells[at] === this.generation;
    return isSet ? (this.cells[at + 1] as number) : 0;
  }

  set(label: number, speed: number): void {
    const at = cellOf(label);
    if (at >= this.cells.length) {
      const old = this.cells;
      this.cells = new Float64Array(2 * at);
      this.cells.set(old);
    }
    this.cells[at] = this.generation;
    this.cells[at + 1] = speed;
  }
}

/** Negative labels and the others take turns. */
function cellOf(label: number): number {
  return label < 0 ? -4 * label - 2 : 4 * label;
}

/** The speeds of one run lie between 1 and e^-spread, so that some messages are very late. */
const SPREADS = [3, 6, 12];
/** Slows faults and limited inputs down. They would otherwise all happen at the start. */
const RARITIES = [1, 0.1, 0.1, 0.01];
/** At equal speeds, the actions of the processes themselves are up to 2^7 times slower. */
const MOST_HALVINGS = 7;

/** The chance that the network changes after a step, so that a partition lasts 4 to 25 steps. */
const CHURNS = [0.04, 0.12, 0.25];
/** How often a change makes a new partition. Otherwise it heals the network. */
const PARTITIONED_SHARE = 0.7;
/** A message across a partition is very slow. It still arrives if nothing else can happen. */
const ACROSS = 1e-6;

export function oneOf<T>(values: readonly T[], random: () => number): T {
  return values[Math.floor(random() * values.length)] as T;
}

/** Each action has a random speed, and keeps it until it happens. */
export const randomSpeeds: SchedulerMaker = (random, _processCount, speeds) => {
  const spread = oneOf(SPREADS, random);
  const rarity = oneOf(RARITIES, random);
  speeds.clear();
  return {
    speedOf({ label, isRare }) {
      const known = speeds.get(label);
      if (known !== 0) return known;
      const speed = Math.exp(-spread * random()) * (isRare ? rarity : 1);
      speeds.set(label, speed);
      return speed;
    },
    took: ({ label }) => speeds.set(label, 0),
  };
};

/** All messages are equally fast, so that a round of a protocol tends to finish. */
export const equalSpeeds: SchedulerMaker = (random) => {
  const slow = 2 ** -(random() * MOST_HALVINGS);
  return { speedOf: ({ kind }) => (kind === "deliver" ? 1 : slow), took() {} };
};

/**
 * Now and then splits the processes into two sides. One side can then get far ahead while the other
 * hears nothing, which many bugs of consensus protocols need.
 */
export function withPartitions(make: SchedulerMaker): SchedulerMaker {
  return (random, processCount, speeds) => {
    const inner = make(random, processCount, speeds);
    const churn = oneOf(CHURNS, random);
    const draw = (): readonly boolean[] =>
      random() < PARTITIONED_SHARE
        ? Array.from({ length: processCount }, () => random() < 0.5)
        : [];
    let sides = draw();
    return {
      speedOf(candidate) {
        const { kind, sender, actor } = candidate;
        const isAcross = kind !== "lose" && sender !== NONE && sides[sender] !== sides[actor];
        return inner.speedOf(candidate) * (isAcross ? ACROSS : 1);
      },
      took(candidate) {
        inner.took(candidate);
        if (random() < churn) sides = draw();
      },
    };
  };
}

/** One of the first `count` indexes, with a probability in proportion to its weight. */
export function drawnIndex(
  weights: ArrayLike<number>,
  count: number,
  random: () => number,
): number {
  let sum = 0;
  for (let at = 0; at < count; at++) sum += weights[at] as number;
  let left = random() * sum;
  let drawn = 0;
  for (let at = 0; at < count && left >= 0; at++) {
    if (weights[at] !== 0) drawn = at;
    left -= weights[at] as number;
  }
  return drawn;
}
