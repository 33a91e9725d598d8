/** The report of a check through an adapter. */
import type { AdapterBounds, Setup } from "../../model-checker/raft/adapter/bounds.ts";
import { runLines } from "../../model-checker/raft/adapter/format.ts";
import type { LiveRun } from "../../model-checker/raft/adapter/live-run.ts";
import { type AdapterResult, checkedProperties } from "../../model-checker/raft/adapter/result.ts";
import { counted, wrapped } from "../../text/format.ts";
import { EXIT } from "../common/exit-codes.ts";
import { duration, grouped, statesText } from "../common/progress.ts";
import { paintVerdict, type Report, STOPPED } from "../common/report.ts";
import { quoted } from "../common/shell-quote.ts";
import { exploreLine } from "./run-check.ts";

export interface AdapterCheck {
  readonly library: string;
  readonly bounds: AdapterBounds;
  readonly setup: Setup;
  readonly result: AdapterResult;
}

interface Context {
  readonly command: string;
  readonly traceFile: string | undefined;
  readonly verbose: boolean;
}

const WIDTH = 100;
const RESTS_ON_VIEWS = "quorate takes the adapter's views for true.";

export function exitCodeOf({ verdict, unreached, gaps }: AdapterResult): number {
  if (verdict === "limit") return EXIT.limit;
  return verdict === "violated" || unreached.length + gaps.length > 0 ? EXIT.violated : EXIT.ok;
}

export function adapterReport(check: AdapterCheck, context: Context): Report {
  const { library, bounds, setup, result } = check;
  const { counterexample, ...summary } = result;
  const verdict = sentenceOf(result);
  const properties = checkedProperties(bounds, setup);
  return {
    data: () => ({ library, bounds, properties, ...summary, ...runData(counterexample) }),
    verdict,
    lines: (paint) => [
      `${paintVerdict(verdict, exitCodeOf(result), paint)}.`,
      ...field("library", library.replaceAll(/\s+/g, " ")),
      ...field("bounds", boundsText(bounds, setup)),
      ...(counterexample === null
        ? [...field("properties", properties.join(", ")), ...coverageLines(result)]
        : ["", ...counterexampleLines(counterexample, context.verbose)]),
      "",
      ...wrapped(`${figuresText(result)} ${RESTS_ON_VIEWS}`, 0, WIDTH),
      ...(counterexample === null ? [] : nextSteps(context)),
    ],
  };
}

/** The fields of `--json` for a run. */
export function runData(run: LiveRun | null): Pick<LiveRun, "violation" | "steps"> {
  return { violation: run?.violation ?? null, steps: run?.steps ?? [] };
}

export function violatedText({ violation, steps }: LiveRun): string {
  return `Violated: ${violation?.property}, by ${counted(steps.length, "step")}`;
}

export function counterexampleLines(run: LiveRun, verbose: boolean): readonly string[] {
  const lines = runLines(run, !verbose).map((line) => `  ${line}`);
  return run.violation === null ? lines : [...lines, "", `${run.violation.explanation}.`];
}

function sentenceOf(result: AdapterResult): string {
  const { counterexample, stoppedBy, figures, gaps, unreached, warnings } = result;
  if (counterexample !== null) return violatedText(counterexample);
  const warned = warnings.length === 0 ? "" : `, with ${counted(warnings.length, "warning")}`;
  const isRandom = "runs" in figures;
  const extent = isRandom ? counted(figures.runs, "random run") : statesText(figures.states);
  if (stoppedBy !== null) return `${STOPPED[stoppedBy]}: no violation in ${extent}${warned}`;
  const symmetric = !isRandom && figures.assumesSymmetry ? " and the servers are symmetric" : "";
  const assumed = `if the digest is complete${symmetric}`;
  const holds = isRandom
    ? `no violation in ${extent}${warned}`
    : `every property holds in all ${extent} within the bounds, ${assumed}${warned}`;
  const never = unreached.length === 0 ? [] : [`this never happened: ${unreached.join(", ")}`];
  const missing = [...gaps, ...never];
  if (missing.length > 0) return `Incomplete: ${holds}, but ${missing.join("; and ")}`;
  return `${isRandom ? "Passed" : "Verified"}: ${holds}`;
}

function field(label: string, text: string): readonly string[] {
  const [first = "", ...rest] = wrapped(text, 15, WIDTH);
  return text === "" ? [] : [`  ${label.padEnd(13)}${first.trimStart()}`, ...rest];
}

function coverageLines(result: AdapterResult): readonly string[] {
  const { reached, unreached, unreachedOptional, warnings } = result;
  const advice = ["For a run that shows one, add --properties all"];
  return [
    ...field("reached", reached.join("; ")),
    ...field("not reached", [...unreached, ...unreachedOptional].join("; ")),
    ...field("warnings", warnings.length === 0 ? "" : [warnings.join("; "), advice].join(". ")),
  ];
}

function boundsText(bounds: AdapterBounds, { supports }: Setup): string {
  const { servers, joining, terms, log, messages, crashes, changes } = bounds;
  const some = (count: number, one: string, many?: string): readonly string[] => {
    if (count === Number.POSITIVE_INFINITY) return [`unlimited ${many ?? `${one}s`}`];
    return count === 0 ? [] : [counted(count, one, many)];
  };
  const points = ["before", "after"].filter((it) =>
    supports.some((s) => s === `crash-${it}-write`),
  );
  const atWrites = points.length === 0 ? "" : ` (also ${points.join(" or ")} a write)`;
  return [
    counted(servers, "server") + (joining > 0 ? ` and ${joining} to join` : ""),
    ...(Number.isFinite(terms) ? [counted(terms, "term")] : []),
    ...(Number.isFinite(log) ? [`logs of ${counted(log, "entry", "entries")}`] : []),
    counted(bounds.proposals, "proposal"),
    crashes === 0 ? "no crash" : `${some(crashes, "crash", "crashes")}${atWrites}`,
    ...some(bounds.snapshots, "snapshot"),
    ...some(bounds.reads, "read"),
    ...(changes.length > 0 ? [`changes to ${changes.join(" then ")}`] : []),
    `${bounds.network} network ${bounds.loss ? "with" : "without"} loss`,
    ...(Number.isFinite(messages) ? [`${counted(messages, "message")} in flight`] : []),
    ...some(bounds.disconnections, "disconnection"),
    ...some(bounds.duplications, "duplication"),
    `heartbeats ${bounds.heartbeats ? "on" : "off"}`,
    `PreVote ${bounds.preVote ? "on" : "off"}`,
  ].join(", ");
}

function figuresText({ figures, seconds, counterexample }: AdapterResult): string {
  const time = duration(seconds);
  if ("runs" in figures) {
    const { runs, steps, seed } = figures;
    const extent = `${grouped(steps)} steps in ${counted(runs, "run")}`;
    const made = `Took ${extent} of seed ${seed}, in ${time}.`;
    return counterexample === null ? `${made} Random runs are a sample, and prove nothing.` : made;
  }
  const { states, depth, localStates, validationWalks, symmetry } = figures;
  const visited =
    `Visited ${statesText(states)}${symmetry ? " up to symmetry" : ""}, to depth ${depth}, ` +
    `with ${grouped(localStates)} server states, in ${time}.`;
  if (counterexample !== null) return `${visited} Live servers repeated the counterexample.`;
  return (
    `${visited} The verdict rests on the adapter's digest: if it omits state, the search skips ` +
    `states. ${grouped(validationWalks)} validation walks found no omission, which proves nothing.`
  );
}

function nextSteps({ command, traceFile }: Context): readonly string[] {
  if (traceFile === undefined)
    return ["To save it, add --trace FILE. For whole messages: --verbose"];
  const replay = `npx quorate replay ${quoted(traceFile)} --adapter ${quoted(command)}`;
  return [`replay it: ${replay}`, exploreLine(traceFile)];
}
