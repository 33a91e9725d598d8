/**
 * `npm run harmless -- BUG...`: for a new seeded bug that is said not to harm safety. It searches
 * the scopes on the bug's subject, and exits with 1 if an end-to-end property is violated.
 */
import { type Scope, scopeNamed, scopeOptions } from "../../model-checker/index.ts";
import { bugGroups, bugNamed } from "../../model-checker/raft/catalog/bugs/index.ts";
import { checkCanary } from "../../model-checker/raft/check/canary.ts";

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

const chosen = process.argv.slice(2).map((name) => bugNamed(name));
if (chosen.length === 0) {
  console.error("usage: npm run harmless -- BUG...");
  process.exit(2);
}
for (const bug of chosen) {
  const { title = "" } = bugGroups.find(({ bugs }) => bugs.includes(bug)) ?? {};
  const names = SUBJECTS[title];
  if (names === undefined) throw new Error(`SUBJECTS has no scope on "${title}"`);
  for (const name of names) {
    const options = { ...scopeOptions(scopeNamed(name) as Scope), maxStates: MAX_STATES };
    const { trace, verdict, distinct } = await checkCanary(options, bug.name);
    const states = `${verdict === "exhausted" ? "all" : "the first"} ${distinct} states`;
    const found = trace === null ? `no harm in ${states}` : `violates ${trace.property}`;
    console.log(`${bug.name} in ${name}: ${found}`);
    if (trace !== null) process.exitCode = 1;
  }
}
