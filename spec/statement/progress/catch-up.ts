/**
 * A leader brings a follower forward, also one whose log conflicts with its own or that needs a
 * snapshot. Mark again at the step of each gain, and the follower gets every entry.
 *
 * The claim begins at the mark, if `server` leads and `other` is a live member that has not
 * acknowledged every entry. The wait is over when the leader knows that it has stored more. The
 * excuses are that one of the two crashes, that the leader steps down, that `other` is removed or
 * moves to a later term, that the heartbeat timer is late, and those of `isHeldUp`.
 */
import type { LogIndex, Message, ServerId, State, Term } from "../../../kernel/index.ts";
import { type Clauses, last, leads } from "../log-words.ts";
import { at, first } from "../logic.ts";
import { isListed } from "./office.ts";
import { type Rounds, type Step, stateOf } from "./rounds.ts";

/**
 * At worst, the leader steps back through the gap one entry at a time to find where the logs agree.
 * Each try takes five rounds: for the heartbeat timer, and two round trips. The other 27 allow for
 * a snapshot that was already on its way, and for the leader to give up its earlier guess.
 */
export const roundsToGain = (gap: number): number => 5 * gap + 27;

/**
 * Entries that the leader appends up to this round widen the gap. By then it has begun to step back
 * through the gap, so later ones do not count, and clients cannot put the deadline off for ever.
 */
export const GAP_GROWS_UNTIL = 15;

export interface CatchUp {
  readonly isOn: boolean;
  readonly term: Term;
  /** How far the leader knew at the mark that the follower had stored its log. */
  readonly stored: LogIndex;
  /** How many entries the leader has after that. */
  readonly gap: number;
}

export const NO_CATCH_UP: CatchUp = { isOn: false, term: 0, stored: 0, gap: 0 };

export function ofCatchUp(rounds: Rounds, { isOn, gap }: CatchUp, late: Message): Clauses {
  return { followerGains: !isOn || rounds.round <= roundsToGain(gap) || isHeldUp(rounds, late) };
}

/** A message or report was late, or a server first started with malformed names of members. */
export const isHeldUp = ({ cluster, wasLate }: Rounds, late: Message): boolean =>
  wasLate(late) || !cluster.history.areFirstMembersSound;

export function catchUpAtMark(rounds: Rounds): CatchUp {
  const { cluster, server, other, up } = rounds;
  const own = stateOf(cluster, server);
  const stored = storedBy(other, own);
  const wait = { isOn: true, term: own.currentTerm, stored, gap: last(own) - stored };
  const isLive = other !== server && up.voters.includes(other) && cluster.isUp(other);
  const isOn =
    isLive &&
    cluster.isUp(server) &&
    wait.gap > 0 &&
    goesOn(rounds, wait, server, own) &&
    goesOn(rounds, wait, other, stateOf(cluster, other));
  return { ...wait, isOn };
}

export function catchUpAfterStep(rounds: Rounds, wait: CatchUp, { id, next }: Step): CatchUp {
  const grows = id === rounds.server && rounds.round <= GAP_GROWS_UNTIL;
  const gap = grows ? last(next) - wait.stored : wait.gap;
  return { ...wait, isOn: wait.isOn && goesOn(rounds, wait, id, next), gap };
}

/** Whether the wait goes on, now that the server `id` is in `state`. */
function goesOn({ server, other }: Rounds, wait: CatchUp, id: ServerId, state: State): boolean {
  if (id !== server) return id !== other || state.currentTerm <= wait.term;
  const stillLeads = leads(state) && state.currentTerm === wait.term;
  return stillLeads && isListed(other, state) && storedBy(other, state) <= wait.stored;
}

/** How far a leader knows that `id` has its log on disk. */
export function storedBy(id: ServerId, { role }: State): LogIndex {
  if (role.kind !== "leader") return 0;
  const position = first(0, role.peers.length, (it) => at(role.peers, it).id === id);
  return position < role.peers.length ? at(role.peers, position).matchIndex : 0;
}
