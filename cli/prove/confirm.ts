/** `--confirm`: gives each exported condition to the auditor's own solvers. It loads no Z3. */
import { setMaxListeners } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Concern, concernOf } from "../../prover/argument/concerns.ts";
import type { Answer } from "../../prover/smt/session.ts";
import type { ProgressHandle } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { duration, grouped } from "../common/progress.ts";
import { type Asking, ask, askAll, probe } from "./second-solver.ts";
import { fileOf, type Listed, scriptOf } from "./smt-folder.ts";
import { conditionsIn, labelsIn } from "./smt-queries.ts";

/** As Z3 does, it keeps to the patterns of our quantifiers, and matches only relevant terms. */
const STRICT = "cvc5 --user-pat=strict --no-cbqi --term-db-mode=relevant";

/** These limits count steps, so that a busy machine confirms the same conditions. */
export const INCREMENTAL = `${STRICT} --incremental --rlimit-per=100000`;
/** Tried in order. Those that enumerate terms can find an instance that no pattern gives. */
export const SOLVERS: readonly string[] = [
  `${STRICT} --rlimit-per=1000000`,
  "cvc5 --enum-inst --rlimit-per=500000",
  `${STRICT} --inst-when=full --rlimit-per=1500000`,
  "cvc5 --enum-inst-interleave --rlimit-per=500000",
];
export const SOLVER_SECONDS = 300;

export interface ConfirmRun {
  readonly folder: string;
  readonly cases: readonly Listed[];
  /** It goes first, and gets whole scripts. That is faster, since queries share most facts. */
  readonly incremental: string | undefined;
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
  readonly concern: Concern;
}

export interface Tally {
  /** All of the selected cases, also those that a stopped run has not reached. */
  readonly conditions: number;
  readonly confirmed: number;
}

export interface Confirmation extends Tally, Readonly<Record<Concern, Tally>> {
  readonly solvers: readonly string[];
  readonly solverSeconds: number;
  readonly undecided: readonly NamedCondition[];
  readonly satisfiable: readonly NamedCondition[];
  readonly seconds: number;
}

export function inWords({ title, number, label }: NamedCondition): string {
  return `${title}, condition ${number}: ${label}`;
}

async function* decide(
  { folder, incremental, solvers }: ConfirmRun,
  listed: Listed,
  how: Asking,
  tell: ProgressHandle["tell"],
): AsyncGenerator<[NamedCondition, Answer]> {
  const { title, conditions } = listed;
  const script = scriptOf(folder, listed);
  const early = incremental === undefined ? [] : await askAll(incremental, script, how);
  if (how.signal.aborted) return;
  if (early === null) tell(`${title}: the incremental solver failed, so no answer of it counts`);
  let number = 0;
  for (const { label, queries } of conditionsIn(script)) {
    if (queries.length === 0) continue;
    const condition = { title, number: ++number, label, concern: concernOf(title, label) };
    let worst: Answer = "unsat";
    for (const query of queries) {
      let answer = early?.shift() ?? "unknown";
      for (const solver of solvers) {
        if (answer === "unknown") answer = await ask(solver, query, inWords(condition), how);
      }
      if (answer !== "unsat" && worst !== "sat") worst = answer;
    }
    if (worst === "unknown" && how.signal.aborted) return;
    yield [condition, worst];
  }
  if (number !== conditions)
    throw new UsageError(`--confirm: ${fileOf(title)} has ${number} of ${conditions} conditions`);
}

/** If the signal of `progress` aborts, the result has what is known by then. */
export async function confirm(run: ConfirmRun, progress: ProgressHandle): Promise<Confirmation> {
  const { incremental, solverSeconds } = run;
  const solvers = incremental === undefined ? run.solvers : [incremental, ...run.solvers];
  const conditions = run.cases.reduce((sum, it) => sum + it.conditions, 0);
  const concerns = run.cases.flatMap((it) =>
    labelsIn(scriptOf(run.folder, it)).map((label) => concernOf(it.title, label)),
  );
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
  const cases = run.cases.values();
  let done = 0;
  const work = async (worker: number): Promise<void> => {
    for (const listed of cases) {
      for await (const [it, answer] of decide(run, listed, askingOf(worker), progress.tell)) {
        found[answer].push(it);
        if (answer !== "unsat") progress.tell(`${answer}: ${inWords(it)}`);
        const share = `${grouped(++done)} of ${grouped(conditions)} conditions`;
        progress.show(`${share}  ${duration(seconds())}  ${it.title}`);
      }
    }
  };
  try {
    for (const solver of solvers) await probe(solver, askingOf(0));
    await Promise.all(Array.from({ length: run.workers }, (_, worker) => work(worker)));
  } finally {
    failure.abort();
    rmSync(scratch, { recursive: true, force: true });
  }
  const tallyOf = (concern: Concern): Tally => ({
    conditions: concerns.filter((it) => it === concern).length,
    confirmed: found.unsat.filter((it) => it.concern === concern).length,
  });
  return {
    solvers,
    solverSeconds,
    conditions,
    confirmed: found.unsat.length,
    safety: tallyOf("safety"),
    progress: tallyOf("progress"),
    undecided: found.unknown,
    satisfiable: found.sat,
    seconds: seconds(),
  };
}
