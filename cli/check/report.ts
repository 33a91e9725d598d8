/** The outcome of a check in words: the verdict first, in one sentence, with its bounds. */

import { BEYOND_A_THROW } from "../../model-checker/raft/check/property-results.ts";
import type { CheckResult, CheckStopReason } from "../../model-checker/raft/check/result.ts";
import { isExercisable } from "../../model-checker/raft/conformance/contract.ts";
import { boundsPhrases } from "../../model-checker/raft/trace/render/bounds.ts";
import { ruleOf } from "../../model-checker/raft/trace/render/counterexample.ts";
import { counted, wrapped } from "../../model-checker/raft/trace/render/format.ts";
import type { Screen } from "../../model-checker/raft/trace/render/sequence.ts";
import type { PropertyResult } from "../../model-checker/search/verdict.ts";
import { FAIR_PROGRESS } from "../../spec/index.ts";
import { EXIT } from "../common/exit-codes.ts";
import { duration, grouped, memory, rounded, statesText } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";

/** How a verdict begins where not everything was visited. */
export const STOPPED: Readonly<Record<CheckStopReason, string>> = {
  states: "Stopped at the limit of states (--max-states)",
  recovery:
    "Stopped at the limit of states of recovery (--max-states: 40 million, with --fair 5 million)",
  seconds: "Stopped at the limit of time (--max-seconds)",
  memory: "Stopped at the limit of memory (--max-memory)",
  interrupted: "Interrupted",
};

/** The exit code that a result deserves. */
export function exitCodeOf(result: CheckResult): number {
  if (result.verdict === "violated") return EXIT.violated;
  if (result.verdict === "limit") return EXIT.limit;
  return result.unreached.length > 0 ? EXIT.violated : EXIT.ok;
}

/** The verdict in one sentence, without its bounds. `hasBug`: the kernel was given one. */
export function verdictSentence(result: CheckResult, hasBug = false): string {
  const { verdict, distinct, stoppedBy, trace } = result;
  const every = result.selection === "end-to-end" ? "every end-to-end property" : "every property";
  if (verdict === "violated") {
    const violated = result.properties.find((property) => property.result === "violated");
    const length = counted(trace?.schedule.length ?? 0, "action");
    return `Violated: ${trace?.property ?? violated?.name}, by ${length}`;
  }
  if (verdict === "limit") {
    const why = STOPPED[stoppedBy ?? "interrupted"];
    return `${why}: ${every} holds in the ${statesText(distinct)} visited so far`;
  }
  const holds = `${every} holds in all ${grouped(distinct)} reachable states`;
  if (result.unreached.includes(BEYOND_A_THROW)) {
    return `Incomplete: ${holds}, but the kernel throws in some (--properties all shows a run)`;
  }
  const missing = result.unreached.length;
  if (missing > 0) {
    const things = counted(missing, "thing that must happen", "things that must happen");
    return `Incomplete: ${holds}, but ${things} never did`;
  }
  return hasBug ? `Not caught: ${holds}, in spite of the bug` : `Verified: ${holds}`;
}

/** How to write a report. */
export interface ReportStyle {
  readonly paint: Paint;
  /** Whether the kernel was given a bug, so that good news is none. */
  readonly hasBug?: boolean;
  /** List every property with its rule, and all figures. */
  readonly verbose: boolean;
  readonly screen: Screen;
}

/** The verdict with its bounds. */
export function reportLines(result: CheckResult, style: ReportStyle): readonly string[] {
  const colour = { [EXIT.ok]: "green", [EXIT.violated]: "red" } as const;
  const sentence = verdictSentence(result, style.hasBug);
  const colon = sentence.indexOf(":");
  const code = style.hasBug && exitCodeOf(result) === EXIT.ok ? EXIT.limit : exitCodeOf(result);
  const head = style.paint(
    sentence.slice(0, colon),
    colour[code as keyof typeof colour] ?? "yellow",
  );
  return [
    `${head}${sentence.slice(colon)}, within these bounds:`,
    ...boundsPhrases(result.bounds).map((phrase) => `  ${phrase}`),
    ...prefixLines(result),
    ...reachLines(result, style),
  ];
}

/** What an exhausted search reached, what it missed, and where its bounds stopped it. */
function reachLines(result: CheckResult, { screen }: ReportStyle): readonly string[] {
  const { verdict, witnesses, unreached, cutOff, distinct } = result;
  if (verdict !== "exhausted") return [];
  const cuts = Object.entries(cutOff ?? {})
    .filter(([, states]) => states > 0)
    .sort(([, a], [, b]) => b - a)
    .map(([bound, states]) => `${bound} ${percent(states / distinct)}`);
  const lists = {
    "Never happened": unreached.filter((name) => name !== BEYOND_A_THROW),
    Reached: witnesses.filter((name) => !unreached.includes(name)),
    "States in which a bound cut a step off": cuts,
  };
  const lines = Object.entries(lists).flatMap(([label, items]) =>
    items.length === 0 ? [] : wrapped(`${label}: ${items.join(", ")}`, 0, screen.width, 2),
  );
  return ["", ...lines, ...(witnesses.length === 0 ? [NO_WITNESSES] : [])];
}

const NO_WITNESSES = "No witnesses were required: only a named scope without --from has them.";

function percent(share: number): string {
  return share < 0.01 ? "<1%" : `${Math.round(100 * share)}%`;
}

/** What was checked, in a few words; all figures and properties if they are asked for. */
export function detailLines(result: CheckResult, style: ReportStyle): readonly string[] {
  if (style.verbose) {
    const properties = [...alwaysLines(result, style), ...sometimesLines(result, style)];
    return [...figureLines(result), "", ...properties];
  }
  const { properties, conformance: steps, progress: recovery, seconds } = result;
  const always = properties.filter(({ kind }) => kind === "always").length;
  const checked = [
    counted(always, "property", "properties"),
    ...(steps === null ? [] : ["every step against tla/Raft.tla"]),
    ...(recovery === null ? [] : ["the way back to work from every state"]),
    ...(properties.some(({ name }) => name === FAIR_PROGRESS) ? ["every fair run to there"] : []),
  ];
  const list = checked.join(", ").replace(/, ([^,]+)$/, " and $1");
  return [`Checked ${list}, in ${duration(seconds)}. For all figures: --verbose`];
}

function prefixLines({ prefix }: CheckResult): readonly string[] {
  if (prefix === 0) return [];
  return [`  after a schedule of ${counted(prefix, "action")}, which uses up none of these`];
}

function figureLines(result: CheckResult): readonly string[] {
  const { distinct, generated, seconds, kernelCalls, expectedCollisions } = result;
  const rate = seconds > 0 ? rounded(distinct / seconds) : "-";
  const symmetry = result.symmetry ? "up to the names of servers" : "symmetry off";
  const states = result.isReduced ? `${symmetry}; reduced: --no-reduce visits all` : symmetry;
  const collisions = result.exact
    ? "none: states are known by themselves (--exact)"
    : `${expectedCollisions.toPrecision(2)} (--exact has none)`;
  const figures: readonly (readonly [string, string])[] = [
    ["distinct states", `${grouped(distinct)} (${states})`],
    ["generated", `${grouped(generated)}, to depth ${result.depth}`],
    ["time", `${duration(seconds)}, ${rate} distinct states a second`],
    ["kernel calls", grouped(kernelCalls)],
    ["one server", `${grouped(result.localStates)} states, ${transitions(result)}`],
    ["peak memory", memory(result.peakMemoryBytes)],
    ["expected collisions", collisions],
    ["conformance", conformance(result)],
    ["progress", progress(result)],
  ];
  return tableLines(figures, { words: 2, isIndented: true });
}

/** How the transitions fared against the specification; what no run reaches is told apart. */
function conformance({ conformance: figures, bounds }: CheckResult): string {
  if (figures === null) return "not checked (--conform)";
  const { transitions: checked, conforming, stutters, actionsExercised } = figures;
  const never = figures.actionsNeverExercised.filter((name) => !isExercisable(name, bounds));
  const without = never.length === 0 ? "" : `; outside these bounds: ${never.join(", ")}`;
  const steps = checked === conforming ? "all" : grouped(conforming);
  return (
    `${grouped(checked)} transitions, ${steps} of them steps of tla/Raft.tla ` +
    `(${grouped(stutters)} stutter), by ${actionsExercised.length} actions${without}`
  );
}

/** Of how many states Progress was demanded, and how much of that was no demand at all. */
function progress({ progress: figures, distinct }: CheckResult): string {
  if (figures === null) return "not checked (--progress)";
  const { demanded, atRest, visited } = figures;
  return (
    `demanded of ${grouped(distinct)} states, ${grouped(demanded)} with nothing in flight; ` +
    `${grouped(atRest)} are at rest, for the others ${grouped(visited - atRest)} were visited`
  );
}

function transitions({ localTransitions }: CheckResult): string {
  return `${grouped(localTransitions)} transitions`;
}

function alwaysLines(result: CheckResult, style: ReportStyle): readonly string[] {
  const all = result.properties.filter(({ kind }) => kind === "always");
  const violated = all.filter((property) => property.result === "violated");
  const soFar = result.verdict === "exhausted" ? "" : " as far as the check went";
  const summary =
    violated.length === 0
      ? `all ${all.length} hold${soFar}`
      : `${violated.length} of ${all.length} violated: ${violated.map((p) => p.name).join(", ")}`;
  return [`  always: ${summary}`, ...all.flatMap((property) => propertyLines(property, style))];
}

function sometimesLines(result: CheckResult, style: ReportStyle): readonly string[] {
  const all = result.properties.filter(({ kind }) => kind === "sometimes");
  const reached = all.filter((property) => property.result === "reached");
  const listed = all.flatMap((property) => propertyLines(property, style));
  return [`  sometimes: ${reached.length} of ${all.length} reached`, ...listed];
}

function propertyLines({ name, result }: PropertyResult, style: ReportStyle): readonly string[] {
  const { paint, screen } = style;
  const padded = result.padEnd(9);
  const colour = result === "violated" ? "red" : result === "unreached" ? "yellow" : null;
  const line = `    ${colour === null ? padded : paint(padded, colour)}  ${name}`;
  return [line, ...wrapped(ruleOf(name), 15, screen.width)];
}
