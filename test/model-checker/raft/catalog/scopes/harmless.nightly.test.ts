/** A bug that is no canary violates no end-to-end property in the scopes on its subject. */
import { expect, test } from "vitest";
import { type Scope, scopeNamed, scopeOptions } from "../../../../../model-checker/index.ts";
import { bugGroups } from "../../../../../model-checker/raft/catalog/bugs/index.ts";
import { checkCanary } from "../../../../../model-checker/raft/check/canary.ts";

const SUBJECTS: Record<string, readonly string[]> = {
  Elections: ["default", "durability-votes"],
  "PreVote and CheckQuorum": ["election", "lease"],
  "Replication and commitment": ["backtracking", "duplication"],
  "Disks and restarts": ["default", "durability-votes"],
  Snapshots: ["snapshot-conflict", "snapshot-members-crash", "snapshot-late"],
  "Changes of members": ["membership-shrink", "membership-grow"],
  Reads: ["reads"],
  Leases: ["lease-members"],
  "Leadership transfer": ["lease-transfer"],
};
/** Some bugs make the state space infinite. The real kernel exhausts these scopes below this. */
const MAX_STATES = 4_000_000;
/** With these bugs the scope's prefix cannot run, so the scope has no state to search. */
const STOPPED_IN_PREFIX = ["previous-entry-is-compacted in snapshot-late"];

const cases = bugGroups.flatMap(({ title, bugs }) =>
  bugs
    .filter(({ harms, outOfReach }) => harms !== "safety" || outOfReach !== undefined)
    .flatMap(({ name }) => (SUBJECTS[title] as string[]).map((scope) => [name, scope] as const)),
);

test.each(cases)("%s shows no harm to clients in %s", async (bug, name) => {
  const options = { ...scopeOptions(scopeNamed(name) as Scope), threads: 1, maxStates: MAX_STATES };
  const result = checkCanary(options, bug);
  if (STOPPED_IN_PREFIX.includes(`${bug} in ${name}`)) {
    await expect(result).rejects.toThrow("the prefix fails");
    return;
  }
  expect((await result).trace).toBeNull();
});
