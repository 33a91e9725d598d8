/** `--confirm`: gives each exported condition to the auditor's own solvers. It loads no Z3. */
import { setMaxListeners } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Answer } from "../../prover/smt/session.ts";
import type { ProgressHandle } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { duration, grouped } from "../common/progress.ts";
import { type Asking, ask, probe } from "./second-solver.ts";
import { fileOf, type Listed, scriptOf } from "./smt-folder.ts";
import { conditionsIn, type ExportedCondition } from "./smt-queries.ts";

export const SOLVERS: readonly string[] = ["cvc5", "cvc5 --enum-inst"];
export const SOLVER_SECONDS = 5;

export interface ConfirmRun {
  readonly folder: string;
  readonly cases: readonly Listed[];
  /** Each gets the queries that those before it leave undecided. */
  readonly solvers: readonly string[];
  readonly solverSeconds: number;
  readonly workers: number;
}

export interface NamedCondition {
  readonly title: string;
  /** Its position in the script of its case, from 1. */
  readonly number: number;
  readonly label: string;
}

export interface Confirmation {
  readonly solvers: readonly string[];
  readonly solverSeconds: number;
  /** All of the selected cases, also those that a stopped run has not reached. */
  readonly conditions: number;
  readonly confirmed: number;
  readonly undecided: readonly NamedCondition[];
  readonly satisfiable: readonly NamedCondition[];
  readonly seconds: number;
}

type Task = NamedCondition & ExportedCondition;

export function inWords({ title, number, label }: NamedCondition): string {
  return `${title}, condition ${number}: ${label}`;
}

function* tasksOf({ folder, cases }: ConfirmRun): Generator<Task> {
  for (const listed of cases) {
    const { title, conditions } = listed;
    let number = 0;
    for (const it of conditionsIn(scriptOf(folder, listed))) {
      if (it.queries.length > 0) yield { ...it, title, number: ++number };
    }
    if (number !== conditions)
      throw new UsageError(`--confirm: ${fileOf(title)} has ${number} of ${conditions} conditions`);
  }
}

async function decide(task: Task, solvers: readonly string[], how: Asking): Promise<Answer> {
  let result: Answer = "unsat";
  for (const query of task.queries) {
    let answer: Answer = "unknown";
    for (const solver of solvers) {
      if (answer === "unknown") answer = await ask(solver, query, inWords(task), how);
    }
    if (answer === "sat") return answer;
    if (answer === "unknown") result = answer;
  }
  return result;
}

/** If the signal of `progress` aborts, the result has what is known by then. */
export async function confirm(run: ConfirmRun, progress: ProgressHandle): Promise<Confirmation> {
  const { solvers, solverSeconds } = run;
  const conditions = run.cases.reduce((sum, it) => sum + it.conditions, 0);
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  const failure = new AbortController();
  const signal = AbortSignal.any([progress.signal, failure.signal]);
  setMaxListeners(run.workers, signal);
  const scratch = mkdtempSync(join(tmpdir(), "quorate-confirm-"));
  const askingOf = (worker: number): Asking => {
    return { file: join(scratch, `${worker}.smt2`), seconds: solverSeconds, signal };
  };
  const found: Record<Answer, NamedCondition[]> = { sat: [], unsat: [], unknown: [] };
  const tasks = tasksOf(run);
  let done = 0;
  const work = async (worker: number): Promise<void> => {
    for (const task of tasks) {
      const answer = await decide(task, solvers, askingOf(worker));
      if (answer === "unknown" && signal.aborted) return;
      const { title, number, label } = task;
      found[answer].push({ title, number, label });
      if (answer !== "unsat") progress.tell(`${answer}: ${inWords(task)}`);
      const share = `${grouped(++done)} of ${grouped(conditions)} conditions`;
      progress.show(`${share}  ${duration(seconds())}  ${title}`);
    }
  };
  try {
    for (const solver of solvers) await probe(solver, askingOf(0));
    await Promise.all(Array.from({ length: run.workers }, (_, worker) => work(worker)));
  } finally {
    failure.abort();
    rmSync(scratch, { recursive: true, force: true });
  }
  return {
    solvers,
    solverSeconds,
    conditions,
    confirmed: found.unsat.length,
    undecided: found.unknown,
    satisfiable: found.sat,
    seconds: seconds(),
  };
}
