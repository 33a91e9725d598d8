/**
 * Helpers for the ranking lemmas. A *rank* measures how far a goal still is, and cannot fall for
 * ever. Each lemma says that no step raises a rank, or that some steps lower it. `given` states a
 * premise, and `show` a goal. A lemma knows a step only by its contract and its duties, not by the
 * kernel's code, so a duty that is too weak makes the lemma fail.
 */
import type { Effect, Event, KernelConfig, Message, Peer, State } from "../../../kernel/index.ts";
import { effectRules } from "../../contract/effects.ts";
import { invariant } from "../../contract/invariant.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { rules, type Step } from "../../contract/rules.ts";
import { type Clauses, last, latest, leads, sameMembers } from "../../contract/terms.ts";
import { effectValueRules } from "../../contract/values.ts";
import { hasSoundChanges } from "../../contract/well-formed.ts";
import { fitsItsLeader, fitsItsReceiver } from "../arrivals.ts";
import { type Deeds, deedsOf, type Move, moveOf } from "../duties/deeds.ts";
import { flow, hasAName } from "../duties/flow.ts";
import { effectDuties } from "../duties/messages.ts";
import { followerDuties } from "../duties/replication.ts";
import { isOfLeader, sceneOf, sent, type Watch } from "../terms.ts";

/**
 * An arbitrary call of `step`, without its event. It goes from `s` to `n`. `did` says which kinds
 * of effects it gives, and `effect` is any one of its effects.
 */
export interface Call {
  readonly config: KernelConfig;
  readonly s: State;
  readonly n: State;
  readonly did: Deeds;
  readonly effect: Effect;
}

/** Names the premises that say which steps a lemma is about. */
export function situation(clauses: Clauses): Clauses {
  return clauses;
}

export function outcome(clauses: Clauses): Clauses {
  return clauses;
}

export const BEAT: Event = { kind: "heartbeat-timeout" };
export const TIMEOUT: Event = { kind: "election-timeout" };

export const sameVoters = (s: State, n: State): boolean =>
  sameMembers(latest(s).configuration, latest(n).configuration);

/** The contract is weakest for the past in which everybody has stored and voted for everything. */
const pastOf = (s: State) => ({ stored: () => last(s), voted: () => true });

export function step({ config, s, n, did }: Call, event: Event, watch: Watch): Move {
  given(hasAName, config);
  for (const state of [s, n]) given(invariant, config, state, pastOf(state));
  const move = moveOf(sceneOf(config, s, event, watch), n, did);
  given(flow, config, s, watch, move.peer);
  given(flow, config, n, watch, move.nextPeer);
  return move;
}

/** The step, as the contract speaks of it. */
export const contractOf = (move: Move): Step => ({ ...move, past: pastOf(move.n) });

/** Assumes what the contract says of the next term, log and commit index. */
export function keepsTheRules(move: Move): void {
  given(rules, contractOf(move));
}

export function anyEffect({ effect }: Call, move: Move): Effect {
  given(effectDuties, move, effect);
  given(effectValueRules, contractOf(move), effect);
  given(effectRules, contractOf(move), effect);
  return effect;
}

/** Shows that the step has an effect of some kind, and then takes that one. */
export function effectOf(call: Call, move: Move, isOfKind: (did: Deeds) => boolean): Effect {
  show(outcome, { effectIsGiven: isOfKind(move.did) });
  given(situation, { isThatEffect: isOfKind(deedsOf(move, call.effect)) });
  return anyEffect(call, move);
}

/**
 * The step in which `call` receives the message that `effect` sends. If that is a leader's message,
 * the receiver has acknowledged `watch.index`.
 */
export function arrival(call: Call, effect: Effect, watch: Watch): Move {
  const message = sent(effect) as Message;
  show(outcome, { reachesItsAddressee: message.to === call.config.id });
  const move = step(call, { kind: "message", message }, watch);
  given(hasSoundChanges, message);
  given(fitsItsLeader, call.s, message);
  if (isOfLeader(message) && message.term >= call.s.currentTerm)
    given(fitsItsReceiver, call.s, message, watch.index);
  return move;
}

/**
 * The step in which the watched server receives a leader's message, and answers. The message is an
 * effect of `move`, of the kind that `isOfKind` selects.
 */
export function answerTo(
  call: Call,
  move: Move,
  isOfKind: (did: Deeds) => boolean,
  follower: Call,
): Move {
  const { config, watch, peer } = move;
  given(situation, { isWatched: follower.config.id === watch.peer && watch.peer !== config.id });
  const effect = effectOf(call, move, isOfKind);
  const answer = arrival(follower, effect, { ...watch, index: (peer as Peer).matchIndex });
  given(followerDuties, answer);
  return answer;
}

/** Whether `call` is a step of the server of `first` in that term, as leader before and after. */
export function isItsLeader(first: Call, { config, s, n }: Call): boolean {
  const isSame = config.id === first.config.id && s.currentTerm === first.s.currentTerm;
  return isSame && leads(s) && leads(n);
}
