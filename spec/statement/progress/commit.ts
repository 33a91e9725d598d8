/**
 * An entry that a leader appends is committed, and the live servers learn that. Members may change
 * meanwhile, and clients may propose more.
 *
 * `watchEntry` chooses the `index` of an entry that the leader has yet to append, and an index
 * `stored` up to which all of `up` have its log by then. The claim begins when the leader appends
 * that entry, and holds while that of `office.ts` does. Its further excuses are a late message or
 * report, and a late write of the entry by the leader.
 *
 * Time is counted in *laps*. In each, all live followers store at least one more entry, as in
 * `catch-up.ts`. So the commit takes at most `index - stored` laps: one, if no follower lags.
 */
import type { LogIndex, Message, PersistEffect, ServerId, Term } from "../../../kernel/index.ts";
import { writeOf } from "../cluster.ts";
import { type Clauses, each, last } from "../log-words.ts";
import { GAP_GROWS_UNTIL, isHeldUp, roundsToGain, storedBy } from "./catch-up.ts";
import { type Due, isMissed, type Rounds, type Step, stateOf } from "./rounds.ts";

/** The length of a lap. A lone command makes a gap of one entry, so its lap has 33 rounds. */
export const roundsOfALap = (gap: number): number => roundsToGain(gap) + 1;

export const ROUNDS_TO_LEARN_A_COMMIT = 4;

export interface Commit {
  readonly isOn: boolean;
  readonly index: LogIndex;
  /** Each lap adds one, until this reaches `index`. */
  readonly stored: LogIndex;
  /** The first round of this lap, or the first after the last lap. */
  readonly since: number;
  /** How many entries the leader has after `stored`. It grows only early in a lap. */
  readonly gap: number;
  /** The report that the leader's own disk has the entry. */
  readonly write: Due;
}

export const NO_COMMIT: Commit = { isOn: false, index: 0, stored: 0, since: 0, gap: 0, write: 0 };

/** For each server `id`. */
export function ofCommit(rounds: Rounds, commit: Commit, late: Message, id: ServerId): Clauses {
  const { cluster, server, up, round } = rounds;
  const { isOn, index, stored, since } = commit;
  const isOverdue = isOn && stored >= index && !isHeldUp(rounds, late);
  const mustKnow = isOverdue && up.voters.includes(id) && round >= since + ROUNDS_TO_LEARN_A_COMMIT;
  return {
    entryIsCommitted: !isOverdue || stateOf(cluster, server).commitIndex >= index,
    commitIsLearned: !mustKnow || stateOf(cluster, id).commitIndex >= index,
  };
}

export function endsALap({ round }: Rounds, { isOn, index, stored, since, gap }: Commit): boolean {
  return isOn && stored < index && round + 1 >= since + roundsOfALap(gap);
}

export function commitAfterRound(rounds: Rounds, commit: Commit): Commit {
  const isOn = commit.isOn && !isMissed(rounds, commit.write);
  if (!endsALap(rounds, commit)) return { ...commit, isOn };
  const stored = commit.stored + 1;
  const gap = last(stateOf(rounds.cluster, rounds.server)) - stored;
  return { ...commit, isOn, stored, since: rounds.round + 1, gap };
}

export function commitAfterStep({ server, up, round }: Rounds, commit: Commit, step: Step): Commit {
  const { index, stored } = commit;
  const { id, event, state, next } = step;
  if (id !== server) return commit;
  const gap = last(next) - stored;
  if (commit.isOn) {
    const isWritten = event.kind === "persisted" && covers(event, state.currentTerm, index);
    const grows = round <= commit.since + GAP_GROWS_UNTIL;
    return { ...commit, gap: grows ? gap : commit.gap, write: isWritten ? 0 : commit.write };
  }
  const appends = last(state) < index && index <= last(next);
  const hasIt = (it: ServerId): boolean => it === server || storedBy(it, next) >= stored;
  if (!appends || stored >= index || !each(up.voters, hasIt)) return commit;
  const write = writeOf(step);
  const isAsked = write !== null && covers(write, state.currentTerm, index);
  return { isOn: true, index, stored, since: round, gap, write: isAsked ? round + 1 : 0 };
}

type Written = Pick<PersistEffect, "currentTerm" | "lastIndex" | "lastTerm">;

/** The write, or its report, has the entry at `index` of the leader of `term`. */
export const covers = (it: Written, term: Term, index: LogIndex): boolean =>
  it.currentTerm === term && it.lastTerm === term && it.lastIndex >= index;
