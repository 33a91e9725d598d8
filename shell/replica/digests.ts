/**
 * The comparison of digests, as a pure function. Digests detect silent divergence: code that
 * ignores a command, computes something else, or reads a clock.
 */

import { type Configuration, isQuorum, type LogIndex, type ServerId } from "../../kernel/index.ts";
import type { CheckpointReport } from "../interfaces/replica-report.ts";

/** How many of its latest digests a replica keeps and reports. */
export const MAX_DIGESTS = 8;

/** Hashes of the state at checkpoints, the oldest first. */
export type DigestList = readonly (readonly [LogIndex, string])[];

type Taken = Pick<CheckpointReport, "scheme" | "digests">;

export interface Comparison {
  /** The members whose digests are of another scheme. */
  readonly incomparable: readonly ServerId[];
  /**
   * The members whose digest differs from this replica's, each with the checkpoint. For each range,
   * only the last checkpoint at which both took a digest counts.
   */
  readonly differing: readonly (readonly [ServerId, LogIndex])[];
  /**
   * The last checkpoint at which a quorum has one digest, and whether it is this replica's. Null if
   * there is none.
   */
  readonly decided: { readonly index: LogIndex; readonly agrees: boolean } | null;
}

export function compareDigests(
  self: ServerId,
  { scheme, digests: own }: Taken,
  reports: readonly (readonly [ServerId, Taken])[],
  configuration: Configuration,
  /**
   * The members that have halted. They count towards no quorum, so that they cannot stop the last
   * replica that still follows the log.
   */
  halted: readonly ServerId[] = [],
  /**
   * The range that this replica hashed at a checkpoint. A match in one range says nothing of
   * another.
   */
  rangeAt: (index: LogIndex) => string = () => "",
): Comparison {
  const incomparable = reports.filter(([, it]) => it.scheme !== scheme).map(([id]) => id);
  const others = reports.filter(([, it]) => it.scheme === scheme);
  const differing = others.flatMap(([id, { digests }]) => {
    const shared = own.filter(([index]) => digestAt(digests, index) !== undefined);
    const latest = new Map(shared.map((it) => [rangeAt(it[0]), it]));
    const found = [...latest.values()].find(
      ([index, digest]) => digest !== digestAt(digests, index),
    );
    return found ? [[id, found[0]] as const] : [];
  });
  const all = [...others.filter(([id]) => !halted.includes(id)), [self, { digests: own }] as const];
  for (const [index, ownDigest] of own.toReversed()) {
    for (const [digest, group] of Map.groupBy(all, ([, it]) => digestAt(it.digests, index))) {
      const ids = group.map(([id]) => id);
      if (digest === undefined || !isQuorum(configuration, ids)) continue;
      return { incomparable, differing, decided: { index, agrees: digest === ownDigest } };
    }
  }
  return { incomparable, differing, decided: null };
}

/** The last checkpoint at which both replicas took a digest; null if there is none. */
export function lastCompared(
  own: DigestList,
  theirs: DigestList,
): { readonly index: LogIndex; readonly isEqual: boolean } | null {
  const last = own.findLast(([index]) => digestAt(theirs, index) !== undefined);
  return last ? { index: last[0], isEqual: last[1] === digestAt(theirs, last[0]) } : null;
}

function digestAt(digests: DigestList, index: LogIndex): string | undefined {
  return digests.find(([at]) => at === index)?.[1];
}
