/** The nightly tier, in parts that each end within the six hours of a hosted runner. */
import { filesNamed } from "./tiers.ts";

/** What the tier runs besides its own test files. */
export const NIGHTLY_STEPS = ["quick", "slow", "coverage", "every scope"] as const;
export type NightlyStep = (typeof NIGHTLY_STEPS)[number];

export interface NightlyPart {
  readonly name: string;
  readonly steps?: readonly NightlyStep[];
  /** How the paths of its files begin, below `test/`. A file is in the first part that names it. */
  readonly paths?: readonly string[];
}

/** `.github/workflows/nightly.yml` says what each needs installed. */
export const NIGHTLY_PARTS: readonly NightlyPart[] = [
  { name: "suite", steps: ["quick", "slow"] },
  { name: "coverage", steps: ["coverage"] },
  { name: "check-all", steps: ["every scope"] },
  { name: "scopes", paths: ["model-checker/raft/catalog/scopes/matrix"] },
  { name: "unbounded", paths: ["model-checker/unbounded/"] },
  { name: "searches", paths: ["model-checker/", "spec/", "shell/", "mutants/"] },
  { name: "tla", paths: ["tla-checker/", "cli/tla/"] },
  { name: "proof", paths: ["prover/proof.", "prover/other-seed"] },
  { name: "proof-mutants", paths: ["prover/mutants"] },
  { name: "proof-bugs", paths: ["prover/"] },
  { name: "simulator", paths: ["simulator/", "portable/"] },
  { name: "compatibility", paths: ["compatibility/", "e2e/", "kernel/", "cli/check/"] },
  { name: "nemesis", paths: ["nemesis/"] },
];

const FILES = filesNamed("test/", ["nightly"]);

function partOf(file: string): NightlyPart | undefined {
  return NIGHTLY_PARTS.find(({ paths = [] }) => paths.some((it) => file.startsWith(`test/${it}`)));
}

export function filesOfPart(part: NightlyPart): readonly string[] {
  return FILES.filter((file) => partOf(file) === part);
}
