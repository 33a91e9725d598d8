/**
 * The lineage of a data directory: which run made each of its writes, as in PostgreSQL's timelines.
 * A count of writes is enough to tell an old copy from its original. But if both copies ran on,
 * their counts may be equal, and only their lineages show that the writes differ.
 */
import type { DataIdentity, RunStart } from "../interfaces/identity.ts";

/** A handshake has 4,096 bytes, and carries two lineages. */
const MAX_EARLIER_RUNS = 8;

/**
 * Shortens `runs`, the earlier runs of a directory that now has `found` writes, to the limit. It
 * drops the runs that wrote nothing first, and then the oldest.
 */
export function prunedRuns(runs: readonly RunStart[], found: number): readonly RunStart[] {
  if (runs.length <= MAX_EARLIER_RUNS) return runs;
  const idle = runs.findIndex((it, at) => it.found === (runs[at + 1]?.found ?? found));
  return prunedRuns(runs.toSpliced(Math.max(idle, 0), 1), found);
}

/** The recorded runs, oldest first. Empty if the present run could not be recorded. */
function runsOf({ earlier, run, found }: DataIdentity): readonly RunStart[] {
  return earlier === undefined ? [] : [...earlier, { run, found }];
}

/** The run that made the write with this number; undefined if that is not recorded. */
function authorOf(data: DataIdentity, write: number): RunStart | undefined {
  return runsOf(data).findLast(({ found }) => found < write);
}

/**
 * The number of the first write that two states of one directory both have, but from different
 * runs; undefined if there is none.
 */
function firstDifference(one: DataIdentity, other: DataIdentity): number | undefined {
  const differences = [...runsOf(one), ...runsOf(other)]
    .map(({ found }) => found + 1)
    .filter((write) => {
      const first = authorOf(one, write);
      const second = authorOf(other, write);
      const haveBoth = write <= one.writes && write <= other.writes;
      return haveBoth && first !== undefined && second !== undefined && first.run !== second.run;
    });
  return differences.length === 0 ? undefined : Math.min(...differences);
}

/** Whether two states are of one directory, and each has a write that the other lacks. */
export function haveForked(one: DataIdentity, other: DataIdentity): boolean {
  return one.directory === other.directory && firstDifference(one, other) !== undefined;
}

/** How many writes `data` has in common with `mark`, a state of its directory that a peer saw. */
export function commonWrites(mark: DataIdentity, data: DataIdentity): number {
  const inherited = mark.run === data.run ? data.writes : data.found;
  return Math.min(mark.writes, inherited, (firstDifference(mark, data) ?? Infinity) - 1);
}

/** How many of the writes of `mark` are not in `data`; 0 if the directories differ. */
export function missingWrites(mark: DataIdentity | undefined, data: DataIdentity): number {
  return mark?.directory === data.directory ? mark.writes - commonWrites(mark, data) : 0;
}

/** Whether `data` is a state of the run of `ancestor`, or began with what that run had written. */
export function descendsFrom(data: DataIdentity, ancestor: DataIdentity): boolean {
  if (data.run === ancestor.run) return true;
  if (data.earlier === undefined || ancestor.earlier === undefined) {
    return data.found >= ancestor.writes;
  }
  return data.earlier.some(({ run }) => run === ancestor.run);
}

/**
 * Whether `data` is an earlier state of the history that led to `mark`: the lineage of `mark` has
 * the run of `data`, and the run after that one began with all the writes of `data`.
 */
export function isPastOf(mark: DataIdentity, data: DataIdentity): boolean {
  const runs = runsOf(mark);
  const successor = runs.find((_, at) => runs[at - 1]?.run === data.run);
  return successor !== undefined && data.writes <= successor.found;
}

/** `data` with only the run that made its last write; undefined if that is not recorded. */
export function lastWritingRun(data: DataIdentity): DataIdentity | undefined {
  const { directory, writes } = data;
  const author = authorOf(data, writes);
  return author && { directory, ...author, writes, earlier: [] };
}
