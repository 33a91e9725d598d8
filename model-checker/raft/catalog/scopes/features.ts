/** Scopes with many features at once, so that each two meet: see `spec/properties/features.ts`. */
import { features, meetingsOf } from "../../../../spec/properties/features.ts";
import type { Bounds } from "../../model/bounds.ts";
import { N1_LEADS, type Scope, shipped } from "./scope.ts";

/** Two servers keep the states few. One of them is demoted, by joint consensus. */
const pair: Bounds = {
  ...shipped,
  servers: 2,
  proposals: 0,
  changes: ["n1+n2!"],
  snapshots: 1,
  transfers: 1,
  leaseReads: true,
};
const READY = ["minimum-timeout n2", ...N1_LEADS];
const ALWAYS_ON = ["snapshots", "membership changes", "learners", "reads", "leases", "transfers"];

function meeting(feature: string): readonly string[] {
  return meetingsOf(...features).filter((it) => it.includes(feature));
}

export const featureScopes: readonly Scope[] = [
  {
    name: "features",
    about: "a read under leases, a snapshot, a demotion and a transfer, and a new leader",
    bounds: { ...pair, reads: 1 },
    prefix: READY,
    witnesses: meetingsOf(...ALWAYS_ON),
    canaries: ["compaction-drops-too-much"],
  },
  {
    name: "features-faults",
    about: "the same within one term, with late writes and a crash",
    bounds: { ...pair, terms: 1, storage: "asynchronous", crashes: 1 },
    prefix: [...READY, "read n1 r1"],
    witnesses: [...new Set([...meeting("late writes"), ...meeting("crashes")])],
    canaries: ["restart-loads-no-snapshot"],
  },
];
