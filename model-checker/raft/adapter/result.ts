/** The outcome of a check through an adapter. */
import type { StopReason } from "../../search/verdict.ts";
import type { AdapterBounds, Setup } from "./bounds.ts";
import type { DrawnBound } from "./drawn-bounds.ts";
import type { LiveRun } from "./live-run.ts";
import { PROGRESS } from "./progress.ts";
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
  /** Those of the counterexample, if there is one. */
  readonly bounds: AdapterBounds;
  /** The bounds that each run drew anew. `bounds` has their least values. */
  readonly drawn: readonly DrawnBound[];
  /** The properties that the check could find violated. */
  readonly properties: readonly string[];
  /** Why the verdict is vacuous, apart from `unreached`, or why a counterexample is not shrunk. */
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

/** The cluster of an exhaustive check, or of one random run. */
export interface Sample {
  readonly bounds: AdapterBounds;
  readonly setup: Setup;
}

export function coverageOf(
  samples: readonly Sample[],
  isSeen: (name: string) => boolean,
): Coverage {
  const missed = Object.entries(WITNESSES).flatMap(([name, { applies, isRequired }]) => {
    const meant = isSeen(name) ? [] : samples.filter(({ bounds }) => applies(bounds));
    const isNeeded = meant.some(({ setup, bounds }) => isRequired(setup, bounds));
    return meant.length === 0 ? [] : [{ name, isNeeded }];
  });
  return {
    warnings: Object.keys(WARNINGS).filter(isSeen),
    reached: Object.keys(WITNESSES).filter(isSeen),
    unreached: missed.filter(({ isNeeded }) => isNeeded).map(({ name }) => name),
    unreachedOptional: missed.filter(({ isNeeded }) => !isNeeded).map(({ name }) => name),
  };
}

export function checkedProperties(
  samples: readonly Sample[],
  hasEnding: boolean,
): readonly string[] {
  return [
    ...Object.keys(OF_HISTORY).filter((name) => name !== LINEARIZABLE_READS),
    ...[LEADER_APPEND_ONLY, LOG_MATCHING, ...Object.keys(OF_SERVER)],
    ...(samples.some(({ setup }) => !setup.hasChanges) ? [DURABILITY] : []),
    ...(samples.some(({ bounds }) => bounds.reads > 0) ? [LINEARIZABLE_READS] : []),
    NO_PANIC,
    ...(hasEnding ? [PROGRESS] : []),
  ];
}
