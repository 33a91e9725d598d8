/** `quorate check [SCOPE]`: model-checks the kernel, or a user's protocol, within bounds. */
import { availableParallelism, totalmem } from "node:os";
import { isDeepStrictEqual } from "node:util";
import * as Argument from "effect/cli/Argument";
import * as CliError from "effect/cli/CliError";
import * as Command from "effect/cli/Command";
import * as Flag from "effect/cli/Flag";
import * as Effect from "effect/Effect";
import * as Option from "effect/Option";
import { bugs, scopeOf } from "../../model-checker/raft/bugs/index.ts";
import {
  check,
  validateCheckOptions,
  validateProperties,
} from "../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import { scopeOptions } from "../../model-checker/raft/check/scope-options.ts";
import { propertySelections } from "../../model-checker/raft/model/property-selection.ts";
import { customScope, reducibleBounds } from "../../model-checker/raft/model/scopes/custom.ts";
import { type Scope, scopeNamed, scopes } from "../../model-checker/raft/model/scopes.ts";
import { type Prefix, parsePrefix, startAfter } from "../../model-checker/raft/trace/prefix.ts";
import { boundLabel, boundNames } from "../../model-checker/raft/trace/trace.ts";
import { SpillStore } from "../../model-checker/search/spill-store.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { assertFreshBuild } from "../common/build-record.ts";
import { UsageError } from "../common/exit-codes.ts";
import {
  boundFlags,
  countFlag,
  limitFlag,
  optional,
  outputFlags,
  switchFlag,
  textFlag,
  withFlags,
} from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { assertWritable, readUserFile } from "../common/user-files.ts";
import { Worker } from "../common/workers.ts";
import { adapterFlags, usesAdapter } from "./adapter-flags.ts";
import { blameKernelFile } from "./blame-kernel.ts";
import { CheckpointFile, searchParameters } from "./checkpoint-file.ts";
import { kernelFlag, loadKernelFile } from "./kernel-file.ts";
import { PROTOCOL_FLAGS, protocolSettings, searchOptions } from "./protocol-flags.ts";
import { type AllSettings, runAllScopes, type Task } from "./run-all-scopes.ts";
import { runCanaries } from "./run-canaries.ts";
import { type Checker, runCheck, type Settings } from "./run-check.ts";
import { runMainCheck } from "./run-main-check.ts";
import { runProtocolCheck } from "./run-protocol-check.ts";
import { runUnbounded } from "./run-unbounded.ts";
import { runUnboundedProtocol } from "./run-unbounded-protocol.ts";
import { bugGiven, kernelFor, printBugs } from "./seeded-bugs.ts";
import { unboundedFlags, unboundedMode } from "./unbounded-flags.ts";

/** The memory that one of the largest scopes needs. */
const BYTES_PER_SCOPE = 2 * 2 ** 30;
/** The ending of a file that exports a protocol. */
const PROGRAM = /\.[cm]?[jt]s$/;
const scopeNames = scopes.map(({ name }) => name).join(", ");

const scope = Argument.String("scope").pipe(
  Argument.withMetavar("SCOPE|FILE.ts"),
  Argument.withDescription(
    "Bounds to start from: quorate scopes lists them. Or a protocol of your own, " +
      `with ${PROTOCOL_FLAGS}`,
  ),
  Argument.mapEffect((name): Effect.Effect<Scope | string, CliError.InvalidValue> => {
    const found = scopeNamed(name) ?? (PROGRAM.test(name) ? name : undefined);
    if (found !== undefined) return Effect.succeed(found);
    const argument = { option: "scope", value: name, kind: "argument" } as const;
    return Effect.fail(
      new CliError.InvalidValue({ ...argument, expected: `one of ${scopeNames}` }),
    );
  }),
  Argument.optional,
);

/** Literals are for shell completion. Otherwise any text parses, and the error suggests names. */
const bugFlag = process.argv.some((word) => word.startsWith("--completions"))
  ? Flag.Literals(
      "bug",
      bugs.map(({ name }) => name),
    )
  : Flag.String("bug");

const parameters = {
  scope,
  bug: optional(
    bugFlag,
    "NAME",
    "Put a seeded bug into the kernel and see it fail; without NAME: list them",
  ),
  kernel: kernelFlag,
  properties: optional(
    Flag.Literals("properties", propertySelections),
    "WHICH",
    "end-to-end: no step rules, conformance or kernel assertions",
  ),
  canaries: switchFlag("canaries", "Check that each canary (seeded bug) of the scope is caught"),
  ...unboundedFlags,
  adapter: adapterFlags,
  bounds: boundFlags,
  all: switchFlag("all", "Check every scope but the large ones, several at once"),
  from: textFlag(
    "from",
    "FILE",
    "Start after a prefix: a trace (its bounds, no SCOPE) or a list of actions",
  ),
  exact: switchFlag("exact", "Store whole states, not fingerprints: slower, but no collisions"),
  noSymmetry: switchFlag("no-symmetry", "Turn symmetry reduction off"),
  noReduce: switchFlag(
    "no-reduce",
    "Visit every state: no bisimulation quotient (partial-order reduction stays)",
  ),
  threads: countFlag(
    "threads",
    "How many threads a long search uses, or --all (default: one a core)",
  ),
  checkpoint: textFlag(
    "checkpoint",
    "FILE",
    "Save a search that stops early: the same command resumes it",
  ),
  spill: textFlag(
    "spill",
    "DIR",
    "Spill the frontier and the trails to this folder, to save memory",
  ),
  maxStates: limitFlag("max-states", "N", "Stop after this many distinct states"),
  maxSeconds: limitFlag("max-seconds", "SECONDS", "Stop after this time"),
  maxMemory: limitFlag("max-memory", "GIB", "Stop at this much memory"),
  conform: Flag.Boolean("conform").pipe(
    Flag.withDescription("Check refinement: every step is one of tla/Raft.tla (most scopes: on)"),
    Flag.optional,
  ),
  progress: Flag.Boolean("progress").pipe(
    Flag.withDescription(
      "Check that progress is possible (AG EF) once faults stop (scope progress: on)",
    ),
    Flag.optional,
  ),
  fair: switchFlag(
    "fair",
    "Check liveness under strong fairness once faults stop (small bounds only)",
  ),
  trace: textFlag("trace", "FILE", "Save a counterexample, for quorate replay FILE"),
  svg: textFlag("svg", "FILE", "Draw a counterexample as a picture"),
  ...outputFlags,
  verbose: switchFlag("verbose", "Add all figures, and every property with its rule"),
};

type Given = Command.Command.Config.Infer<typeof parameters>;
/** The input of a check of Raft. */
type Input = Omit<Given, "scope" | "adapter"> & { readonly scope: Option.Option<Scope> };

/**
 * The options of the scope `named`, overridden by flags.
 * @throws UsageError if the bounds contradict each other.
 */
function optionsFor(input: Input, named: Scope, from: Prefix | null): CheckOptions {
  const isScopeGiven = Option.isSome(input.scope);
  const base = isScopeGiven ? named.bounds : (from?.bounds ?? named.bounds);
  const bounds = withFlags(base, input.bounds);
  const usual = scopeOptions(named, input.properties ?? from?.properties);
  const reducible = [...reducibleBounds, ...(named.isReducible ? [named.bounds] : [])];
  const isReducible = reducible.some((it) => isDeepStrictEqual(it, bounds));
  const options: CheckOptions = {
    ...usual,
    bounds,
    ...searchOptions(input),
    reduce: !input.noReduce && (isReducible ? "at once" : true),
    conform: Option.getOrElse(input.conform, () => usual.conform === true),
    progress: Option.getOrElse(input.progress, () => usual.progress === true),
    fair: input.fair || usual.fair === true,
    // A scope's witnesses belong to the state from which it starts.
    ...(from === null ? {} : { from, witnesses: [] }),
  };
  const conflict = validateProperties(options);
  if (conflict !== null) throw new UsageError(conflict);
  const error = validateCheckOptions(options);
  if (error !== null) {
    const needsNoSymmetry = validateCheckOptions({ ...options, symmetry: false }) === null;
    const hint = needsNoSymmetry ? " (--no-symmetry)" : "";
    throw new UsageError(`these bounds cannot be exhausted: ${error}${hint}`);
  }
  return options;
}

/** @throws UsageError if the schedule cannot be read, or cannot run. */
async function settingsFor(input: Input, canColor: boolean): Promise<Settings> {
  const { from: file, trace: traceFile = null, svg: svgFile = null } = input;
  const from = file === undefined ? null : readPrefix(file);
  const bugName = input.bug ?? from?.bug;
  const bug = bugName === undefined ? null : bugGiven(bugName);
  const isCustom = from !== null || boundFlagsIn(input).length > 0;
  const usual = bug !== null ? scopeOf(bug) : isCustom ? customScope : defaultScope();
  const named = Option.getOrUndefined(input.scope) ?? usual;
  const asked = optionsFor(input, named, from);
  const own = input.kernel === undefined ? undefined : await loadKernelFile(input.kernel, bugName);
  const options = { ...asked, kernel: own?.kernel ?? (await kernelFor(bugName, asked.properties)) };
  assertPrefixRuns({ scope: named.name, options }, file);
  const { json, quiet, verbose, checkpoint } = input;
  // The kernel may change between two runs, and nothing would notice.
  if (own && checkpoint !== undefined)
    throw new UsageError("--kernel does not go with --checkpoint");
  if (checkpoint !== undefined) assertWritable(checkpoint);
  const checkpointFile =
    checkpoint === undefined
      ? null
      : new CheckpointFile(checkpoint, searchParameters(options, bug?.name ?? null));
  const files = { traceFile, svgFile, checkpointFile, kernelFile: own };
  return { options, bug, json, quiet, verbose, canColor, ...files };
}

function readPrefix(file: string): Prefix {
  const prefix = parsePrefix(readUserFile(file));
  if ("fault" in prefix) throw new UsageError(`${file}:${prefix.line}: ${prefix.fault}`);
  return prefix;
}

function defaultScope(): Scope {
  return scopeNamed("default") as Scope;
}

/** @throws UsageError if the schedule in `file`, or else the scope's prefix, cannot run. */
function assertPrefixRuns({ scope, options }: Task, file?: string): void {
  const { from, bounds, kernel, properties } = options;
  const start = from && startAfter(from, bounds, kernel, null, properties);
  if (start === undefined || !("fault" in start)) return;
  const { line, fault } = start;
  if (file !== undefined) throw new UsageError(`${file}:${line}: ${fault}`);
  const action = from?.actions[line - 1]?.text;
  throw new UsageError(`the prefix of scope ${scope} fails at line ${line}, "${action}": ${fault}`);
}

function boundFlagsIn({ bounds }: Input): readonly string[] {
  return boundNames.filter((it) => Option.isSome(bounds[it])).map((it) => `--${boundLabel(it)}`);
}

/** Those of the flags `names` that are given. */
function flagsIn(input: Input, names: readonly (keyof Input)[]): readonly string[] {
  const isGiven = (value: unknown): boolean => value !== undefined && value !== false;
  return names.filter((name) => isGiven(input[name])).map((name) => `--${name}`);
}

/** Flags that are about one search. */
const OF_ONE_SEARCH = ["bug", "kernel", "from", "checkpoint", "trace", "svg", "verbose"] as const;

/** @throws UsageError if a flag contradicts `--canaries`. */
function canaryTasks(given: Input): readonly Task[] {
  const others = flagsIn(given, OF_ONE_SEARCH).concat(
    given.properties === "all" ? ["--properties all"] : [],
  );
  if (others.length > 0) throw new UsageError(`--canaries does not go with ${others.join(", ")}`);
  const input = { ...given, properties: "end-to-end" } as const;
  if (input.all) return settingsForAll(input, false).tasks;
  const scope = Option.getOrElse(input.scope, defaultScope);
  const task = { scope: scope.name, options: optionsFor(input, scope, null) };
  assertPrefixRuns(task);
  return [task];
}

/** @throws UsageError if something else is asked for that means one scope. */
function settingsForAll(input: Input, canColor: boolean): AllSettings {
  const single = [
    ...(Option.isSome(input.scope) ? [input.scope.value.name] : []),
    ...boundFlagsIn(input),
    ...flagsIn(input, OF_ONE_SEARCH),
  ];
  if (single.length > 0) {
    throw new UsageError(`--all checks the scopes as they are, without ${single.join(", ")}`);
  }
  const { json, quiet, threads = threadsForAll() } = input;
  const tasks = scopes
    .filter(({ isLong }) => isLong !== true)
    .map((scope): Task => {
      const options = optionsFor({ ...input, threads: 1 }, scope, null);
      const reduce = options.reduce === "at once" && options.reduce;
      return { scope: scope.name, options: { ...options, reduce } };
    });
  return { tasks, concurrency: threads, json, quiet, canColor };
}

/** One a core, as far as memory goes. */
function threadsForAll(): number {
  return Math.max(1, Math.min(availableParallelism(), Math.floor(totalmem() / BYTES_PER_SCOPE)));
}

async function runAll(input: Input, canColor: boolean): Promise<void> {
  const settings = settingsForAll(input, canColor);
  const all: Worker<CheckOptions, CheckResult, CheckStatus>[] = [];
  const idle: typeof all = [];
  const checkInWorker: Checker = async ({ signal, onProgress, ...options }) => {
    const worker = idle.pop() ?? Worker.thread("check-worker", import.meta.url);
    if (!all.includes(worker)) all.push(worker);
    const result = await worker.call(options, { signal, onProgress });
    idle.push(worker);
    return result;
  };
  await runAllScopes(checkInWorker, settings).finally(() => {
    for (const worker of all) void worker.end();
  });
}

/** @throws UsageError if a search cannot make its file in `folder`. */
function assertSpillable(folder: string): void {
  try {
    new SpillStore(folder).close();
  } catch (error) {
    throw new UsageError((error as Error).message);
  }
}

/** Whether nothing is given but the form of the output. */
function isMainCheck({ json, quiet, verbose, bounds, ...others }: Input): boolean {
  return [...Object.values(others), ...Object.values(bounds)].every((value: unknown) =>
    Option.isOption(value) ? Option.isNone(value) : value === undefined || value === false,
  );
}

async function run({ scope, adapter, ...given }: Given, canColor: boolean): Promise<void> {
  if (usesAdapter(adapter)) {
    const { runAdapterCheck } = await import("./run-adapter-check.ts");
    return runAdapterCheck(adapter, { ...given, scope }, canColor);
  }
  if (given.spill !== undefined) assertSpillable(given.spill);
  const named = Option.getOrNull(scope);
  const mode = unboundedMode(given);
  if (typeof named === "string") {
    const { unbounded: _, certificate: __, verifyCertificate: ___, ...others } = given;
    const settings = protocolSettings(named, others, canColor);
    return mode === null ? runProtocolCheck(settings) : runUnboundedProtocol(mode, settings);
  }
  const input = { ...given, scope: Option.fromNullishOr(named) };
  if (input.bug === "") return printBugs(input.json);
  assertFreshBuild();
  if (mode !== null) await runUnbounded(mode, await settingsFor(input, canColor));
  else if (input.canaries) await runCanaries({ ...input, tasks: canaryTasks(input) });
  else if (input.all) await runAll(input, canColor);
  else if (isMainCheck(input)) await runMainCheck(await settingsFor(input, canColor));
  else await runCheck(check, await settingsFor(input, canColor));
}

export const command = Command.make("check", parameters, (input) =>
  work((canColor) => run(input, canColor).catch((it) => blameKernelFile(input.kernel, it))),
).pipe(
  Command.withDescription(
    "Model-check the kernel, or your own protocol: every state within bounds",
  ),
  Command.withExamples([
    { command: "quorate check", description: "The main check: both searches, and the certificate" },
    {
      command: "quorate check --unbounded --certificate invariant.json",
      description: "Only for any number of messages and crashes, and save the invariant",
    },
    { command: "quorate check --canaries", description: "The seeded bugs that it must catch" },
    {
      command: "quorate check figure-8 --bug figure-8 --properties end-to-end",
      description: "See a seeded bug lose a command",
    },
    { command: "quorate check default --crashes 2", description: "A scope with a wider bound" },
    { command: "quorate check --kernel my-kernel/index.ts", description: "A changed kernel" },
    { command: "quorate check smoke --json", description: "A short one, for programs" },
    { command: "quorate check --all", description: "Every scope, in some minutes" },
    {
      command: "quorate check two-phase-commit.ts --crashes 1",
      description: "A protocol of your own",
    },
    {
      command: "quorate check --adapter 'python3 adapter.py' --random",
      description: "Another Raft library",
    },
    {
      command: "quorate check --from start.trace --crashes 1",
      description: "After a prefix, with one more crash",
    },
    {
      command: "quorate check --servers 3 --crashes 2 --trace violation.trace",
      description: "Bounds of your own",
    },
  ]),
);
