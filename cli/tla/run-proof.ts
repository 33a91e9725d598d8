/** One proof from files to exit code: progress, interruption, hints, the report. */

import { existsSync, writeFileSync } from "node:fs";
import { readText } from "../../text/read.ts";
import { configFileOf, readConfig, readModules } from "../../tla-checker/load.ts";
import { crossCheck } from "../../tla-checker/proof/cross-check.ts";
import { type Hints, proofVerdict, prove, STEPS } from "../../tla-checker/proof/prove.ts";
import { openSolver, SolverMissing, type SolverName } from "../../tla-checker/proof/solver.ts";
import { statementOf } from "../../tla-checker/proof/statement.ts";
import { linkOpen } from "../../tla-checker/scopes/link.ts";
import { EXIT, UsageError } from "../common/exit-codes.ts";
import { paint, printLines } from "../common/terminal.ts";
import { withProgress } from "../common/with-progress.ts";
import { type ProofRun, proofData, proofLines, proofSentence, verdictOf } from "./proof-report.ts";
import { moduleFile, usageErrorOf } from "./run-tla-check.ts";

/** What to prove and how to show it. */
export interface ProofSettings {
  readonly module: string;
  readonly invariants: readonly string[];
  readonly init: string | undefined;
  readonly next: string | undefined;
  readonly libraries: readonly string[];
  readonly solver: SolverName;
  /** What the solver may spend on a condition; null for the default. */
  readonly steps: number | null;
  readonly maxSeconds: number | undefined;
  readonly saveHints: boolean;
  readonly json: boolean;
  readonly quiet: boolean;
  readonly verbose: boolean;
  readonly canColor: boolean;
}

const EXIT_CODES = { proved: EXIT.ok, refuted: EXIT.violated, unknown: EXIT.limit } as const;

/**
 * Proves an invariant and prints what was found. Sets the exit code.
 * @throws UsageError for a module that is wrong or outside the subset, and a missing solver.
 */
export async function runProof(settings: ProofSettings): Promise<void> {
  const { json, quiet, verbose, canColor, maxSeconds = Number.POSITIVE_INFINITY } = settings;
  const file = moduleFile(settings.module);
  const hintsFile = file.replace(/(\.tla)?$/, ".hints.json");
  try {
    const modules = await readModules(file, settings.libraries);
    const { root, find } = modules;
    const linked = linkOpen(root, find);
    const statement = statementOf(linked, settings);
    const hints = readHints(hintsFile);
    const started = performance.now();
    const spent = () => (performance.now() - started) / 1000;
    const config = configFileOf(file);
    const isBehaviourGiven = (settings.init ?? settings.next) !== undefined;
    const instance = {
      modules,
      linked,
      statement,
      isBehaviourGiven,
      readConfig: () => readConfig(config),
    };
    const { proof, checked, signalCode } = await withProgress(
      quiet,
      async ({ signal, exitCode, show }) => {
        const limits = { signal, maxSeconds, breakOnSigint: true };
        const open = () => openSolver(settings.solver);
        const proof = await prove(linked, statement, open, {
          hints,
          steps: settings.steps ?? STEPS,
          ...limits,
          onOutcome: ({ action, goal }, done, all) =>
            show(`${done} of ${all} conditions  ${action}: ${goal}`),
        });
        const checked =
          proofVerdict(proof) === "proved" && existsSync(config)
            ? {
                config,
                ...(await crossCheck(instance, { ...limits, maxSeconds: maxSeconds - spent() })),
              }
            : null;
        return { proof, checked, signalCode: signal.aborted ? exitCode() : null };
      },
    );
    const run: ProofRun = {
      file,
      module: root,
      statement,
      proof,
      crossCheck: checked,
      seconds: spent(),
    };
    if (settings.saveHints) writeFileSync(hintsFile, `${JSON.stringify(proof.hints, null, 2)}\n`);
    process.exitCode = signalCode ?? EXIT_CODES[verdictOf(run)];
    if (json) printLines([JSON.stringify(proofData(run), null, 2)]);
    else if (quiet) printLines([proofSentence(run)]);
    else printLines(proofLines(run, paint(canColor), verbose));
  } catch (error) {
    if (error instanceof SolverMissing) throw new UsageError(error.message);
    throw usageErrorOf(error) ?? error;
  }
}

function readHints(file: string): Hints {
  if (!existsSync(file)) return {};
  try {
    return JSON.parse(readText(file)) as Hints;
  } catch (error) {
    throw new UsageError(`${file} is no JSON (${(error as Error).message}): mend or delete it`);
  }
}
