/** The clauses of `contract/requests.ts`, as a property that needs no prover. */
import { falseIn, leastPast } from "../contract/evaluate.ts";
import { noticeRules, outcomeRules, rejectionRules, requestRules } from "../contract/requests.ts";
import { rejectedAfter } from "../contract/terms.ts";
import { type AlwaysOver, invariant } from "./property.ts";
import { SERVER } from "./violation-message.ts";

/**
 * This property checks more than its name says. The name cannot change, because stored traces
 * contain it. Reports print its title instead.
 */
export const requestsKeepTheContract: AlwaysOver<"step"> = invariant(
  "step",
  "What Is Rejected Is Not Taken",
  "A server does what it is asked, or rejects the request in that step and changes nothing. What " +
    "it says of leaders and removals is true (spec/contract/requests.ts).",
  (fail, { config, before, event, after, effects }) => {
    const step = { config, s: before, event, n: after, past: leastPast(config, before, event) };
    const all = [requestRules(step)];
    let isRejected = false;
    for (const effect of effects) {
      all.push(noticeRules(step, effect), rejectionRules(event, isRejected, effect));
      isRejected = rejectedAfter(event, isRejected, effect);
    }
    all.push(outcomeRules(step, isRejected));
    return (
      all.every((clauses) => Object.values(clauses).every(Boolean)) ||
      fail`${SERVER} breaks the contract: ${falseIn(...all).join(", ")}`
    );
  },
);
