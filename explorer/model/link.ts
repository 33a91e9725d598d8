/** The URL fragment of a schedule, computed without running it. The command line prints it. */
import type { Claim, Schedule } from "../../model-checker/raft/trace/trace.ts";
import { clusterName } from "./cluster.ts";
import { encodeAction, encodeText } from "./url-encoding.ts";

/** A claim about a frame, as the last part of a URL fragment. */
export function claimText(at: number, { rule, what }: Claim): string {
  return `&${at}_${encodeText(`${rule}: ${what}`)}`;
}

/** The URL fragment that shows the last step of `schedule`. */
export function linkTo({ bounds, bug, claim, schedule }: Omit<Schedule, "property">): string {
  const steps = schedule.length === 0 ? "" : `~${schedule.map(encodeAction).join(".")}`;
  const end = claim === undefined ? "" : claimText(schedule.length, claim);
  return `${clusterName(bounds)}${bug === undefined ? "" : `!${bug}`}${steps}${end}`;
}
