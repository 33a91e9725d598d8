/**
 * `npm run bench`: what a step costs and that it does not grow with the log; how fast the checker
 * is, against its oracle, and what it needs; how fast histories are decided. Figures of one
 * machine mean little: read the ratios.
 *
 *   npm run bench               the engine on the first ten million states of `four messages`
 *   npm run bench -- --full     on all of them
 *   npm run bench -- --release  only four scopes against a release, and the engine against Spin
 *   npm run bench -- --json     as data
 *
 * The engine is compared with Spin, where `spin` and `gcc` are installed. With TLA2TOOLS, the path of
 * tla2tools.jar, it and the evaluator of TLA+ are compared with TLC.
 */
import { cpus } from "node:os";
import { tableLines } from "../cli/common/table.ts";
import { type Comparison, compare, type EngineFigures, engineFigures } from "./checker.ts";
import { type ConformanceFigures, conformanceFigures } from "./conformance.ts";
import { type Flatness, flatness, lengths, type StepCost, stepCosts } from "./kernel.ts";
import { type LinearizabilityFigures, linearizabilityFigures } from "./linearizability.ts";
import { READERS, type ReadCost, readCosts } from "./reads.ts";
import { RELEASE, type ReleaseComparison, releaseComparisons } from "./release.ts";
import { type SearchCost, searchCosts } from "./searches.ts";
import { type SessionCost, sessionCosts, sessionCounts } from "./sessions.ts";
import { type ToolFigures, toolFigures } from "./spin.ts";
import { type TlaFigures, tlaFigures } from "./tla.ts";
import { PARTICIPANTS } from "./two-phase-commit.ts";

const MAX_STATES = 10_000_000;

interface Report {
  readonly steps: readonly StepCost[];
  readonly lengths: readonly number[];
  readonly flatness: readonly Flatness[];
  readonly reads: readonly ReadCost[];
  readonly sessions: readonly SessionCost[];
  readonly comparisons: readonly Comparison[];
  readonly engine: EngineFigures;
  readonly searches: readonly SearchCost[];
  readonly conformance: ConformanceFigures;
  readonly linearizability: readonly LinearizabilityFigures[];
  readonly tla: TlaFigures;
  readonly tools: readonly ToolFigures[];
}

function grouped(n: number): string {
  return Math.round(n).toLocaleString("en-US");
}

/** Labels in the first column, figures in the others. */
function table(rows: readonly (readonly string[])[]): readonly string[] {
  return tableLines(rows, { words: 1, isIndented: true });
}

function boundsLine(bounds: object): string {
  return Object.entries(bounds)
    .map(([name, value]) => `${name} ${value}`)
    .join(", ");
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

function readLines(rows: readonly ReadCost[]): readonly string[] {
  const head = ["", "pending", "heartbeat", "ns to send it", "ns for one more read"];
  const body = rows.map(({ name, pending, heartbeatBytes, heartbeat, oneMore }) => {
    return [name, pending, `${grouped(heartbeatBytes)} B`, heartbeat, oneMore].map((it) =>
      typeof it === "number" ? grouped(it) : it,
    );
  });
  return [
    `${grouped(READERS)} clients that wait for a read at a follower`,
    ...table([head, ...body]),
  ];
}

function sessionLines(rows: readonly SessionCost[]): readonly string[] {
  const head = ["sessions that are open", ...sessionCounts.map(grouped), "ratio"];
  const body = rows.map(({ name, nanoseconds, ratio }) => {
    return [name, ...nanoseconds.map((ns) => `${grouped(ns)} ns`), ratio.toFixed(2)];
  });
  return ["cost of a command by the number of sessions", ...table([head, ...body])];
}

function comparisonLines(comparisons: readonly Comparison[]): readonly string[] {
  const rows = comparisons.map((it) => [
    `symmetry ${it.symmetry ? "on" : "off"}`,
    grouped(it.distinct),
    `${it.oracleSeconds.toFixed(2)} s`,
    `${it.engineSeconds.toFixed(3)} s`,
    `${it.exactSeconds.toFixed(3)} s`,
    `${it.ratio.toFixed(0)} x`,
  ]);
  const head = ["", "states", "oracle", "engine", "engine, exact", "engine is faster by"];
  const bounds = comparisons[0]?.bounds ?? {};
  return ["engine against oracle", `  ${boundsLine(bounds)}`, ...table([head, ...rows])];
}

function engineLines(it: EngineFigures): readonly string[] {
  const rows = [
    ["verdict", it.verdict],
    ["distinct states", grouped(it.distinct)],
    ["distinct states/s", grouped(it.distinctPerSecond)],
    ["transitions", grouped(it.generated)],
    ["transitions/s", grouped(it.generatedPerSecond)],
    ["seconds", it.seconds.toFixed(1)],
    ["bytes a state, at the peak", it.bytesPerState.toFixed(1)],
    ["calls of the kernel", grouped(it.kernelCalls)],
    ["transitions served by a call", grouped(it.transitionsPerCall)],
  ];
  return [
    "engine on the workload four messages, symmetry on",
    `  ${boundsLine(it.bounds)}`,
    ...table(rows),
  ];
}

function costLines(workload: string, costs: readonly SearchCost[]): readonly string[] {
  const rows = costs.map(({ reduce, threads, distinct, seconds, processorSeconds, ...it }) => [
    `${reduce ? "reduced" : "every state"}, ${threads} ${threads === 1 ? "thread" : "threads"}`,
    grouped(distinct),
    `${seconds.toFixed(1)} s`,
    `${processorSeconds.toFixed(1)} s`,
    it.bytesPerState.toFixed(0),
  ]);
  const head = ["", "states", "time", "processor time", "bytes a state"];
  return [`searches of the whole workload ${workload}`, ...table([head, ...rows])];
}

function conformanceLines(it: ConformanceFigures): readonly string[] {
  const rows = [
    ["steps", grouped(it.steps)],
    ["steps checked/s", grouped(it.stepsPerSecond)],
    ["steps made/s, by kernel and world", grouped(it.worldStepsPerSecond)],
    ["checking takes longer by", `${it.ratio.toFixed(2)} x`],
  ];
  return ["conformance to tla/Raft.tla, steps of random runs", ...table(rows)];
}

function linearizabilityLines(figures: readonly LinearizabilityFigures[]): readonly string[] {
  const rows = figures.map(({ load, seconds, doubled, violatedSeconds, ...it }) => [
    `${load.clients} clients, ${load.keys} ${load.keys === 1 ? "key" : "keys"}`,
    `${seconds.toFixed(2)} s`,
    grouped(it.operationsPerSecond),
    (it.steps / load.operations).toFixed(2),
    doubled.toFixed(2),
    `${violatedSeconds.toFixed(2)} s`,
  ]);
  const head = ["", "decided in", "operations/s", "steps/operation", "twice as long", "violated"];
  const operations = grouped(figures[0]?.load.operations ?? 0);
  return [`linearizability of ${operations} operations on a map`, ...table([head, ...rows])];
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

function releaseLines(comparisons: readonly ReleaseComparison[]): readonly string[] {
  const rows = comparisons.flatMap(({ scope, search, before, now }) => [
    ...Object.entries({ [RELEASE]: before, [search]: now }).map(([name, it]) => [
      `${scope}, ${name}: ${it.verdict}`,
      grouped(it.size),
      `${it.processorSeconds.toFixed(1)} s`,
      `${grouped(it.peakBytes / 2 ** 20)} MiB`,
    ]),
    [
      `${scope}, less by`,
      "",
      `${(before.processorSeconds / now.processorSeconds).toFixed(2)} x`,
      `${(before.peakBytes / now.peakBytes).toFixed(2)} x`,
    ],
  ]);
  const head = ["", "states or boxes", "processor time", "peak memory"];
  return [`scopes with the bounds of ${RELEASE}, one thread`, ...table([head, ...rows])];
}

async function againstOthers(print: (lines: readonly string[]) => void): Promise<object> {
  const release = await releaseComparisons();
  print(releaseLines(release));
  const tools = await toolFigures(PARTICIPANTS);
  print(toolLines(tools));
  return { release, tools };
}

async function main(words: readonly string[]): Promise<void> {
  const unknown = words.find((word) => !["--json", "--full", "--release"].includes(word));
  if (unknown !== undefined) {
    console.error(`unknown option ${unknown}; known are --json, --full and --release`);
    process.exitCode = 2;
    return;
  }
  const isText = !words.includes("--json");
  const print = (lines: readonly string[]): void => {
    if (isText) console.log(`${lines.join("\n")}\n`);
  };
  const machine = { node: process.version, processor: cpus()[0]?.model ?? "unknown" };
  print([`Node ${machine.node}, ${machine.processor}`]);
  const parts = words.includes("--release")
    ? await againstOthers(print)
    : await allParts(print, words.includes("--full"));
  if (!isText) console.log(JSON.stringify({ machine, ...parts }, null, 2));
}

async function allParts(
  print: (lines: readonly string[]) => void,
  isFull: boolean,
): Promise<Report> {
  const steps = stepCosts();
  print(stepLines(steps));
  const flat = flatness();
  print(flatnessLines(flat));
  const reads = readCosts();
  print(readLines(reads));
  const sessions = sessionCosts();
  print(sessionLines(sessions));
  const comparisons = [await compare(false), await compare(true)];
  print(comparisonLines(comparisons));
  const engine = await engineFigures(isFull ? Infinity : MAX_STATES);
  print(engineLines(engine));
  const workload = isFull ? "four messages" : "three messages";
  const searches = await searchCosts(workload);
  print(costLines(workload, searches));
  const conformance = await conformanceFigures();
  print(conformanceLines(conformance));
  const linearizability = linearizabilityFigures();
  print(linearizabilityLines(linearizability));
  const tla = await tlaFigures();
  print(tlaLines(tla));
  const tools = await toolFigures(PARTICIPANTS);
  print(toolLines(tools));
  return {
    steps,
    lengths,
    flatness: flat,
    reads,
    sessions,
    comparisons,
    engine,
    searches,
    conformance,
    linearizability,
    tla,
    tools,
  };
}

await main(process.argv.slice(2));
