import { existsSync, writeFileSync } from "node:fs";
import { SolverMissing } from "../../lib/z3.ts";
import { configFileOf, readConfig } from "../../tla-checker/load.ts";
import { crossCheck } from "../../tla-checker/proof/cross-check.ts";
import { hintsFileOf, readProof } from "../../tla-checker/proof/module-proof.ts";
import { proofVerdict, prove, STEPS } from "../../tla-checker/proof/prove.ts";
import { openSolver, type SolverName } from "../../tla-checker/proof/solver.ts";
import type { Conclusion, Session } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import {
  EXIT_CODES,
  type ProofRun,
  proofData,
  proofLines,
  proofSentence,
  verdictOf,
} from "./proof-report.ts";
import { moduleFile, usageErrorOf } from "./run-tla-check.ts";

export interface ProofSettings extends Session {
  readonly module: string;
  readonly invariants: readonly string[];
  readonly init: string | undefined;
  readonly next: string | undefined;
  readonly lemmas: string | undefined;
  readonly stepProperties: string | undefined;
  readonly assume: string | undefined;
  readonly libraries: readonly string[];
  readonly solver: SolverName;
  /** The solver's resource limit for a verification condition; null for the default. */
  readonly steps: number | null;
  readonly maxSeconds: number | undefined;
  readonly saveHints: boolean;
  /** If false, a condition that its hints do not prove stays open, without a counterexample. */
  readonly search?: boolean;
  readonly verbose: boolean;
}

/** @throws UsageError for a module that is wrong or outside the subset, and a missing solver. */
export async function runProof(settings: ProofSettings): Promise<Conclusion> {
  const { verbose, maxSeconds = Number.POSITIVE_INFINITY } = settings;
  const file = moduleFile(settings.module);
  const hintsFile = hintsFileOf(file);
  try {
    const read = await readProof(file, settings, settings.libraries);
    const { modules, linked, statement, hints } = read;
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
    const { proof, checked } = await settings.withProgress(async ({ signal, show }) => {
      const limits = { signal, maxSeconds, breakOnSigint: true };
      const open = () => openSolver(settings.solver);
      const proof = await prove(linked, statement, open, {
        hints,
        search: settings.search ?? true,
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
      return { proof, checked };
    });
    const run: ProofRun = {
      file,
      module: modules.root,
      statement,
      proof,
      crossCheck: checked,
      seconds: spent(),
    };
    if (settings.saveHints) writeFileSync(hintsFile, `${JSON.stringify(proof.hints, null, 2)}\n`);
    return {
      exitCode: EXIT_CODES[verdictOf(run)],
      isInterrupted: settings.wasSignalled(),
      data: () => proofData(run),
      verdict: proofSentence(run),
      lines: (paint) => proofLines(run, paint, verbose),
    };
  } catch (error) {
    if (error instanceof SolverMissing) throw new UsageError(error.message);
    throw usageErrorOf(error) ?? error;
  }
}
