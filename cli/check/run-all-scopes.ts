/** `quorate check --all`: checks scopes in parallel, with one table and one exit code. */

import { counted } from "../../lib/text/format.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import type { Conclusion, Session } from "../common/conclusion.ts";
import { EXIT } from "../common/exit-codes.ts";
import { colourOf } from "../common/judge.ts";
import { duration, grouped } from "../common/progress.ts";
import { tableLines } from "../common/table.ts";
import type { Paint } from "../common/terminal.ts";
import { Worker } from "../common/workers.ts";
import { judgeCheck } from "./report.ts";
import type { Checker } from "./run-check.ts";

/** One scope to check. */
export interface Task {
  readonly scope: string;
  readonly options: CheckOptions;
}

export interface AllSettings extends Session {
  readonly tasks: readonly Task[];
  /** How many to check at the same time. */
  readonly concurrency: number;
}

interface Outcome {
  readonly scope: string;
  readonly result: CheckResult;
}

/** From the best to the worst. */
const SEVERITY: readonly number[] = [EXIT.ok, EXIT.limit, EXIT.violated];

const exitCodeOf = (result: CheckResult): number => judgeCheck(result).exitCode;

/** Each running check has a thread. */
export function runAllInWorkers(settings: AllSettings): Promise<Conclusion> {
  const all: Worker<CheckOptions, CheckResult, CheckStatus>[] = [];
  const idle: typeof all = [];
  const checkInWorker: Checker = async ({ signal, onProgress, ...options }) => {
    const worker = idle.pop() ?? Worker.thread("check-worker", import.meta.url);
    if (!all.includes(worker)) all.push(worker);
    const result = await worker.call(options, { signal, onProgress });
    idle.push(worker);
    return result;
  };
  return runAllScopes(checkInWorker, settings).finally(() => {
    for (const worker of all) void worker.end();
  });
}

/** The exit code is the worst of all. After a signal, the table has what was done until then. */
export async function runAllScopes(check: Checker, settings: AllSettings): Promise<Conclusion> {
  const { tasks, concurrency } = settings;
  const started = performance.now();
  const results = new Map<Task, CheckResult>();
  await settings.withProgress(async ({ signal, show }) => {
    const waiting = [...tasks];
    const running = new Map<string, string>();
    const checkNext = async (): Promise<void> => {
      const task = signal.aborted ? undefined : waiting.shift();
      if (task === undefined) return;
      const { scope, options } = task;
      const onProgress: CheckOptions["onProgress"] = ({ distinct, depth }) => {
        running.set(scope, `${scope}: ${grouped(distinct)} states, depth ${depth}`);
        show(`${results.size}/${tasks.length}  ${[...running.values()].join("  ")}`);
      };
      results.set(task, await check({ ...options, signal, onProgress }));
      running.delete(scope);
      return checkNext();
    };
    await Promise.all(Array.from({ length: concurrency }, checkNext));
  });
  const outcomes = tasks.flatMap((task): Outcome[] => {
    const result = results.get(task);
    return result === undefined ? [] : [{ scope: task.scope, result }];
  });
  const worst = Math.max(...outcomes.map(({ result }) => SEVERITY.indexOf(exitCodeOf(result))));
  const left = tasks.filter((task) => !results.has(task)).map(({ scope }) => scope);
  const summary = summaryOf(outcomes, left, (performance.now() - started) / 1000);
  return {
    exitCode: SEVERITY[worst] ?? EXIT.ok,
    isInterrupted: settings.wasSignalled(),
    data: () => ({ scopes: outcomes.map(({ scope, result }) => ({ scope, ...result })) }),
    verdict: summary,
    lines: (paint) => humanLines(outcomes, summary, paint),
  };
}

/** The verdict on a scope in a word or two. */
function verdictOf(result: CheckResult): string {
  const { stoppedBy, trace, unreached } = result;
  return {
    violated: `violated: ${titleOf(trace?.property ?? "a property")}`,
    stopped: stoppedBy === "interrupted" ? "interrupted" : `limit of ${stoppedBy}`,
    incomplete: `incomplete: ${unreached.length} unreached`,
    passed: "verified",
  }[judgeCheck(result).kind];
}

function cellsOf({ scope, result }: Outcome): readonly string[] {
  const sometimes = result.properties.filter(({ kind }) => kind === "sometimes");
  const reached = sometimes.filter((property) => property.result === "reached");
  const { conformance, progress, distinct, generated, depth, seconds } = result;
  return [
    scope,
    verdictOf(result),
    grouped(distinct),
    grouped(generated),
    String(depth),
    duration(seconds),
    `${reached.length}/${sometimes.length}`,
    conformance === null ? "-" : `${conformance.conforming}/${conformance.transitions}`,
    progress === null ? "-" : grouped(progress.demanded),
  ];
}

const HEADER = [
  "scope",
  "verdict",
  "distinct",
  "generated",
  "depth",
  "time",
  "sometimes",
  "conformance",
  "progress",
];
/** The scope and its verdict; what follows are figures. */
const WORDS = 2;

function humanLines(
  outcomes: readonly Outcome[],
  summary: string,
  paint: Paint,
): readonly string[] {
  const [head, ...lines] = tableLines([HEADER, ...outcomes.map(cellsOf)], { words: WORDS });
  const painted = outcomes.map(({ result }, row) => {
    const colour = colourOf(exitCodeOf(result));
    const verdict = verdictOf(result);
    return (lines[row] as string).replace(verdict, paint(verdict, colour));
  });
  const hints = outcomes.flatMap(({ scope, result: { trace, selection } }) => {
    const flag = selection === "all" ? "" : ` --properties ${selection}`;
    return trace === null ? [] : [`To see the counterexample: npx quorate check ${scope}${flag}`];
  });
  return [head as string, ...painted, "", summary, ...hints];
}

function summaryOf(outcomes: readonly Outcome[], left: readonly string[], seconds: number): string {
  const good = outcomes.filter(({ result }) => exitCodeOf(result) === EXIT.ok);
  const bad = outcomes.filter((outcome) => !good.includes(outcome));
  const named = bad.map(({ scope, result }) => `; ${scope}: ${verdictOf(result)}`).join("");
  const rest = left.length === 0 ? "" : `; not checked: ${left.join(", ")}`;
  const share = `${good.length} of ${counted(outcomes.length, "scope")}`;
  const isEndToEnd = outcomes.some(({ result }) => result.selection === "end-to-end");
  const against = isEndToEnd ? " for the end-to-end properties" : "";
  const head = `${share} verified${against}, in ${duration(seconds)}`;
  return head + named + rest;
}
