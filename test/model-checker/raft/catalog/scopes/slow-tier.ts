/** The scopes of the slow tier. `slow-tier.slow.test.ts` shows that these reach and catch all. */
import { type Scope, scopes } from "../../../../../model-checker/index.ts";
import { someInCi } from "../../../../tools/ci-sample.ts";

/**
 * These are costly, and add no situation. The proof covers their safety, but for the vector under
 * `long-logs`, which its own tests and the random steps cover.
 */
const REDUNDANT: readonly string[] = [
  ...["smoke", "thorough", "five-voters", "heartbeats", "backtracking", "long-logs"],
  ...["fifo", "clients", "sessions", "lease-writes", "lease-members", "lease-unguarded"],
  ...["snapshot-conflict", "snapshot-members-crash", "snapshot-demotion"],
  ...["membership", "membership-replace", "membership-replace-all", "membership-rollback"],
];

export const IN_SLOW_TIER: readonly Scope[] = scopes.filter(
  ({ name, isLong }) => !isLong && !REDUNDANT.includes(name),
);

/** How the names of the scopes on one feature begin. */
const FEATURES = ["durability", "snapshot", "reads", "lease", "transfer", "membership", "stale"];

/** The proof of progress ends on paper, so CI never leaves these out. */
const ON_PROGRESS = IN_SLOW_TIER.filter(({ progress, fair }) => progress || fair);

/** Those on a feature; for none, those on elections, replication, sessions or many features. */
function scopesOn(feature: string | undefined): readonly Scope[] {
  return IN_SLOW_TIER.filter((scope) => !ON_PROGRESS.includes(scope)).filter(
    ({ name }) => FEATURES.find((it) => name.startsWith(it)) === feature,
  );
}

/** All of the slow tier. CI draws one scope on each feature, and two of the rest. */
export const IN_THIS_RUN: readonly Scope[] = [
  ...ON_PROGRESS,
  ...FEATURES.flatMap((feature) => someInCi(scopesOn(feature), 1)),
  ...someInCi(scopesOn(undefined), 2),
];
