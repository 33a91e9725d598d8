/**
 * Limits on the values that a step creates. A value outside them could keep the server from
 * starting again, or overflow a number.
 */
import { requestIn } from "./leases.ts";
import type { Step } from "./rules.ts";
import { type Clauses, last, latest, leads, messageOf } from "./terms.ts";
import { isSound } from "./well-formed.ts";

export function valueRules({ config, s, event, n }: Step): Clauses {
  const m = messageOf(event);
  const promise = n.leasePromise ?? 0;
  return {
    // §3.4
    voteHasAName: n.votedFor !== "" || s.votedFor === "" || config.id === "",
    // §6.4.1: a new promise is exactly as long as a leader asked for. An invented length would hold
    // up elections, because a restarted server waits for as long as it has stored.
    promiseWasAskedFor:
      promise === 0 ||
      promise === s.leasePromise ||
      (promise > (s.leasePromise ?? 0) && promise === requestIn(m)),
    // §4.1
    changeIsWellFormed:
      latest(n).index <= last(s) ||
      !leads(n) ||
      !isSound(latest(s).configuration) ||
      isSound(latest(n).configuration),
    // §3.3. This clause keeps terms from jumping towards 2^53, where JavaScript rounds.
    termRisesByOne: n.currentTerm <= Math.max(s.currentTerm, m?.term ?? 0) + 1,
    // §3.5. Likewise for indexes. A batch is bounded by `commandsAreAppendedWhole` instead.
    logGrowsByOne: !leads(n) || event.kind === "propose-batch" || last(n) <= last(s) + 1,
  };
}
