/** What a scope is, and the bounds and prefixes that the published scopes share. */
import { kernelConfig } from "../../../../kernel/index.ts";
import { type Bounds, defaultBounds } from "../../model/bounds.ts";

/** A named set of bounds, and where a run of it gives up. */
export interface Scope {
  readonly name: string;
  /** What it looks at, in a line. */
  readonly about: string;
  readonly bounds: Bounds;
  /** The schedule after which the search starts, one action a line. It uses no budget. */
  readonly prefix?: readonly string[];
  /** Names of the `situations` that `about` promises. A check that misses one fails. */
  readonly witnesses?: readonly string[];
  /** Names of seeded bugs that must violate an end-to-end property in exactly this scope. */
  readonly canaries?: readonly string[];
  /** Checked against `tla/Raft.tla` unless told otherwise. */
  readonly conform?: boolean;
  /** Progress is demanded of every state, unless told otherwise. */
  readonly progress?: boolean;
  /** So is progress in every fair run. */
  readonly fair?: boolean;
  /**
   * The local transitions are few, so the bisimulation quotient saves time at once. Elsewhere its
   * computation takes longer than the full search.
   */
  readonly isReducible?: boolean;
  /** Left out where all scopes are checked. */
  readonly isLong?: boolean;
  /** Seconds and bytes after which the run stops with the verdict `limit`. */
  readonly maxSeconds?: number;
  readonly maxMemoryBytes?: number;
}

const settings = kernelConfig("n1");

/**
 * The kernel's default settings, a client's command and two terms. A lost message frees its slot,
 * so two slots let three servers run any sequence of exchanges. A message that is delayed across a
 * broadcast needs a third. Heartbeats multiply the states: scopes that need them turn them on.
 */
export const shipped: Bounds = {
  ...defaultBounds,
  preVote: settings.preVote,
  checkQuorum: settings.checkQuorum,
  window: settings.maxInFlight,
  batch: settings.maxEntriesPerMessage,
  messages: 2,
  loss: true,
  heartbeats: false,
  crashes: 0,
};

/** Raft as in the paper. Nothing restrains a candidate, and the same cost allows wider bounds. */
export const basic: Bounds = {
  ...shipped,
  preVote: false,
  checkQuorum: false,
  window: 1,
  batch: 2,
};

/** n1 leads term 1, and every member has its no-op. */
export const N1_LEADS: readonly string[] = ["timeout n1", "stabilize"];

/** Every member also has the command `a`, which n1 has committed. */
export const COMMAND_COMMITTED: readonly string[] = [...N1_LEADS, "propose n1 a", "stabilize"];

/** n3 elects n2, which commits its no-op. n1 hears nothing of it. */
export const N2_TAKES_OVER: readonly string[] = [
  "minimum-timeout n3",
  "timeout n2",
  "stabilize n2 n3",
];
