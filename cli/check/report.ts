/** The report of a check: the verdict in one sentence, its bounds, then details. */

import { counted, wrapped } from "../../lib/text/format.ts";
import { BEYOND_A_THROW } from "../../model-checker/raft/check/property-results.ts";
import type { CheckResult } from "../../model-checker/raft/check/result.ts";
import { isExercisable } from "../../model-checker/raft/conformance/contract.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import type { OwnProperty } from "../../model-checker/raft/model/kernel.ts";
import type { PropertySelection } from "../../model-checker/raft/model/property-selection.ts";
import { boundsPhrases, omissionPhrases } from "../../model-checker/raft/trace/render/bounds.ts";
import { ruleOf } from "../../model-checker/raft/trace/render/counterexample.ts";
import type { Screen } from "../../model-checker/raft/trace/render/sequence.ts";
import { titleOf, titlesOf } from "../../model-checker/raft/trace/render/titles.ts";
import type { PropertyResult } from "../../model-checker/search/verdict.ts";
import { FAIR_PROGRESS } from "../../spec/index.ts";
import { bytesText } from "../common/bytes.ts";
import { type Judgement, judge } from "../common/judge.ts";
import { duration, grouped, rounded, statesText } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";
import { blindIn, openGoalLines, restartCaveat, unevaluatedGaps } from "./questions-report.ts";

const EVERY: Readonly<Record<PropertySelection, string>> = {
  all: "every property",
  "end-to-end": "every end-to-end property",
  own: "every invariant of yours",
};

/** `hasBug`: the kernel was given one. `own`: the user's properties. */
export function judgeCheck(
  result: CheckResult,
  hasBug = false,
  own: readonly OwnProperty[] = [],
): Judgement {
  const { verdict, distinct, stoppedBy, trace } = result;
  const hasOnlyGoals = result.selection === "own" && own.every((it) => it.own === "goal");
  const isAnswered = hasOnlyGoals && verdict === "exhausted" && result.unreached.length === 0;
  if (stoppedBy === "goals" || isAnswered) {
    const holds = `${result.runs?.map(({ property }) => property).join(", ")}`;
    return judge({ violation: null, stop: null, gaps: [], holds, pass: "Reached" });
  }
  const kindOf = (name: string) => own.find((it) => it.name === name)?.own;
  const unreached = result.unreached.filter((name) => kindOf(name) === undefined);
  const goals = result.unreached
    .filter((name) => kindOf(name) === "goal")
    .map((name) => `"${name}"`);
  const every = EVERY[result.selection];
  const violated =
    trace?.property ?? result.properties.find((it) => it.result === "violated")?.name;
  const length = counted(trace?.schedule.length ?? 0, "action");
  const unseen = unevaluatedGaps(own, result.unevaluated);
  const visited = `${statesText(distinct)} visited so far`;
  const soFar = [hasOnlyGoals ? visited : `${every} holds in the ${visited}`, ...unseen].join("; ");
  const all = `all ${grouped(distinct)} reachable states`;
  const gap = unreached.includes(BEYOND_A_THROW)
    ? "the kernel throws or writes without end in some (--properties all shows a run)"
    : `${counted(unreached.length, "witness is", "witnesses are")} unreached`;
  return judge({
    violation: verdict === "violated" ? `Violated: ${titleOf(violated ?? "")}, by ${length}` : null,
    stop: verdict === "limit" ? { by: stoppedBy ?? "interrupted", soFar } : null,
    gaps: [
      ...(goals.length === 0 ? [] : [`no run reaches ${goals.join(" or ")}`]),
      ...(unreached.length === 0 ? [] : [gap]),
      ...unseen,
    ],
    hasBug: hasBug && result.selection !== "own",
    caveat: restartCaveat(blindIn(result, own)),
    holds: hasOnlyGoals ? `${all} were visited` : `${every} holds in ${all}`,
  });
}

export interface ReportStyle {
  readonly paint: Paint;
  /** The kernel has a seeded bug, so a pass means that it was not caught. */
  readonly hasBug?: boolean;
  /** List every property with its rule, and all figures. */
  readonly verbose: boolean;
  readonly screen: Screen;
  /** The user's properties. */
  readonly own?: readonly OwnProperty[];
}

/** The verdict with its bounds. */
export function reportLines(result: CheckResult, style: ReportStyle): readonly string[] {
  return [
    `${judgeCheck(result, style.hasBug, style.own).painted(style.paint)}, within these bounds:`,
    ...boundsPhrases(result.bounds).map((phrase) => `  ${phrase}`),
    ...prefixLines(result),
    ...(result.verdict === "violated" || result.stoppedBy === "goals"
      ? []
      : omissionLines(result.bounds, style.screen)),
    ...reductionLines(result),
    ...reachLines(result, style),
    ...openGoalLines(result, style.own ?? [], style.screen.width),
  ];
}

/** Why the search ran again without a reduction. */
export function reductionLines({
  asymmetry,
  unpruned,
}: Pick<CheckResult, "asymmetry" | "unpruned">): readonly string[] {
  return [
    ...(asymmetry === undefined ? [] : ["", `Searched without symmetry: ${asymmetry}.`]),
    ...(unpruned === undefined ? [] : ["", `Searched without pruning: ${unpruned}.`]),
  ];
}

/** What a verdict without a violation says nothing about. */
export function omissionLines(bounds: Bounds, { width }: Screen): readonly string[] {
  return omissionPhrases(bounds).flatMap((phrase) => wrapped(phrase, 2, width, 2));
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
    Unreached: unreached.filter((name) => name !== BEYOND_A_THROW),
    Reached: [
      ...(result.runs ?? []).map(({ property }) => property),
      ...witnesses.filter((name) => !unreached.includes(name)),
    ],
    "States in which a bound cut a step off": cuts,
  };
  const lines = Object.entries(lists).flatMap(([label, items]) =>
    items.length === 0 ? [] : wrapped(`${label}: ${titlesOf(items)}`, 0, screen.width, 2),
  );
  const advice = electionAdvice(result);
  return ["", ...lines, ...advice, ...(witnesses.length === 0 ? [NO_WITNESSES] : [])];
}

/**
 * A candidate and a new leader each send one message to every peer. If the network has less room,
 * or if no loss frees it of the last votes, then no search gets as far as a leader.
 */
function electionAdvice({ bounds, unreached, cutOff }: CheckResult): readonly string[] {
  if (!unreached.includes("leader elected") || (cutOff?.["messages"] ?? 0) === 0) return [];
  const { servers } = bounds;
  const messages = Math.max(servers - 1, bounds.messages);
  if (bounds.loss && messages === bounds.messages) return [];
  // The command refuses the symmetry of more than five servers.
  const symmetry = servers > 5 ? " --no-symmetry" : "";
  return [
    "No leader is elected: a leader needs room for a message to each peer. Try:",
    `  quorate check --servers ${servers} --messages ${messages} --loss${symmetry}`,
  ];
}

const NO_WITNESSES = "No scope's witnesses were required: that needs its name, and no --from.";

function percent(share: number): string {
  return share < 0.01 ? "<1%" : `${Math.round(100 * share)}%`;
}

/** A summary of the checks. With `verbose`, all figures and properties. */
export function detailLines(result: CheckResult, style: ReportStyle): readonly string[] {
  if (result.stoppedBy === "goals") {
    return ["The search ended at the last goal, so it says nothing about any invariant."];
  }
  if (style.verbose) {
    const properties = [...alwaysLines(result, style), ...sometimesLines(result, style)];
    return [...figureLines(result), "", ...properties];
  }
  const { properties, conformance: steps, progress: recovery, seconds } = result;
  const always = properties.filter(({ kind }) => kind === "always").length;
  const goals = style.own?.filter(({ own }) => own === "goal").length ?? 0;
  const checked = [
    ...(always === 0 && goals > 0 ? [] : [counted(always, "property", "properties")]),
    ...(goals === 0 ? [] : [counted(goals, "goal")]),
    ...(steps === null ? [] : ["every step against tla/Raft.tla"]),
    ...(recovery === null ? [] : ["possible progress from every state"]),
    ...(properties.some(({ name }) => name === FAIR_PROGRESS)
      ? ["progress in every fair run"]
      : []),
  ];
  const list = checked.join(", ").replace(/, ([^,]+)$/, " and $1");
  return [`Checked ${list}, in ${duration(seconds)}. For all figures: --verbose`];
}

function prefixLines({ prefix }: CheckResult): readonly string[] {
  if (prefix === 0) return [];
  return [
    `  after a schedule of ${counted(prefix, "action")}, whose requests and faults do not count`,
  ];
}

function figureLines(result: CheckResult): readonly string[] {
  const { distinct, generated, seconds, kernelCalls, expectedCollisions } = result;
  const rate = seconds > 0 ? rounded(distinct / seconds) : "-";
  const symmetry = result.symmetry ? "with symmetry reduction" : "symmetry off";
  const states = result.isReduced ? `${symmetry}; reduced: --no-reduce visits all` : symmetry;
  const collisions = result.exact
    ? "none: whole states are stored (--exact)"
    : `${expectedCollisions.toPrecision(2)} (--exact has none)`;
  const figures: readonly (readonly [string, string])[] = [
    ["distinct states", `${grouped(distinct)} (${states})`],
    ["generated", `${grouped(generated)}, to depth ${result.depth}`],
    ["time", `${duration(seconds)}, ${rate} distinct states a second`],
    ["kernel calls", grouped(kernelCalls)],
    ["one server", `${grouped(result.localStates)} states, ${transitions(result)}`],
    ["peak memory", bytesText(result.peakMemoryBytes)],
    ["expected collisions", collisions],
    ["conformance", conformance(result)],
    ["progress", progress(result)],
  ];
  return tableLines(figures, { words: 2, isIndented: true });
}

/** The conformance figures, with the actions that these bounds cannot enable. */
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

/** In how many states Progress was checked, and how many of them were quiescent. */
function progress({ progress: figures, distinct }: CheckResult): string {
  if (figures === null) return "not checked (--progress)";
  const { demanded, atRest, visited } = figures;
  return (
    `checked in ${grouped(distinct)} states, ${grouped(demanded)} with nothing in flight; ` +
    `${grouped(atRest)} are quiescent, for the others ${grouped(visited - atRest)} were visited`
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
      : `${violated.length} of ${all.length} violated: ${titlesOf(violated.map((p) => p.name))}`;
  return [`  always: ${summary}`, ...all.flatMap((property) => propertyLines(property, style))];
}

function sometimesLines(result: CheckResult, style: ReportStyle): readonly string[] {
  const all = result.properties.filter(({ kind }) => kind === "sometimes");
  const reached = all.filter((property) => property.result === "reached");
  const listed = all.flatMap((property) => propertyLines(property, style));
  return [`  sometimes: ${reached.length} of ${all.length} reached`, ...listed];
}

/** For `--verbose`: with the name that traces and JSON have. */
export function titleAndName(name: string): string {
  return titleOf(name) === name ? name : `${titleOf(name)} ("${name}")`;
}

function propertyLines({ name, result }: PropertyResult, style: ReportStyle): readonly string[] {
  const { paint, screen } = style;
  const padded = result.padEnd(9);
  const colour = result === "violated" ? "red" : result === "unreached" ? "yellow" : null;
  const line = `    ${colour === null ? padded : paint(padded, colour)}  ${titleAndName(name)}`;
  const rule = style.own?.find((it) => it.name === name)?.rule ?? ruleOf(name);
  return [line, ...wrapped(rule, 15, screen.width)];
}
