/** When the timers of `host/` must run out, and when they must not (§3.4, §6.4.1). */
import type { Clock, Timing } from "../../../host/index.ts";
import type { Timers } from "../../../host/timers.ts";
import type { Effect, Event, KernelConfig, Timer } from "../../../kernel/index.ts";
import { type Clauses, each, messageOf } from "../terms.ts";
import { type Books, type Input, isPassedOn, type SeenStep } from "./books.ts";
import type { Resets } from "./life.ts";

export type Countdown = Timers["election"];
/** The timing of a call, and its clock in whole milliseconds. */
export type Moment = Timing & Clock;
type TimedStep = Pick<SeenStep, "event" | "state"> & { readonly resets: Resets };

export function momentOf(timing: Timing, { now, wall, jitterMs }: Clock): Moment {
  const { floor } = Math;
  return { ...timing, now: floor(now), wall: floor(wall), jitterMs: floor(jitterMs) };
}

export function isClock({ jitterMs }: Clock): boolean {
  return jitterMs >= 0;
}

export function isTiming({ electionTimeout, heartbeatInterval, leaseDuration }: Timing): boolean {
  return Math.min(electionTimeout, heartbeatInterval, leaseDuration) > 0;
}

export function leavesTimeForAHeartbeat({ electionTimeout, heartbeatInterval }: Timing): boolean {
  return 2 * heartbeatInterval <= electionTimeout;
}

/** The times that the manual promises to a caller who names none. */
export function isDefaultTiming(it: Timing): boolean {
  return it.electionTimeout === 400 && it.heartbeatInterval === 80 && it.leaseDuration === 300;
}

/** Whether the settings are invalid. `hostSettings` may throw only then. */
export function areBadSettings(run: string, it: Timing): boolean {
  const isInOrder = leavesTimeForAHeartbeat(it) && it.leaseDuration < it.electionTimeout;
  return run === "" || !isTiming(it) || !isInOrder;
}

/** Whether `resets` has, for each timer, the greatest `atLeast` with which `effects` start it. */
export function areResetsOf(effects: readonly Effect[], resets: Resets): boolean {
  const isRight = (timer: Timer): boolean => {
    const most = resets[timer];
    const ofEach = (holds: (ms: number) => boolean): boolean =>
      each(effects, (e) => e.kind !== "reset-timer" || e.timer !== timer || holds(e.atLeast ?? 0));
    if (most === null) return ofEach(() => false);
    return ofEach((ms) => ms <= most) && !ofEach((ms) => ms !== most);
  };
  const ofLeader = isRight("lease") && isRight("heartbeat");
  return ofLeader && isRight("minimum-election") && isRight("election");
}

/** An election timer after a reset. The true time may be up to a millisecond after `now`. */
export function restarted(was: Countdown, t: Moment, atLeast: number, jitterMs: number): Countdown {
  const promised = Math.max(was.promised ?? t.now, atLeast > 0 ? t.now + atLeast + 1 : t.now);
  return { deadline: Math.max(t.now + t.electionTimeout, promised) + jitterMs, promised };
}

/** The deadlines after a step with these `resets`. Only a timeout that `host/` fires stops one. */
export function timersAfter(was: Timers, t: Moment, ownEvent: string, resets: Resets): Timers {
  const next = (it: Countdown, timer: Timer, timeout: Event["kind"]): Countdown => {
    const atLeast = resets[timer];
    if (atLeast === null) return ownEvent === timeout ? { ...it, deadline: null } : it;
    if (timer === "lease") return { deadline: t.now + t.leaseDuration, promised: null };
    if (timer === "heartbeat") return { deadline: t.now + t.heartbeatInterval, promised: null };
    return restarted(it, t, atLeast, timer === "election" ? t.jitterMs : 0);
  };
  return {
    lease: next(was.lease, "lease", "lease-timeout"),
    leaseStart: resets.lease === null ? was.leaseStart : t.wall,
    heartbeat: next(was.heartbeat, "heartbeat", "heartbeat-timeout"),
    minimumElection: next(was.minimumElection, "minimum-election", "minimum-election-timeout"),
    election: next(was.election, "election", "election-timeout"),
  };
}

export const isDue = (it: Countdown, now: number): boolean => (it.deadline ?? now + 1) <= now;
export const isInTurns = (b: Books, t: Moment): boolean =>
  t.now <= b.turnsUntil + t.electionTimeout;

function withTurns(books: Books, { now, electionTimeout }: Moment): Books {
  return { ...books, turnsUntil: Math.max(books.turnsUntil, now + 3 * electionTimeout) };
}

/**
 * The books after an input. A hint that a server is up, or that the leader is down, allows early
 * elections for a while. A tick that forbids a campaign restarts the election timer if that is due.
 */
export function timeAfterInput(books: Books, t: Moment, input: Input): Books {
  const { timers } = books;
  // A hint that a server is down counts only for the known leader. Such hints may come for ever,
  // and must not allow early elections for ever.
  if (input.kind === "hint")
    return input.isUp || input.peer === books.state.leaderId ? withTurns(books, t) : books;
  if (input.kind !== "tick" || input.mayCampaign !== false) return books;
  const election = restarted(timers.election, t, 0, t.jitterMs);
  return isDue(timers.election, t.now) ? { ...books, timers: { ...timers, election } } : books;
}

/**
 * The books after a step of the kernel. Like a hint, two more causes allow early elections for a
 * while: the leader's silence, and a later term that ends the campaign of a server that blocks a
 * candidate. Add no cause that can recur for ever: no condition would notice.
 */
export function timeAfterStep(books: Books, t: Moment, input: Input, step: TimedStep): Books {
  const { event, state, resets } = step;
  const timers = timersAfter(books.timers, t, isPassedOn(input, event) ? "" : event.kind, resets);
  const kind = messageOf(event)?.kind;
  const isResponse = kind === "pre-vote-response" || kind === "request-vote-response";
  const hasLost = state.role.kind === "follower" && state.currentTerm > books.state.currentTerm;
  const isOutrun = state.blocksCandidate === true && isResponse && hasLost;
  const isHinted = input.kind === "hint" && input.peer === state.leaderId;
  const isSilent = event.kind === "minimum-election-timeout" && state.leaderId !== null;
  const hasCause = (books.hasTimedOut && isOutrun) || isHinted || isSilent;
  const hasTimedOut =
    event.kind === "election-timeout" || (books.hasTimedOut && event.kind !== "campaign");
  return { ...(hasCause ? withTurns(books, t) : books), timers, hasTimedOut };
}

/**
 * Whether the lease timer has run out, by the monotonic clock or by the wall clock. A wall clock
 * that was set back cannot tell how much time has passed, so that ends the lease too.
 */
export function isLeaseOver({ lease, leaseStart }: Timers, t: Moment): boolean {
  const isInTime = leaseStart <= t.wall && t.wall < leaseStart + t.leaseDuration;
  return isDue(lease, t.now) || (lease.deadline !== null && !isInTime);
}

/**
 * When `host/` may give the kernel a timeout or a campaign. Above all, once a lease has run out
 * the next event is `lease-timeout`, or the leader could answer a read with stale data.
 */
export function timerRules(
  config: KernelConfig,
  books: Books,
  t: Moment,
  input: Input,
  event: Event,
): Clauses {
  const { timers, state } = books;
  const isOwn = (kind: Event["kind"]): boolean => event.kind === kind && !isPassedOn(input, event);
  const isMinimum = event.kind === "minimum-election-timeout";
  const hasPromise = state.leasePromise !== undefined;
  const timer = isMinimum ? timers.minimumElection : timers.election;
  const isTimeout = isMinimum || event.kind === "election-timeout";
  const backsLease = state.leaderContact && (config.leaseReads || hasPromise);
  const isLeaderDown = input.kind === "hint" && !input.isUp && input.peer === state.leaderId;
  const isHinted = isMinimum && isLeaderDown && config.preVote;
  const isTick = input.kind === "tick";
  return {
    leaseEndsFirst: event.kind === "lease-timeout" || !isLeaseOver(timers, t),
    timersKeepPromises:
      !isTimeout || (isMinimum && !hasPromise) || (timer.promised ?? t.now) <= t.now,
    timeoutsAreDue:
      !isTimeout || isDue(timer, t.now) || (!backsLease && (isHinted || isPassedOn(input, event))),
    othersHaveACause:
      (!isOwn("lease-timeout") || isLeaseOver(timers, t)) &&
      (!isOwn("heartbeat-timeout") || isTick) &&
      (!isOwn("read") || books.hasNewReads),
    campaignsOnlyIfAllowed:
      !(isOwn("election-timeout") || isOwn("campaign")) || (isTick && input.mayCampaign !== false),
    earlyElectionsEnd:
      !isOwn("campaign") || (isTick && !state.leaderContact && isInTurns(books, t)),
  };
}
