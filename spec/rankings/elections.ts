/**
 * A leader is elected. The rank: the servers of `up` that do not campaign; the candidate's distance
 * from the highest term; whether it asks for pre-votes; and the voters of `up` that it lacks.
 */
import type { Event, State } from "../../kernel/index.ts";
import { given, show } from "../clients/words.ts";
import { campaigns, isUpToDate, isVoter, mustJoinIn } from "../cluster/electable.ts";
import { last, latest, leads, messageOf, sameMembers, termAt } from "../contract/terms.ts";
import type { Move } from "../duties/deeds.ts";
import { candidateDuties, voterDuties } from "../duties/elections.ts";
import { isCounted, isOfLeader, isQuorumIn, lacksOneOf, type Watch } from "../liveness/terms.ts";

import { arrival, type Call, effectOf, outcome, situation, step } from "./steps.ts";

const TIMEOUT: Event = { kind: "election-timeout" };

const lastTerm = (s: State): number => termAt(s, last(s));
const sameVoters = (s: State, n: State): boolean =>
  sameMembers(latest(s).configuration, latest(n).configuration);
const hasWon = ({ s, n }: Call): boolean =>
  s.role.kind === "candidate"
    ? leads(n)
    : s.role.kind !== "follower" && n.role.kind === "candidate";
const awaitsAVote = ({ s, n }: Call, { up }: Watch): boolean =>
  !isQuorumIn(s, up) || lacksOneOf(s, up, (it) => isCounted(n, it));

/** Whether the event is no start of a campaign, no message of a leader, and of no later term. */
function isQuiet(s: State, event: Event): boolean {
  const m = messageOf(event);
  if (m === null) return event.kind !== "election-timeout" && event.kind !== "campaign";
  const isProposed =
    m.kind === "pre-vote-request" || (m.kind === "pre-vote-response" && m.voteGranted);
  return m.term < s.currentTerm || (!isOfLeader(m) && (isProposed || m.term === s.currentTerm));
}

export function campaignIsNeverSetBack(watch: Watch, call: Call, event: Event): void {
  const { config, s, n } = call;
  const move = step(call, event, watch);
  given(candidateDuties, move);
  given(voterDuties, move);
  given(situation, { isUndisturbed: !leads(s) && !leads(n) && isQuiet(s, event) });
  const isSame = n.role.kind === s.role.kind && n.currentTerm === s.currentTerm;
  const isWritten = event.kind === "persisted" && event.currentTerm === s.currentTerm;
  const isOwnVote = isWritten && event.lastIndex >= 0 && event.lastTerm >= 0;
  show(outcome, {
    keepsItsLog: last(n) === last(s) && lastTerm(n) === lastTerm(s) && sameVoters(s, n),
    keepsCampaigning: !campaigns(config.id, s) || campaigns(config.id, n),
    keepsItsVotes:
      hasWon(call) || (isSame && (!isCounted(s, watch.peer) || isCounted(n, watch.peer))),
    countsItsOwn:
      s.role.kind !== "candidate" ||
      !isOwnVote ||
      (isCounted(n, config.id) && awaitsAVote(call, watch)),
    contactRunsOut:
      !n.leaderContact || (s.leaderContact && event.kind !== "minimum-election-timeout"),
  });
}

/** A campaign begins at a timeout, or after its pre-votes. The watched voter takes the request. */
function request(watch: Watch, a: Call, event: Event, b: Call): Move {
  const { config, s, n } = a;
  const first = step(a, event, watch);
  given(candidateDuties, first);
  const isTimeout = event.kind === "election-timeout" && campaigns(config.id, s);
  given(situation, {
    begins: !leads(s) && (isTimeout || (isQuiet(s, event) && hasWon(a) && !leads(n))),
    isWatched: b.config.id === watch.peer && watch.peer !== config.id,
    isVoter: isVoter(latest(s).configuration, watch.peer),
  });
  const isVote = n.role.kind === "candidate";
  show(outcome, {
    campaigns: isVote || (n.role.kind === "pre-candidate" && awaitsAVote(a, watch)),
  });
  const effect = effectOf(a, first, (it) => (isVote ? it.asksVote : it.asksPreVote));
  const answer = arrival(b, effect, watch);
  given(voterDuties, answer);
  return answer;
}

export function refusalTeachesTerm(watch: Watch, a: Call, b: Call, c: Call): void {
  const answer = request(watch, a, TIMEOUT, b);
  given(situation, {
    isAhead: b.s.currentTerm > a.n.currentTerm,
    isTheCandidate: c.config.id === a.config.id && !leads(c.s),
  });
  given(
    candidateDuties,
    arrival(
      c,
      effectOf(b, answer, (it) => it.tellsTerm),
      watch,
    ),
  );
  show(outcome, { learnsTheTerm: c.n.currentTerm >= b.s.currentTerm });
}

const isFree = (a: Call, { s }: Call): boolean =>
  s.currentTerm <= a.s.currentTerm && !leads(s) && !s.leaderContact;

export function blockerJoinsIn(watch: Watch, a: Call, b: Call): void {
  request(watch, a, TIMEOUT, b);
  given(situation, { blocks: isFree(a, b) && mustJoinIn(b.s, last(a.s), lastTerm(a.s)) });
  show(outcome, { campaigns: campaigns(b.config.id, b.n) });
}

export function voteIsWon(watch: Watch, a: Call, event: Event, b: Call, c: Call): void {
  const answer = request(watch, a, event, b);
  given(situation, {
    isNoBetter: isFree(a, b) && isUpToDate(b.s, last(a.s), lastTerm(a.s)),
    isTheCandidate: c.config.id === a.config.id,
    goesOn: c.s.role.kind === a.n.role.kind && c.s.currentTerm === a.n.currentTerm,
  });
  given(
    candidateDuties,
    arrival(
      c,
      effectOf(b, answer, (it) => it.grants),
      watch,
    ),
  );
  given(situation, { keepsItsVoters: sameVoters(a.s, c.s) });
  show(outcome, {
    rankFalls: hasWon(c) || (isCounted(c.n, watch.peer) && awaitsAVote(c, watch)),
  });
}
