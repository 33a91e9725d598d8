/** The report of a TLA+ check, as text and as JSON. Traces have TLC's layout. */

import { basename } from "node:path";
import { expectedCollisions } from "../../lib/tables/visited.ts";
import { counted } from "../../lib/text/format.ts";
import type { TlaResult, TlaViolation } from "../../tla-checker/exploration/explore.ts";
import type { TlaAction, TlaModel } from "../../tla-checker/exploration/model.ts";
import { gapsOf } from "../../tla-checker/exploration/premises.ts";
import type { LeftOut } from "../../tla-checker/exploration/properties.ts";
import type { SimulationResult } from "../../tla-checker/exploration/simulate.ts";
import type { TlaLoop } from "../../tla-checker/exploration/temporal-check.ts";
import type { TraceStep } from "../../tla-checker/exploration/trail.ts";
import type { Span } from "../../tla-checker/syntax/tree.ts";
import { RecordValue, show, type Value } from "../../tla-checker/values/index.ts";
import { bytesText } from "../common/bytes.ts";
import { type Findings, type Judgement, judge } from "../common/judge.ts";
import { duration, grouped, rounded } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";
import { formatValue } from "./format-value.ts";
import { errorLines } from "./module-error.ts";

export interface TlaRun<Result = TlaResult> {
  readonly file: string;
  readonly config: string;
  readonly model: TlaModel;
  readonly result: Result;
  /** Whether only a search without SYMMETRY and VIEW found the violation. */
  readonly isHidden?: boolean;
}

const MOST_NAMES = 10;

type AnyRun = TlaRun<TlaResult | SimulationResult>;

export function judgeSearch({ model, result, isHidden }: TlaRun): Judgement {
  const { distinct, violation } = result;
  const hidden = isHidden ? `, which is hidden by ${model.reductions?.join(" or ")}` : "";
  const open = temporalNames(model);
  const rest = open.length === 0 ? "" : `. Not decided: ${open.join(", ")}`;
  const gaps = gapsOf(model, result);
  return judge({
    violation: violation && violationSentence(violation) + hidden,
    stop: stopOf(result, `no violation in the ${grouped(distinct)} states visited so far${rest}`),
    gaps,
    ...(gaps.length > 0 ? { holds: "no violation was found" } : passOf(model, result)),
  });
}

export function stopOf({ stoppedBy }: AnyRun["result"], soFar: string): Findings["stop"] {
  return stoppedBy && { by: stoppedBy === "memory" ? "heap" : stoppedBy, soFar };
}

function passOf(
  { leftOut }: TlaModel,
  { distinct, cutOff }: TlaResult,
): Pick<Findings, "pass" | "holds"> {
  const { initial = 0, states = 0 } = cutOff ?? {};
  const cuts = [
    ...(states > 0 ? [`steps from ${grouped(states)} of them`] : []),
    ...(initial > 0 ? [counted(initial, "initial state")] : []),
  ].join(", and ");
  const within = cuts === "" ? "" : " within the constraints";
  const cut = cuts === "" ? "" : `. The constraints cut off ${cuts}: what follows is not checked`;
  const all = `all ${grouped(distinct)} reachable states${cut}`;
  if (leftOut.length === 0) {
    return { pass: `Verified${within}`, holds: `everything asked for holds in ${all}` };
  }
  const notChecked = leftOut.map(leftOutText).join("; ");
  const pass = `Verified except liveness${within && `,${within}`}`;
  return { pass, holds: `the rest holds in ${all}. Not checked: ${notChecked}` };
}

/** The properties that only a search to the end confirms. */
function temporalNames({ lastingGoals, livenessGoals = [] }: TlaModel): readonly string[] {
  return [...new Set([...lastingGoals, ...livenessGoals].map(({ name }) => name))];
}

export function violationSentence(violation: TlaViolation): string {
  const { kind, name, trace, loop } = violation;
  if (kind === "assumption" || kind === "postcondition") return `Violated: ${kind} ${name}`;
  if (kind === "witness") return `Not reached: witness ${name}`;
  const way = counted(trace.length, "state");
  if (kind === "error") return `Error: an expression has no value, after ${way}`;
  if (loop !== undefined) return `Violated: property ${name}, by ${way} ${endingOf(loop, trace)}`;
  if (violation.mayBeUnfair) {
    const seen = "The states visited do not show whether it extends to a fair behaviour";
    return `Violated unless the fairness excludes it: property ${name}, by ${way}. ${seen}`;
  }
  const what = { deadlock: "deadlock", assertion: "an Assert" }[kind as string];
  return `Violated: ${what ?? `${kind} ${name}`}, by ${way}`;
}

function endingOf({ action, backTo, isUpToView }: TlaLoop, trace: readonly TraceStep[]): string {
  if (action === null) return "and then stuttering";
  const cycle = `with a cycle of ${counted(trace.length - backTo + 1, "step")}`;
  return isUpToView ? `${cycle}, which closes only under the VIEW` : cycle;
}

function leftOutText({ name, what }: LeftOut): string {
  return `${name} (${what.join(", ")})`;
}

/** An assumption, invariant, property or postcondition of the configuration. */
interface Requirement {
  readonly name: string;
  readonly kind: keyof typeof PLURALS;
  /** `holds in part`: its liveness was left out. `vacuous`: no behaviour is fair. */
  readonly result: "holds" | "holds in part" | "vacuous" | "violated" | "not checked";
}

/** `holds` means as far as the check went. */
function requirementsOf({ model, result }: AnyRun): readonly Requirement[] {
  const { verdict, violation } = result;
  const isVacuous = "liveness" in result && result.liveness?.hasFairBehaviour === false;
  const { initialGoals, stepGoals, leftOut } = model;
  const temporal = temporalNames(model);
  const names = (goals: readonly { readonly name: string }[]) => goals.map(({ name }) => name);
  const invariants = names(model.invariants);
  const properties = [...names([...initialGoals, ...stepGoals]), ...temporal];
  const checked = new Set([...invariants, ...properties]);
  const unchecked = names(leftOut).filter((name) => !checked.has(name));
  const resultOf = (kind: Requirement["kind"], name: string): Requirement["result"] => {
    if (violation?.kind === kind && violation.name === name) return "violated";
    const isLast = kind === "postcondition" || (kind === "property" && temporal.includes(name));
    if (isLast && verdict !== "exhausted") return "not checked";
    if (isLast && isVacuous && kind === "property") return "vacuous";
    if (kind === "assumption" || !names(leftOut).includes(name)) return "holds";
    return checked.has(name) ? "holds in part" : "not checked";
  };
  const groups: readonly (readonly [Requirement["kind"], readonly string[]])[] = [
    ["assumption", names(model.assumptions)],
    ["invariant", invariants],
    ["property", [...properties, ...unchecked]],
    ["postcondition", names(model.postconditions)],
  ];
  return groups.flatMap(([kind, all]) =>
    [...new Set(all)].map((name) => ({ name, kind, result: resultOf(kind, name) })),
  );
}

/** What `--json` prints: the names that `quorate check --json` has, where they mean the same. */
export function jsonOf(run: TlaRun): object {
  const { file, config, result } = run;
  const { verdict, stoppedBy, distinct, generated, depth, queue, seconds } = result;
  return {
    verdict,
    stoppedBy,
    module: file,
    config,
    distinct,
    generated,
    depth,
    queue,
    seconds,
    expectedCollisions: expectedCollisions(distinct),
    peakMemoryBytes: peakMemory(),
    actions: result.actions,
    gaps: gapsOf(run.model, result),
    liveness: result.liveness ?? null,
    loop: loopData(result.violation?.loop),
    ...findingsOf(run),
  };
}

/** The fields of `--json` that a search and a simulation share. */
export function findingsOf(run: AnyRun): object {
  const { model } = run;
  const { violation, witnesses } = run.result;
  return {
    witnesses,
    properties: requirementsOf(run),
    leftOut: model.leftOut.map(leftOutText),
    unchecked: uncheckedOf(run),
    violation: violation === null ? null : violationData(violation),
    trace: violation === null ? null : traceData(violation, model),
  };
}

function violationData({ kind, name, error, mayBeUnfair }: TlaViolation): object {
  if (error === null) return { kind, name, mayBeUnfair };
  return { kind, name, message: error.reason, at: error.at === null ? null : place(error.at) };
}

function loopData(loop: TlaLoop | undefined): object | null {
  if (loop === undefined) return null;
  const { backTo, action, isUpToView } = loop;
  const at = action === null ? null : place(action.body);
  return { backTo, action: action?.label ?? null, at, isUpToView };
}

function peakMemory(): number {
  return process.resourceUsage().maxRSS * 1024;
}

function traceData(violation: TlaViolation, model: TlaModel): readonly object[] {
  return violation.trace.map((step, i) => ({
    action: step.action?.label ?? null,
    at: step.action === null ? null : place(step.action.body),
    state: Object.fromEntries(
      shown(violation, i, model).map(([name, value]) => [name, show(value)]),
    ),
  }));
}

/** The whole outcome in lines. */
export function tlaLines(run: TlaRun, paint: Paint, verbose: boolean): readonly string[] {
  const figures = [...figureLines(run.result), ...premiseLines(run)];
  const parts = { judgement: judgeSearch(run), figures, actions: actionLines(run) };
  return reportLines(run, parts, paint, verbose);
}

/** The parts in which the reports of a search and of a simulation differ. */
interface ReportParts {
  readonly judgement: Judgement;
  readonly figures: readonly string[];
  readonly actions: readonly string[];
}

export function reportLines(
  run: AnyRun,
  { judgement, figures, actions }: ReportParts,
  paint: Paint,
  verbose: boolean,
): readonly string[] {
  const { file, config, model, result } = run;
  const { violation } = result;
  const requirements = [...requirementLines(run, verbose), ...witnessLines(run)];
  return [
    judgement.painted(paint),
    `  module ${model.module} (${file}), configuration ${config}`,
    ...(violation?.error ? ["", ...errorLines(violation.error)] : []),
    "",
    ...figures,
    ...(requirements.length > 0 ? ["", ...requirements] : []),
    ...uncheckedLines(run),
    ...model.leftOut.map((part) => `  left out (--without-liveness): ${leftOutText(part)}`),
    ...(verbose ? ["", ...actions] : []),
    ...(violation === null || violation.trace.length === 0
      ? []
      : ["", ...traceLines(violation, model)]),
  ];
}

/** After a pass: the formulas of the module that the configuration does not name. */
function uncheckedOf({ model, result }: AnyRun): readonly string[] {
  const isPass = result.verdict === "exhausted" || result.verdict === "simulated";
  return (isPass && model.requests?.().unchecked) || [];
}

function uncheckedLines(run: AnyRun): readonly string[] {
  const names = uncheckedOf(run);
  if (names.length === 0) return [];
  const more = names.length > MOST_NAMES ? `, and ${names.length - MOST_NAMES} more` : "";
  return [`  defined, but not checked: ${names.slice(0, MOST_NAMES).join(", ")}${more}`];
}

/** The constraints and reductions that a verdict depends on. */
function premiseLines({ model, result }: TlaRun): readonly string[] {
  const { constraints = [], reductions = [] } = model;
  if (result.verdict !== "exhausted") return [];
  return [
    ...(constraints.length === 0 ? [] : [`  within the constraints: ${constraints.join(", ")}`]),
    ...(reductions.length === 0 ? [] : [`  assumed to be sound: ${reductions.join(", ")}`]),
  ];
}

function figureLines(result: TlaResult): readonly string[] {
  const { distinct, generated, depth, queue, seconds } = result;
  const rate = seconds > 0 ? rounded(distinct / seconds) : "-";
  const figures: readonly (readonly [string, string])[] = [
    ["distinct states", grouped(distinct)],
    ["generated", `${grouped(generated)}, to depth ${depth}`],
    ["queue", grouped(queue)],
    ["time", `${duration(seconds)}, ${rate} distinct states a second`],
    ["peak memory", bytesText(peakMemory())],
    ["expected collisions", expectedCollisions(distinct).toPrecision(2)],
  ];
  return tableLines(figures, { words: 2, isIndented: true });
}

const PLURALS = {
  assumption: "assumptions",
  invariant: "invariants",
  property: "properties",
  postcondition: "postconditions",
} as const;

function requirementLines(run: AnyRun, verbose: boolean): readonly string[] {
  const soFar = run.result.verdict === "exhausted" ? "" : " as far as the check went";
  const requirements = requirementsOf(run);
  return (Object.keys(PLURALS) as Requirement["kind"][]).flatMap((kind) => {
    const all = requirements.filter((one) => one.kind === kind);
    if (all.length === 0) return [];
    const violated = all.filter(({ result }) => result === "violated");
    const held = all.filter(({ result }) => result === "holds").length;
    const summary =
      violated.length === 0
        ? `${held === all.length ? `all ${held}` : `${held} of ${all.length}`} hold${soFar}`
        : `${violated.length} of ${all.length} violated: ${violated.map((p) => p.name).join(", ")}`;
    const listed = verbose ? all.map(({ result, name }) => `    ${result.padEnd(9)}  ${name}`) : [];
    return [`  ${PLURALS[kind]}: ${summary}`, ...listed];
  });
}

function witnessLines({ result: { witnesses } }: AnyRun): readonly string[] {
  return [true, false].flatMap((reached) => {
    const names = witnesses.filter((it) => it.reached === reached).map(({ name }) => name);
    if (names.length === 0) return [];
    return [`  witnesses ${reached ? "reached" : "not reached"}: ${names.join(", ")}`];
  });
}

/** As TLC's coverage has them: states found first by an action, then all that it generated. */
function actionLines({ model, result }: TlaRun): readonly string[] {
  return result.actions.map(({ name, distinct, generated }) => {
    const action = model.actions.find((one) => one.name === name);
    const where = action === undefined ? "" : ` ${place(action.at)}`;
    return `<${name}${where}>: ${distinct}:${generated}`;
  });
}

function traceLines(violation: TlaViolation, model: TlaModel): readonly string[] {
  const { trace, loop } = violation;
  const by = (action: TlaAction | null): string =>
    action === null ? "<Initial predicate>" : `<${action.label} ${place(action.body)}>`;
  const states = trace.flatMap((step, i) => {
    const parts = shown(violation, i, model);
    const bullet = parts.length > 1 ? "/\\ " : "";
    const lines = parts.map(([name, value]) => `${bullet}${name} = ${formatValue(value)}`);
    return [...(i === 0 ? [] : [""]), `State ${i + 1}: ${by(step.action)}`, ...lines];
  });
  if (loop === undefined) return states;
  if (loop.action !== null)
    return [...states, "", `Back to state ${loop.backTo}: ${by(loop.action)}`];
  const hint = ["", "The specification has no fairness, so a behaviour may stop anywhere."];
  const stuttering = `State ${trace.length + 1}: Stuttering`;
  return [...states, "", stuttering, ...(model.fairness === undefined ? hint : [])];
}

/** What is shown of a state: its variables, or the fields of the configuration's ALIAS. */
function shown(
  { trace, loop }: TlaViolation,
  index: number,
  { variables, alias }: TlaModel,
): readonly (readonly [string, Value])[] {
  const { state } = trace[index] as TraceStep;
  const following = (trace[index + 1] ?? trace[(loop?.backTo ?? trace.length) - 1]) as TraceStep;
  const value = alias === null ? null : aliased(() => alias(state, following.state, index + 1));
  if (value instanceof RecordValue) {
    return value.names.map((name, i) => [name.text, value.values[i] as Value]);
  }
  return variables.map((name, i) => [name, state[i] as Value]);
}

/** As in TLC, an ALIAS that has no value in a state leaves the state as it is. */
function aliased(evaluate: () => Value): Value | null {
  try {
    return evaluate();
  } catch {
    return null;
  }
}

/** A place as TLC words it. */
export function place({ file, line, column, endLine, endColumn }: Span): string {
  const module = basename(file, ".tla");
  return `line ${line}, col ${column} to line ${endLine}, col ${endColumn} of module ${module}`;
}
