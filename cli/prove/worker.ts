/** A process that decides cases of the proof, one at a time. */
import { loadZ3, SolverMissing } from "../../lib/z3.ts";
import type { Sources } from "../../prover/interpreter/syntax.ts";
import { CASES, type Case } from "../../prover/raft/cases.ts";
import { type CaseResult, proveCase } from "../../prover/raft/prove-case.ts";
import { kernelOf } from "../../prover/raft/sources.ts";
import { UsageError } from "../common/exit-codes.ts";
import { answerRequests } from "../common/workers.ts";

export interface CaseRequest {
  readonly title: string;
  /** The parent reads them once, so that all cases are about the same text. */
  readonly sources: readonly (readonly [string, string])[];
  readonly steps: number;
  readonly seed: number;
}

export type CaseAnswer = CaseResult & { readonly solver: string };

export function answerCases(): void {
  let solver: ReturnType<typeof loadZ3> | undefined;
  // The threads of Z3 would keep this process running.
  process.once("disconnect", () => process.exit());
  answerRequests<CaseRequest, CaseAnswer>(async ({ title, steps, seed, ...request }) => {
    solver ??= loadZ3();
    const z3 = await solver.catch((error: Error) => {
      throw error instanceof SolverMissing ? new UsageError(error.message) : error;
    });
    const sources: Sources = new Map(request.sources);
    const prover = { z3, sources, load: () => kernelOf(sources, "the kernel"), steps, seed };
    return {
      ...(await proveCase(prover, CASES.find((it) => it.title === title) as Case)),
      solver: z3.name,
    };
  });
}
