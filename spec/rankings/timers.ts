/** The early elections of `host/` run out. Then only timeouts and the caller begin a campaign. */
import type { Event, KernelConfig, State, Term } from "../../kernel/index.ts";
import { type Books, type Input, isPassedOn } from "../clients/books.ts";
import type { Life, Resets } from "../clients/life.ts";
import { dutyRules } from "../clients/progress-rules.ts";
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
} from "../clients/timer-rules.ts";
import { given, show } from "../clients/words.ts";
import { requestRules } from "../contract/requests.ts";
import { leads, messageOf } from "../contract/terms.ts";
import { restraint } from "../duties/elections.ts";
import { loyalty } from "../duties/leadership.ts";
import { hearsLeader, termOf, type Watch } from "../liveness/terms.ts";
import { neededBy } from "../liveness/theorem.ts";
import { type Call, contractOf, keepsTheRules, outcome, situation, step } from "./steps.ts";

/** A call of `stepHost`, as it comes to a step of the kernel. */
export interface HostCall {
  readonly books: Books;
  readonly t: Moment;
  readonly input: Input;
  readonly resets: Resets;
}

/**
 * There is no leader, and `top` is the last term that another server has begun. The rank: how far
 * this server is behind that term. Its own campaigns thus never pay for more early elections. Nor
 * do two servers pay for each other's: after an early election, each needs its own timeout again.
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

/** `event` is any that the call gives the kernel, and `after` has the books at its end. */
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

/** A step starts these three timers. Two heartbeats are due before either of the others. */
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
