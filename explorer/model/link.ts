/** The address of a schedule, made without running it: the command line ends with it. */
import type { Claim, Schedule } from "../../model-checker/raft/trace/trace.ts";
import { clusterName } from "./cluster.ts";
import { shorten, written } from "./short.ts";

/** A claim about a moment, as the last part of an address. */
export function claimText(at: number, { rule, what }: Claim): string {
  return `&${at}_${written(`${rule}: ${what}`)}`;
}

/** The end of the page's address that shows `schedule` to its end. */
export function linkTo({ bounds, bug, claim, schedule }: Omit<Schedule, "property">): string {
  const steps = schedule.length === 0 ? "" : `~${schedule.map(shorten).join(".")}`;
  const end = claim === undefined ? "" : claimText(schedule.length, claim);
  return `${clusterName(bounds)}${bug === undefined ? "" : `!${bug}`}${steps}${end}`;
}
