/**
 * `host/` may begin an *early election*, before a timeout. These lemmas show that it cannot do so
 * for ever. Afterwards only timeouts and the caller begin a campaign.
 */
import type { Event, KernelConfig, State, Term } from "../../../kernel/index.ts";
import { type Books, type Input, isPassedOn } from "../../contract/host/books.ts";
import type { Life, Resets } from "../../contract/host/life.ts";
import { dutyRules } from "../../contract/host/progress-rules.ts";
import {
  isClock,
  isDue,
  isTiming,
  leavesTimeForAHeartbeat,
  type Moment,
  timeAfterInput,
  timeAfterStep,
  timerRules,
  timersAfter,
} from "../../contract/host/timer-rules.ts";
import { given, show } from "../../contract/lemmas/words.ts";
import { requestRules } from "../../contract/requests.ts";
import { leads, messageOf } from "../../contract/terms.ts";
import { restraint } from "../duties/elections.ts";
import { loyalty } from "../duties/leadership.ts";
import { hearsLeader, termOf, type Watch } from "../terms.ts";
import { neededBy } from "../theorem.ts";
import { type Call, contractOf, keepsTheRules, outcome, situation, step } from "./steps.ts";

/** A call of `stepHost`, as it comes to a step of the kernel. */
export interface HostCall {
  readonly books: Books;
  readonly t: Moment;
  readonly input: Input;
  readonly resets: Resets;
}

/**
 * While there is no leader, a server's time for early elections (`turnsUntil`) is renewed only
 * finitely often. `top` is the last term that another server has begun, and the rank is how far
 * this server is behind it. Once the server has forgotten its leader, each renewal lowers that
 * rank, so its own campaigns earn none. Nor can two servers renew each other's time for ever: after
 * an early election, each needs a timeout of its own again.
 */
export function earlyElectionsRunOut(
  watch: Watch,
  call: Call,
  event: Event,
  { books, t, input, resets }: HostCall,
  top: Term,
): void {
  const { config, s, n } = call;
  const move = step(call, event, watch);
  keepsTheRules(move);
  given(requestRules, contractOf(move));
  for (const duties of [loyalty, restraint]) given(duties, move);
  given(situation, {
    hasNoLeader: !leads(s) && !leads(n) && !hearsLeader(move),
    noPeerComesUp: input.kind !== "hint" || !input.isUp,
    nobodyElseBeginsATerm: termOf(messageOf(event)) <= Math.max(top, s.currentTerm),
  });
  const taken = timeAfterInput({ ...books, state: s }, t, input);
  const after = timeAfterStep(taken, t, input, { event, state: n, resets });
  const rank = (it: State): number => Math.max(0, top - it.currentTerm);
  const renews = after.turnsUntil > books.turnsUntil;
  const remembersLeader = s.leaderId !== null;
  show(outcome, {
    awaitsItsTimeout:
      !remembersLeader || (s.role.kind === "follower" && neededBy(config, s).election),
    forgetsForGood: n.leaderId === null || (remembersLeader && event.kind !== "election-timeout"),
    rankNeverRises: rank(n) <= rank(s),
    renewalIsEarned: remembersLeader || !renews || (rank(n) < rank(s) && books.hasTimedOut),
    earlyElectionSpendsTimeout: event.kind !== "campaign" || !after.hasTimedOut,
    onlyATimeoutEarns: books.hasTimedOut || !after.hasTimedOut || event.kind === "election-timeout",
    renewalIsShort: after.turnsUntil <= Math.max(books.turnsUntil, t.now + 3 * t.electionTimeout),
  });
}

/**
 * Once the time for early elections is over, the host begins none and drops no message. It fires
 * neither election timer before it is due, except to end contact with a leader that is reported
 * down. `event` is any event that the call gives the kernel, and `after` has the books at its end.
 */
export function hostDisturbsNothing(
  life: Life,
  config: KernelConfig,
  { books, t, input }: HostCall,
  event: Event,
  after: Books,
): void {
  const { timers, state } = books;
  given(timerRules, config, books, t, input, event);
  given(dutyRules, life, books, after, t, input, []);
  const isOver = (it: Books): boolean => t.now > it.turnsUntil + t.electionTimeout;
  const isOwn = (kind: Event["kind"]): boolean => event.kind === kind && !isPassedOn(input, event);
  const isLeaderDown = input.kind === "hint" && !input.isUp && input.peer === state.leaderId;
  const isMessage = input.kind === "event" && input.event.kind === "message";
  show(outcome, {
    beginsNoEarlyElection: !isOwn("campaign") || !(isOver(books) || state.leaderContact),
    dropsNoMessage: !isMessage || !isOver(after) || after.taken === 1,
    waitsForItsTimeout: !isOwn("election-timeout") || isDue(timers.election, t.now),
    keepsContact:
      !isOwn("minimum-election-timeout") || isLeaderDown || isDue(timers.minimumElection, t.now),
  });
}

/**
 * If a step starts the heartbeat timer and both election timers, neither election timer is due
 * before two heartbeat intervals have passed.
 */
export function timersLeaveTime({ books, t, resets }: HostCall): void {
  given(isTiming, t);
  given(leavesTimeForAHeartbeat, t);
  given(isClock, t);
  given(situation, {
    areStarted:
      resets.heartbeat !== null && resets.election !== null && resets["minimum-election"] !== null,
  });
  const { heartbeat, election, minimumElection } = timersAfter(books.timers, t, "", resets);
  const beforeSecond = t.now + 2 * t.heartbeatInterval - 1;
  const promised = Math.max(
    books.timers.election.promised ?? t.now,
    t.now + (resets.election ?? 0),
  );
  const start = Math.max(t.now + t.electionTimeout, promised + 1);
  show(outcome, {
    heartbeatComes: isDue(heartbeat, t.now + t.heartbeatInterval),
    othersWait: !isDue(election, beforeSecond) && !isDue(minimumElection, beforeSecond),
    timeoutIsRandom: !isDue(election, t.now + t.electionTimeout + t.jitterMs - 1),
    timeoutComes: isDue(election, start + t.jitterMs),
  });
}
