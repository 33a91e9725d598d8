/** The outcome of `quorate prove --confirm`, as data and in words. */
import { counted } from "../../lib/text/format.ts";
import type { Conclusion } from "../common/conclusion.ts";
import { EXIT } from "../common/exit-codes.ts";
import { paintVerdict } from "../common/judge.ts";
import { duration, grouped } from "../common/progress.ts";
import { type Confirmation, inWords, type NamedCondition } from "./confirm.ts";

/** The conditions have quantifiers, so no solver can be asked to decide them all. */
export const LEAST_PERCENT = 99;

const EXIT_CODES = { confirmed: EXIT.ok, refuted: EXIT.violated, unknown: EXIT.limit } as const;

type Judgement = readonly [verdict: keyof typeof EXIT_CODES, summary: string];

function judge(result: Confirmation, isWhole: boolean): Judgement {
  const { conditions, confirmed, undecided, satisfiable } = result;
  const [first] = satisfiable;
  if (first !== undefined) return ["refuted", `Refuted: the solver says sat of ${inWords(first)}.`];
  if (confirmed === 0) return ["unknown", "Unknown: no condition is confirmed."];
  const percent = Math.floor((10_000 * confirmed) / conditions) / 100;
  const share = `${grouped(confirmed)} of ${grouped(conditions)} conditions (${percent} %)`;
  if (confirmed + undecided.length < conditions)
    return ["unknown", `Unknown: stopped after confirming ${share}.`];
  if (percent < LEAST_PERCENT)
    return ["unknown", `Unknown: only ${share} are confirmed, and ${LEAST_PERCENT} % must be.`];
  const claim = isWhole ? `Confirmed: ${share}` : `Confirmed in part: ${share} of these cases`;
  const rest = ` Only Z3 has proved ${counted(undecided.length, "condition")}.`;
  return ["confirmed", `${claim}.${undecided.length > 0 ? rest : ""}`];
}

function listed(heading: string, all: readonly NamedCondition[]): readonly string[] {
  return all.length === 0 ? [] : [heading, ...all.map((it) => `  ${inWords(it)}`).sort(), ""];
}

/** `isWhole`: every case of the proof was selected. */
export function conclusionOf(result: Confirmation, isWhole: boolean): Conclusion {
  const { solvers, solverSeconds, seconds } = result;
  const [verdict, summary] = judge(result, isWhole);
  const exitCode = EXIT_CODES[verdict];
  return {
    exitCode,
    data: () => ({ verdict, summary, isWhole, ...result }),
    verdict: summary,
    lines: (paint) => [
      ...listed("Undecided (try --solver-seconds, or a further --solver):", result.undecided),
      ...listed("Satisfiable, although Z3 has proved them:", result.satisfiable),
      `Solvers: ${solvers.join(", then ")}`,
      `Time: ${duration(seconds)}, with up to ${solverSeconds} s for a query`,
      paintVerdict(summary, exitCode, paint),
    ],
  };
}
