/** A seeded bug as data: a patch of the kernel's text, and the expected result of a check. */
import type { SmallBounds } from "./small-bounds.ts";

/** One change of the text. `find` occurs in the sources exactly once. */
export interface Change {
  readonly find: string;
  readonly replace: string;
}

/** Changes of the kernel, or of clients' sessions. Imports are added as needed. */
export interface Patch extends Change {
  /** Words joined by hyphens: `quorate check --bug NAME`. */
  readonly name: string;
  /** More changes that belong to it. */
  readonly also?: readonly Change[];
}

/** A seeded bug. */
export interface Bug extends Patch {
  /** What is wrong, in a line. */
  readonly about: string;
  /**
   * The worst that it does to this kernel, with the assertions off. `safety`: a client can get a
   * wrong result, or only an optimisation prevents it. `liveness`: a server stops, or work stalls
   * or is disrupted. `design`: it only breaks a rule of our design.
   */
  readonly harms: "safety" | "liveness" | "design";
  /** Why a bug that harms safety is the canary of no scope. */
  readonly outOfReach?: string;
  /** Projects that had this bug, each with an issue or a commit. Absent: it was made up here. */
  readonly source?: string;
  /** The bounds in which a check shows it. */
  readonly within: SmallBounds;
  /** The property that this check finds violated or unreached. null: no check shows the bug yet. */
  readonly breaks: string | null;
  /** Why the bug is allowed by `tla/Raft.tla`: what the specification leaves open. */
  readonly unspecified?: string;
}
