/** The report of a proof, as text and as JSON. A counterexample has TLC's layout. */

import { existsSync } from "node:fs";
import { counted } from "../../lib/text/format.ts";
import { readText } from "../../lib/text/read.ts";
import { assumedBy, type Statement } from "../../tla-checker/proof/conditions.ts";
import type { Assigned, Counterexample } from "../../tla-checker/proof/counterexample.ts";
import type { CrossCheck } from "../../tla-checker/proof/cross-check.ts";
import { type Outcome, type Proof, proofVerdict } from "../../tla-checker/proof/prove.ts";
import { type Premise, vacuityOf } from "../../tla-checker/proof/vacuity.ts";
import type { Span } from "../../tla-checker/syntax/tree.ts";
import { show } from "../../tla-checker/values/index.ts";
import { EXIT } from "../common/exit-codes.ts";
import { paintVerdict, STOPPED } from "../common/judge.ts";
import { duration } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";
import { formatValue } from "./format-value.ts";
import { place } from "./report.ts";

export interface ProofRun {
  readonly file: string;
  readonly module: string;
  readonly statement: Statement;
  readonly proof: Proof;
  /** Null without a configuration beside the module, or without a proof. */
  readonly crossCheck: (CrossCheck & { readonly config: string }) | null;
  readonly seconds: number;
}

export const EXIT_CODES = { proved: EXIT.ok, refuted: EXIT.violated, unknown: EXIT.limit } as const;

/** The verdict of the proof, unless the model checker contradicts it. */
export function verdictOf({ proof, crossCheck }: ProofRun): Outcome["verdict"] {
  return crossCheck?.verdict === "violated" ? "refuted" : proofVerdict(proof);
}

/** The verdict in one sentence. */
export function proofSentence(run: ProofRun): string {
  const { proof, statement, crossCheck } = run;
  const { outcomes, count, premises, stoppedBy } = proof;
  const what = statement.invariants.join(" and ");
  if (verdictOf(run) === "proved") {
    const verb = statement.invariants.length > 1 ? "hold" : "holds";
    const steps = statement.stepProperties ? ` and ${statement.stepProperties} of every step` : "";
    const bases = assumedBy(statement).map(({ module }) => module);
    const given = bases.length === 0 ? "" : `, given what is proved of ${bases.join(" and ")}`;
    const caveat = given + caveatOf(premises);
    return `Proved: ${what} ${verb} in every reachable state${steps}, for any constants${caveat}`;
  }
  if (crossCheck?.verdict === "violated") {
    return `Not proved: ${crossCheck.detail} in the instance of ${crossCheck.config}`;
  }
  const vacuity = vacuityOf(premises);
  if (vacuity !== null) return `Vacuous: ${vacuity}`;
  const refuted = outcomes.find(({ verdict }) => verdict === "refuted");
  if (refuted !== undefined) return `Not proved: ${failureText(refuted)}`;
  const proved = outcomes.filter(({ verdict }) => verdict === "proved").length;
  const why = stoppedBy === null ? "Unknown" : STOPPED[stoppedBy];
  return `${why}: ${proved} of ${counted(count, "condition")} proved, and no counterexample found`;
}

function caveatOf(premises: readonly Premise[]): string {
  const init = premises.find(({ kind }) => kind === "init");
  if (init?.verdict === "unknown")
    return `; it is not known whether a state satisfies ${init.name}`;
  const dead = namesOf(premises, "unsatisfiable");
  return dead === "" ? "" : `; never enabled: ${dead}`;
}

function namesOf(premises: readonly Premise[], wanted: Premise["verdict"]): string {
  return premises.flatMap(({ name, verdict }) => (verdict === wanted ? [name] : [])).join(", ");
}

/** The checks of the proof itself: vacuity, and the instance. */
function checkLines({ proof: { premises }, crossCheck }: ProofRun): readonly string[] {
  const rows = [
    ["Satisfiable", namesOf(premises, "satisfiable")],
    ["Unsatisfiable", namesOf(premises, "unsatisfiable")],
    ["Satisfiability not known", namesOf(premises, "unknown")],
  ].filter(([, names]) => names !== "");
  if (crossCheck !== null) {
    rows.push([`Cross-check with ${crossCheck.config} (${crossCheck.verdict})`, crossCheck.detail]);
  }
  return rows.length === 0 ? [] : ["", ...rows.map((row) => `  ${row.join(": ")}`)];
}

function failureText({ kind, action, goal }: Outcome): string {
  if (kind === "definedness")
    return `${goal.replace(/has a value$/, "may have no value")} (${action})`;
  if (kind === "init") return `${goal} does not hold in an initial state`;
  if (kind === "refinement") return `${goal.replace(" allows ", " may not allow ")} (${action})`;
  if (kind === "action" || kind === "step property") return `${action} can break ${goal}`;
  return `${goal} does not follow from the invariant`;
}

/** What `--json` prints. */
export function proofData(run: ProofRun): object {
  const { file, statement, proof, seconds } = run;
  const failed = proof.outcomes.find(({ counterexample }) => counterexample !== null);
  return {
    verdict: verdictOf(run),
    module: file,
    ...statement,
    solver: proof.solver,
    seconds,
    conditions: proof.outcomes.map(({ counterexample: _, ...outcome }) => outcome),
    count: proof.count,
    stoppedBy: proof.stoppedBy,
    premises: proof.premises,
    crossCheck: run.crossCheck,
    assumptions: assumptionsOf(run),
    counterexample: failed?.counterexample ? dataOf(failed, failed.counterexample) : null,
  };
}

function dataOf({ goal }: Outcome, { constants, before, after, step }: Counterexample): object {
  const texts = (assigned: Assigned) =>
    Object.fromEntries(assigned.map(([name, value]) => [name, show(value)]));
  return {
    breaks: goal,
    action: step === null ? null : labelOf(step),
    at: step === null ? null : place(step.at),
    constants: texts(constants),
    before: texts(before),
    after: after === null ? null : texts(after),
  };
}

/** The whole outcome in lines. */
export function proofLines(run: ProofRun, paint: Paint, verbose: boolean): readonly string[] {
  const { file, module, proof, seconds } = run;
  const failed = proof.outcomes.filter(({ verdict }) => verdict !== "proved");
  const shown = failed.filter(({ counterexample }) => counterexample !== null);
  return [
    paintVerdict(proofSentence(run), EXIT_CODES[verdictOf(run)], paint),
    `  module ${module} (${file}), ${proof.solver}, ${duration(seconds)}`,
    "",
    ...tableOf(proof, verbose),
    ...(failed.length === 0 || verbose ? [] : ["", ...failed.map(failureLine)]),
    ...checkLines(run),
    "",
    "  This rests on:",
    ...assumptionsOf(run).map((each) => `  - ${each}`),
    ...(verbose ? shown : shown.slice(0, 1)).flatMap((each) => ["", ...counterexampleLines(each)]),
  ];
}

function failureLine({ verdict, action, goal }: Outcome): string {
  return `  ${verdict}  ${action}: ${goal}`;
}

/** How many conditions there are of each action, or every one of them. */
function tableOf({ outcomes }: Proof, verbose: boolean): readonly string[] {
  if (verbose) {
    const rows = outcomes.map(({ action, goal, verdict }) => [verdict, action, goal]);
    return tableLines(rows, { words: 3, isIndented: true });
  }
  const actions = [...new Set(outcomes.map(({ action }) => action))];
  const rows = actions.map((action) => {
    const own = outcomes.filter((each) => each.action === action);
    const proved = own.filter(({ verdict }) => verdict === "proved");
    return [action, String(proved.length), String(own.length)];
  });
  return tableLines([["action", "proved", "of"], ...rows], { words: 1, isIndented: true });
}

/** The assumptions of the proof, in words. */
function assumptionsOf({ proof, statement }: ProofRun): readonly string[] {
  const { solver, assumptions } = proof;
  const trusted = proof.count === 0 ? "the solver" : solver.split(" ")[0];
  const named = assumptions.map(({ name, at }) => {
    const words = name.startsWith("ASSUME") ? (sourceOf(at) ?? name) : wordsOf(name);
    return `${words} (ASSUME, line ${at.line})`;
  });
  return [
    ...new Set(named),
    ...assumedBy(statement).map(({ module, init, next, invariants, lemmas }) => {
      const claims = [...invariants, ...(lemmas === null ? [] : [lemmas])].join(", ");
      const what = `${claims} and the lemmas of actions, for ${init} and ${next}`;
      return `\`quorate tla prove ${module}.tla\` proves ${what} (assumed, not checked here)`;
    }),
    `behaviours start in ${statement.init} and take only steps of ${statement.next}`,
    `neither the translation to formulas nor ${trusted} makes a mistake`,
  ];
}

/** The text at a place, on one line; null where the file cannot be read. */
function sourceOf({ file, line, column, endLine, endColumn }: Span): string | null {
  if (!existsSync(file)) return null;
  const lines = readText(file)
    .split(/\r?\n/)
    .slice(line - 1, endLine);
  const last = lines.length - 1;
  lines[last] = (lines[last] ?? "").slice(0, endColumn);
  lines[0] = (lines[0] ?? "").slice(column - 1);
  return lines.join(" ").replace(/\s+/g, " ");
}

/** "NearIsReflexive" as "near is reflexive". */
function wordsOf(name: string): string {
  return name.replace(/(?<=[a-z])(?=[A-Z])/g, " ").toLowerCase();
}

function labelOf({ action, given }: NonNullable<Counterexample["step"]>): string {
  return given.length === 0 ? action : `${action}(${given.map(show).join(", ")})`;
}

function counterexampleLines(outcome: Outcome): readonly string[] {
  const { constants, before, after, step } = outcome.counterexample as Counterexample;
  const state = (assigned: Assigned) =>
    assigned.map(([name, value]) => `/\\ ${name} = ${formatValue(value)}`);
  const label = step === null ? "" : `: <${labelOf(step)} ${place(step.at)}>`;
  const advice =
    outcome.kind !== "action"
      ? []
      : [
          "State 1 satisfies the invariant, State 2 does not. If no run reaches State 1, then the",
          "invariant is too weak: add a conjunct that excludes it.",
        ];
  return [
    `${failureText(outcome)}:`,
    ...advice,
    ...(constants.length === 0 ? [] : ["", "Constants", ...state(constants)]),
    "",
    outcome.kind === "init" ? "State 1: <Initial predicate>" : "State 1",
    ...state(before),
    ...(after === null ? [] : ["", `State 2${label}`, ...state(after)]),
  ];
}
