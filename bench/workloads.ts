/** The bounds that benchmarks search. Unlike scopes they are fixed, so commits can be compared. */
import { type Bounds, defaultBounds } from "../model-checker/raft/model/bounds.ts";

const elections: Bounds = { ...defaultBounds, proposals: 0, log: 2 };

export const workloads = {
  "three messages": { bounds: { ...elections, messages: 3 }, isReducible: false },
  "four messages": { bounds: { ...elections, messages: 4 }, isReducible: true },
} as const;

export type Workload = keyof typeof workloads;
