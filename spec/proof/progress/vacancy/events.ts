/**
 * The invariant, and each event. The election timers run, and are due by round 8 while nothing
 * restarts them. After a timeout, the ghost follows the request to `other`, and then its refusal.
 */
import type {
  Configuration,
  Event,
  KernelConfig,
  Message,
  ServerId,
} from "../../../../kernel/index.ts";
import { type Clauses, leads } from "../../../contract/terms.ts";
import { neededBy } from "../../../progress/theorem.ts";
import type { Founding } from "../../../statement/cluster.ts";
import { isSame } from "../../../statement/primitives.ts";
import { campaigns } from "../../../statement/progress/contenders.ts";
import type { Run } from "../../../statement/progress/index.ts";
import { blocks, mustAsk } from "../../../statement/progress/refusals.ts";
import {
  isIntact,
  isToldToCampaign,
  LONGEST_TIMEOUT,
  stateOf,
} from "../../../statement/progress/rounds.ts";
import { messageAt, sendsAt } from "../../cluster/predicates.ts";
import { type Inner, take } from "../../system/inner.ts";
import { any, byRecover, value } from "../../tactics.ts";
import { eventsWithoutAKernel, ofRounds, recallTurn, stepAt } from "../common.ts";
import { PLACE, type Place } from "../same-cluster.ts";
import { byFirstTimers, deedAt } from "../tactics.ts";
import {
  candidateLearnsATerm,
  electionTimersRun,
  isRefusal,
  isRequestOf,
  stepInventsNoExcuse,
  termOfAsker,
  timeoutAsksEachVoter,
  voterAnswersARequest,
} from "./steps.ts";

interface Ghost {
  readonly inner: Inner;
  /** The request has reached `other`, so `token` is its refusal, if the candidate needs one. */
  readonly hasArrived: boolean;
  readonly token: Message;
}

type Hypothesis = (probe: Place) => void;
type Choice = { readonly ghost: Ghost; readonly check: Hypothesis };

export const GHOST = { hasArrived: "Bool", token: "Message" };
export const PROBE = PLACE;

export function invariant(run: Run, ghost: Ghost, probe: Place): Clauses {
  return {
    ...ofRounds(run, ghost.inner, probe),
    ...ofTimers(run),
    ...ofRequest(run, ghost),
    isHonest: run.isHonest,
  };
}

function ofTimers({ cluster, server, round, timeout, vacancy }: Run): Clauses {
  const { config, state } = cluster.turn(server, cluster.lastTurn(server));
  const isUp = cluster.isUp(server);
  const isInTime = (timer: string): boolean =>
    round <= timeout(timer) && timeout(timer) <= LONGEST_TIMEOUT;
  const needsATimer = (): boolean => isIntact(state) && neededBy(config, state).election;
  return {
    electionRuns: !isUp || !needsATimer() || timeout("election") > 0,
    minimumRuns: !isUp || !state.leaderContact || timeout("minimum-election") > 0,
    isVacant: !vacancy.isOn || (isUp && !leads(state)),
    contactFades: !vacancy.isOn || !state.leaderContact || isInTime("minimum-election"),
    timeoutComes:
      !vacancy.isOn ||
      !vacancy.isIdle ||
      (isIntact(state) && campaigns(server, state) && isInTime("election")),
  };
}

function ofRequest(run: Run, { hasArrived, token }: Ghost): Clauses {
  const { cluster, server, other, up, refusals } = run;
  const { since, term, candidate } = refusals;
  const [own, voter] = [stateOf(cluster, server), stateOf(cluster, other)];
  const isOn = refusals.isOn && !run.wasLate(token);
  const isDueBy = (limit: number): boolean => run.arrival(token) > 0 && run.arrival(token) <= limit;
  const areUp = cluster.isUp(server) && cluster.isUp(other) && up.voters.includes(other);
  return {
    bothStay:
      !refusals.isOn || (areUp && server !== other && !leads(own) && voter.currentTerm >= term),
    isAsked:
      !isOn ||
      hasArrived ||
      (token.from === server &&
        token.to === other &&
        isRequestOf(candidate, token) &&
        termOfAsker(token) <= own.currentTerm &&
        isDueBy(since + 1)),
    isTold:
      !isOn ||
      !hasArrived ||
      own.currentTerm >= term ||
      (token.from === other &&
        token.to === server &&
        isRefusal(token) &&
        token.term >= term &&
        isDueBy(since + 2)),
    isBlocked: !isOn || !refusals.isBlocked || (!hasArrived && blocks(other, voter, candidate)),
  };
}

export function atFirst(
  _: Founding,
  _server: ServerId,
  _other: ServerId,
  _up: Configuration,
  inner: Inner,
): Choice {
  return { ghost: { inner, hasArrived: false, token: any("Message") }, check: () => {} };
}

function recall(run: Run, { inner, token }: Ghost, before: Hypothesis, id: ServerId): void {
  recallTurn(run, inner, before, id, token);
}

export const KEEPS = {
  ...eventsWithoutAKernel<Ghost, Place>((place) => place),

  mark(run: Run, ghost: Ghost, before: Hypothesis): Choice {
    recall(run, ghost, before, run.server);
    return { ghost, check: before };
  },

  nextRound(run: Run, ghost: Ghost, before: Hypothesis): Choice {
    recall(run, ghost, before, run.server);
    return { ghost, check: before };
  },

  step(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, event: Event, reported: number) {
    const [{ server, other, refusals }, { model }] = [run, ghost.inner.ghost];
    const message = event.kind === "message" ? event.message : any("Message");
    const { config, state, next, effects } = stepAt(run, id, event);
    before({ id, turn: reported, position: 0, message });
    recall(run, ghost, before, id);
    const inner = take(ghost.inner, "step", id, event, reported);
    electionTimersRun(model, config, state, event);
    stepInventsNoExcuse(model, config, state, event);

    const begins = id === server && isToldToCampaign({ event, state });
    const isOn = refusals.isOn && !run.wasLate(ghost.token);
    const arrives = isOn && event.kind === "message" && isSame(message, ghost.token);
    const isAsked = arrives && id === other && !ghost.hasArrived;
    if (begins && server !== other && value(() => mustAsk(id, state, other)))
      timeoutAsksEachVoter(model, config, state, event, other);
    if (isAsked) voterAnswersARequest(model, config, state, event, refusals.candidate);
    if (arrives && id === server && ghost.hasArrived && state.currentTerm < refusals.term)
      candidateLearnsATerm(model, config, state, event);

    const requestAt =
      next.currentTerm > state.currentTerm
        ? deedAt("asksVote", config, state, event, other, 0)
        : deedAt("asksPreVote", config, state, event, other, 0);
    const position = begins ? requestAt : deedAt("tellsTerm", config, state, event, "", 0);
    const isNew = (begins || isAsked) && sendsAt(effects, position);
    const token = value(() => (isNew ? messageAt(effects, position) : ghost.token));
    const hasArrived = !begins && (ghost.hasArrived || isAsked);
    recall(run, { ...ghost, token }, before, id);
    return { ghost: { inner, hasArrived, token }, check: before };
  },

  start(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, config: KernelConfig): Choice {
    recall(run, ghost, before, id);
    const inner = take(ghost.inner, "start", id, config);
    byRecover(inner.ghost.model, config, run.cluster.disk(id));
    byFirstTimers(config, run.cluster.disk(id));
    return { ghost: { ...ghost, inner }, check: before };
  },
};

export const witness = (_run: Run, { token }: Ghost): Message => token;

export function concludes(run: Run, ghost: Ghost, before: Hypothesis): void {
  recall(run, ghost, before, run.server);
}
