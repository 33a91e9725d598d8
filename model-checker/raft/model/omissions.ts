/** What a search within some bounds leaves out of the kernel's contract. Its result says so. */
import type { Bounds } from "./bounds.ts";

const IS_ON: Readonly<Record<string, (bounds: Bounds) => boolean>> = {
  snapshots: (it) => it.snapshots > 0,
  "membership changes": (it) => it.changes.length > 0,
  learners: (it) => it.learners > 0 || it.changes.some((change) => /\+\w/.test(change)),
  reads: (it) => it.reads > 0,
  // Without reads, the line above says it all.
  "pair reads": (it) => it.reads === 0 || it.pairReads === true,
  leases: (it) => it.leaseReads && it.checkQuorum,
  "leadership transfers": (it) => it.transfers > 0,
  "campaigns on request": (it) => it.campaigns > 0,
  commands: (it) => it.proposals > 0,
  batches: (it) => it.proposals > 0 && (it.commands ?? 1) > 1,
  sessions: (it) => it.sessions,
  crashes: (it) => it.crashes > 0,
  "late writes": (it) => it.storage !== "synchronous",
  duplicates: (it) => it.duplications > 0,
  "broken connections": (it) => it.disconnections > 0,
  heartbeats: (it) => it.heartbeats,
  PreVote: (it) => it.preVote,
  CheckQuorum: (it) => it.checkQuorum,
  "limits on size": (it) => [it.uncommitted, it.chars, it.pending].some(Number.isFinite),
  "settings that differ by server": (it) => it.settings === "mixed",
};

/** The features that `bounds` turn off. A prefix may have used them before the search began. */
export function featuresOff(bounds: Bounds): readonly string[] {
  return Object.keys(IS_ON).filter((feature) => !IS_ON[feature]?.(bounds));
}

/** The inputs that the contract allows, and that the model of a host does not make. */
export function inputsLeftOut({ reads, snapshots, stored }: Bounds): readonly string[] {
  return [
    "invalid inputs",
    "long commands",
    "real durations",
    ...(reads > 1 ? ["one name for reads at two servers"] : []),
    ...(snapshots > 0 && stored > 1 ? [`snapshots that end before entry ${stored}`] : []),
  ];
}
