/** Bugs in the text of the core, and the solver's counterexamples to them. */
import { copyFileSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readModules } from "../../tla-checker/load.ts";
import {
  obligationsOf,
  type Statement,
  type VerificationCondition,
} from "../../tla-checker/proof/conditions.ts";
import { findCounterexample } from "../../tla-checker/proof/counterexample.ts";
import { STEPS } from "../../tla-checker/proof/prove.ts";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { Sorts } from "../../tla-checker/proof/vocabulary.ts";
import { linkOpen } from "../../tla-checker/scopes/link.ts";
import { FOLDERS } from "../tools/tla-cases.ts";
import { substitute } from "./raft.ts";

const CORE = join(FOLDERS.raft, "RaftCore.tla");
const STATEMENT: Statement = {
  init: "Init",
  next: "Next",
  invariants: ["TypeOK", "Inv"],
  lemmas: "Lemmas",
};

/** A bug in the text of the core, and the part of the invariant that it breaks first. */
interface Weakening {
  readonly name: string;
  readonly old: string;
  readonly new: string;
  readonly action: string;
  readonly breaks: string;
  /** A run that ends in the loss of committed data. */
  readonly harm?: Run;
}

export interface Run {
  readonly servers: readonly string[];
  readonly founding: string;
  readonly maxTerm: number;
  readonly maxLog: number;
  readonly steps: readonly string[];
}

export const weakenings: readonly Weakening[] = JSON.parse(
  readFileSync(join(FOLDERS.raft, "coreWeakenings.json"), "utf8"),
);

/** Writes the core with a bug into `folder`, and returns the file. */
export function weakened(weakening: Weakening, folder: string): string {
  const file = join(folder, "RaftCore.tla");
  copyFileSync(CORE, file);
  substitute(file, weakening.old, weakening.new);
  return file;
}

/** The action of the step by which the solver refutes the proof, if it finds one. */
export async function refutedAction(weakening: Weakening): Promise<string | undefined> {
  const folder = mkdtempSync(join(tmpdir(), "quorate-core-"));
  const solver = await openSolver("package");
  try {
    const { root, find } = await readModules(weakened(weakening, folder));
    const subject = { linked: linkOpen(root, find), statement: STATEMENT, sorts: new Sorts() };
    const { action, breaks } = weakening;
    const isIt = (own: string, goal: string) => own === action && goal === breaks;
    const { linked, sorts } = subject;
    const { conditions } = obligationsOf(linked, STATEMENT, sorts, null, isIt);
    const [condition] = conditions as [VerificationCondition];
    const found = await findCounterexample(subject, condition, solver, STEPS);
    return found?.step?.action;
  } finally {
    rmSync(folder, { recursive: true, force: true });
    await solver.close();
  }
}
