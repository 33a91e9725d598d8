/** When the solver gets which facts. A wrong choice proves nothing false. */
import type { Topic } from "../discharge.ts";

/** Which conditions get which costly facts at first. */
export const TOPICS: readonly Topic[] = [
  {
    facts: /^configurations(Ascend|Are)/,
    conditions: /invariant config|WellFormed|restarts.ts/,
  },
  {
    facts: /InForce$/,
    conditions: /of model(Elects|Appends|Commits)|Voters|snapshot|[qQ]uorum/,
  },
  { facts: /^termsAscend/, conditions: /of modelAppends|termsAscend|isSoundDisk/ },
  { facts: /^(peers|voters)Are/, conditions: /^invariant (peers|voters)/ },
];
