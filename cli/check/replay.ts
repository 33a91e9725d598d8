/** `quorate replay FILE`: replays a trace, and shows its chart or the first mismatch. */

import * as Command from "effect/cli/Command";
import { counted } from "../../lib/text/format.ts";
import { isAdapterTrace } from "../../model-checker/raft/adapter/trace-format.ts";
import { parseRun } from "../../model-checker/raft/check/parse-run.ts";
import { boundsPhrases } from "../../model-checker/raft/trace/render/bounds.ts";
import { counterexampleLines } from "../../model-checker/raft/trace/render/counterexample.ts";
import { pictureOf } from "../../model-checker/raft/trace/render/svg.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import {
  type NotReplayed,
  notCovered,
  type Replayed,
  replay,
} from "../../model-checker/raft/trace/replay.ts";
import type { Trace } from "../../model-checker/raft/trace/trace.ts";
import { assertFreshBuild } from "../common/build-record.ts";
import type { Conclusion, Session } from "../common/conclusion.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { outputFlags, positional, switchFlag, textFlag } from "../common/flags.ts";
import { concluding } from "../common/handler.ts";
import { jsonText } from "../common/json.ts";
import { type Paint, paint, printLines, screen } from "../common/terminal.ts";
import { readUserFile, writeUserFile } from "../common/user-files.ts";
import { connectionFlags } from "./adapter-flags.ts";
import { blameKernelFile } from "./blame-kernel.ts";
import { conformanceOf, exploreLine } from "./counterexample-report.ts";
import { kernelFlag, loadKernelFile } from "./kernel-file.ts";
import { withFlag, withPropertiesFile } from "./properties-file.ts";
import { kernelFor } from "./seeded-bugs.ts";

const OTHER_KERNEL =
  "\nquorate replay runs the real kernel. If another one made the trace, add --kernel FILE, " +
  "or run it in your program: replay(trace, kernel) of quorate/model-checker";

interface Input {
  readonly file: string;
  readonly kernel?: string | undefined;
  readonly with?: string | undefined;
  readonly verbose: boolean;
  readonly svg?: string | undefined;
  readonly adapter: Command.Command.Config.Infer<typeof connectionFlags>;
}

/** @throws UsageError that names the line of a syntax error. */
export function readTrace(file: string, text: string): Trace {
  const trace = parseRun(text);
  if ("fault" in trace) throw new UsageError(`${file}:${trace.line}: ${trace.fault}`);
  return trace;
}

/** The outcome as data: `fault` where the trace does not replay exactly. */
function dataOf(trace: Trace, outcome: Replayed | NotReplayed): object {
  const error = outcome.ok
    ? null
    : { line: outcome.line, why: outcome.why, possible: outcome.possible };
  return {
    replayed: outcome.ok,
    property: trace.property,
    ...(trace.own && { own: trace.own }),
    ...(outcome.ok && outcome.goals && { goals: outcome.goals }),
    ...(outcome.ok && outcome.alsoViolated && { alsoViolated: outcome.alsoViolated }),
    bug: trace.bug ?? null,
    claim: trace.claim ?? null,
    violation: outcome.ok ? outcome.violation : null,
    explanation: outcome.ok ? outcome.explanation : null,
    bounds: trace.bounds,
    steps: outcome.steps.map(({ line, text, digest, changes }) => {
      return { line, action: text, digest, changes };
    }),
    notCovered: notCovered(trace, outcome.steps),
    fault: error,
  };
}

const NOTHING = {
  all: "nothing",
  "end-to-end": "no end-to-end property",
  own: "no invariant of yours",
};

function sentenceOf(
  { violation, steps }: Replayed,
  { claim, properties, own }: Trace,
  paint: Paint,
): string {
  const nothing = NOTHING[properties ?? "all"];
  const count = counted(steps.length, "action");
  if (violation === null && claim !== undefined) {
    const found = `The audit that saved this trace found: ${titleOf(claim.rule)}: ${claim.what}`;
    return `${paint("Replayed", "green")}: ${count}. The kernel does nothing wrong. ${found}`;
  }
  if (violation === null)
    return `${paint("Replayed", "green")}: ${count}, and ${nothing} is violated`;
  if (own === "goal") return `${paint("Reached", "green")}: ${violation}, by ${count}`;
  return `${paint("Violated", "red")}: ${titleOf(violation)}, by ${count}`;
}

/** What the run does to the user's goals, other than the one that its trace is about. */
function goalLines({ goals = [], violation }: Replayed): readonly string[] {
  return goals
    .filter(({ name }) => name !== violation)
    .map(({ name, reachedAfter: count }) =>
      count === null
        ? `This run does not reach ${name}.`
        : `This run reaches ${name} after ${counted(count, "action")}.`,
    );
}

export function mismatchText(
  file: string,
  trace: Trace,
  { line, why, possible }: NotReplayed,
): string {
  const instead = possible.map((action) => `\n  ${action}`).join("");
  const choices = possible.length === 0 ? "" : `\npossible here, within the bounds:${instead}`;
  const isOfRealKernel = trace.property === null || trace.bug !== undefined || trace.own;
  const hint = isOfRealKernel ? "" : OTHER_KERNEL;
  return `${file}:${line}: does not replay: ${why}${choices}${hint}`;
}

async function run(input: Input, { json, canColor }: Session): Promise<Conclusion> {
  const { file, verbose, svg, adapter } = input;
  const text = readUserFile(file);
  if (isAdapterTrace(text) || Object.values(adapter).some((it) => it !== undefined)) {
    const stray = (["kernel", "with"] as const).find((name) => input[name] !== undefined);
    if (stray !== undefined) throw new UsageError(`--${stray} does not go with an adapter`);
    return (await import("./replay-adapter-trace.ts")).replayAdapterTrace(text, input);
  }
  assertFreshBuild();
  const trace = readTrace(file, text);
  const own = input.kernel === undefined ? null : await loadKernelFile(input.kernel, trace.bug);
  if (trace.own !== undefined && input.with === undefined) {
    const what = `your ${trace.own} "${trace.property}"`;
    throw new UsageError(`${file} is about ${what}: add --with FILE, with the module that has it`);
  }
  const code = own?.kernel ?? (await kernelFor(trace.bug, trace.properties));
  const kernel = await withPropertiesFile(code, input.with);
  const outcome = replay(trace, kernel, await conformanceOf(trace));
  if (!json) for (const it of notCovered(trace, outcome.steps)) process.stderr.write(`${it}\n`);
  if (!outcome.ok) {
    if (json) printLines([jsonText(dataOf(trace, outcome))]);
    throw new UsageError(mismatchText(file, trace, outcome));
  }
  if (svg !== undefined)
    writeUserFile(svg, pictureOf(outcome.steps, outcome.violation, outcome.explanation));
  const verdict = sentenceOf(outcome, trace, paint(canColor));
  const bounds = boundsPhrases(trace.bounds).map((phrase) => `  ${phrase}`);
  const isHarmless = outcome.violation === null || trace.own === "goal";
  return {
    exitCode: isHarmless && !outcome.alsoViolated ? EXIT.ok : EXIT.violated,
    data: () => dataOf(trace, outcome),
    verdict,
    lines: () => [
      ...(verbose ? [`${verdict}, within these bounds:`, ...bounds] : [`${verdict}.`]),
      ...goalLines(outcome),
      ...(outcome.alsoViolated ?? []).map((name) => `This run also violates ${name}.`),
      "",
      ...counterexampleLines(outcome, screen(canColor), verbose),
      ...(own === null ? ["", exploreLine(file)] : []),
    ],
  };
}

/** A trace that does not replay exactly is a `UsageError`. */
export const command = Command.make(
  "replay",
  {
    file: positional("file", "A trace, as check --trace saves it, or a list of actions"),
    kernel: kernelFlag,
    with: withFlag,
    ...outputFlags,
    svg: textFlag("svg", "FILE", "Draw what happens as a picture"),
    verbose: switchFlag("verbose", "List the state diff of each step, and the bounds"),
    adapter: connectionFlags,
  },
  (input) =>
    concluding(input, (session) =>
      run(input, session).catch((error) => blameKernelFile(input.kernel, error, input.with)),
    ),
).pipe(
  Command.withDescription("Replay a saved trace, and draw it as a sequence chart"),
  Command.withExamples([{ command: "quorate replay violation.trace" }]),
);
