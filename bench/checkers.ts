/**
 * `npm run bench -- checkers`: what a step costs and that it does not grow with the log, and how
 * fast the checkers are beside others. Figures of one machine mean little: read the ratios.
 *
 *   npm run bench -- checkers --release  only the engine against Spin and TLC
 *   npm run bench -- checkers --json     as data
 *
 * The engine is compared with Spin, where `spin` and `gcc` are installed. With TLA2TOOLS, the path of
 * tla2tools.jar, it and the evaluator of TLA+ are compared with TLC.
 */
import { cpus } from "node:os";
import { tableLines } from "../cli/common/table.ts";
import { type Flatness, flatness, lengths, type StepCost, stepCosts } from "./kernel.ts";
import { type ToolFigures, toolFigures } from "./spin.ts";
import { type TlaFigures, tlaFigures } from "./tla.ts";
import { PARTICIPANTS } from "./two-phase-commit.ts";

function grouped(n: number): string {
  return Math.round(n).toLocaleString("en-US");
}

/** Labels in the first column, figures in the others. */
function table(rows: readonly (readonly string[])[]): readonly string[] {
  return tableLines(rows, { words: 1, isIndented: true });
}

function stepLines(steps: readonly StepCost[]): readonly string[] {
  const rows = steps.map(({ name, steps: count, nanoseconds }) => {
    return [name, grouped((count / nanoseconds) * 1e9), grouped(nanoseconds / count)];
  });
  return ["kernel", ...table([["", "steps/s", "ns/step"], ...rows])];
}

function flatnessLines(rows: readonly Flatness[]): readonly string[] {
  const head = ["entries in the log", ...lengths.map(grouped), "ratio"];
  const body = rows.map(({ name, nanoseconds, ratio }) => {
    return [name, ...nanoseconds.map((ns) => `${grouped(ns)} ns`), ratio.toFixed(2)];
  });
  return ["cost of a step by the length of the log", ...table([head, ...body])];
}

function tlaLines(it: TlaFigures): readonly string[] {
  const rows = [
    ["distinct states", grouped(it.distinct)],
    ["states generated", grouped(it.generated)],
    ["states generated/s", grouped(it.generatedPerSecond)],
    ["seconds", it.seconds.toFixed(1)],
  ];
  if (it.tlcSeconds !== null && it.ratio !== null) {
    rows.push(["seconds of TLC, one worker", it.tlcSeconds.toFixed(1)]);
    rows.push(["the evaluator is faster by", `${it.ratio.toFixed(1)} x`]);
  }
  return [`evaluator of TLA+ on ${it.config}`, ...table(rows)];
}

function toolLines(figures: readonly ToolFigures[]): readonly string[] {
  const rows = figures.map(({ tool, distinct, seconds, processorSeconds }) => [
    tool,
    grouped(distinct),
    `${seconds.toFixed(1)} s`,
    `${processorSeconds.toFixed(1)} s`,
    grouped(distinct / processorSeconds),
  ]);
  const head = ["", "states", "time", "processor time", "states/s of it"];
  return [
    `every state of two-phase commit with ${PARTICIPANTS} participants, one thread`,
    ...table([head, ...rows]),
  ];
}

async function main(words: readonly string[]): Promise<void> {
  const unknown = words.find((word) => !["--json", "--release"].includes(word));
  if (unknown !== undefined) {
    console.error(`unknown option ${unknown}; known are --json and --release`);
    process.exitCode = 2;
    return;
  }
  const isText = !words.includes("--json");
  const print = (lines: readonly string[]): void => {
    if (isText) console.log(`${lines.join("\n")}\n`);
  };
  const machine = { node: process.version, processor: cpus()[0]?.model ?? "unknown" };
  print([`Node ${machine.node}, ${machine.processor}`]);
  const own = words.includes("--release") ? {} : await kernelAndTla(print);
  const tools = await toolFigures(PARTICIPANTS);
  print(toolLines(tools));
  if (!isText) console.log(JSON.stringify({ machine, ...own, tools }, null, 2));
}

async function kernelAndTla(print: (lines: readonly string[]) => void): Promise<object> {
  const steps = stepCosts();
  print(stepLines(steps));
  const flat = flatness();
  print(flatnessLines(flat));
  const tla = await tlaFigures();
  print(tlaLines(tla));
  return { steps, lengths, flatness: flat, tla };
}

await main(process.argv.slice(2));
