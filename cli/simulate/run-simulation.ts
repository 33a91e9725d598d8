import { availableParallelism } from "node:os";
import type { Counts } from "../../simulator/index.ts";
import { type Conclusion, listing, type Session } from "../common/conclusion.ts";
import { EXIT } from "../common/exit-codes.ts";
import { duration, grouped } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import { paint } from "../common/terminal.ts";
import { type Found, simulateInParallel } from "./parallel-simulation.ts";
import type { Block } from "./simulate-block.ts";

export interface SimulateSettings extends Session {
  readonly minutes: number;
  readonly seed: number;
  readonly bug: string | null;
  readonly verbose: boolean;
}

interface Total {
  runs: number;
  milliseconds: number;
  readonly counts: Record<string, number>;
}

/** Runs blocks for `minutes`. */
export async function runSimulation(settings: SimulateSettings): Promise<Conclusion> {
  const { minutes, seed, bug } = settings;
  const started = performance.now();
  const elapsed = (): number => (performance.now() - started) / 1000;
  const total: Total = { runs: 0, milliseconds: 0, counts: {} };
  const found = await settings.withProgress(({ signal, show }) =>
    simulateInParallel({
      // Two at least, for some blocks are run in two processes.
      workers: Math.max(2, availableParallelism()),
      seed,
      bug,
      signal,
      isOver: () => signal.aborted || elapsed() >= minutes * 60,
      onBlock: (block) => {
        add(total, block);
        show(`${summaryOf(total)}, in ${duration(elapsed())}`);
      },
    }),
  );
  const seconds = elapsed();
  return {
    ...listing({ seed, bug, seconds, ...total, found }, reportOf(settings, total, found, seconds)),
    exitCode: found === null ? EXIT.ok : EXIT.violated,
    isInterrupted: found === null && settings.wasSignalled(),
  };
}

function add(total: Total, { runs, counts, milliseconds }: Block): void {
  total.runs += runs;
  total.milliseconds += milliseconds;
  for (const [name, count] of Object.entries(counts)) {
    total.counts[name] = (total.counts[name] ?? 0) + count;
  }
}

function summaryOf({ runs, milliseconds }: Total): string {
  return `${grouped(runs)} runs, ${duration(milliseconds / 1000)} of virtual time`;
}

function reportOf(
  { seed, bug, quiet, verbose, canColor }: SimulateSettings,
  total: Total,
  found: Found | null,
  seconds: number,
): readonly string[] {
  const ink = paint(canColor);
  const summary = `${summaryOf(total)}, in ${duration(seconds)}; seed ${seed}`;
  if (found === null) {
    const verdict = `${ink("Nothing was found", "green")} in ${summary}.`;
    const subject = bug === null ? "whole servers" : `kernels with the bug ${bug}`;
    const head = `Simulated clusters of ${subject}, under random faults.`;
    return quiet ? [verdict] : [head, "", ...countLines(total.counts, verbose), "", verdict];
  }
  if (found.kind === "difference") {
    const what = `Seed ${found.seed} is not deterministic: its runs differ between two processes`;
    return [ink(what, "red"), `hashes: ${found.hashes.join(" and ")}`];
  }
  const { story: report = "", replay = "" } = found.block.failure ?? {};
  const [first = "", ...rest] = report.split("\n");
  if (quiet) return [ink(first, "red")];
  const again = `npx quorate simulate ${bug === null ? "" : `--bug ${bug} `}--replay ${replay}`;
  return [ink(first, "red"), ...rest, "", `Found after ${summary}.`, "", `See it again: ${again}`];
}

/** The counts that show, without `--verbose`, that the runs did work and met faults. */
const MAIN_COUNTS: readonly string[] = [
  ...["commands", "reads", "elections", "snapshots installed", "changes of members"],
  ...["crashes", "partitions", "messages lost", "writes torn"],
];

function countLines(counts: Counts, verbose: boolean): readonly string[] {
  const sorted = Object.entries(counts).sort(([, a], [, b]) => b - a);
  const shown = sorted.filter(([name]) => verbose || MAIN_COUNTS.includes(name));
  const rows = [["what happened", "times"], ...shown.map(([name, n]) => [name, grouped(n)])];
  const more = verbose ? [] : [`For all ${sorted.length} counts: --verbose`];
  return [...tableLines(rows, { words: 1 }), ...more];
}
