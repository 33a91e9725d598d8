/**
 * The invariant of leases. The probe names a leader `origin` of the term `t`, its round `text`, and
 * another server `id`. While the leader's timer runs, a server that it counts keeps its promise.
 */
import type { Message, ServerId } from "../../../kernel/index.ts";
import { hasGivenUp, isBound, relies, requestIn } from "../../contract/leases.ts";
import { hasLease } from "../../contract/reads.ts";
import { type Clauses, leads } from "../../contract/terms.ts";
import type { Cluster, Turn } from "../../statement/cluster.ts";
import { Abstains, isFreed, mayVote } from "./abstention.ts";
import type { Ghost, Probe } from "./ghost.ts";
import {
  askedBy,
  backs,
  Granted,
  hasRound,
  invitationIn,
  isCounted,
  isRequest,
  isResponse,
  seeksLease,
  Waits,
} from "./lease-steps.ts";
import { messageAt, sendsAt } from "./predicates.ts";

export const lastOf = (cluster: Cluster, id: ServerId): Turn =>
  cluster.turn(id, cluster.lastTurn(id));

export function ofLeases(cluster: Cluster, ghost: Ghost, probe: Probe): Clauses {
  if (!cluster.requests.areNamesUnique || !cluster.clocks.areRulesKept || probe.t < 1) return {};
  return {
    ...ofInvitations(cluster, ghost, probe),
    ...ofRounds(cluster, ghost, probe),
    ...ofHolder(cluster, ghost, probe),
    ...ofPromise(cluster, ghost, probe),
  };
}

/** The message of the effect `j` in the turn `k`, which may not have left yet. */
function queuedAt(cluster: Cluster, { id, k, j }: Probe): Message | null {
  const { effects } = cluster.turn(id, k);
  return k >= 0 && k <= cluster.lastTurn(id) && sendsAt(effects, j) ? messageAt(effects, j) : null;
}

function isRunning(cluster: Cluster, { origin, t }: Probe): boolean {
  const { state } = lastOf(cluster, origin);
  const isTimed = cluster.clocks.leaseTimer(origin) === "running";
  return cluster.isUp(origin) && relies(state) && state.currentTerm === t && isTimed;
}

function isStored(cluster: Cluster, { answer }: Ghost, { origin, id }: Probe): boolean {
  return (
    id === origin || (0 <= answer(origin, id) && answer(origin, id) <= cluster.lastDurable(id))
  );
}

function ofInvitations(cluster: Cluster, { g, invitation }: Ghost, probe: Probe): Clauses {
  const { t, message } = probe;
  const { term, by } = invitation(t);
  const { config, state } = lastOf(cluster, by);
  const stillLeads = cluster.isUp(by) && leads(state) && state.currentTerm === term;
  const isNoted = (m: Message | null): boolean =>
    invitationIn(m) < t || isFreed(term, invitationIn(m) + 1);
  return {
    inviterLed: term === 0 || (t <= term && g.hasLed(by, term)),
    inviterGaveUp: term === 0 || !stillLeads || hasGivenUp(config, state),
    queuedInvitation: isNoted(queuedAt(cluster, probe)),
    sentInvitation: !cluster.wasSent(message) || isNoted(message),
  };
}

/** A new round takes a name that no message has yet. So each response to it is a new promise. */
function ofRounds(cluster: Cluster, ghost: Ghost, probe: Probe): Clauses {
  const { id, k, t, message, origin, text } = probe;
  const name = { origin, read: text };
  const { config, state } = lastOf(cluster, origin);
  const waits = cluster.isUp(origin) && Waits(state, origin, text);
  const isUsed = cluster.requests.wasAsked(origin, text) && !waits;
  const isOpen = isRunning(cluster, probe) && seeksLease(state) && hasRound(state, name);
  const asksRightly = (m: Message): boolean =>
    !isRequest(m, name) ||
    (isUsed && (!isOpen || (m.term === t && requestIn(m) === askedBy(config))));
  const respondsRightly = (m: Message, hasPromised: boolean): boolean =>
    !isResponse(m, name) || (isUsed && (!isOpen || m.from !== id || id === origin || hasPromised));
  const [queued, answer] = [queuedAt(cluster, probe), ghost.answer(origin, id)];
  const isSent = cluster.wasSent(message);
  return {
    waitingName: !waits || cluster.requests.wasAsked(origin, text),
    nameOfRound: !cluster.isUp(origin) || !hasRound(state, name) || isUsed,
    sender: queued === null || queued.from === id,
    queuedRequest: queued === null || asksRightly(queued),
    sentRequest: !isSent || asksRightly(message),
    queuedResponse: queued === null || respondsRightly(queued, 0 <= answer && answer <= k),
    sentResponse: !isSent || respondsRightly(message, isStored(cluster, ghost, probe)),
  };
}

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
    granted: !hasLease(state) || Granted(config, grant.state, grant.event, state),
    counted: !runs || !isCounted(state, id) || isStored(cluster, ghost, probe),
    backer: !runs || !isBacker || isStored(cluster, ghost, probe),
  };
}

function ofPromise(cluster: Cluster, ghost: Ghost, probe: Probe): Clauses {
  const { id, k, t, time, origin } = probe;
  const answer = ghost.answer(origin, id);
  if (!isRunning(cluster, probe) || id === origin || answer < 0) return {};
  const { now, isHeldBack, leaseLimit } = cluster.clocks;
  const w = ghost.invitation(t).term;
  const [{ state }, memory] = [cluster.turn(id, k), lastOf(cluster, id).state];
  const isSince = answer <= k && k <= cluster.lastTurn(id);
  const isAhead = now(id) <= time && time < leaseLimit(origin, id);
  return {
    answered: answer <= cluster.lastTurn(id) && cluster.turn(id, answer).state.currentTerm === t,
    keepsTerm: !isSince || t <= state.currentTerm,
    keepsPromise: !isSince || askedBy(lastOf(cluster, origin).config) <= (state.leasePromise ?? 0),
    writesNoVote: !isSince || state.votedFor === null || mayVote(t, w, state.currentTerm),
    isBound: isBound(memory) || isFreed(w, memory.currentTerm),
    holdsElection: !isAhead || isHeldBack(id, "election", time),
    holdsMinimum: !isAhead || isHeldBack(id, "minimum-election", time),
    abstains: answer > cluster.lastDurable(id) || Abstains(ghost.g, id, t, w),
  };
}
