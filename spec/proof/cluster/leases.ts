/**
 * The invariant of leases. The probe names a leader `origin` of `term`, its round `text`, and
 * another server `id`. While the leader's timer runs, a server that it counts keeps its promise.
 */
import type { Message, ServerId } from "../../../kernel/index.ts";
import { hasGivenUp, isBound, relies, requestIn } from "../../contract/leases.ts";
import { hasLease } from "../../contract/reads.ts";
import { type Clauses, leads } from "../../contract/terms.ts";
import type { Cluster, Turn } from "../../statement/cluster.ts";
import type { Ghost, Probe } from "./ghost.ts";
import {
  askedBy,
  backs,
  hasRound,
  invitationIn,
  isCounted,
  isRequest,
  isResponse,
  LeaseHasQuorum,
  ReadIsWaiting,
  seeksLease,
} from "./lease-steps.ts";
import { CastsNoLaterVote, isFreed, mayVote } from "./lease-votes.ts";
import { messageAt, sendsAt } from "./predicates.ts";

export const lastOf = (cluster: Cluster, id: ServerId): Turn =>
  cluster.turn(id, cluster.lastTurn(id));

/**
 * The part of the invariant about leases. It holds while hosts keep the rules for names and time.
 */
export function ofLeases(cluster: Cluster, ghost: Ghost, probe: Probe): Clauses {
  if (!cluster.requests.areNamesUnique || !cluster.clocks.areRulesKept || probe.term < 1) return {};
  return {
    ...ofInvitations(cluster, ghost, probe),
    ...ofRounds(cluster, ghost, probe),
    ...ofHolder(cluster, ghost, probe),
    ...ofPromise(cluster, ghost, probe),
  };
}

/**
 * The message of the effect `effectIndex` in the turn `turnNumber`, which may not have left yet.
 */
function queuedAt(cluster: Cluster, { id, turnNumber, effectIndex }: Probe): Message | null {
  const { effects } = cluster.turn(id, turnNumber);
  return turnNumber >= 0 && turnNumber <= cluster.lastTurn(id) && sendsAt(effects, effectIndex)
    ? messageAt(effects, effectIndex)
    : null;
}

function isRunning(cluster: Cluster, { origin, term }: Probe): boolean {
  const { state } = lastOf(cluster, origin);
  const isTimed = cluster.clocks.leaseTimer(origin) === "running";
  return cluster.isUp(origin) && relies(state) && state.currentTerm === term && isTimed;
}

function isStored(cluster: Cluster, { answer }: Ghost, { origin, id }: Probe): boolean {
  return (
    id === origin || (0 <= answer(origin, id) && answer(origin, id) <= cluster.lastDurable(id))
  );
}

/** Each TimeoutNow goes back to a leader that has given up leases for its term. */
function ofInvitations(cluster: Cluster, { model, invitation }: Ghost, probe: Probe): Clauses {
  const { term, message } = probe;
  const { term: inviteTerm, by } = invitation(term);
  const { config, state } = lastOf(cluster, by);
  const stillLeads = cluster.isUp(by) && leads(state) && state.currentTerm === inviteTerm;
  const isNoted = (it: Message | null): boolean =>
    invitationIn(it) < term || isFreed(inviteTerm, invitationIn(it) + 1);
  return {
    inviterLed: inviteTerm === 0 || (term <= inviteTerm && model.hasLed(by, inviteTerm)),
    inviterGaveUp: inviteTerm === 0 || !stillLeads || hasGivenUp(config, state),
    queuedInvitation: isNoted(queuedAt(cluster, probe)),
    sentInvitation: !cluster.wasSent(message) || isNoted(message),
  };
}

/** A new round takes a name that no message has yet. So each response to it is a new promise. */
function ofRounds(cluster: Cluster, ghost: Ghost, probe: Probe): Clauses {
  const { id, turnNumber, term, message, origin, text } = probe;
  const name = { origin, read: text };
  const { config, state } = lastOf(cluster, origin);
  const waits = cluster.isUp(origin) && ReadIsWaiting(state, origin, text);
  const isUsed = cluster.requests.wasAsked(origin, text) && !waits;
  const isOpen = isRunning(cluster, probe) && seeksLease(state) && hasRound(state, name);
  const asksRightly = (it: Message): boolean =>
    !isRequest(it, name) ||
    (isUsed && (!isOpen || (it.term === term && requestIn(it) === askedBy(config))));
  const respondsRightly = (it: Message, hasPromised: boolean): boolean =>
    !isResponse(it, name) ||
    (isUsed && (!isOpen || it.from !== id || id === origin || hasPromised));
  const [queued, answer] = [queuedAt(cluster, probe), ghost.answer(origin, id)];
  const isSent = cluster.wasSent(message);
  return {
    waitingName: !waits || cluster.requests.wasAsked(origin, text),
    nameOfRound: !cluster.isUp(origin) || !hasRound(state, name) || isUsed,
    sender: queued === null || queued.from === id,
    queuedRequest: queued === null || asksRightly(queued),
    sentRequest: !isSent || asksRightly(message),
    queuedResponse: queued === null || respondsRightly(queued, 0 <= answer && answer <= turnNumber),
    sentResponse: !isSent || respondsRightly(message, isStored(cluster, ghost, probe)),
  };
}

/**
 * A leader with a lease has a timer that ends in time, and a quorum that has stored its promise.
 */
function ofHolder(cluster: Cluster, ghost: Ghost, probe: Probe): Clauses {
  const { id, origin } = probe;
  if (!cluster.isUp(origin)) return {};
  const { now, leaseTimer, leaseLimit } = cluster.clocks;
  const { config, state } = lastOf(cluster, origin);
  const grant = ghost.grant(origin);
  const [runs, left] = [isRunning(cluster, probe), leaseLimit(origin, id) - now(id)];
  const isBacker = hasLease(state) && backs(config, grant.state, grant.event, id);
  return {
    namesItsTimeout: !config.leaseReads || config.minimumElectionTimeout !== undefined,
    leaseTimer: !relies(state) || leaseTimer(origin) === "running" || leaseTimer(origin) === "due",
    timeLeft: !runs || (0 < left && left <= askedBy(config)),
    granted: !hasLease(state) || LeaseHasQuorum(config, grant.state, grant.event, state),
    counted: !runs || !isCounted(state, id) || isStored(cluster, ghost, probe),
    backer: !runs || !isBacker || isStored(cluster, ghost, probe),
  };
}

/** While the leader's timer runs, a server that has promised neither votes nor campaigns. */
function ofPromise(cluster: Cluster, ghost: Ghost, probe: Probe): Clauses {
  const { id, turnNumber, term, time, origin } = probe;
  const answer = ghost.answer(origin, id);
  if (!isRunning(cluster, probe) || id === origin || answer < 0) return {};
  const { now, isHeldBack, leaseLimit } = cluster.clocks;
  const inviteTerm = ghost.invitation(term).term;
  const [{ state }, memory] = [cluster.turn(id, turnNumber), lastOf(cluster, id).state];
  const isSince = answer <= turnNumber && turnNumber <= cluster.lastTurn(id);
  const isAhead = now(id) <= time && time < leaseLimit(origin, id);
  return {
    answered: answer <= cluster.lastTurn(id) && cluster.turn(id, answer).state.currentTerm === term,
    keepsTerm: !isSince || term <= state.currentTerm,
    keepsPromise: !isSince || askedBy(lastOf(cluster, origin).config) <= (state.leasePromise ?? 0),
    writesNoVote:
      !isSince || state.votedFor === null || mayVote(term, inviteTerm, state.currentTerm),
    isBound: isBound(memory) || isFreed(inviteTerm, memory.currentTerm),
    holdsElection: !isAhead || isHeldBack(id, "election", time),
    holdsMinimum: !isAhead || isHeldBack(id, "minimum-election", time),
    abstains:
      answer > cluster.lastDurable(id) || CastsNoLaterVote(ghost.model, id, term, inviteTerm),
  };
}
