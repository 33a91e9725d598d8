/** The outcome of a check through an adapter. */
import type { StopReason } from "../../search/verdict.ts";
import type { AdapterBounds, Setup } from "./bounds.ts";
import type { LiveRun } from "./live-run.ts";
import {
  DURABILITY,
  LEADER_APPEND_ONLY,
  LINEARIZABLE_READS,
  LOG_MATCHING,
  NO_PANIC,
  OF_HISTORY,
  OF_SERVER,
} from "./properties.ts";
import { WARNINGS, WITNESSES } from "./situations.ts";

export interface Coverage {
  readonly warnings: readonly string[];
  readonly reached: readonly string[];
  /** Witnesses without which the check is incomplete. */
  readonly unreached: readonly string[];
  /** Witnesses that the bounds or the library's design may rule out. */
  readonly unreachedOptional: readonly string[];
}

export interface AdapterResult extends Coverage {
  /** `sampled`: all random runs were made, and none violated a property. */
  readonly verdict: "exhausted" | "sampled" | "limit" | "violated";
  readonly stoppedBy: StopReason | null;
  /** Replayed on live servers, so it does not rest on the digest. */
  readonly counterexample: LiveRun | null;
  /** Why the verdict is vacuous, apart from `unreached`. */
  readonly gaps: readonly string[];
  readonly seconds: number;
  readonly figures:
    | {
        readonly states: number;
        readonly depth: number;
        readonly localStates: number;
        readonly validationWalks: number;
        readonly symmetry: boolean;
        /** Whether the symmetry was only sampled. */
        readonly assumesSymmetry: boolean;
      }
    | { readonly runs: number; readonly steps: number; readonly seed: number };
}

export function coverageOf(
  bounds: AdapterBounds,
  setup: Setup,
  isSeen: (name: string) => boolean,
): Coverage {
  const missed = Object.entries(WITNESSES).filter(([name, it]) => {
    return it.applies(bounds) && !isSeen(name);
  });
  return {
    warnings: Object.keys(WARNINGS).filter(isSeen),
    reached: Object.keys(WITNESSES).filter(isSeen),
    unreached: missed.filter(([, it]) => it.isRequired(setup, bounds)).map(([name]) => name),
    unreachedOptional: missed
      .filter(([, it]) => !it.isRequired(setup, bounds))
      .map(([name]) => name),
  };
}

/** The properties that a check within `bounds` can find violated. */
export function checkedProperties({ reads }: AdapterBounds, setup: Setup): readonly string[] {
  return [
    ...Object.keys(OF_HISTORY).filter((name) => name !== LINEARIZABLE_READS),
    ...[LEADER_APPEND_ONLY, LOG_MATCHING, ...Object.keys(OF_SERVER)],
    ...(setup.hasChanges ? [] : [DURABILITY]),
    ...(reads > 0 ? [LINEARIZABLE_READS] : []),
    NO_PANIC,
  ];
}
