/**
 * The part of `system.ts` that is about time. A leader with a *lease* answers reads without asking
 * anybody, because a quorum has promised to elect nobody else for an `electionTimeout`. The leader
 * ends its lease after `leaseDuration`, which is shorter. That is safe if no clock runs too fast.
 *
 * Nothing here forbids an event. A run that breaks an assumption goes on with `areRulesKept` false.
 * Only the freshness of reads depends on that, and only if some server has had leases on.
 *
 * `host/` rounds each clock down to whole milliseconds. All times here are those rounded readings.
 */
import type { Clock, HostSettings } from "../../host/index.ts";
import type { ServerId } from "../../kernel/index.ts";
import { updated } from "./cluster.ts";
import { all } from "./logic.ts";

export interface Time {
  /** The monotonic clock of each server, continued across its restarts. */
  readonly now: (id: ServerId) => number;
  /** A process may count from anywhere: it sees this number plus `now`. */
  readonly origin: (id: ServerId) => number;
  /** How often the process has called `stepHost`, and the clocks that it passed to each call. */
  readonly calls: (id: ServerId) => number;
  readonly reading: (id: ServerId, call: number) => Clock;
  /** What the clock of `other` showed at that call, plus the `electionTimeout` of `id`. */
  readonly limit: (id: ServerId, call: number, other: ServerId) => number;
  /** Whether an `electionTimeout` of `id` has passed since that call, on any server's clock. */
  readonly isOld: (id: ServerId, call: number) => boolean;
  /** Whether any server has ever run with leases on. */
  readonly hadLeases: boolean;
  /** Whether the run so far has kept both assumptions in `afterCall`. */
  readonly areRulesKept: boolean;
}

export function firstTime(blank: Clock): Time {
  return {
    now: () => 0,
    origin: () => 0,
    calls: () => 0,
    reading: () => blank,
    limit: () => 0,
    isOld: () => false,
    hadLeases: false,
    areRulesKept: true,
  };
}

/** The clock of the server `id` advances to `now`. */
export function afterTick(time: Time, id: ServerId, now: number): Time {
  return {
    ...time,
    now: updated(time.now, id, now),
    isOld: (server, call) => time.isOld(server, call) || now >= time.limit(server, call, id),
  };
}

/** The server `id` starts. Assumed: it has read `clock` after its previous process had ended. */
export function afterStart(time: Time, id: ServerId, { config }: HostSettings, clock: Clock): Time {
  return {
    ...time,
    origin: updated(time.origin, id, clock.now - time.now(id)),
    calls: updated(time.calls, id, 0),
    hadLeases: time.hadLeases || config.leaseReads,
  };
}

/** The server `id` passes `clock` to `stepHost`. */
export function afterCall(time: Time, id: ServerId, settings: HostSettings, clock: Clock): Time {
  const { config, timing } = settings;
  const calls = time.calls(id);
  const isThis = (server: ServerId, call: number): boolean => server === id && call === calls;
  // Assumed: the program reads its clocks after the input has arrived. Its monotonic clock never
  // goes back.
  const isFresh = clock.now === time.origin(id) + time.now(id);
  // Assumed, if this server has leases on: while any server's clock advances by this server's
  // `electionTimeout`, this server's monotonic clock or its wall clock advances by its
  // `leaseDuration`.
  const keepsPace = all(
    0,
    calls,
    (call) => !time.isOld(id, call) || isLater(time.reading(id, call), clock, timing.leaseDuration),
  );
  return {
    ...time,
    calls: updated(time.calls, id, calls + 1),
    reading: (server, call) => (isThis(server, call) ? clock : time.reading(server, call)),
    limit: (server, call, other) =>
      isThis(server, call)
        ? time.now(other) + timing.electionTimeout
        : time.limit(server, call, other),
    isOld: (server, call) => !isThis(server, call) && time.isOld(server, call),
    areRulesKept: time.areRulesKept && isFresh && (keepsPace || !config.leaseReads),
  };
}

/** Whether the monotonic clock or the wall clock has advanced by `duration`. */
export function isLater(earlier: Clock, later: Clock, duration: number): boolean {
  return later.now >= earlier.now + duration || later.wall >= earlier.wall + duration;
}
