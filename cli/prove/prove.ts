import * as Command from "effect/cli/Command";
import * as Flag from "effect/cli/Flag";
import { countFlag, limitFlag, outputFlags, switchFlag, textFlag } from "../common/flags.ts";
import { concluding, work } from "../common/handler.ts";
import { grouped } from "../common/progress.ts";
import { SOLVER_SECONDS } from "./confirm.ts";
import { runProve, STEPS } from "./run-prove.ts";
import { answerCases } from "./worker.ts";

const parameters = {
  kernel: textFlag("kernel", "DIR", "A changed copy of the folder kernel/"),
  host: textFlag("host", "DIR", "A changed copy of the folder host/"),
  stateMachine: textFlag("state-machine", "DIR", "A changed copy of the folder state-machine/"),
  bug: textFlag("bug", "NAME", "Put a seeded bug into the kernel"),
  cases: Flag.String("case").pipe(
    Flag.withMetavar("TEXT"),
    Flag.withDescription("Only the cases with this in their title; may be repeated"),
    Flag.atLeast(0),
  ),
  theorem: switchFlag("theorem", "Print the whole theorem with its assumptions, and prove nothing"),
  list: switchFlag("list", "Print the titles of the cases"),
  explain: textFlag("explain", "CASE", "Print its premises, its goals, and all of a refutation"),
  smt: textFlag("smt", "DIR", "Write the proved conditions there, in SMT-LIB"),
  confirm: textFlag("confirm", "DIR", "Check the conditions of --smt DIR with a second solver"),
  solvers: Flag.String("solver").pipe(
    Flag.withMetavar("COMMAND"),
    Flag.withDescription("That solver, which is given a file; may be repeated (default: cvc5)"),
    Flag.atLeast(0),
  ),
  solverSeconds: limitFlag(
    "solver-seconds",
    "N",
    `Its time for one query (default: ${SOLVER_SECONDS})`,
  ),
  incremental: textFlag("incremental", "COMMAND", "A solver that first gets each case as a whole"),
  steps: limitFlag(
    "steps",
    "N",
    `Steps of the solver for one attempt (default: ${grouped(STEPS)})`,
  ),
  seed: countFlag("seed", "Another seed for the solver"),
  workers: countFlag("workers", "Processes (default: one for each core, up to 8)"),
  maxSeconds: limitFlag("max-seconds", "SECONDS", "Stop after this time"),
  worker: switchFlag("worker", "Decide cases for another process").pipe(Flag.withHidden),
  ...outputFlags,
};

const ABOUT = `Prove that every cluster of this kernel is safe, and keeps bounds on progress

It runs the TypeScript of kernel/ on symbolic values, and Z3 shows that every call keeps the
contract in spec/contract/. Further conditions show that servers which keep it have the safety
properties of Raft, for any number of servers, terms and entries. So the answers of host/ are true
and linearizable, and sessions apply a command at most once. Each call also does its duties in
spec/progress/duties/, from which the bounds on progress follow. It needs the package z3-solver.

  Proved    every condition holds, and so does the theorem that --theorem prints
  Refuted   Node ran a call that breaks a clause; both are printed, with file and line
  Unknown   a condition is neither proved nor refuted
  Refused   the source has a construct outside the subset: see prover/README.md

So that you need not trust Z3, --confirm gives the conditions to a solver of your own. It fails
unless that confirms every one. It names those that stay undecided, for safety and for progress.`;

export const command = Command.make("prove", parameters, (input) =>
  input.worker
    ? work(async () => answerCases())
    : concluding(input, (session) => runProve({ ...input, ...session })),
).pipe(
  Command.withDescription(ABOUT),
  Command.withExamples([
    { command: "quorate prove", description: "The whole proof" },
    { command: "quorate prove --case request-vote", description: "After an edit of one handler" },
    { command: "quorate prove --explain recovers", description: "What one case rests on" },
    { command: "quorate prove --kernel my-kernel", description: "A kernel that you changed" },
    { command: "quorate prove --confirm smt", description: "After --smt smt: ask cvc5 too" },
  ]),
);
