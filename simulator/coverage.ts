/** What the runs of a property have reached. A pass says nothing about the rest. */
import type { Counts } from "./fault-injector.ts";
import type { FaultKind, Plan } from "./plan.ts";
import type { Run } from "./result.ts";

/** The runs so far, without the attempts of shrinking. */
export interface Coverage {
  readonly runs: number;
  /** The virtual time of all runs. */
  readonly milliseconds: number;
  /** How often each fault, situation and kind of operation has occurred. */
  readonly counts: Readonly<Counts>;
  /** The names in `counts`, sorted. */
  readonly reached: readonly string[];
  /** The faults and situations that no run has had. */
  readonly unreached: readonly string[];
  /** All this as text. */
  readonly summary: string;
}

export interface Covered {
  /** What the runs of this property have reached so far. */
  readonly coverage: () => Coverage;
}

/** The names under which the runs of a state machine count their faults. */
const COUNTERS: Readonly<Record<FaultKind, string>> = {
  crash: "crashes",
  "lost-write": "writes lost",
  "torn-write": "writes torn",
  "slow-disk": "slow writes",
  partition: "partitions",
  "message-loss": "messages lost",
  "message-delay": "messages delayed",
  "message-repeat": "messages repeated",
  "clock-drift": "clocks drifting",
  "member-change": "changes of members",
  "leader-change": "leadership transfers",
  "settings-change": "settings changed",
  suspend: "suspends",
  divergence: "states that differ",
};

/** What the runs of a state machine should reach, beside their faults. */
export const CLUSTER_SITUATIONS = [
  "commands",
  "reads",
  "snapshots installed",
  "requests sent again",
];

/** `run`, which counts its faults by the names that the option `faults` takes. */
export function withFaultNames(run: Run, { incidents = [] }: Plan): Run {
  const kinds = new Map(Object.entries(COUNTERS).map(([kind, name]) => [name, kind]));
  const named = Object.entries(run.counts).map(([name, count]) => [kinds.get(name) ?? name, count]);
  const counts: Counts = Object.fromEntries(named);
  for (const [kind, planned] of Map.groupBy(incidents, (it) => it.kind)) {
    const count = planned.length - (counts[`skipped: ${kind}`] ?? 0);
    // A failed run may have ended before them.
    if (count > 0 && run.finding === null) counts[kind] = count;
  }
  return { ...run, counts };
}

export class CoverageCounter {
  readonly #counts: Counts = {};
  #runs = 0;
  #milliseconds = 0;

  get runs(): number {
    return this.#runs;
  }

  count({ counts, milliseconds }: Run): void {
    this.#runs++;
    this.#milliseconds += milliseconds;
    for (const [name, count] of Object.entries(counts)) {
      this.#counts[name] = (this.#counts[name] ?? 0) + count;
    }
  }

  /** `wanted` are the faults and situations that the runs should reach. */
  coverageOf(wanted: readonly string[]): Coverage {
    const [runs, milliseconds, counts] = [this.#runs, this.#milliseconds, { ...this.#counts }];
    const reached = Object.keys(counts).sort();
    const unreached = wanted.filter((it) => !reached.includes(it)).sort();
    const seconds = Math.round(milliseconds / 1000);
    const summary = [
      `${runs} ${runs === 1 ? "run" : "runs"}, with ${seconds} s of virtual time.`,
      ...reached.map((name) => `${String(counts[name]).padStart(8)}  ${name}`),
      ...(unreached.length === 0 ? [] : [`Not reached: ${unreached.join(", ")}`]),
    ].join("\n");
    return { runs, milliseconds, counts, reached, unreached, summary };
  }
}
