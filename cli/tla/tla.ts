/** `quorate tla`: model-checks a TLA+ module, or proves its inductive invariant. */

import * as Command from "effect/cli/Command";
import * as Flag from "effect/cli/Flag";
import {
  DEFAULT_DEPTH,
  DEFAULT_WALKS,
  validateSimulateOptions,
} from "../../tla-checker/exploration/simulate.ts";
import type { Session } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import {
  definedOnly,
  limitFlag,
  outputFlags,
  positional,
  switchFlag,
  textFlag,
} from "../common/flags.ts";
import { concluding } from "../common/handler.ts";
import { runProof } from "./run-proof.ts";
import { runTlaCheck, type TlaSettings } from "./run-tla-check.ts";

const parameters = {
  module: positional("file", "The module, FILE.tla"),
  config: textFlag("config", "FILE", "The configuration, in TLC's format: FILE.cfg unless given"),
  libraries: Flag.String("library").pipe(
    Flag.withMetavar("DIR"),
    Flag.withDescription("Where else to look for modules, after the folder of FILE (repeatable)"),
    Flag.atLeast(0),
  ),
  withoutLiveness: switchFlag(
    "without-liveness",
    "Check only the safety part of properties, and list what is left out",
  ),
  noDeadlock: switchFlag("no-deadlock", "Do not check for deadlock"),
  simulate: switchFlag("simulate", "Take random walks, and do not visit every state"),
  walks: limitFlag("walks", "N", `With --simulate: how many walks (default: ${DEFAULT_WALKS})`),
  depth: limitFlag("depth", "N", `With --simulate: states in a walk (default: ${DEFAULT_DEPTH})`),
  seed: textFlag("seed", "S", "With --simulate: the seed of the first walk (default: random)"),
  maxStates: limitFlag("max-states", "N", "Stop after this many distinct states"),
  maxSeconds: limitFlag("max-seconds", "SECONDS", "Stop after this time"),
  ...outputFlags,
  verbose: switchFlag("verbose", "List how often each action was taken, and every property"),
};

type Input = Command.Command.Config.Infer<typeof parameters>;

function simulationFor(input: Input): TlaSettings["simulation"] {
  const { simulate, seed, walks, depth, maxStates } = input;
  if (!simulate) {
    const stray = (["seed", "walks", "depth"] as const).find((name) => input[name] !== undefined);
    if (stray !== undefined) throw new UsageError(`--${stray} needs --simulate`);
    return null;
  }
  if (maxStates !== undefined) {
    throw new UsageError("--max-states: a simulation counts no distinct states; use --walks");
  }
  if (seed !== undefined && !/^\d+$/.test(seed)) {
    throw new UsageError(`--seed must be a whole number, not "${seed}"`);
  }
  const options = { seed: seed === undefined ? undefined : Number(seed), walks, depth };
  const invalid = validateSimulateOptions(options);
  if (invalid !== null) throw new UsageError(`--${invalid}`);
  return options;
}

function settingsFor(input: Input, session: Session): TlaSettings {
  const { config = null, maxStates, maxSeconds, ...rest } = input;
  const limits = definedOnly({ maxStates, maxSeconds });
  return { ...rest, config, limits, simulation: simulationFor(input), ...session };
}

const check = Command.make("check", parameters, (input) =>
  concluding(input, (session) => runTlaCheck(settingsFor(input, session))),
).pipe(
  Command.withDescription(
    "Model-check a TLA+ module, with a configuration in TLC's format. " +
      "Generated and distinct states and the depth are counted as TLC counts them: the depth is " +
      "the number of states, the first included, on the longest shortest path to any state.",
  ),
  Command.withExamples([
    { command: "quorate tla check Raft.tla", description: "As Raft.cfg says" },
    {
      command: "quorate tla check MC.tla --config Small.cfg --verbose",
      description: "With a configuration of another name, and the actions counted",
    },
    {
      command: "quorate tla check MC.tla --simulate --walks 1000 --seed 1",
      description: "Random walks through a model that is too large to exhaust",
    },
  ]),
);

const proveParameters = {
  module: parameters.module,
  invariants: Flag.String("invariant").pipe(
    Flag.withMetavar("NAME"),
    Flag.withDescription("The inductive invariant: Inv unless given (repeatable)"),
    Flag.atLeast(0),
  ),
  init: textFlag("init", "NAME", "The initial predicate: that of Spec, or Init, unless given"),
  next: textFlag("next", "NAME", "The next-state relation: that of Spec, or Next, unless given"),
  lemmas: textFlag("lemmas", "NAME", "What follows from the invariant: Lemmas unless given"),
  stepProperties: textFlag(
    "step-properties",
    "NAME",
    "An action formula that every step satisfies",
  ),
  assume: textFlag("assume", "MODULE", "Take for granted what is proved of this extended module"),
  libraries: parameters.libraries,
  solver: Flag.Literals("solver", ["package", "z3", "cvc5"]).pipe(
    Flag.withDescription("The SMT solver: the npm package z3-solver, or an installed program"),
    Flag.withDefault("package" as const),
  ),
  steps: limitFlag("steps", "N", "The solver's resource limit for each verification condition"),
  maxSeconds: parameters.maxSeconds,
  saveHints: switchFlag(
    "save-hints",
    "Save the hypotheses that each condition needs, for faster runs",
  ),
  ...outputFlags,
  verbose: switchFlag("verbose", "List every condition, and show every counterexample"),
};

const prove = Command.make("prove", proveParameters, ({ steps, ...input }) =>
  concluding(input, (session) => runProof({ ...input, ...session, steps: steps ?? null })),
).pipe(
  Command.withDescription(
    "Prove an inductive invariant of a TLA+ module with an SMT solver, for any values of its " +
      "constants: Init => Inv and Inv /\\ Next => Inv'. If an action does not preserve it, you " +
      "see a counterexample to induction. A conjunct like TypeOK must give each variable a type. " +
      "FILE.proof.json may hold the names that the flags give.",
  ),
  Command.withExamples([
    { command: "quorate tla prove Mutex.tla", description: "That TypeOK and Inv always hold" },
    {
      command: "quorate tla prove Mutex.tla --invariant MutualExclusion",
      description: "That another formula does",
    },
    {
      command: "quorate tla prove Timed.tla --assume Mutex --invariant TimedInv",
      description: "An invariant of an extension, with that of Mutex as a hypothesis",
    },
  ]),
);

export const command = Command.make("tla").pipe(
  Command.withDescription(
    "Model-check a TLA+ specification with TLC's semantics, or prove an invariant",
  ),
  Command.withSubcommands([check, prove]),
);
