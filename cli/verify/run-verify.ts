import { mkdtempSync, rmSync } from "node:fs";
import { availableParallelism, tmpdir, totalmem } from "node:os";
import { join, resolve } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { makeDirectory } from "../../shell/storage/files.ts";
import type { Conclusion, Session } from "../common/conclusion.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { duration } from "../common/progress.ts";
import { canRewrite, rewrite } from "../common/terminal.ts";
import { assertWritable, writePublicFile } from "../common/user-files.ts";
import { reportPage } from "./html-report.ts";
import { LINKS } from "./links.ts";
import { type OwnKernel, ownKernelOf } from "./own-kernel.ts";
import type { Part } from "./part.ts";
import { costOf, type Plan, partsOfShard, type Shard } from "./plan.ts";
import { EXIT_CODES, type Report, reportOf, tallyOf, verdictOfParts } from "./report.ts";
import { type RunOptions, runParts } from "./run-parts.ts";
import { currentEnvironment, type Run, readShards, SHARD_FORMAT, shardText } from "./shards.ts";
import { currentSubject, type Subject } from "./subject.ts";
import { partLine, reportLines } from "./text-report.ts";
import { kernelOf } from "./variant.ts";

export const DEFAULT_FOLDER = "quorate-report";
const REPORT_FILES = ["report.json", "report.html"];
/** The memory that the largest part of a plan needs. */
const BYTES_PER_JOB = { quick: 2 * 2 ** 30, full: 6 * 2 ** 30 };

export interface Settings extends Session {
  readonly out: string | undefined;
  readonly workers: number | undefined;
  readonly maxSeconds: number | undefined;
}

/** Removes the files of an earlier run, which would pass for those of one that fails. */
function prepared(folder: string, names: readonly string[]): readonly string[] {
  const files = names.map((name) => join(folder, name));
  try {
    makeDirectory(folder, 0o777);
    for (const file of files) rmSync(file, { force: true });
  } catch (error) {
    throw new UsageError(`cannot write to ${folder}: ${(error as Error).message}`);
  }
  for (const file of files) assertWritable(file);
  return files;
}

/** A line on standard error for each part that ends. A terminal also shows those that run. */
function progressOf(total: number, quiet: boolean): Pick<RunOptions, "onStart" | "onFinish"> {
  const running = new Set<string>();
  const isRewritten = !quiet && canRewrite();
  const started = performance.now();
  let done = 0;
  const showRunning = (): void => {
    if (isRewritten) rewrite(running.size === 0 ? "" : `running ${[...running].join(", ")}`);
  };
  return {
    onStart({ id }) {
      running.add(id);
      showRunning();
    },
    onFinish({ id, result }) {
      running.delete(id);
      if (isRewritten) rewrite("");
      const elapsed = duration((performance.now() - started) / 1000);
      if (!quiet) process.stderr.write(`... ${++done}/${total}  ${elapsed}  ${id}: ${result}\n`);
      showRunning();
    },
  };
}

async function runOf(
  plan: Plan,
  shard: Shard,
  folder: string,
  { workers, maxSeconds, quiet, withProgress }: Settings,
): Promise<{ readonly run: Run; readonly subject: Subject }> {
  const subject = currentSubject();
  const kernel = plan.kernel === undefined ? undefined : await ownKernelOf(plan.kernel);
  // A bug that no longer fits is refused here, and not by every part.
  if (plan.bug !== null) await kernelOf(plan.bug);
  const parts = partsOfShard(plan, shard);
  const fit = Math.min(availableParallelism(), Math.floor(totalmem() / BYTES_PER_JOB[plan.plan]));
  // A change of the kernel can make a state space infinite.
  const usualLimit = (part: Part): number =>
    (plan.bug ?? kernel) !== undefined && LINKS[part.link].hasBug
      ? 120 + 5 * costOf(part)
      : Number.POSITIVE_INFINITY;
  const started = new Date();
  const startedAt = performance.now();
  // A closed pipe ends this process at once. That must leave no part running.
  const exited = new AbortController();
  process.once("exit", () => exited.abort());
  const finished = await withProgress(({ signal }) => {
    if (!quiet) process.stderr.write(`... 0/${parts.length}  the ${plan.plan} plan\n`);
    return runParts(parts, {
      jobs: workers ?? Math.max(1, fit),
      folder,
      maxSecondsOf: (part) => maxSeconds ?? usualLimit(part),
      signal: AbortSignal.any([signal, exited.signal]),
      ...progressOf(parts.length, quiet),
    });
  });
  await assertUnchanged(subject, kernel);
  const run: Run = {
    format: SHARD_FORMAT,
    version: subject.version,
    hashes: subject.hashes,
    plan: plan.plan,
    bug: plan.bug?.name ?? null,
    ...(kernel && { kernel }),
    only: plan.only,
    ...shard,
    started: started.toISOString().replace(/\.\d+/, ""),
    seconds: (performance.now() - startedAt) / 1000,
    environment: currentEnvironment(),
    parts: finished,
  };
  return { run, subject };
}

async function assertUnchanged({ hashes }: Subject, kernel: OwnKernel | undefined): Promise<void> {
  const isSame =
    isDeepStrictEqual(currentSubject().hashes, hashes) &&
    isDeepStrictEqual(kernel && (await ownKernelOf(kernel.file)), kernel);
  if (!isSame) throw new UsageError("the files changed while they were checked: run it again");
}

function publish(report: Report, files: readonly string[]): Conclusion {
  const [json, page] = files;
  if (json !== undefined) writePublicFile(json, `${JSON.stringify(report, null, 2)}\n`);
  if (page !== undefined) writePublicFile(page, reportPage(report));
  const saved = page === undefined ? "To save a report, add --out DIR." : `Saved ${page}, ${json}`;
  return {
    exitCode: EXIT_CODES[report.verdict],
    data: () => report,
    verdict: report.summary,
    lines: (paint) => [...reportLines(report, paint), saved],
  };
}

/** A selection saves nothing unless asked to: it would replace the report that it repeats. */
export async function runPlan(plan: Plan, settings: Settings): Promise<Conclusion> {
  const out = settings.out ?? (plan.only.length === 0 ? DEFAULT_FOLDER : null);
  const files = out === null ? [] : prepared(out, REPORT_FILES);
  const folder = out ?? mkdtempSync(join(tmpdir(), "quorate-verify-"));
  try {
    const { run, subject } = await runOf(plan, { index: 1, count: 1 }, folder, settings);
    const conclusion = publish(reportOf(plan, subject, [run]), files);
    return { ...conclusion, isInterrupted: settings.wasSignalled() };
  } finally {
    if (out === null) rmSync(folder, { recursive: true, force: true });
  }
}

export async function runShard(plan: Plan, shard: Shard, settings: Settings): Promise<Conclusion> {
  const { index, count } = shard;
  const { out = DEFAULT_FOLDER } = settings;
  const [file] = prepared(out, [`shard-${index}-of-${count}.json`]) as [string];
  const { run } = await runOf(plan, shard, out, settings);
  const text = shardText(run);
  writePublicFile(file, text);
  const problems = run.parts.filter(({ result }) => result !== "passed");
  const verdict = `Shard ${index}/${count}: ${tallyOf(run.parts) || "no parts"}`;
  return {
    exitCode: run.parts.length === 0 ? EXIT.ok : EXIT_CODES[verdictOfParts(run.parts)],
    isInterrupted: settings.wasSignalled(),
    data: () => JSON.parse(text),
    verdict,
    lines: () => [
      verdict,
      ...problems.map((part) => `  ${partLine(part)}`),
      `Saved ${file}. Only --merge of all shards gives a verdict.`,
    ],
  };
}

export function runMerge(
  shardFiles: readonly [string, ...string[]],
  settings: Settings,
): Conclusion {
  const { out = DEFAULT_FOLDER } = settings;
  const reports = REPORT_FILES.map((name) => resolve(out, name));
  const report = shardFiles.find((file) => reports.includes(resolve(file)));
  if (report !== undefined) throw new UsageError(`${report} is the report, and not a shard`);
  const files = prepared(out, REPORT_FILES);
  const subject = currentSubject();
  const { plan, runs } = readShards(shardFiles, subject);
  return publish(reportOf(plan, subject, runs), files);
}
