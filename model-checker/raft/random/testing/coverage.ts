/** What random runs have reached. A passing test that reached little has shown little. */

import { counted, wrapped } from "../../../../lib/text/format.ts";
import { type Named, sometimes } from "../../../../spec/index.ts";
import type { Simulation } from "../adversary/simulate.ts";

/** The runs so far, without the attempts of shrinking. */
export interface Coverage {
  readonly runs: number;
  readonly steps: number;
  /** The situations (`sometimes` of `quorate/spec`, and your goals) that were reached, sorted. */
  readonly reached: readonly string[];
  /** Those that no run reached: nothing is known about the kernel there. */
  readonly unreached: readonly string[];
  /** All this as text. */
  readonly summary: string;
}

export class CoverageCounter {
  /** Runs add to this set. */
  readonly reached = new Set<string>();
  readonly #situations: readonly Named[];
  #runs = 0;
  #steps = 0;

  constructor(goals: readonly Named[] = []) {
    this.#situations = [...sometimes, ...goals];
  }

  count({ actions }: Simulation): void {
    this.#runs += 1;
    this.#steps += actions.length;
  }

  get coverage(): Coverage {
    return coverageOf({ runs: this.#runs, steps: this.#steps }, this.#situations, this.reached);
  }
}

/** The coverage of `situations`, of which those in `seen` were reached. */
export function coverageOf(
  { runs, steps }: Pick<Coverage, "runs" | "steps">,
  situations: readonly Named[],
  seen: ReadonlySet<string>,
): Coverage {
  const names = [...new Set(situations.map(({ name }) => name))].sort();
  const reached = names.filter((name) => seen.has(name));
  const unreached = names.filter((name) => !seen.has(name));
  const list = (title: string, all: readonly string[]): readonly string[] =>
    all.length === 0 ? [] : wrapped(`${title}: ${all.join(", ")}`, 0, 100, 2);
  const summary = [
    `${counted(runs, "run")} reached ${reached.length} of ${names.length} situations.`,
    ...list("Reached", reached),
    ...list("Not reached", unreached),
  ].join("\n");
  return { runs, steps, reached, unreached, summary };
}
