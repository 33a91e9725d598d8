/** Solvers for SMT-LIB: Z3 as a package, or a program that is installed. */

import { spawn } from "node:child_process";
import { loadZ3, SolverMissing, type Z3Package } from "../../lib/z3.ts";
import type { Problem } from "./problem.ts";

export interface Answer {
  /** "unsat": there is no such state, so the condition is proved. */
  readonly verdict: "unsat" | "sat" | "unknown";
  /** The unsat core, if the problem names its hypotheses. */
  readonly unsatCore: readonly string[];
  /** For "sat", the values that were asked for. */
  readonly values: ReadonlyMap<string, string>;
}

/** Limits count steps of the solver, so that a verdict does not depend on the machine. */
export interface Solver {
  readonly name: string;
  /** Gives up when `signal` aborts. */
  readonly check: (problem: Problem, steps: number, signal?: AbortSignal) => Promise<Answer>;
  readonly close: () => Promise<void>;
}

export type SolverName = "package" | "z3" | "cvc5";

/**
 * Each check has a context of its own, so that no answer depends on earlier ones. `seed` is that of
 * the solver's random choices. @throws SolverMissing where it is not installed.
 */
export async function openSolver(name: SolverName, seed = 0): Promise<Solver> {
  return name === "package" ? openPackage(seed) : openProgram(name, seed);
}

type Z3Module = Z3Package["Z3"];

/**
 * The share of the steps for each attempt, and what it adds to the seed. A search that has gone
 * astray rarely comes back, so short new ones help more than a longer one.
 */
const ATTEMPTS = [
  { share: 0.1, round: 0 },
  { share: 1, round: 0 },
  { share: 0.1, round: 1 },
  { share: 0.1, round: 2 },
  { share: 0.1, round: 3 },
] as const;

type Attempt = (
  problem: Problem,
  steps: number,
  seed: number,
  signal?: AbortSignal,
) => Promise<Answer>;

/** Makes each attempt in each of the `ways`, until one decides. */
function inAttempts(seed: number, ways: readonly Attempt[]): Solver["check"] {
  return async (problem, steps, signal) => {
    for (const { share, round } of ATTEMPTS) {
      for (const attempt of ways) {
        const answer = await attempt(problem, Math.ceil(share * steps), seed + round, signal);
        if (answer.verdict !== "unknown" || signal?.aborted === true) return answer;
      }
    }
    return GAVE_UP;
  };
}

async function openPackage(firstSeed: number): Promise<Solver> {
  const { Z3, name, close } = await loadZ3(", or use --solver z3");
  // Z3 has two solvers for this. Where one diverges, the other often answers at once.
  const ways = [Z3.mk_simple_solver, Z3.mk_solver].map(
    (make): Attempt =>
      (problem, steps, seed, signal) =>
        askPackage(Z3, make, problem, { rlimit: steps, random_seed: seed }, signal),
  );
  return { name, check: inAttempts(firstSeed, ways), close };
}

const GAVE_UP: Answer = { verdict: "unknown", unsatCore: [], values: new Map() };

async function askPackage(
  Z3: Z3Module,
  make: Z3Module["mk_solver"],
  { text, hypotheses, asked }: Problem,
  settings: Readonly<Record<string, number>>,
  signal?: AbortSignal,
): Promise<Answer> {
  const config = Z3.mk_config();
  const context = Z3.mk_context(config);
  Z3.del_config(config);
  const solver = make(context);
  Z3.solver_inc_ref(context, solver);
  const parameters = Z3.mk_params(context);
  Z3.params_inc_ref(context, parameters);
  for (const [name, value] of Object.entries(settings)) {
    Z3.params_set_uint(context, parameters, Z3.mk_string_symbol(context, name), value);
  }
  Z3.solver_set_params(context, solver, parameters);
  // Without this option Z3's parser drops the names of hypotheses, and every core is empty.
  const option = hypotheses.size > 0 ? "(set-option :produce-unsat-cores true)" : "";
  // Avoid `eval_smtlib2_string`, whose wrapper may read the text after it was freed.
  Z3.solver_from_string(context, solver, option + text);
  const errorCode = Z3.get_error_code(context);
  if (errorCode !== 0) throw new Error(Z3.get_error_msg(context, errorCode));
  // Repeated, because Z3 loses an interrupt that arrives before its thread has started.
  const watch = setInterval(() => signal?.aborted === true && Z3.interrupt(context), 100);
  const checked = await Z3.solver_check(context, solver).finally(() => clearInterval(watch));
  const found = signal?.aborted === true ? 0 : checked;
  const core =
    found === -1 ? Z3.ast_vector_to_string(context, Z3.solver_get_unsat_core(context, solver)) : "";
  const model =
    found === 1 && asked.length > 0
      ? Z3.model_to_string(context, Z3.solver_get_model(context, solver))
      : "";
  Z3.solver_dec_ref(context, solver);
  Z3.del_context(context);
  const verdict = found === -1 ? "unsat" : found === 1 ? "sat" : "unknown";
  return { verdict, unsatCore: unsatCoreIn(core, hypotheses), values: valuesIn(model) };
}

function unsatCoreIn(core: string, hypotheses: Problem["hypotheses"]): readonly string[] {
  return [...core.matchAll(/\bh\d+\b/g)].flatMap(([label]) => hypotheses.get(label) ?? []);
}

/** Reads `ask0 -> 3` of Z3's models, and `((ask0 3))` of programs. */
function valuesIn(text: string): ReadonlyMap<string, string> {
  const found = text.matchAll(/\b(ask\d+)(?: ->)? (\(- \d+\)|\|[^|]*\||[^\s()]+)/g);
  return new Map([...found].map(([, name, value]) => [name as string, value as string]));
}

const PROGRAMS = {
  z3: {
    flags: (steps: number, seed: number) => [`rlimit=${steps}`, `smt.random_seed=${seed}`, "-in"],
    version: /Z3 version \S+/,
  },
  cvc5: {
    flags: (steps: number, seed: number) => [`--rlimit=${steps}`, `--seed=${seed}`, "--lang=smt2"],
    version: /cvc5 version \S+/,
  },
} as const;

async function openProgram(name: "z3" | "cvc5", firstSeed: number): Promise<Solver> {
  const { flags, version } = PROGRAMS[name];
  const about = await run(name, ["--version"], "").catch(() => {
    throw new SolverMissing(`there is no program ${name}: install it, or leave out --solver`);
  });
  const attempt: Attempt = async ({ text, hypotheses, asked }, steps, seed, signal) => {
    const option = asked.length > 0 ? ":produce-models" : ":produce-unsat-cores";
    const question = asked.length > 0 ? `(get-value (${asked.join(" ")}))` : "(get-unsat-core)";
    const lines = [`(set-option ${option} true)`, "(set-logic ALL)", text, "(check-sat)", question];
    const output = await run(name, flags(steps, seed), `${lines.join("\n")}\n`, signal);
    if (signal?.aborted === true) return GAVE_UP;
    // Ignore any answer after an error: the solver skips the faulty command and solves the rest.
    const found = /^(unsat|sat|unknown|timeout)$/m.exec(output.split("(error")[0] ?? "")?.[1];
    if (found === undefined) throw new Error(`${name}: ${output.slice(0, 300)}`);
    return {
      verdict: found === "timeout" ? "unknown" : (found as Answer["verdict"]),
      unsatCore: found === "unsat" ? unsatCoreIn(output, hypotheses) : [],
      values: valuesIn(output),
    };
  };
  const check = inAttempts(firstSeed, [attempt]);
  return { name: version.exec(about)?.[0] ?? name, check, close: async () => {} };
}

function run(
  name: string,
  args: readonly string[],
  input: string,
  signal?: AbortSignal,
): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = spawn(name, args, { stdio: ["pipe", "pipe", "ignore"], signal });
    let output = "";
    child.stdout.on("data", (chunk: Buffer) => {
      output += chunk;
    });
    child.on("error", (error) => (signal?.aborted === true ? resolve("") : reject(error)));
    child.on("close", () => resolve(output));
    child.stdin.on("error", () => {});
    child.stdin.end(input);
  });
}
