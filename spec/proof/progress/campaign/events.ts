/**
 * The invariant, and each event. For each voter, the ghost follows the request and then the vote.
 * One voter is still `missing`, so something is due.
 */

import {
  type Configuration,
  type Event,
  type KernelConfig,
  type Message,
  type ServerId,
  type State,
  step,
} from "../../../../kernel/index.ts";
import type { Clauses } from "../../../contract/terms.ts";
import { isCounted } from "../../../progress/terms.ts";
import type { Founding } from "../../../statement/cluster.ts";
import { leads } from "../../../statement/log-words.ts";
import { isSame } from "../../../statement/primitives.ts";
import { disturbs, mayWin, reportsTerm } from "../../../statement/progress/campaign.ts";
import type { Run } from "../../../statement/progress/index.ts";
import { isToldToCampaign, stateOf } from "../../../statement/progress/rounds.ts";
import { messageAt, ServerInvariant, sendsAt } from "../../cluster/predicates.ts";
import { type Inner, take } from "../../system/inner.ts";
import { any, fold, unfold, value } from "../../tactics.ts";
import { eventsWithoutAKernel, firstOf, ofRounds, recallTurn, stepAt } from "../common.ts";
import { PLACE, type Place } from "../same-cluster.ts";
import { deedAt } from "../tactics.ts";
import {
  Asks,
  candidateGoesOn,
  IsFree,
  isFreeFor,
  isPre,
  isReal,
  isRequest,
  isVote,
  Stands,
  voterStaysFree,
  winnerMayServe,
} from "./steps.ts";

const ASKED = 0;
const ANSWERED = 1;
const COUNTED = 2;

interface Ghost {
  readonly inner: Inner;
  readonly first: State;
  readonly stage: (id: ServerId) => number;
  readonly token: (id: ServerId) => Message;
  readonly missing: ServerId;
  readonly excuse: Message;
}

type Hypothesis = (probe: Place) => void;
type Choice = { readonly ghost: Ghost; readonly check: Hypothesis };

export const GHOST = {
  first: "State",
  stage: ["Name", "Int"],
  token: ["Name", "Message"],
  missing: "Name",
  excuse: "Message",
};
export const PROBE = PLACE;

export function invariant(run: Run, ghost: Ghost, probe: Place): Clauses {
  const { cluster, server: candidate, up, round, campaign } = run;
  const [{ first, missing }, { id }] = [ghost, probe];
  const [own, stage, token] = [stateOf(cluster, candidate), ghost.stage(id), ghost.token(id)];
  const isOn = campaign.isOn && !run.wasLate(ghost.excuse);
  const isLive = isOn && up.voters.includes(id);
  const isOther = isLive && id !== candidate;
  const limit = campaign.since + (isPre(own) ? 2 : 4);
  const due = id === candidate ? campaign.ownVote : run.arrival(token);
  const isRequested = token.from === candidate && token.to === id && isRequest(own, token);
  const isGiven = token.from === id && token.to === candidate && isVote(own, token);
  return {
    ...ofRounds(run, ghost.inner, probe),
    tookOffice: campaign.tookOffice || run.wasLate(ghost.excuse),
    voteIsNear: campaign.ownVote >= 0 && campaign.ownVote <= round + 1,
    areUp: !campaign.isOn || !up.voters.includes(id) || cluster.isUp(id),
    isListed: !campaign.isOn || up.voters.includes(candidate),
    stands: !isOn || (Stands(first, own, up) && (isPre(own) || isReal(own)) && candidate !== ""),
    isMissing: !isOn || (up.voters.includes(missing) && ghost.stage(missing) !== COUNTED),
    isInTime: !isOn || round <= limit,
    isFree: !isOther || isFreeFor(first, own, candidate, stateOf(cluster, id)),
    isCounted: !isLive || stage !== COUNTED || isCounted(own, id),
    ownVote: !isLive || isOther || stage === COUNTED || (stage === ANSWERED && isReal(own)),
    token:
      !isOther ||
      stage === COUNTED ||
      (stage === ASKED ? isRequested && Asks(first, token) : stage === ANSWERED && isGiven),
    isDue: !isLive || stage === COUNTED || (due > 0 && due <= limit - 1 + stage),
  };
}

export function atFirst(
  _: Founding,
  id: ServerId,
  _other: ServerId,
  _up: Configuration,
  inner: Inner,
): Choice {
  const none = any("Message");
  const ghost = { first: any("State"), stage: () => 0, token: () => none };
  return { ghost: { inner, ...ghost, missing: id, excuse: none }, check: () => {} };
}

function recall(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId): void {
  recallTurn(run, ghost.inner, before, id, ghost.token(id));
}

/** A step of the candidate. `old` has its first state, and `isOn` says that the wait goes on. */
function ofCandidate(run: Run, old: Ghost, event: Event, isOn: boolean) {
  const { cluster, server: candidate, up } = run;
  const { config, state } = cluster.turn(candidate, cluster.lastTurn(candidate));
  const { state: next, effects } = step(config, state, event);
  const know = (id: ServerId): void => {
    if (isOn) candidateGoesOn(old.inner.ghost.model, config, state, event, old.first, up, id);
  };
  const elects = next.currentTerm > state.currentTerm;
  const begins = elects || isToldToCampaign({ event, state });
  const sender = event.kind === "message" ? event.message.from : candidate;
  const counts =
    up.voters.includes(sender) &&
    old.stage(sender) === ANSWERED &&
    (event.kind === "message"
      ? sender !== candidate && isSame(event.message, old.token(sender))
      : reportsTerm(event, state));
  const stage = (id: ServerId): number => {
    if (begins) return id !== candidate ? ASKED : elects ? ANSWERED : COUNTED;
    return counts && id === sender ? COUNTED : old.stage(id);
  };
  const token = (id: ServerId): Message => {
    const position = elects
      ? deedAt("asksVote", config, state, event, id, 0)
      : deedAt("asksPreVote", config, state, event, id, 0);
    return begins && sendsAt(effects, position) ? messageAt(effects, position) : old.token(id);
  };
  const lacking = firstOf(up.voters, candidate, (it) => !isCounted(next, it));
  const missing = elects ? candidate : begins || counts ? lacking : old.missing;
  know(sender);
  know(missing);
  return { stage, token, missing, know };
}

export const KEEPS = {
  ...eventsWithoutAKernel<Ghost, Place>((place) => place),

  mark: (_run: Run, ghost: Ghost, before: Hypothesis): Choice => ({ ghost, check: before }),

  nextRound(run: Run, ghost: Ghost, before: Hypothesis): Choice {
    recall(run, ghost, before, ghost.missing);
    const excuse = run.wasLate(ghost.excuse) ? ghost.excuse : ghost.token(ghost.missing);
    return { ghost: { ...ghost, excuse }, check: before };
  },

  step(run: Run, earlier: Ghost, before: Hypothesis, id: ServerId, event: Event, reported: number) {
    const [{ cluster, server: candidate, up }, { model }] = [run, earlier.inner.ghost];
    const message = event.kind === "message" ? event.message : any("Message");
    const taken = stepAt(run, id, event);
    const { config, state, next, effects } = taken;
    before({ id, turn: reported, position: 0, message });
    recall(run, earlier, before, id);
    recall(run, earlier, before, candidate);
    recall(run, earlier, before, message.from);
    const inner = take(earlier.inner, "step", id, event, reported);

    // With each campaign the claim begins anew, with the present state as the first.
    const isOwn = id === candidate;
    const begins = isOwn && isToldToCampaign({ event, state });
    const ghost = { ...earlier, first: begins ? state : earlier.first };
    const startsWell = begins && value(() => mayWin(run));
    unfold(ServerInvariant, model, config, state);
    if (startsWell) fold(Stands, state, state, up);

    const goesOn =
      !begins &&
      run.campaign.isOn &&
      !run.wasLate(ghost.excuse) &&
      up.voters.includes(id) &&
      !disturbs(run, taken);
    const isOn = startsWell || (goesOn && !leads(next));
    const own = ofCandidate(run, ghost, event, isOn && isOwn);
    recall(run, earlier, before, own.missing);
    if (isOn && !isOwn)
      voterStaysFree(
        model,
        config,
        state,
        event,
        ghost.first,
        stateOf(cluster, candidate),
        candidate,
      );
    if (goesOn && isOwn && leads(next))
      winnerMayServe(model, config, state, event, ghost.first, up);
    const isAmiss = (it: ServerId): boolean =>
      !cluster.isUp(it) ||
      (it !== candidate && stateOf(cluster, it).currentTerm > state.currentTerm);
    recall(run, earlier, before, firstOf(up.voters, id, isAmiss));

    const position = deedAt("grants", config, state, event, "", 0);
    const vote = value(() => (sendsAt(effects, position) ? messageAt(effects, position) : message));
    const isAsked = event.kind === "message" && isSame(message, ghost.token(id));
    const answers = (it: ServerId): boolean => it === id && isAsked && ghost.stage(id) === ASKED;
    const changes = {
      stage: (it: ServerId) => (isOwn ? own.stage(it) : answers(it) ? ANSWERED : ghost.stage(it)),
      token: (it: ServerId) => (isOwn ? own.token(it) : answers(it) ? vote : ghost.token(it)),
      missing: isOwn ? own.missing : ghost.missing,
      excuse: run.wasLate(ghost.excuse) ? ghost.excuse : ghost.token(id),
    };
    const check = (probe: Place): void => {
      before(probe);
      before({ ...probe, message: value(() => changes.token(probe.id)) });
      own.know(probe.id);
      if (startsWell && probe.id !== candidate && up.voters.includes(probe.id))
        fold(IsFree, state, stateOf(cluster, probe.id));
    };
    return { ghost: { ...ghost, inner, ...changes }, check };
  },

  start(run: Run, ghost: Ghost, before: Hypothesis, id: ServerId, config: KernelConfig): Choice {
    recall(run, ghost, before, id);
    return { ghost: { ...ghost, inner: take(ghost.inner, "start", id, config) }, check: before };
  },
};

export const witness = (_run: Run, { excuse }: Ghost): Message => excuse;

export function concludes(run: Run, ghost: Ghost, before: Hypothesis): void {
  recall(run, ghost, before, run.server);
}
