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
  /** Slow files that the release check leaves to this experiment, without their suffix. */
  readonly slow?: readonly string[];
}

/** What the release check runs too, there with a fixed seed. */
const TESTS: readonly NightlyPart[] = [
  { name: "suite", steps: ["quick", "slow"] },
  { name: "coverage", steps: ["coverage"] },
  { name: "proof-agreement", paths: ["prover/agreement"] },
  { name: "compatibility", paths: ["compatibility/", "e2e/", "kernel/", "portable/"] },
];

/** No release waits for these: larger searches, and measurements of how sharp a check is. */
export const EXPERIMENTS: readonly NightlyPart[] = [
  { name: "check-all", steps: ["every scope"] },
  {
    name: "scopes",
    paths: ["model-checker/raft/catalog/scopes/matrix"],
    slow: ["model-checker/raft/catalog/scopes/matrix-safety"],
  },
  { name: "unbounded", paths: ["model-checker/unbounded/"] },
  {
    name: "searches",
    paths: ["model-checker/", "spec/", "cli/check/"],
    slow: ["spec/cluster/shadow", "model-checker/raft/random/testing/schedules"],
  },
  { name: "mutants", paths: ["mutants/"] },
  {
    name: "tla-proofs",
    paths: ["tla-checker/core-", "tla-checker/host-", "tla-checker/lease-", "cli/tla/prove"],
  },
  {
    name: "tla-random",
    paths: ["evaluator", "liveness", "proof"].map((it) => `tla-checker/${it}-differential`),
  },
  { name: "tla", paths: ["tla-checker/", "cli/tla/"], slow: ["tla-checker/parts"] },
  { name: "proof", paths: ["prover/proof."] },
  { name: "proof-newest", paths: ["prover/newest-solver"] },
  { name: "proof-bugs", paths: ["prover/seeded-bugs"] },
  { name: "proof-seed", paths: ["prover/other-seed"] },
  { name: "proof-mutants", paths: ["prover/mutants"] },
  {
    name: "proof-edits",
    paths: ["prover/"],
    slow: ["prover/needed-duties", "prover/host-edits", "prover/stalls"],
  },
  { name: "admission", paths: ["shell/identity/"] },
  { name: "simulator", paths: ["simulator/"], slow: ["simulator/host/portable-mistakes"] },
  { name: "nemesis", paths: ["nemesis/"] },
];

/** `.github/workflows/nightly.yml` says what each needs installed. */
export const NIGHTLY_PARTS: readonly NightlyPart[] = [...TESTS, ...EXPERIMENTS];

const FILES = filesNamed("test/", ["nightly"]);

function partOf(file: string): NightlyPart | undefined {
  return NIGHTLY_PARTS.find(({ paths = [] }) => paths.some((it) => file.startsWith(`test/${it}`)));
}

export function filesOfPart(part: NightlyPart): readonly string[] {
  const slow = (part.slow ?? []).map((it) => `test/${it}.slow.test.ts`);
  return [...FILES.filter((file) => partOf(file) === part), ...slow];
}

const OF_EXPERIMENTS = EXPERIMENTS.flatMap(filesOfPart);

export function isExperiment(file: string): boolean {
  return OF_EXPERIMENTS.includes(file);
}
