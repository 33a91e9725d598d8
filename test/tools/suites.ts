/**
 * Which test files `npm test`, CI and the release check run, and in which order. Each word of a
 * list is how a path begins, below `test/`.
 */
import { isExperiment } from "./nightly-parts.ts";
import { type Tier, testFiles, tierOf } from "./tiers.ts";

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** Quick files of several seconds. `npm test` leaves them to CI, unless it is given their folder. */
export const LONG_QUICK: readonly string[] = words(`
  model-checker/raft/random/testing/schedules. model-checker/raft/random/testing/steps.
  model-checker/raft/check/fail-closed. model-checker/raft/model/clocks.
  model-checker/protocol-check/member-orders.
  model-checker/protocol-check/ordinary-values. model-checker/protocol-check/effect-values.
  spec/duties/real-runs. spec/cluster/shadow. spec/sessions. tla-checker/corners. prover/subset.
  cli/check/main-check. service/client/batches. service/api/batch. service/api/connections.
  service/api/members. shell/outcomes/outcomes. shell/outcomes/judge. shell/outcomes/in-place.
  shell/replica/digests. shell/embed/damaged-backup. shell/sqlite-machine/sqlite-faults.
  shell/sqlite-machine/digests. shell/storage/damage. shell/storage/segments.
  shell/transport/requests. shell/embed/failed-start. shell/outcomes/responses. bench/load.
  cli/tla/tla. cli/check/replay. tla-checker/liveness-differential. prover/declared-types.
  prover/termination. model-checker/raft/check/pruning.
  model-checker/raft/random/adversary/simulate. linearizability/check. service/client/retry-policy.
  cli/verify/report. cli/audit-views. model-checker/unbounded/protocols. service/api/hostile.
  model-checker/protocol-check/deprecated-spellings. model-checker/protocol-check/in-a-suite.
  model-checker/raft/audit/version-1. shell/storage/migrate. shell/storage/conformance.`);

/** The slow files that CI runs on every push. */
export const IN_CI: Readonly<Record<string, readonly string[]>> = {
  "the whole proof": ["prover/proof."],
  "some seeded bugs": ["model-checker/raft/catalog/bugs/bugs."],
  "the settings of our servers": ["model-checker/raft/catalog/scopes/matrix-server."],
  "the data and the interface of every release": ["compatibility/"],
  "the programs and tables of the manual": words("docs. recipes. machine-calls. examples/"),
  "the package, and real servers": words("e2e/ service/ shell/ portable/ deploy/ cli/server/"),
};

/** These lie among the files of CI, but search a model, simulate, or tell long stories. */
export const NOT_IN_CI: readonly string[] = words(`
  shell/identity/admission shell/identity/late-founders shell/outcomes/model shell/driver/driver
  examples/protocols. examples/simulated. examples/task-board.
  e2e/git-install e2e/partitions e2e/replacement deploy/kubernetes compatibility/returning-names
  shell/identity/returns shell/identity/ways-out shell/identity/copies service/identity
  service/rolling-restarts shell/driver/successor shell/embed/misuse shell/stored/compaction
  shell/stored/digests examples/browser-tabs`);

/** Files of minutes, roughly the longest first. One that began late would leave a core idle. */
export const LONGEST: readonly string[] = words(`
  prover/proof. portable/kit. e2e/newest-versions prover/seeded-bugs
  model-checker/raft/catalog/scopes/ shell/identity/admission. e2e/package
  model-checker/raft/catalog/bugs/ simulator/
  model-checker/ prover/ tla-checker/ shell/outcomes/model site/ compatibility/ e2e/ examples/
  deploy/kubernetes shell/identity/ service/identity docs. recipes. cli/ host/ spec/ explorer/
  shell/storage/faults shell/stored/`);

export const begins = (file: string, start: string): boolean => file.startsWith(`test/${start}`);

function isAmong(file: string, tier: Tier, starts: readonly string[]): boolean {
  return tierOf(file) === tier && starts.some((start) => begins(file, start));
}

export function isShort(file: string): boolean {
  return tierOf(file) === "quick" && !isAmong(file, "quick", LONG_QUICK);
}

export function isSlow(file: string): boolean {
  return tierOf(file) !== "nightly" && !isShort(file);
}

/** Whether CI runs it after `npm test`. */
export function isInCi(file: string): boolean {
  if (tierOf(file) === "quick") return !isShort(file);
  return isAmong(file, "slow", Object.values(IN_CI).flat()) && !isAmong(file, "slow", NOT_IN_CI);
}

export function isInRelease(file: string): boolean {
  return !isExperiment(file);
}

const TIERS: readonly Tier[] = ["nightly", "slow", "quick"];

function rankOf(file: string): number {
  const tier = TIERS.indexOf(tierOf(file));
  const at = [...LONGEST, ""].findIndex((start) => begins(file, start));
  // Quick files share a process while they follow each other, so they keep the order of names.
  return tier * (LONGEST.length + 1) + (tierOf(file) === "quick" ? 0 : at);
}

/** The chosen files, the longest first. */
export function filesThat(isChosen: (file: string) => boolean): readonly string[] {
  return testFiles()
    .filter(isChosen)
    .sort((a, b) => rankOf(a) - rankOf(b));
}
