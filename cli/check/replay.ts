/** `quorate replay FILE`: runs a trace again and shows what happens, or where it differs. */

import * as Argument from "effect/cli/Argument";
import * as Command from "effect/cli/Command";
import { customScope } from "../../model-checker/raft/model/scopes/custom.ts";
import { unlimited } from "../../model-checker/raft/trace/prefix.ts";
import { boundsPhrases } from "../../model-checker/raft/trace/render/bounds.ts";
import { counted } from "../../model-checker/raft/trace/render/format.ts";
import {
  type NotReplayed,
  notCovered,
  type Replayed,
  replay,
} from "../../model-checker/raft/trace/replay.ts";
import {
  isTrace,
  parseSchedule,
  parseTrace,
  type Trace,
  type TraceAction,
  type TraceSyntaxError,
} from "../../model-checker/raft/trace/trace.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { switchFlag, textFlag } from "../common/flags.ts";
import { work } from "../common/handler.ts";
import { jsonText } from "../common/json.ts";
import { type Paint, paint, printLines, screen } from "../common/terminal.ts";
import { readGiven, writeGiven } from "../common/user-files.ts";
import { counterexampleLines, pictureOf } from "./counterexample.ts";
import { conformanceOf, exploreLine } from "./run-check.ts";
import { kernelFor } from "./seeded-bugs.ts";

const OTHER_KERNEL =
  "\nquorate replay runs the real kernel. If another one made the trace, run it in your program: " +
  "replay(trace, kernel) of quorate/model-checker";

interface Input {
  readonly file: string;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
  readonly svg?: string | undefined;
}

/** The trace in `file`. Actions without a head happen to the cluster of `check --from`. */
function readTrace(file: string): Trace {
  const text = readGiven(file);
  const demand = <T extends object>(found: T | TraceSyntaxError): T => {
    if ("fault" in found) throw new UsageError(`${file}:${found.line}: ${found.fault}`);
    return found;
  };
  const actions = isTrace(text) ? [] : demand(parseSchedule(text));
  return actions.length === 0 ? demand(parseTrace(text)) : traceWith(actions);
}

function traceWith(actions: readonly TraceAction[]): Trace {
  const { bounds } = customScope;
  const changes = actions.flatMap(({ text }) => {
    const [kind, , target = ""] = text.split(/\s+/);
    return kind === "configure" ? [target] : [];
  });
  return { property: null, bounds: { ...unlimited(bounds, 0), changes }, actions };
}

/** The outcome as data: `fault` where the trace does not replay exactly. */
function jsonOf(trace: Trace, outcome: Replayed | NotReplayed): string {
  const fault = outcome.ok
    ? null
    : { line: outcome.line, why: outcome.why, possible: outcome.possible };
  const data = {
    replayed: outcome.ok,
    property: trace.property,
    bug: trace.bug ?? null,
    claim: trace.claim ?? null,
    violation: outcome.ok ? outcome.violation : null,
    explanation: outcome.ok ? outcome.explanation : null,
    bounds: trace.bounds,
    steps: outcome.steps.map(({ line, text, digest, changes }) => {
      return { line, action: text, digest, changes };
    }),
    notCovered: notCovered(trace, outcome.steps),
    fault,
  };
  return jsonText(data);
}

function sentenceOf(
  { violation, steps }: Replayed,
  { claim, properties }: Trace,
  paint: Paint,
): string {
  const nothing = properties === "end-to-end" ? "no end-to-end property" : "nothing";
  const count = counted(steps.length, "action");
  if (violation === null && claim !== undefined) {
    const found = `An audit found then: ${claim.rule}: ${claim.what}`;
    return `${paint("Replayed", "green")}: ${count}. The kernel does nothing wrong. ${found}`;
  }
  if (violation === null)
    return `${paint("Replayed", "green")}: ${count}, and ${nothing} is violated`;
  return `${paint("Violated", "red")}: ${violation}, by ${count}`;
}

function faultText(file: string, trace: Trace, { line, why, possible }: NotReplayed): string {
  const instead = possible.map((action) => `\n  ${action}`).join("");
  const choices = possible.length === 0 ? "" : `\npossible here, within the bounds:${instead}`;
  const isOfRealKernel = trace.property === null || trace.bug !== undefined;
  const hint = isOfRealKernel ? "" : OTHER_KERNEL;
  return `${file}:${line}: does not replay: ${why}${choices}${hint}`;
}

async function run({ file, json, quiet, verbose, svg }: Input, canColor: boolean): Promise<void> {
  const trace = readTrace(file);
  const outcome = replay(
    trace,
    await kernelFor(trace.bug, trace.properties),
    await conformanceOf(trace),
  );
  if (json) printLines([jsonOf(trace, outcome)]);
  else for (const it of notCovered(trace, outcome.steps)) process.stderr.write(`${it}\n`);
  if (!outcome.ok) throw new UsageError(faultText(file, trace, outcome));
  if (svg !== undefined) writeGiven(svg, pictureOf(outcome));
  process.exitCode = outcome.violation === null ? EXIT.ok : EXIT.violated;
  if (json) return;
  const verdict = sentenceOf(outcome, trace, paint(canColor));
  if (quiet) return printLines([verdict]);
  const bounds = boundsPhrases(trace.bounds).map((phrase) => `  ${phrase}`);
  printLines([
    ...(verbose ? [`${verdict}, within these bounds:`, ...bounds] : [`${verdict}.`]),
    "",
    ...counterexampleLines(outcome, screen(canColor), verbose),
    "",
    exploreLine(file),
  ]);
}

/** The subcommand. A trace that does not replay exactly is a `UsageError`. */
export const command = Command.make(
  "replay",
  {
    file: Argument.String("file").pipe(
      Argument.withMetavar("FILE"),
      Argument.withDescription("A trace, as check --trace saves it, or a list of actions"),
    ),
    json: switchFlag("json", "Print one JSON object"),
    quiet: switchFlag("quiet", "Print the verdict only"),
    svg: textFlag("svg", "FILE", "Draw what happens as a picture"),
    verbose: switchFlag("verbose", "List everything that each step changed, and the bounds"),
  },
  (input) => work((canColor) => run(input, canColor)),
).pipe(
  Command.withDescription("Run a saved trace again and show what happens"),
  Command.withExamples([{ command: "quorate replay violation.trace" }]),
);
