/** A server learns the name of a leader only from that leader's messages, so the name is true. */
import { type Effect, type Event, type ServerId, type State, step } from "../../../kernel/index.ts";
import { type Clauses, leads } from "../../contract/terms.ts";
import type { Cluster } from "../../statement/cluster.ts";
import { at, first } from "../../statement/logic.ts";
import { knowsTrueLeader, namesTrueLeader } from "../../statement/notices.ts";
import { lemma, unfold, value } from "../tactics.ts";
import { type Ghost, type Hypothesis, type Probe, probeOf } from "./ghost.ts";
import type { Change } from "./lease-events.ts";
import { isFromTrueLeader } from "./messages.ts";
import { ModelGrows, mayStep, messageAt, sendsAt, within } from "./predicates.ts";
import { knowContract } from "./steps.ts";

/** A `reject` names the leader that the server knew before or after its step. */
function rejectNamesKnownLeader(
  state: State,
  next: State,
  effects: readonly Effect[],
  position: number,
): boolean {
  if (!within(position, effects)) return true;
  const effect = at(effects, position);
  if (effect.kind !== "reject" || effect.leaderId === null) return true;
  return effect.leaderId === state.leaderId || effect.leaderId === next.leaderId;
}

/** The part of the invariant about names of leaders. Only progress needs its last clause. */
export function ofLeaderNames(cluster: Cluster, { model }: Ghost, probe: Probe): Clauses {
  const [{ id, turnNumber, effectIndex, message, origin, term }, { history }] = [probe, cluster];
  const isTurn = turnNumber >= 0 && turnNumber <= cluster.lastTurn(id);
  const { state, effects } = cluster.turn(id, turnNumber);
  const previous = cluster.turn(id, Math.max(0, turnNumber - 1)).state;
  const sends = isTurn && sendsAt(effects, effectIndex);
  return {
    turnsKnowTrueLeaders: !isTurn || knowsTrueLeader(history, state),
    rejectsNameKnownLeaders:
      !isTurn || rejectNamesKnownLeader(previous, state, effects, effectIndex),
    sendersHaveLed: !sends || isFromTrueLeader(history, messageAt(effects, effectIndex)),
    messagesAreFromLeaders: !cluster.wasSent(message) || isFromTrueLeader(history, message),
    modelHasLeaders: !history.hasLed(origin, term) || (term >= 0 && model.hasLed(origin, term)),
  };
}

/**
 * A step names no leader but itself, if it leads, the leader that it knew, or the sender of a
 * leader's message. The lemma says so by counting only these as servers that have led.
 */
export const stepNamesOnlyKnownLeaders = lemma({
  takes: "Model Config State Event Int",
  given: (model, config, state, event) => mayStep(model, config, state, event),
  shows: (_model, config, state, event, position) => {
    const { state: next, effects } = step(config, state, event);
    const isOwn = (id: ServerId, term: number): boolean =>
      id === config.id && term === next.currentTerm && leads(next);
    const isKnown = (id: ServerId, term: number): boolean =>
      isOwn(id, term) ||
      (id === state.leaderId && term === state.currentTerm) ||
      isSender(event, id, term);
    return {
      state: knowsTrueLeader({ hasLed: isKnown }, next) && next.currentTerm >= 0,
      reject: rejectNamesKnownLeader(state, next, effects, position),
      message:
        !sendsAt(effects, position) ||
        isFromTrueLeader({ hasLed: isOwn }, messageAt(effects, position)),
    };
  },
  proof: (model, config, state, event, position) => {
    const rules = "invariant requestRules effectRules noticeRules";
    knowContract(model, config, state, event, position, rules);
  },
});

/** Whether the event is a message that `id` has sent as the leader of `term`. */
function isSender(event: Event, id: ServerId, term: number): boolean {
  if (event.kind !== "message" || event.message.from !== id || event.message.term !== term)
    return false;
  return !isFromTrueLeader({ hasLed: () => false }, event.message);
}

/** The model forgets no leader. */
export function modelKeepsLeaders({ ghost, next }: Change, { origin, term }: Probe): void {
  unfold(ModelGrows, ghost.model, next.model, origin, "", term, 0, 0);
}

/** Takes the first effect of the last turn of `id` that names a false leader, and refutes it. */
export function concludeLeaderNames(cluster: Cluster, before: Hypothesis, id: ServerId): void {
  const [turnNumber, earlier] = [cluster.lastTurn(id), Math.max(0, cluster.lastTurn(id) - 1)];
  const { state, effects } = cluster.turn(id, turnNumber);
  const previous = cluster.turn(id, earlier).state;
  const isWrong = (it: number): boolean =>
    !namesTrueLeader(cluster.history, previous, state, at(effects, it));
  const effectIndex = value(() => first(0, effects.length, isWrong));
  before(probeOf({ part: "leaders", id, turnNumber, effectIndex }));
  before(probeOf({ part: "leaders", id, turnNumber: earlier }));
}
