/** How the ghost follows one follower through a step. `../office/` uses it for each follower. */

import { type Event, type Message, type ServerId, step } from "../../../../kernel/index.ts";
import { isSame } from "../../../statement/primitives.ts";
import { reports } from "../../../statement/progress/rounds.ts";
import { probeOf } from "../../cluster/ghost.ts";
import { messageAt, sendsAt } from "../../cluster/predicates.ts";
import type { Inner } from "../../system/inner.ts";
import { fold, value } from "../../tactics.ts";
import { isBetween } from "../common.ts";
import { deedAt } from "../tactics.ts";
import {
  BEAT,
  type Chase,
  ECHO,
  GAIN,
  type Pair,
  QUESTION,
  REPORT,
  SURE,
  TIMER,
} from "./invariant.ts";
import {
  followerAnswers,
  isLower,
  isSure,
  leaderDoesItsPart,
  memberIsTracked,
  paceOf,
  sentMessageIsSound,
  Tracks,
} from "./steps.ts";

/** The server `id` takes `event`. `isInTime` says that the follower is waited for. */
export type Turn = readonly [id: ServerId, event: Event, isInTime: boolean];

const arrives = ({ token }: Chase, [id, event]: Turn): boolean =>
  event.kind === "message" && isSame(event.message, token) && token.to === id;

const isAsked = ({ follower }: Pair, chase: Chase, turn: Turn): boolean =>
  turn[0] === follower &&
  (chase.stage === BEAT || chase.stage === QUESTION || chase.stage === SURE) &&
  arrives(chase, turn);

/** What the ghost follows after the step, and the position of its token, if that is a new one. */
export function advance(run: Pair, chase: Chase, turn: Turn): Chase & { position: number } {
  const [{ cluster, leader, follower, wait }, [id, event, isInTime]] = [run, turn];
  const { config, state } = cluster.turn(id, cluster.lastTurn(id));
  const { state: next, effects } = step(config, state, event);
  const sentAt = (position: number): Message =>
    sendsAt(effects, position) ? messageAt(effects, position) : chase.token;

  // The leader's record of the follower, and the transfer that it waits for.
  const [old, pace] = [chase.pace, id === leader ? paceOf(next, follower) : chase.pace];
  const stillWaits = old.tier === 3 && old.next === pace.next && !reports(event, chase.transfer);
  const snapshot = sentAt(deedAt("snapshot", config, state, event, follower, 0));
  const transfer = id !== leader || stillWaits ? chase.transfer : snapshot;

  const nextStage = (stage: number): readonly [number, number] => {
    if (!isInTime) return [stage, -1];
    if (isAsked(run, chase, turn)) {
      const echoAt = deedAt("echo", config, state, event, "", old.match);
      const answerAt = deedAt("answer", config, state, event, "", old.match);
      return [stage + 1, stage === BEAT ? echoAt : answerAt];
    }
    if (id !== leader || stage === SURE || stage === GAIN) return [stage, -1];
    const sureAt = deedAt("sure", config, state, event, follower, 0);
    const it = sendsAt(effects, sureAt) ? messageAt(effects, sureAt) : null;
    if (it !== null && isSure(old, it) && isBetween(it, leader, follower, wait.term))
      return [SURE, sureAt];
    if (isLower(pace, old)) return [pace.tier === 3 ? REPORT : TIMER, -1];
    if (stage === TIMER && event.kind === "heartbeat-timeout")
      return [BEAT, deedAt("beat", config, state, event, follower, 0)];
    if (stage === ECHO && arrives(chase, turn))
      return [QUESTION, deedAt("question", config, state, event, follower, 0)];
    return [stage, -1];
  };
  const [stage, position] = nextStage(chase.stage);
  const token = isInTime && stage === REPORT ? transfer : sentAt(position);
  return { pace, stage, token, transfer, position };
}

export function knowPace({ cluster, leader, follower }: Pair, inner: Inner, { pace }: Chase): void {
  if (!cluster.isUp(leader)) return;
  const { config, state } = cluster.turn(leader, cluster.lastTurn(leader));
  memberIsTracked(inner.ghost.model, config, state, follower, pace.tier, pace.match, pace.next);
}

/** Learns what the duties say of that step, which leads from the cluster `inner` to `later`. */
export function knowAdvance(
  run: Pair,
  chase: Chase,
  turn: Turn,
  inner: Inner,
  later: Inner,
): Chase {
  const [{ cluster, leader, follower, wait }, [id, event, isInTime]] = [run, turn];
  const [{ model }, turnNumber] = [inner.ghost, cluster.lastTurn(id)];
  const { config, state } = cluster.turn(id, turnNumber);
  const { state: next, effects } = step(config, state, event);
  const { position, ...advanced } = value(() => advance(run, chase, turn));
  knowPace(run, inner, chase);
  if (id === leader) {
    const [a, b] = [chase.pace, advanced.pace];
    const [was, is] = [[a.tier, a.match, a.next] as const, [b.tier, b.match, b.next] as const];
    fold(Tracks, next, follower, ...is);
    later.before(probeOf({ id, turnNumber: turnNumber + 1, config, state: next }));
    memberIsTracked(later.ghost.model, config, next, follower, ...is);
    leaderDoesItsPart(model, config, state, event, follower, ...was, ...is);
  }
  if (isInTime && isAsked(run, chase, turn)) {
    const leaderOf = (origin: ServerId, term: number): void =>
      inner.before(
        probeOf({ part: "leaders", id, turnNumber, message: chase.token, origin, term }),
      );
    leaderOf(leader, wait.term);
    leaderOf(state.leaderId ?? "", state.currentTerm);
    followerAnswers(model, config, state, event, chase.pace.match);
  }
  if (isInTime && sendsAt(effects, position)) {
    later.before(
      probeOf({ part: "restarts", id, turnNumber: turnNumber + 1, effectIndex: position }),
    );
    sentMessageIsSound(model, config, state, event, position);
  }
  return advanced;
}
