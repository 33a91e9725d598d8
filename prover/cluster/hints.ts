/**
 * Which lemmas of the modules the solver gets, for which terms and indexes, and when. The lemmas
 * hold of all, so a wrong choice here proves nothing false. An auditor may skip this file.
 */
import type { Topic } from "../discharge.ts";
import type { Value } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import type { Server } from "./premises.ts";
import type { Cluster } from "./states.ts";

/** Which conditions get which costly facts at first. */
export const TOPICS: readonly Topic[] = [
  {
    facts: /^configurations(Ascend|Are)/,
    conditions: /invariant config|lists(Every|Sound)|isWellFormed changes|^join|^followsAChange/,
  },
  { facts: /InForce$/, conditions: /Can(?!Step)|Voters|snapshot|quorum|^electable/ },
  { facts: /^termsAscend/, conditions: /CanChange|termsAscend|isSoundDisk/ },
  { facts: /^(peers|voters)Are/, conditions: /^invariant (peers|voters)/ },
];

/** Of the server in memory. */
export function recallServer(link: Link, now: Cluster, s: Server, indexes: readonly Value[]): void {
  const instances = {
    Term: [s.lastTerm, s.term],
    Index: [...new Set([s.commit, ...indexes])],
  };
  const lemmas = ["ServersKnow", "LeaderLogsMatch", "StoredEntriesWereSent", "CommittedIsMonotone"];
  link.recall(lemmas, { now, instances });
}
