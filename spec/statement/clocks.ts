/**
 * The part of the statement that is about time. A leader with a *lease* answers reads without
 * asking anybody, because a quorum has *promised* to refuse votes for a while. That is safe only if
 * the lease ends before the promises do. The host chooses how long the lease timer runs. To time a
 * promise, the kernel *holds back* the election timers: it starts them with a duration `atLeast`.
 *
 * Nothing here forbids an event. A run that breaks an assumption goes on with `areRulesKept` false,
 * and only the property of reads looks at that, and only if some server has had leases on.
 */
import type {
  Durable,
  Effect,
  Event,
  KernelConfig,
  ServerId,
  State,
  Timer,
} from "../../kernel/index.ts";
import { all, at, some } from "./logic.ts";

/** What timers need to know of a call of the kernel. */
interface Turn {
  readonly config: KernelConfig;
  readonly effects: readonly Effect[];
}

export interface Clocks {
  /** The clock of each server, in milliseconds. Each runs at its own speed. */
  readonly now: (id: ServerId) => number;
  /** Whether the kernel has asked that this timer does not run out when the clock shows `time`. */
  readonly isHeldBack: (id: ServerId, timer: Timer, time: number) => boolean;
  /** It is "due" once the clock of any server has reached its `leaseLimit`. */
  readonly leaseTimer: (leader: ServerId) => "off" | "running" | "due";
  /**
   * What the clock of `id` showed when `leader` last started its lease timer, plus the leader's
   * `minimumElectionTimeout`.
   */
  readonly leaseLimit: (leader: ServerId, id: ServerId) => number;
  /** Whether the run so far has kept each "Assumed" of this file. */
  readonly areRulesKept: boolean;
}

export const FIRST_CLOCKS: Clocks = {
  now: () => 0,
  isHeldBack: () => false,
  leaseTimer: () => "off",
  leaseLimit: () => 0,
  areRulesKept: true,
};

/** The clock of the server `id` advances to `time`. */
export function afterTick(before: Clocks, id: ServerId, time: number): Clocks {
  const leaseTimer: Clocks["leaseTimer"] = (leader) => {
    const timer = before.leaseTimer(leader);
    return timer === "running" && time >= before.leaseLimit(leader, id) ? "due" : timer;
  };
  return { ...before, leaseTimer, now: (server) => (server === id ? time : before.now(server)) };
}

/**
 * A new process has none of the old timers.
 * Assumed: a server with leases on has the setting `minimumElectionTimeout`.
 */
export function afterStart(before: Clocks, id: ServerId, turn: Turn): Clocks {
  const { leaseReads, minimumElectionTimeout } = turn.config;
  const cleared: Clocks = {
    ...before,
    isHeldBack: (server, timer, time) => server !== id && before.isHeldBack(server, timer, time),
    leaseTimer: (server) => (server === id ? "off" : before.leaseTimer(server)),
    areRulesKept: before.areRulesKept && (!leaseReads || minimumElectionTimeout !== undefined),
  };
  return withTimers(cleared, id, turn);
}

/** The server `id` was in `state`, and has got `event`. */
export function afterStep(
  before: Clocks,
  id: ServerId,
  state: State,
  event: Event,
  turn: Turn,
): Clocks {
  const leaseTimer: Clocks["leaseTimer"] = (server) =>
    server === id && event.kind === "lease-timeout" ? "off" : before.leaseTimer(server);
  const areRulesKept = before.areRulesKept && isTimely(before, id, state, event);
  return withTimers({ ...before, leaseTimer, areRulesKept }, id, turn);
}

export function isTimely(clocks: Clocks, id: ServerId, state: State, { kind }: Event): boolean {
  // Assumed: once a lease timer is "due", its timeout is the next event. It may come sooner.
  // This is the bound on drift. If a lease lasts 300 ms and `minimumElectionTimeout` is 400 ms, no
  // clock may run more than 4/3 times as fast as the leader's.
  if (clocks.leaseTimer(id) === "due") return kind === "lease-timeout";
  // Assumed: the election timer does not run out while it is held back.
  if (kind === "election-timeout") return !clocks.isHeldBack(id, "election", clocks.now(id));
  // Assumed: nor does the minimum-election timer, while the server has a promise in memory.
  if (kind !== "minimum-election-timeout" || state.leasePromise === undefined) return true;
  return !clocks.isHeldBack(id, "minimum-election", clocks.now(id));
}

/**
 * A heartbeat response of the turn `number` leaves, perhaps before that turn is durable.
 * Assumed: it overtakes no write that changes the term or the promise on the disk.
 */
export function afterResponse(
  before: Clocks,
  disk: Durable,
  lastDurable: number,
  number: number,
  stateIn: (number: number) => State,
): Clocks {
  const isStored = all(lastDurable + 1, number + 1, (pending) => {
    const { currentTerm, leasePromise } = stateIn(pending);
    return currentTerm === disk.currentTerm && leasePromise === disk.leasePromise;
  });
  return { ...before, areRulesKept: before.areRulesKept && isStored };
}

export function startsLease(effect: Effect): boolean {
  return effect.kind === "reset-timer" && effect.timer === "lease";
}

/** Whether the effect holds the timer back for more than `duration`. */
export function holdsBack(effect: Effect, timer: Timer, duration: number): boolean {
  return (
    effect.kind === "reset-timer" && effect.timer === timer && duration < (effect.atLeast ?? 0)
  );
}

/** Timers count from the turn that starts them. A further start does not undo an `atLeast`. */
function withTimers(before: Clocks, id: ServerId, { config, effects }: Turn): Clocks {
  const has = (isIt: (effect: Effect) => boolean): boolean =>
    some(0, effects.length, (position) => isIt(at(effects, position)));
  const [now, isLeaseNew] = [before.now(id), has(startsLease)];
  return {
    ...before,
    isHeldBack: (server, timer, time) =>
      (server === id && has((effect) => holdsBack(effect, timer, time - now))) ||
      before.isHeldBack(server, timer, time),
    leaseTimer: (leader) => (leader === id && isLeaseNew ? "running" : before.leaseTimer(leader)),
    leaseLimit: (leader, server) =>
      leader === id && isLeaseNew
        ? before.now(server) + (config.minimumElectionTimeout ?? 0)
        : before.leaseLimit(leader, server),
  };
}
