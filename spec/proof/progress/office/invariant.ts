/**
 * For each follower, the ghost follows a cycle of three rounds: the heartbeat timer fires, the
 * heartbeat arrives, and the response arrives. While an entry is watched, it also follows what
 * brings each follower forward, as in `../leader/`.
 */

import type { Message, ServerId } from "../../../../kernel/index.ts";
import { type Clauses, last, leads } from "../../../contract/terms.ts";
import { durableIn } from "../../../progress/terms.ts";
import { GAP_GROWS_UNTIL, roundsToGain } from "../../../statement/progress/catch-up.ts";
import { ROUNDS_TO_LEARN_A_COMMIT } from "../../../statement/progress/commit.ts";
import type { Run } from "../../../statement/progress/index.ts";
import {
  follows,
  isHeartbeat,
  isInOffice,
  ROUNDS_TO_FOLLOW,
} from "../../../statement/progress/office.ts";
import { SHORTEST_TIMEOUT, stateOf } from "../../../statement/progress/rounds.ts";
import type { Inner } from "../../system/inner.ts";
import { isBetween, ofRounds } from "../common.ts";
import {
  GHOST as CHASE,
  type Chase,
  dueOf as dueIn,
  isItsToken,
  type Pair,
  roundsAfter,
} from "../leader/invariant.ts";
import { isTransfer, Tracks } from "../leader/steps.ts";
import { PLACE, type Place } from "../same-cluster.ts";
import { Awaits, isUnwritten } from "./commits.ts";
import { commitIn, HasHeard, IsBacked, isBeat, isEcho } from "./steps.ts";

export const TIMER = 0;
export const BEAT = 1;
export const ECHO = 2;

export interface Ghost {
  readonly inner: Inner;
  readonly stage: (id: ServerId) => number;
  readonly token: (id: ServerId) => Message;
  /** A heartbeat or response, and any message, that was late if one of the tokens was. */
  readonly excuse: Message;
  readonly delay: Message;
  /** What brings each follower the entries that it lacks. */
  readonly chase: (id: ServerId) => Chase;
}

export const GHOST = {
  stage: ["Name", "Int"],
  token: ["Name", "Message"],
  excuse: "Message",
  delay: "Message",
  chase: ["Name", CHASE],
};
export const PROBE = PLACE;

export const dueOf = (run: Run, { stage, token }: Ghost, id: ServerId): number =>
  stage(id) === TIMER ? run.heartbeat : run.arrival(token(id));

export const excuses = ({ wasLate }: Run, it: Message): boolean => wasLate(it) && isHeartbeat(it);

export function invariant(run: Run, ghost: Ghost, probe: Place): Clauses {
  const [{ cluster, server: leader, up, round }, { id }] = [run, probe];
  const { term, hasJoined } = run.office;
  const [own, { config, state }] = [
    stateOf(cluster, leader),
    cluster.turn(id, cluster.lastTurn(id)),
  ];
  const [stage, token, due] = [ghost.stage(id), ghost.token(id), dueOf(run, ghost, id)];
  const isOn = run.office.isOn && !excuses(run, ghost.excuse);
  const isFollower = isOn && up.voters.includes(id) && id !== leader;
  const nextBeat = due + (stage === ECHO ? 2 : BEAT - stage);
  const lasts = (timer: string): boolean => nextBeat < run.started(id, timer) + SHORTEST_TIMEOUT;
  return {
    ...ofRounds(run, ghost.inner, probe),
    starts: run.started(id, "election") <= round && run.started(id, "minimum-election") <= round,
    timerRuns: !cluster.isUp(leader) || !leads(own) || run.heartbeat > 0,
    timerIsInTime: !isOn || run.heartbeat >= round,
    areUp: !isOn || !up.voters.includes(id) || cluster.isUp(id),
    isListed: !isOn || up.voters.includes(leader),
    isInOffice: !isOn || (isInOffice(own) && own.currentTerm === term && IsBacked(leader, own, up)),
    isPeace: !isOn || run.office.isPeace,
    isGuarded: !isFollower || config.preVote || config.checkQuorum,
    follows: !isFollower || !hasJoined(id) || follows(state, term),
    joins:
      !isFollower ||
      hasJoined(id) ||
      (state.currentTerm <= term && stage !== ECHO && nextBeat <= ROUNDS_TO_FOLLOW),
    token:
      !isFollower ||
      stage === TIMER ||
      (stage === BEAT
        ? isBeat(token, leader, id, term)
        : stage === ECHO && isEcho(token, id, leader, term)),
    isDue: !isFollower || (due > 0 && due >= round),
    hearsInTime: !isFollower || (lasts("election") && lasts("minimum-election")),
    isHeardInTime:
      !isFollower ||
      HasHeard(own, id) ||
      due + ECHO - stage < run.started(leader, "election") + SHORTEST_TIMEOUT,
    learns:
      !isFollower ||
      !isOver(run, ghost) ||
      state.commitIndex >= run.commit.index ||
      (stage === BEAT && commitIn(token) < run.commit.index ? due + 3 : nextBeat) <
        run.commit.since + ROUNDS_TO_LEARN_A_COMMIT,
    ...ofWait(run, ghost, probe),
  };
}

export function pairWith(run: Run, follower: ServerId): Pair {
  return {
    ...run,
    leader: run.server,
    follower,
    wait: { term: run.office.term, gap: run.commit.gap },
  };
}

export const isWaiting = (run: Run, { excuse, delay }: Ghost): boolean =>
  run.office.isOn &&
  run.commit.isOn &&
  !excuses(run, excuse) &&
  !run.wasLate(delay) &&
  run.cluster.history.areFirstMembersSound;

/** The last lap has ended. */
const isOver = (run: Run, ghost: Ghost): boolean =>
  isWaiting(run, ghost) && run.commit.stored >= run.commit.index;

/** In this lap, the follower has yet to store more, and nothing that it needs was late. */
export function isChased(run: Run, ghost: Ghost, id: ServerId, { pace, token }: Chase): boolean {
  const { stored, index } = run.commit;
  const isFollower = run.up.voters.includes(id) && id !== run.server;
  const lags = pace.match <= stored && stored < index;
  return isWaiting(run, ghost) && isFollower && lags && !run.wasLate(token);
}

function ofWait(run: Run, ghost: Ghost, { id }: Place): Clauses {
  const [{ cluster, server: leader, up, round, commit: wait }, chase, one] = [
    run,
    ghost.chase(id),
    pairWith(run, id),
  ];
  const [own, isUp, { pace, transfer }] = [stateOf(cluster, leader), cluster.isUp(leader), chase];
  const [isOn, isDue, due] = [
    isWaiting(run, ghost),
    isChased(run, ghost, id, chase),
    dueIn(one, chase),
  ];
  const isFollower = up.voters.includes(id) && id !== leader;
  return {
    tracks: !isUp || Tracks(own, id, pace.tier, pace.match, pace.next),
    reportIsDue:
      !isUp ||
      !isFollower ||
      pace.tier !== 3 ||
      (run.report(transfer) > 0 &&
        isTransfer(pace, transfer) &&
        isBetween(transfer, leader, id, own.currentTerm)),
    isFresh:
      !wait.isFresh ||
      !isUp ||
      !leads(own) ||
      isUnwritten(cluster.turn(leader, cluster.lastTurn(leader))),
    awaits: !isOn || (Awaits(own, up, wait.index) && wait.index <= last(own)),
    lap:
      !isOn ||
      wait.stored >= wait.index ||
      (wait.gap > 0 &&
        wait.since <= round &&
        (round > wait.since + GAP_GROWS_UNTIL || wait.gap === last(own) - wait.stored)),
    ownWrite:
      !isOn ||
      durableIn(own) >= wait.index ||
      (wait.stored < wait.index &&
        wait.write > 0 &&
        wait.write >= round &&
        wait.write <= wait.since + 1),
    gains: !isOn || !isFollower || pace.match >= Math.min(wait.stored, wait.index),
    chaseIsDue: !isDue || due > 0,
    chaseToken: !isDue || isItsToken(one, chase),
    chaseTime: !isDue || due + roundsAfter(one, chase) <= wait.since + roundsToGain(wait.gap),
  };
}
