/** What a check through an adapter covered, and what it left out. */

import { counted } from "../../lib/text/format.ts";
import { DRAWN_SERVERS } from "../../model-checker/raft/adapter/drawn-bounds.ts";
import { PROGRESS } from "../../model-checker/raft/adapter/progress.ts";
import type { AdapterResult } from "../../model-checker/raft/adapter/result.ts";
import type { Feature, Greeting } from "../../model-checker/raft/adapter/wire.ts";

const FEATURES = { duplications: "duplicates", preVote: "PreVote", changes: "membership changes" };

export function boundsText({ bounds, drawn }: AdapterResult, { supports }: Greeting): string {
  const { servers, joining, terms, log, messages, crashes, changes } = bounds;
  const some = (count: number, one: string, many?: string): readonly string[] => {
    if (count === Number.POSITIVE_INFINITY) return [`unlimited ${many ?? `${one}s`}`];
    return count === 0 ? [] : [counted(count, one, many)];
  };
  const points = ["before", "after"].filter((it) =>
    supports.some((s) => s === `crash-${it}-write`),
  );
  const atWrites = points.length === 0 ? "" : ` (also ${points.join(" or ")} a write)`;
  const sometimes = drawn.flatMap((name) => (name === "servers" ? [] : [FEATURES[name]]));
  return (
    [
      (drawn.includes("servers")
        ? `${DRAWN_SERVERS.join(" or ")} servers`
        : counted(servers, "server")) + (joining > 0 ? ` and ${joining} to join` : ""),
      ...(Number.isFinite(terms) ? [counted(terms, "term")] : []),
      ...(Number.isFinite(log) ? [`logs of ${counted(log, "entry", "entries")}`] : []),
      counted(bounds.proposals, "proposal"),
      crashes === 0 ? "no crash" : `${some(crashes, "crash", "crashes")}${atWrites}`,
      ...some(bounds.snapshots, "snapshot"),
      ...some(bounds.reads, "read"),
      ...(changes.length > 0 ? [`changes to ${changes.join(" then ")}`] : []),
      `${bounds.network} network ${bounds.loss ? "with" : "without"} loss`,
      ...(Number.isFinite(messages) ? [`${counted(messages, "message")} in flight`] : []),
      ...some(bounds.disconnections, "disconnection"),
      ...some(bounds.duplications, "duplication"),
      `heartbeats ${bounds.heartbeats ? "on" : "off"}`,
      ...(drawn.includes("preVote") ? [] : [`PreVote ${bounds.preVote ? "on" : "off"}`]),
    ].join(", ") + (sometimes.length === 0 ? "" : `; in some runs ${sometimes.join(", ")}`)
  );
}

/** What `--random` without flags tries with this adapter, and the check did not. */
export function leftOutBy(
  result: AdapterResult,
  { supports, network }: Greeting,
): readonly string[] {
  const { bounds, properties, figures } = result;
  const has = (feature: Feature): boolean => supports.includes(feature);
  if ("runs" in figures) {
    if (properties.includes(PROGRESS)) return [];
    return [bounds.heartbeats ? PROGRESS : `${PROGRESS} (it needs heartbeats)`];
  }
  const isLeftOut = {
    "five servers": bounds.servers < 5,
    [FEATURES.duplications]: bounds.duplications === 0 && network !== "fifo",
    snapshots: bounds.snapshots === 0 && has("snapshot"),
    crashes: bounds.crashes === 0 && has("crash"),
    disconnections: bounds.disconnections === 0 && (network === "fifo" || has("disconnect")),
    heartbeats: !bounds.heartbeats && has("heartbeat"),
    reads: bounds.reads === 0 && has("read"),
    [FEATURES.preVote]: !bounds.preVote && has("pre-vote"),
    [FEATURES.changes]: bounds.changes.length === 0 && has("configure"),
    [PROGRESS]: has("heartbeat"),
  };
  return Object.keys(isLeftOut).filter((name) => isLeftOut[name]);
}
