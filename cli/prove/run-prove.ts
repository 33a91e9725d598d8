import { existsSync, writeFileSync } from "node:fs";
import { availableParallelism } from "node:os";
import { join } from "node:path";
import { UnfitBugError, withBug } from "../../model-checker/raft/catalog/bugs/patch.ts";
import { CHAIN } from "../../prover/cluster/chain.ts";
import { Modules } from "../../prover/cluster/modules.ts";
import { SourceRefused } from "../../prover/interpreter/folder.ts";
import type { Sources } from "../../prover/interpreter/syntax.ts";
import { sourcesOf, VECTOR } from "../../prover/raft/sources.ts";
import { makeDirectory } from "../../shell/storage/files.ts";
import { bugGiven } from "../check/seeded-bugs.ts";
import { assertFreshBuild } from "../common/build-record.ts";
import { type Conclusion, listing, type Session } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { BUILT_HOST_CORE, HOST_CORE, hashOf, ROOT, sha256 } from "../common/package-files.ts";
import { duration } from "../common/progress.ts";
import { explain } from "./explain.ts";
import {
  EXIT_CODES,
  faultsOf,
  type Proof,
  proofData,
  proofLines,
  proofSentence,
  verdictOf,
} from "./report.ts";
import { runCases } from "./run-cases.ts";

/** The most steps of the solver for one attempt at one condition. */
export const STEPS = 8_000_000;

const MODULE_FILES = "tla/Raft{Core,Hosts,Reads}.*";

export interface ProveSettings extends Session {
  readonly kernel: string | undefined;
  readonly host: string | undefined;
  readonly stateMachine: string | undefined;
  readonly bug: string | undefined;
  /** A case is selected if its title has one of these. None: all. */
  readonly cases: readonly string[];
  readonly list: boolean;
  readonly explain: string | undefined;
  readonly smt: string | undefined;
  readonly steps: number | undefined;
  readonly seed: number | undefined;
  readonly workers: number | undefined;
  readonly maxSeconds: number | undefined;
}

function titlesOf(words: readonly string[], flag = "--case"): readonly string[] {
  const all = CHAIN.map(({ title }) => title);
  const unknown = words.find((word) => !all.some((title) => title.includes(word)));
  if (unknown !== undefined)
    throw new UsageError(`${flag}: no title has "${unknown}": --list prints them`);
  return all.filter((title) => words.length === 0 || words.some((word) => title.includes(word)));
}

/** The cases that read a given copy come first, so that a wrong one gets its verdict soon. */
function inOrder(
  titles: readonly string[],
  { host, stateMachine }: ProveSettings,
): readonly string[] {
  const isUrgent = (title: string): boolean =>
    (host !== undefined && title.startsWith("host: ")) ||
    (stateMachine !== undefined && title.startsWith("sessions: "));
  return [...titles.filter(isUrgent), ...titles.filter((it) => !isUrgent(it))];
}

function sourcesFor({ kernel, host, stateMachine, bug }: ProveSettings): Sources {
  for (const [name, copy] of Object.entries({ kernel, host, "state-machine": stateMachine })) {
    if (copy !== undefined && !existsSync(join(copy, "index.ts")))
      throw new UsageError(
        `--${name}: ${copy} has no index.ts: give a copy of the folder ${name}/`,
      );
  }
  let sources: Sources;
  try {
    sources = sourcesOf(kernel, { host, stateMachine });
    if (bug !== undefined) sources = withBug(sources, bugGiven(bug));
  } catch (error) {
    const isOfInput =
      error instanceof UnfitBugError ||
      error instanceof SourceRefused ||
      Object.hasOwn(error as object, "syscall");
    throw isOfInput ? new UsageError((error as Error).message) : error;
  }
  if (sources.get(VECTOR) === sourcesOf().get(VECTOR)) return sources;
  throw new UsageError(
    `${VECTOR} is not that of this package. The proof does not read it, and only ours is tested`,
  );
}

/** As `sha256sum NAME/*.ts | sha256sum` in the C locale. */
function hashOfFolder(sources: Sources, name: string): string {
  const paths = [...sources.keys()].filter((it) => it.startsWith(`${name}/`)).sort();
  return sha256(paths.map((path) => `${sha256(sources.get(path) as string)}  ${path}\n`).join(""));
}

function forSmt(write: () => void): void {
  try {
    write();
  } catch (error) {
    throw new UsageError(`--smt: ${(error as Error).message}`);
  }
}

function writeScript(folder: string, title: string, script: string): void {
  forSmt(() => writeFileSync(join(folder, `${title.match(/\w+/g)?.join("-")}.smt2`), script));
}

/** The case with this title, or else all with it in theirs. */
function explainCase(text: string, sources: Sources): Promise<Conclusion> {
  const titles = titlesOf([text], "--explain");
  let modules: Promise<Modules> | undefined;
  return explain(titles.includes(text) ? [text] : titles, {
    sources,
    modules: () => (modules ??= Modules.read(join(ROOT, "tla"))),
  });
}

export async function runProve(settings: ProveSettings): Promise<Conclusion> {
  const {
    smt,
    steps = STEPS,
    seed = 0,
    maxSeconds,
    workers = Math.min(8, availableParallelism()),
  } = settings;
  const titles = inOrder(titlesOf(settings.cases), settings);
  if (settings.list) return listing(titles, titles);
  assertFreshBuild([HOST_CORE, BUILT_HOST_CORE]);
  const sources = sourcesFor(settings);
  if (settings.explain !== undefined) return explainCase(settings.explain, sources);
  if (smt !== undefined) forSmt(() => makeDirectory(smt));
  const [folder, modules] = [join(ROOT, "tla"), hashOf(MODULE_FILES, ROOT)];
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  const proof = await settings.withProgress(async ({ signal, show, tell }): Promise<Proof> => {
    const timeout =
      maxSeconds === undefined
        ? []
        : [AbortSignal.timeout(Math.min(Math.ceil(1000 * maxSeconds), 2 ** 31 - 1))];
    const stop = AbortSignal.any([signal, ...timeout]);
    let done = 0;
    const results = await runCases({
      titles,
      request: { sources: [...sources], folder, steps, seed, wantsScript: smt !== undefined },
      workers,
      signal: stop,
      onOpen: (title, label) => tell(`Not proved: ${title}: ${label}`),
      onResult({ title, script }) {
        if (smt !== undefined && script !== "") writeScript(smt, title, script);
        show(`${++done} of ${titles.length} cases  ${duration(seconds())}  ${title}`);
      },
    });
    return {
      kernel: {
        folder: settings.kernel ?? null,
        bug: settings.bug ?? null,
        hash: hashOfFolder(sources, "kernel"),
      },
      host: { folder: settings.host ?? null, hash: hashOfFolder(sources, "host") },
      stateMachine: {
        folder: settings.stateMachine ?? null,
        hash: hashOfFolder(sources, "state-machine"),
      },
      results,
      faults: faultsOf(results),
      selected: titles.length,
      all: CHAIN.length,
      stoppedBy: signal.aborted ? "interrupted" : stop.aborted ? "seconds" : null,
      steps,
      seed,
      seconds: seconds(),
    };
  });
  if (hashOf(MODULE_FILES, ROOT) !== modules) throw new UsageError("tla/ changed during the proof");
  return {
    exitCode: EXIT_CODES[verdictOf(proof)],
    isInterrupted: settings.wasSignalled(),
    data: () => proofData(proof),
    verdict: proofSentence(proof),
    lines: (paint) => proofLines(proof, paint),
  };
}
