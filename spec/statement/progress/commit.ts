/**
 * An entry that a leader appends is committed, and the live servers learn that. Members may change
 * meanwhile, and clients may propose more.
 *
 * The claim begins at `watchEntry(stored)`, if the last step of `server` has appended entries or
 * made it leader, and it knows that all of `up` have its log up to the index `stored`. It is about
 * the last entry of that log, whose commit covers all earlier ones, also those of earlier leaders.
 * It holds while the claim of `office.ts` does. Its further excuses are those of `isHeldUp`, and a
 * late write of that entry by the leader.
 *
 * The deadline is counted in *laps*, one for each entry after `stored`. A lap is long enough for
 * each live follower to store one more entry, as in `catch-up.ts`. So for a follower that lags, the
 * bound grows with the square of its lag. The real kernel sends many entries at once.
 */
import type { LogIndex, Message, ServerId, Term } from "../../../kernel/index.ts";
import { writeOf } from "../cluster.ts";
import { type Clauses, each, last, leads } from "../log-words.ts";
import { GAP_GROWS_UNTIL, isHeldUp, roundsToGain, storedBy } from "./catch-up.ts";
import { type Due, isMissed, type Rounds, type Step, stateOf, type Written } from "./rounds.ts";

/** The length of a lap. A lone command makes a gap of one entry, so its lap has 33 rounds. */
export const roundsOfALap = (gap: number): number => roundsToGain(gap) + 1;

export const ROUNDS_TO_LEARN_A_COMMIT = 4;

export interface Commit {
  /** In its last step, `server` has appended entries as a leader, or has won. */
  readonly isFresh: boolean;
  readonly isOn: boolean;
  /** The watched entry. */
  readonly index: LogIndex;
  /** This only counts the laps: each adds one, and the deadline has passed when it is `index`. */
  readonly stored: LogIndex;
  /** The first round of this lap, or the first after the last lap. */
  readonly since: number;
  /** How many entries the leader has after `stored`. It grows only early in a lap. */
  readonly gap: number;
  /** The report that the leader's own disk has the entry. */
  readonly write: Due;
}

export const NO_COMMIT: Commit = {
  isFresh: false,
  isOn: false,
  index: 0,
  stored: 0,
  since: 0,
  gap: 0,
  write: 0,
};

/** For each server `id`. */
export function ofCommit(rounds: Rounds, commit: Commit, late: Message, id: ServerId): Clauses {
  const { cluster, server, up, round } = rounds;
  const { isOn, index, stored, since } = commit;
  const isPastDeadline = isOn && stored >= index && !isHeldUp(rounds, late);
  const mustKnow =
    isPastDeadline && up.voters.includes(id) && round >= since + ROUNDS_TO_LEARN_A_COMMIT;
  return {
    entryIsCommitted: !isPastDeadline || stateOf(cluster, server).commitIndex >= index,
    commitIsLearned: !mustKnow || stateOf(cluster, id).commitIndex >= index,
  };
}

export function commitAtWatch(rounds: Rounds, { isFresh }: Commit, stored: LogIndex): Commit {
  const { cluster, server, up, round } = rounds;
  const turn = cluster.turn(server, cluster.lastTurn(server));
  const [{ state }, write] = [turn, writeOf(turn)];
  const index = last(state);
  const hasIt = (id: ServerId): boolean => id === server || storedBy(id, state) >= stored;
  const isOn = isFresh && stored < index && each(up.voters, hasIt);
  const isAsked = write !== null && covers(write, state.currentTerm, index);
  const times = { since: round, write: isAsked ? round + 1 : 0 };
  return { isFresh, isOn, index, stored, gap: index - stored, ...times };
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

export function commitAfterStep({ server, round }: Rounds, commit: Commit, step: Step): Commit {
  const { id, event, state, next } = step;
  if (id !== server) return commit;
  const isWritten = event.kind === "persisted" && covers(event, state.currentTerm, commit.index);
  const grows = round <= commit.since + GAP_GROWS_UNTIL;
  return {
    ...commit,
    isFresh: leads(next) && (!leads(state) || last(next) > last(state)),
    gap: grows ? last(next) - commit.stored : commit.gap,
    write: isWritten ? 0 : commit.write,
  };
}

/** The write, or its report, has the entry at `index` of the leader of `term`. */
export const covers = (it: Written, term: Term, index: LogIndex): boolean =>
  it.currentTerm === term && it.lastTerm === term && it.lastIndex >= index;
