/**
 * While a wait is on, the ghost follows one thing that is due, and knows how many rounds can pass
 * after it. A heartbeat and two round trips take five rounds, and lower the peer's rank.
 */

import type { Configuration, Message, ServerId } from "../../../../kernel/index.ts";
import { type Clauses, last, leads } from "../../../contract/terms.ts";
import { isSame } from "../../../statement/primitives.ts";
import { GAP_GROWS_UNTIL, roundsToGain } from "../../../statement/progress/catch-up.ts";
import type { Run } from "../../../statement/progress/index.ts";
import { type Rounds, stateOf } from "../../../statement/progress/rounds.ts";
import type { Inner } from "../../system/inner.ts";
import { IsSound, isBetween, ofRounds } from "../common.ts";
import { PLACE, type Place } from "../same-cluster.ts";
import { CommitsInTime } from "./commits.ts";
import { isGain, isNews, isQuestion, isSure, isTransfer, type Pace, Tracks } from "./steps.ts";

/** What the wait needs next. Each of the first five leads to the one after it, and so does SURE. */
export const TIMER = 0;
export const BEAT = 1;
export const ECHO = 2;
export const QUESTION = 3;
export const NEWS = 4;
export const SURE = 5;
export const GAIN = 6;
export const REPORT = 7;

export interface Ghost extends Chase {
  readonly inner: Inner;
}

export interface Chase {
  readonly pace: Pace;
  readonly stage: number;
  /** The message that the stage waits for. */
  readonly token: Message;
  /** The snapshot that the follower waits for, if any. */
  readonly transfer: Message;
}

export interface Probe extends Place {
  readonly quorum: Configuration;
  readonly index: number;
}

/** A leader and one follower, in a run. The follower lacks `gap` entries in this `term`. */
export interface Pair extends Rounds {
  readonly leader: ServerId;
  readonly follower: ServerId;
  readonly wait: { readonly term: number; readonly gap: number };
}

export const pairOf = (run: Run): Pair => ({
  ...run,
  leader: run.server,
  follower: run.other,
  wait: run.catchUp,
});

const PACE = { tier: "Int", match: "Int", next: "Int" };
export const GHOST = { pace: PACE, stage: "Int", token: "Message", transfer: "Message" };
export const PROBE = { ...PLACE, quorum: "Members", index: "Int" };

export function invariant(run: Run, ghost: Ghost, probe: Probe): Clauses {
  const { cluster, server: leader, other: follower, round, catchUp: wait } = run;
  const { pace, transfer } = ghost;
  const [state, isUp] = [stateOf(cluster, leader), cluster.isUp(leader)];
  const isLive = follower !== leader && run.up.voters.includes(follower);
  const isOn = wait.isOn && cluster.history.areFirstMembersSound && !run.wasLate(ghost.token);
  const pair = pairOf(run);
  const due = dueOf(pair, ghost);
  return {
    ...ofRounds(run, ghost.inner, probe),
    acceptsCommands: run.acceptsCommands,
    timerIsInTime: !wait.isOn || run.heartbeat >= round,
    tracks: !isUp || Tracks(state, follower, pace.tier, pace.match, pace.next),
    commits: !isUp || CommitsInTime(leader, state, probe.quorum, probe.index),
    timerRuns: !isUp || !leads(state) || run.heartbeat > 0,
    reportIsDue:
      !isUp ||
      !isLive ||
      pace.tier !== 3 ||
      (run.report(transfer) > 0 &&
        isTransfer(pace, transfer) &&
        isBetween(transfer, leader, follower, state.currentTerm)),
    bothStay:
      !wait.isOn ||
      (isUp &&
        cluster.isUp(follower) &&
        isLive &&
        leads(state) &&
        state.currentTerm === wait.term &&
        stateOf(cluster, follower).currentTerm <= wait.term),
    lags:
      !wait.isOn ||
      (pace.tier >= 0 &&
        pace.match === wait.stored &&
        pace.match < last(state) &&
        (round > GAP_GROWS_UNTIL || wait.gap === last(state) - wait.stored)),
    isDue: !isOn || due > 0,
    token: !isOn || isItsToken(pair, ghost),
    time: !isOn || due + roundsAfter(pair, ghost) <= roundsToGain(wait.gap),
  };
}

export function dueOf(run: Pair, { stage, token }: Chase): number {
  if (stage === TIMER) return run.heartbeat;
  return stage === REPORT ? run.report(token) : run.arrival(token);
}

export function isItsToken({ leader, follower, wait }: Pair, ghost: Chase): boolean {
  const { stage, token, pace } = ghost;
  if (stage === REPORT) return pace.tier === 3 && isSame(token, ghost.transfer);
  if (stage < SURE && pace.tier === 3) return false;
  if (stage === TIMER) return true;
  const isOut = IsSound(token) && isBetween(token, leader, follower, wait.term);
  const isBack = IsSound(token) && isBetween(token, follower, leader, wait.term);
  if (stage === BEAT) return isOut && token.kind === "heartbeat-request";
  if (stage === ECHO) return isBack && token.kind === "heartbeat-response";
  if (stage === QUESTION) return isOut && isQuestion(pace, token);
  if (stage === NEWS) return isBack && isNews(pace, token);
  if (stage === SURE) return isOut && isSure(pace, token);
  return stage === GAIN && isBack && isGain(pace, token);
}

export function roundsAfter({ wait: { gap } }: Pair, { stage, pace }: Chase): number {
  if (stage === SURE || stage === GAIN) return GAIN - stage;
  const { tier, match, next } = pace;
  const above = gap + tier + (tier === 3 && next > match + 1 ? 1 : 0);
  const rank = tier === 0 ? 0 : tier === 1 ? next - match : above;
  return (stage === REPORT ? NEWS : NEWS - stage) + 5 * rank + 2;
}
