/** The URL fragment of a schedule, computed without running it. The command line prints it. */
import type { Claim, Schedule } from "../../model-checker/raft/trace/trace.ts";
import { clusterName } from "./cluster.ts";
import { encodeAction, encodeText } from "./url-encoding.ts";

/** A claim about a frame, as the last part of a URL fragment. */
export function claimText(at: number, { rule, what }: Claim): string {
  return `&${at}_${encodeText(`${rule}: ${what}`)}`;
}

type Subject = Partial<Pick<Schedule, "property" | "own" | "claim">>;

/**
 * What a trace says of its last step that the page cannot work out: the finding of an audit, or
 * the result of a user's own property. For that, `rule` is its kind and `what` is its name.
 */
export function claimOf({ property, own, claim }: Subject): Claim | undefined {
  return own !== undefined && property ? { rule: own, what: property } : claim;
}

/** The URL fragment that shows the last step of `schedule`. */
export function linkTo(run: Omit<Schedule, "property"> & Subject): string {
  const { bounds, bug, schedule } = run;
  const claim = claimOf(run);
  const steps = schedule.length === 0 ? "" : `~${schedule.map(encodeAction).join(".")}`;
  const end = claim === undefined ? "" : claimText(schedule.length, claim);
  return `${clusterName(bounds)}${bug === undefined ? "" : `!${bug}`}${steps}${end}`;
}
