/** The outcome of `quorate prove --confirm`, as data and in words. */
import { counted } from "../../lib/text/format.ts";
import type { Conclusion } from "../common/conclusion.ts";
import { EXIT } from "../common/exit-codes.ts";
import { paintVerdict } from "../common/judge.ts";
import { duration, grouped } from "../common/progress.ts";
import { type Confirmation, inWords, type NamedCondition, type Tally } from "./confirm.ts";

const EXIT_CODES = { confirmed: EXIT.ok, refuted: EXIT.violated, unknown: EXIT.limit } as const;

type Judgement = readonly [verdict: keyof typeof EXIT_CODES, summary: string];

const shareOf = (it: Tally): string => `${grouped(it.confirmed)} of ${grouped(it.conditions)}`;

/** A solver seldom says `sat` of a false condition with quantifiers, so none may stay undecided. */
function judge(result: Confirmation, isWhole: boolean): Judgement {
  const { conditions, confirmed, undecided, satisfiable } = result;
  const [first] = satisfiable;
  if (first !== undefined) return ["refuted", `Refuted: the solver says sat of ${inWords(first)}.`];
  if (confirmed === 0) return ["unknown", "Unknown: no condition is confirmed."];
  const [safety, progress] = [result.safety, result.progress].map(shareOf);
  const shares = `${safety} conditions of safety, and ${progress} of progress`;
  if (confirmed + undecided.length < conditions)
    return ["unknown", `Unknown: stopped after confirming ${shares}.`];
  if (confirmed < conditions) {
    const rest = `Only Z3 has proved ${counted(undecided.length, "condition")}`;
    return ["unknown", `Unknown: the solver confirms ${shares}. ${rest}.`];
  }
  return [
    "confirmed",
    isWhole ? `Confirmed: ${shares}.` : `Confirmed in part: in these cases, ${shares}.`,
  ];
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
      ...["safety", "progress"].flatMap((concern) =>
        listed(
          `Undecided, of ${concern} (try --solver or --solver-seconds):`,
          result.undecided.filter((it) => it.concern === concern),
        ),
      ),
      ...listed("Satisfiable, although Z3 has proved them:", result.satisfiable),
      `Solvers: ${solvers.join(", then ")}`,
      `Time: ${duration(seconds)}, with up to ${solverSeconds} s for a query`,
      paintVerdict(summary, exitCode, paint),
    ],
  };
}
