/** Which conditions of the link get which costly facts at first. This only saves time. */
import type { Topic } from "../discharge.ts";

export const TOPICS: readonly Topic[] = [
  { facts: /^configurations(Ascend|Are)/, conditions: /invariant config/ },
  { facts: /^votersFollow/, conditions: /votersFollow/ },
  { facts: /^inForce/, conditions: /Can(?!Step)|Voters|snapshot|stage|quorum/ },
  { facts: /^(LeaderLogsMatch|entries|changesAreWrittenFirst)$/, conditions: /^(?!votersFollow)/ },
  { facts: /^termsAscend/, conditions: /CanChange|termsAscend/ },
  { facts: /^(peers|voters)Are/, conditions: /^invariant (peers|voters)/ },
];
