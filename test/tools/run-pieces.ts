/**
 * Runs a long check in pieces, and remembers which have passed. A piece runs again if it has
 * failed, has skipped a test, or has other inputs. CI never reads these records.
 */
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { inspect } from "node:util";
import { sha256 } from "../../cli/common/package-files.ts";
import { duration } from "../../cli/common/progress.ts";
import { tableLines } from "../../cli/common/table.ts";
import type { Outcome } from "./outcome.ts";
import { type Tree, treeAt } from "./working-tree.ts";

/** Git ignores it. */
export const RESULTS = ".test-results";

/** A test file or a command. */
export interface Piece {
  readonly name: string;
  readonly group: string;
  readonly dependsOn: (path: string) => boolean;
  readonly run: (log: (text: string) => void, resumption: Resumption) => Promise<Outcome>;
}

/** Lets a piece go on after its last test that passed. */
export interface Resumption {
  readonly passedBefore: readonly string[];
  /** Replaces that list for the next run. */
  readonly keep: (passed: readonly string[]) => void;
}

interface Saved {
  /** A hash of the piece's inputs and of the settings. */
  readonly key: string;
  readonly seconds: number;
  readonly passedTests: readonly string[];
  /** Only once all of the piece has passed. */
  readonly passed?: number;
}

export interface Options {
  readonly root: string;
  readonly jobs: number;
  /** What else a result depends on, such as the seed and the release of Node. */
  readonly settings: string;
  /** Runs before the first piece. The inputs must stay as they are from its start on. */
  readonly prepare?: () => void;
  readonly print: (line: string) => void;
}

interface Job {
  readonly piece: Piece;
  /** Of its record and its log, without the suffix. */
  readonly path: string;
  saved: Saved;
  outcome?: Outcome;
}

function jobOf(piece: Piece, tree: Tree, { root, settings }: Options): Job {
  const key = sha256([piece.name, settings, tree.hashOf(piece.dependsOn)].join("\n"));
  const path = join(root, RESULTS, piece.name.replaceAll(/[/ ]/g, "_"));
  try {
    const saved: Saved = JSON.parse(readFileSync(`${path}.json`, "utf8"));
    if (saved.key === key) return { piece, path, saved };
  } catch {
    // A record that is missing or torn vouches for nothing.
  }
  return { piece, path, saved: { key, seconds: 0, passedTests: [] } };
}

const isDue = ({ saved }: Job): boolean => saved.passed === undefined;

/** Those that `runPieces` would run now. */
export function piecesDue(pieces: readonly Piece[], options: Options): readonly Piece[] {
  const tree = treeAt(options.root);
  return pieces.filter((piece) => isDue(jobOf(piece, tree, options)));
}

const failure = (why: string): Outcome => ({ passed: 0, failed: 1, again: [`# ${why}`] });

function resultOf(outcomes: readonly Outcome[]): string {
  if (outcomes.some(({ failed }) => failed > 0)) return "FAILED";
  return outcomes.some(({ skipped = [] }) => skipped.length > 0) ? "INCOMPLETE" : "passed";
}

async function runJob(job: Job, tree: Tree): Promise<Outcome> {
  const { piece, path, saved: before } = job;
  const earlier = before.passedTests.length > 0 ? before.seconds : 0;
  const started = performance.now();
  const save = (more: Partial<Saved>): void => {
    job.saved = { ...job.saved, ...more, seconds: earlier + (performance.now() - started) / 1000 };
    if (tree.touchedAmong(piece.dependsOn) === undefined)
      writeFileSync(`${path}.json`, JSON.stringify(job.saved));
  };
  const log = (text: string): void => appendFileSync(`${path}.log`, text);
  writeFileSync(`${path}.log`, "");
  const keep = (passedTests: readonly string[]): void => save({ passedTests });
  const outcome = await piece
    .run(log, { passedBefore: before.passedTests, keep })
    .catch((error) => {
      log(inspect(error));
      return failure(`${piece.name}: ${error}`);
    });
  save(resultOf([outcome]) === "passed" ? { passed: outcome.passed } : {});
  return outcome;
}

/** The result is about the tree at the end, so no piece has passed whose inputs have changed. */
function finalOutcome({ piece, saved, outcome }: Job, tree: Tree): Outcome {
  const last = outcome ?? { passed: saved.passed ?? 0, failed: 0, again: [] };
  const touched = tree.touchedAmong(piece.dependsOn);
  if (touched === undefined) return last;
  return { ...last, skipped: [...(last.skipped ?? []), `${touched} changed during the run`] };
}

function groupRow(name: string, jobs: readonly Job[], outcomes: readonly Outcome[]): string[] {
  const passed = outcomes.filter((it) => resultOf([it]) === "passed").length;
  const reused = jobs.filter(({ outcome }) => outcome === undefined).length;
  const seconds = jobs.reduce((sum, { saved }) => sum + saved.seconds, 0);
  return [name, resultOf(outcomes), `${passed} of ${jobs.length}`, `${reused}`, duration(seconds)];
}

/** Runs what is due, in the given order. Returns the outcomes of all, and a table of the groups. */
export async function runPieces(
  pieces: readonly Piece[],
  options: Options,
): Promise<{ readonly outcomes: readonly Outcome[]; readonly table: readonly string[] }> {
  const { root, print } = options;
  mkdirSync(join(root, RESULTS), { recursive: true });
  const tree = treeAt(root);
  const jobs = pieces.map((piece) => jobOf(piece, tree, options));
  const waiting = jobs.filter(isDue);
  let done = jobs.length - waiting.length;
  print(`${done} of ${jobs.length} pieces have passed with these inputs. Logs are in ${RESULTS}/`);
  if (waiting.length > 0) options.prepare?.();
  const running = new Set<Job>();
  const work = async (): Promise<void> => {
    for (let job = waiting.shift(); job !== undefined; job = waiting.shift()) {
      running.add(job);
      job.outcome = await runJob(job, tree);
      running.delete(job);
      const result = `${resultOf([job.outcome])}, ${duration(job.saved.seconds)}`;
      print(`${++done}/${jobs.length}  ${job.piece.name}: ${result}`);
      if (job.outcome.failed > 0) print(`  see ${job.path}.log`);
    }
  };
  const ticker = setInterval(() => print(`... ${[...running].map(progressOf).join(", ")}`), 60_000);
  await Promise.all(Array.from({ length: options.jobs }, work)).finally(() =>
    clearInterval(ticker),
  );
  const groups = [...Map.groupBy(jobs, ({ piece }) => piece.group)].map(([name, own]) => {
    const outcomes = own.map((job) => finalOutcome(job, tree));
    return { outcomes, row: groupRow(name, own, outcomes) };
  });
  const head = ["group", "result", "pieces passed", "in earlier runs", "sum of their times"];
  return {
    outcomes: groups.flatMap(({ outcomes }) => outcomes),
    table: tableLines([head, ...groups.map(({ row }) => row)], { words: 2 }),
  };
}

function progressOf({ piece, saved: { passedTests } }: Job): string {
  return passedTests.length === 0 ? piece.name : `${piece.name} (${passedTests.length} passed)`;
}
