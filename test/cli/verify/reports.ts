/** Runs and reports of `quorate verify` whose outcomes a test gives. */
import { type Outcome, outcome } from "../../../cli/verify/part.ts";
import { type Plan, partsOfShard, planOf, type Request } from "../../../cli/verify/plan.ts";
import { reportOf } from "../../../cli/verify/report.ts";
import { type Run, SHARD_FORMAT } from "../../../cli/verify/shards.ts";
import { currentSubject } from "../../../cli/verify/subject.ts";

export const subject = currentSubject();

export const planWith = (request: Partial<Request> = {}) =>
  planOf({ plan: "quick", bug: null, only: [], ...request });

/** A part without one of `outcomes` has passed. */
export function runWith(plan: Plan, outcomes: Record<string, Outcome>, index = 1, count = 1): Run {
  const parts = partsOfShard(plan, { index, count }).map(({ id }) => {
    return { id, ...(outcomes[id] ?? outcome("passed", "As given.")), seconds: 1 };
  });
  const request = { plan: plan.plan, bug: plan.bug?.name ?? null, only: plan.only };
  const when = { started: "2014-05-22T00:00:00Z", seconds: 1, environment: {} };
  return { format: SHARD_FORMAT, ...subject, ...request, index, count, ...when, parts };
}

export const reportWith = (plan: Plan, outcomes: Record<string, Outcome> = {}) =>
  reportOf(plan, subject, [runWith(plan, outcomes)]);
