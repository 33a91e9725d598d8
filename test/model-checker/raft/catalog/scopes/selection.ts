/** Which scopes CI exhausts, which the release check, and which only an experiment. */
import { type Scope, scopes } from "../../../../../model-checker/index.ts";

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

/** `selection.release.test.ts` shows that these reach every witness of the other scopes too. */
export const REPRESENTATIVE: readonly Scope[] = scopes.filter(
  ({ name, isLong }) => !isLong && !REDUNDANT.includes(name),
);

/** The headline result, the settings of our servers, and progress, which is proved in part. */
export const IN_RELEASE: readonly Scope[] = REPRESENTATIVE.filter(
  ({ name, progress, fair }) => /^(default$|server)/.test(name) || progress || fair,
);

/** CI exhausts these beside the main scope, which is part of `npm test`. */
export const IN_CI: readonly Scope[] = IN_RELEASE.filter(({ name }) =>
  [
    "server",
    "server-flow",
    "server-heartbeat",
    "server-lease-removal",
    "server-members-snapshot",
  ].includes(name),
);
