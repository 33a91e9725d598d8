/** The URL fragment of a schedule, computed without running it. The command line prints it. */
import type { Claim, Schedule, Trace } from "../../model-checker/raft/trace/trace.ts";
import { FAIR_PROGRESS } from "../../spec/index.ts";
import { withChecksum } from "./checksum.ts";
import { clusterName } from "./cluster.ts";
import { encodeAction, encodeText } from "./url-encoding.ts";

/** A claim about a frame, as the last part of a URL fragment. */
export function claimText(at: number, { rule, what }: Claim): string {
  return `&${at}_${encodeText(`${rule}: ${what}`)}`;
}

/** The seeded bug in a URL fragment. A second `!` turns the kernel's assertions off. */
export function bugText(bug: string | null, hasAssertions: boolean): string {
  return bug === null ? "" : `!${bug}${hasAssertions ? "" : "!"}`;
}

/** Whether the kernel's assertions were on when a schedule was found. */
export function ranWithAssertions({ properties = "all" }: Pick<Schedule, "properties">): boolean {
  return properties === "all";
}

type Subject = Partial<Pick<Schedule, "property" | "own" | "claim">>;

/**
 * What a trace says of its last step that the page cannot work out: the finding of an audit, a
 * livelock, or the result of a user's own property. For that, `rule` is its kind and `what` is
 * its name.
 */
export function claimOf({ property, own, claim }: Subject): Claim | undefined {
  if (own !== undefined && property) return { rule: own, what: property };
  const what = "from here on, a fair run can go on for ever without progress";
  return property === FAIR_PROGRESS ? { rule: property, what } : claim;
}

/** What a replay can check of a trace without the user's own properties. */
export function withoutOwn(trace: Trace): Trace {
  const { own, prefix: _, ...rest } = trace;
  return own === undefined ? trace : { ...rest, property: null, properties: "own" };
}

/** The URL fragment that shows the last step of `schedule`. */
export function linkTo(run: Omit<Schedule, "property"> & Subject): string {
  const { bounds, bug = null, schedule } = run;
  const claim = claimOf(run);
  const steps = schedule.length === 0 ? "" : `~${schedule.map(encodeAction).join(".")}`;
  const end = claim === undefined ? "" : claimText(schedule.length, claim);
  const kernel = bugText(bug, ranWithAssertions(run));
  return withChecksum(`${clusterName(bounds)}${kernel}${steps}${end}`);
}
