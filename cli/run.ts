/** Parses the command line, loads the one subcommand that is called, and sets the exit code. */

import * as Cause from "effect/Cause";
import * as CliConfig from "effect/cli/CliConfig";
import * as CliError from "effect/cli/CliError";
import * as CliOutput from "effect/cli/CliOutput";
import * as Command from "effect/cli/Command";
import * as GlobalFlag from "effect/cli/GlobalFlag";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as FileSystem from "effect/FileSystem";
import * as Layer from "effect/Layer";
import * as Path from "effect/Path";
import * as ChildProcessSpawner from "effect/process/ChildProcessSpawner";
import * as Stdio from "effect/Stdio";
import * as Terminal from "effect/Terminal";
import { printableMessage } from "../lib/text/printable.ts";
import { CheckpointError } from "../model-checker/search/checkpoint.ts";
import { VERSION } from "../shell/version.ts";
import { EXIT, exitCodesHelp, UsageError } from "./common/exit-codes.ts";
import { endWhenOutputFails, setExitCode } from "./common/process-exit.ts";
import { CHECKERS } from "./supervisor/checkers.ts";
import { isTooLarge, reportTooLarge } from "./supervisor/full-heap.ts";

type Subcommand = readonly [
  about: string,
  load: () => Promise<{ readonly command: Command.Command.Any }>,
];

/** The subcommands by task, in the order of the help. */
const GROUPS: Readonly<Record<string, Readonly<Record<string, Subcommand>>>> = {
  Check: {
    check: ["Model-check the kernel or your own protocol", () => import("./check/check.ts")],
    scopes: ["List the named scopes with their bounds", () => import("./check/scopes.ts")],
    replay: ["Replay a trace, such as a counterexample", () => import("./check/replay.ts")],
    explore: ["Step through the kernel in a browser", () => import("./check/explore.ts")],
    prove: ["Prove that every cluster of the kernel is safe", () => import("./prove/prove.ts")],
    tla: ["Model-check TLA+, or prove an inductive invariant by SMT", () => import("./tla/tla.ts")],
    verify: ["Run the chain of evidence, and write a report", () => import("./verify/verify.ts")],
  },
  Test: {
    simulate: [
      "Deterministic simulation with fault injection",
      () => import("./simulate/simulate.ts"),
    ],
    linearizability: [
      "Check a history of operations for linearizability",
      () => import("./linearizability/linearizability.ts"),
    ],
  },
  "Run a server": {
    cluster: ["Run a cluster of servers on this machine", () => import("./server/cluster.ts")],
    serve: ["Run one server of the key-value service", () => import("./server/serve.ts")],
    certs: ["Make TLS certificates for a cluster", () => import("./server/certs.ts")],
    restore: ["Start a new cluster from a backup", () => import("./server/restore.ts")],
  },
  "Talk to a cluster": {
    put: ["Write a key", () => import("./client/put.ts")],
    get: ["Print the value of a key", () => import("./client/get.ts")],
    delete: ["Remove a key", () => import("./client/delete.ts")],
    cas: ["Compare and set a key", () => import("./client/cas.ts")],
    list: ["Print keys in order", () => import("./client/list.ts")],
    status: ["Print the status of each server", () => import("./client/status.ts")],
    members: ["Print or change the members", () => import("./client/members.ts")],
    transfer: ["Transfer leadership", () => import("./client/transfer.ts")],
    snapshot: ["Take a snapshot, and compact the log", () => import("./client/snapshot.ts")],
    backup: ["Write all keys to a file", () => import("./client/backup.ts")],
  },
  Audit: {
    audit: [
      "Validate servers' journals against the specification",
      () => import("./audit/audit.ts"),
    ],
    inspect: ["Check the data directory of a stopped server", () => import("./server/inspect.ts")],
    migrate: [
      "Convert a stopped server's log to today's format",
      () => import("./server/migrate.ts"),
    ],
  },
};
const SUBCOMMANDS = new Map(Object.values(GROUPS).flatMap((group) => Object.entries(group)));

/** Adds a heading above each group. Only subcommands are indented by two: tools parse the list. */
function withGroups(help: string): string {
  return Object.entries(GROUPS).reduce((text, [title, group]) => {
    return text.replace(new RegExp(`^(?=  ${Object.keys(group)[0]} )`, "m"), ` ${title}:\n`);
  }, help);
}

/** Loads only the subcommand that is called. Shell completions need all of them. */
async function subcommandsFor(args: readonly string[]): Promise<readonly Command.Command.Any[]> {
  const called = args.find((word) => SUBCOMMANDS.has(word));
  const isAll = args.some((word) => word.startsWith("--completions"));
  return Promise.all(
    [...SUBCOMMANDS].map(async ([name, [about, load]]) => {
      if (isAll || name === called) return (await load()).command;
      return Command.make(name).pipe(Command.withDescription(about));
    }),
  );
}

/** Help ends with the exit codes; bad usage gets its message and where to read on. */
const presenter: CliOutput.Presenter = {
  present: (event) => {
    if (event._tag === "InvalidInvocation") {
      const command = event.commandPath.join(" ");
      const messages = usageMessages(event.errors)
        .map((it) => `${command}: ${it}\n`)
        .join("");
      return print(process.stderr, `${messages}Try "${command} --help".\n`);
    }
    if (event._tag === "Version") return print(process.stdout, `${event.name} ${event.version}\n`);
    const help = CliOutput.defaultFormatter().formatHelpDoc(event.helpDoc);
    const [, subcommand] = event.commandPath;
    const text = subcommand === undefined ? withGroups(help) : help;
    return print(process.stdout, `${text}\n\n${exitCodesHelp(subcommand)}\n`);
  },
};

/**
 * After its first error, the parser takes the value of a flag for further flags, a subcommand or an
 * argument. That value may be a secret, so the only later errors to show are those that quote none.
 */
function usageMessages(errors: readonly CliError.CliError[]): readonly string[] {
  const shown = errors.filter(({ _tag }, at) => at === 0 || _tag.startsWith("Missing"));
  return shown.map((error) =>
    printableMessage(quotedWords(error).reduce(withoutValueOf, error.message)),
  );
}

/** The words of the command line that `error` quotes, as it writes them. */
function quotedWords(error: CliError.CliError): readonly string[] {
  if (error._tag === "UnrecognizedOption") return [error.option];
  if (error._tag !== "UnexpectedArgument") return [];
  return error.arguments.map((it) => JSON.stringify(it).slice(1, -1));
}

/** A flag and its value may have been quoted as one word. */
function withoutValueOf(message: string, word: string): string {
  return /^--?\w/.test(word) ? message.replace(word, (it) => it.replace(/[\s:].*/s, "")) : message;
}

function print(stream: NodeJS.WriteStream, text: string): Effect.Effect<void> {
  return Effect.sync(() => void stream.write(text));
}

/** The parser asks for these, and uses none: subcommands read and write files by themselves. */
const unused = Effect.die("quorate is not interactive");
const services = Layer.mergeAll(
  FileSystem.layerNoop({}),
  Path.layer,
  Stdio.layerTest({}),
  Layer.succeed(
    Terminal.Terminal,
    Terminal.make({
      columns: unused,
      rows: unused,
      size: unused,
      readInput: unused,
      readLine: unused,
      display: () => unused,
    }),
  ),
  Layer.succeed(
    ChildProcessSpawner.ChildProcessSpawner,
    ChildProcessSpawner.make(() => unused),
  ),
  CliOutput.layerPresenter(presenter),
  CliConfig.layer({ builtIns: [GlobalFlag.Help, GlobalFlag.Version, GlobalFlag.Completions] }),
);

/** Runs the command with these arguments. Never rejects: every outcome is an exit code. */
export async function main(args: readonly string[]): Promise<void> {
  endWhenOutputFails();
  const quorate = Command.make("quorate").pipe(
    Command.withDescription("A Raft library for TypeScript whose consensus code is proved safe"),
    Command.withSubcommands([...(await subcommandsFor(args))] as Command.Command<
      string,
      unknown
    >[]),
  );
  // `--bug` may stand alone: its value is empty then.
  const isAlone = (word: string, at: number): boolean =>
    word === "--bug" && (args[at + 1] ?? "-").startsWith("-");
  const given = args.map((word, at) => (isAlone(word, at) ? `${word}=` : word));
  const program = Command.runWith(quorate, { version: VERSION })(given);
  const exit = await Effect.runPromiseExit(Effect.provide(program, services));
  if (Exit.isFailure(exit)) setExitCode(reportFailure(Cause.squash(exit.cause), args));
}

/** Prints an error that the parser has not printed, and returns its exit code. */
function reportFailure(error: unknown, args: readonly string[]): number {
  if (CliError.isCliError(error)) return EXIT.usage;
  const prefix = SUBCOMMANDS.has(args[0] ?? "") ? `quorate ${args[0]}` : "quorate";
  if (error instanceof UsageError || error instanceof CheckpointError) {
    process.stderr.write(`${prefix}: ${printableMessage(error.message)}\n`);
    return EXIT.usage;
  }
  if (CHECKERS.includes(args[0] ?? "") && isTooLarge(error)) return reportTooLarge(args, error);
  const what = printableMessage(
    error instanceof Error ? (error.stack ?? error.message) : String(error),
  );
  process.stderr.write(`${prefix}: an internal error, please report it: ${what}\n`);
  return EXIT.internal;
}
