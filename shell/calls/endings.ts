/** What an error means to the rule for retries. */
import type { Ending } from "../../state-machine/retry-rule.ts";
import type { Refused, RequestError } from "../base/errors.ts";

/** These refusals come from the state of the cluster, which soon changes. */
const PASSING: readonly Refused["reason"][] = [
  "overloaded",
  "transferring",
  "not-ready",
  "change-in-progress",
  "timed-out",
  "leader-lost",
];

export function endingOf(error: RequestError): Ending {
  if (error._tag === "OutcomeUnknown") return "unknown";
  if (error._tag === "Refused") return PASSING.includes(error.reason) ? "passing" : "final";
  return error._tag === "NotLeader" ? "passing" : "final";
}
