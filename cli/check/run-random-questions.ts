/** `check --with FILE --random`: the user's questions, asked of random schedules. */
import { counted, wrapped } from "../../lib/text/format.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import type { AskResult } from "../../model-checker/raft/random/questions/ask.ts";
import { clusterPhrase } from "../../model-checker/raft/trace/render/bounds.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import { boundLabel, boundText } from "../../model-checker/raft/trace/trace.ts";
import type { Conclusion, Session } from "../common/conclusion.ts";
import { type Judgement, judge } from "../common/judge.ts";
import { duration, grouped } from "../common/progress.ts";
import { screen } from "../common/terminal.ts";
import { runsAndSeed } from "./adapter-flags.ts";
import { Answers } from "./answers.ts";
import { givenBounds } from "./bound-flags.ts";
import { replayed, subjectData } from "./counterexample-report.ts";
import type { Input } from "./flags.ts";
import type { Settings } from "./kernel-settings.ts";
import { askInWorker } from "./properties-watchdog.ts";
import { blindToRestarts, restartCaveat, unevaluatedGaps } from "./questions-report.ts";
import { randomSettings } from "./settings.ts";

/**
 * The limits if the user gives none. The runs decide, so that neither shrinking nor a busy machine
 * changes an answer. The clock only ends the wait for a property or a kernel that is very slow.
 */
const DEFAULT = { runs: 3000, seconds: 60 };

const NO_COMMIT = "no run committed an entry (see --runs, the bounds and --kernel)";

/** The `verdict` in JSON of runs that have not passed. */
const VERDICTS: Partial<Record<Judgement["kind"], string>> = {
  violated: "violated",
  stopped: "limit",
  incomplete: "incomplete",
};

export async function runRandomQuestions(input: Input, session: Session): Promise<Conclusion> {
  const hasLimit = input.runs !== undefined || input.maxSeconds !== undefined;
  const { runs: maxRuns, seed } = runsAndSeed(input, hasLimit ? Infinity : DEFAULT.runs);
  const settings = await randomSettings(input, session);
  const { from, properties = "own", bounds: ofSchedule } = settings.options;
  const given = givenBounds(input.bounds);
  const { changes: _, ...bounds }: Partial<Bounds> = from === undefined ? given : ofSchedule;
  const maxSeconds = input.maxSeconds ?? (hasLimit ? Infinity : DEFAULT.seconds);
  const options = { properties, bounds, ...(from && { from }), seed, maxRuns, maxSeconds };
  const answers = new Answers(settings, true);
  const result = await session.withProgress((handle) =>
    askInWorker(settings, options, handle, (answer) => {
      answers.add(replayed(answer, settings.options.kernel), handle);
    }),
  );
  const own = settings.options.kernel?.own ?? [];
  const blind = blindToRestarts(own, result.open, given);
  const judgement = judgeAnswers(result, settings, blind);
  const traces = answers.runs.map(({ trace }) => trace);
  const violations = traces.filter((it) => it.own !== "goal");
  const { open, unevaluated, stoppedBy, throws, actions, seconds } = result;
  return {
    ...judgement,
    data: () => ({
      ...subjectData(settings),
      verdict: VERDICTS[judgement.kind] ?? (open.length > 0 ? "tested" : "reached"),
      ...{ stoppedBy, seed, schedules: result.runs, actions, seconds, throws, bounds },
      selection: properties,
      runs: traces.filter((it) => it.own === "goal"),
      violations,
      trace: violations[0] ?? null,
      open,
      unevaluated,
      blindToRestarts: blind,
    }),
    lines: (paint) => [
      ...answers.heading,
      `${judgement.painted(paint)}.`,
      ...detailLines(result, settings, seed, given),
    ],
  };
}

function judgeAnswers(
  result: AskResult,
  { options }: Settings,
  blind: readonly string[],
): Judgement {
  const { answers, open, runs, stoppedBy, throws } = result;
  const isGoal = (name: string): boolean =>
    options.kernel?.own?.some((it) => it.name === name && it.own === "goal") ?? false;
  const listed = (verb: string, names: readonly string[], link: string): readonly string[] =>
    names.length === 0 ? [] : [`${verb} ${names.map((it) => `"${it}"`).join(link)}`];
  const misses = [
    ...listed("did not reach", open.filter(isGoal), " or "),
    ...listed(
      "did not violate",
      open.filter((it) => !isGoal(it)),
      " or ",
    ),
  ];
  const tested = `${counted(runs, "random run")} ${misses.join(", and ")}`;
  const broken = answers.filter(({ own }) => own !== "goal").map((it) => titleOf(it.property));
  const unseen = unevaluatedGaps(options.kernel?.own ?? [], result.unevaluated);
  const soFar = [tested, ...unseen].join("; ");
  const also = open.length === 0 ? "" : `. Tested: ${soFar}${restartCaveat(blind)}`;
  const throwing = `the kernel throws in ${counted(throws, "run")}`;
  const isCutShort = stoppedBy === "interrupted" || stoppedBy === "memory";
  return judge({
    violation: broken.length === 0 ? null : `Violated: ${broken.join(", ")}${also}`,
    stop: isCutShort ? { by: stoppedBy === "memory" ? "heap" : stoppedBy, soFar } : null,
    gaps: [
      ...(open.length > 0 && throws > 0 ? [throwing] : []),
      ...(open.length > 0 && !result.hasCommitted ? [NO_COMMIT] : []),
      ...unseen,
    ],
    holds: open.length === 0 ? answers.map(({ property }) => property).join(", ") : tested,
    pass: open.length === 0 ? "Reached" : "Tested",
    caveat: restartCaveat(blind),
  });
}

function detailLines(
  { open, runs, actions, seconds, answers, stoppedBy }: AskResult,
  { options: { from, bounds, properties }, canColor }: Settings,
  seed: number,
  given: Partial<Bounds>,
): readonly string[] {
  const size = `${counted(runs, "run")} with ${grouped(actions)} actions in all`;
  const made = `Made ${size}, with --seed ${seed}, in ${duration(seconds)}.`;
  if (open.length === 0) return [made];
  const fixed = Object.entries(given).map(
    ([name, value]) => `${boundLabel(name as keyof Bounds)} ${boundText(value)}`,
  );
  const hasOurs = properties !== "own" && answers.every(({ own }) => own !== undefined);
  const limit = stoppedBy === "seconds" ? "--max-seconds" : "--runs";
  const sentences = [
    from === undefined
      ? "Each run drew its own servers, settings, requests and faults."
      : `Each run began with your schedule, on ${clusterPhrase(bounds)}.`,
    ...(fixed.length === 0 ? [] : [`All runs had ${fixed.join(", ")}.`]),
    ...(hasOurs ? ["They violated none of quorate's safety properties that were selected."] : []),
    `Random runs can miss a rare case. To make more of them, raise ${limit}.`,
    "For an answer that is certain within bounds, leave out --random.",
  ];
  return ["", ...wrapped(sentences.join(" "), 0, screen(canColor).width), made];
}
