/**
 * The model of bounded clock drift, in a world without time. A lease timer runs for less than the
 * minimum election timeout, by more than clocks can drift apart meanwhile. This is the only
 * assumption about clocks (thesis §6.4.1). So while a lease timer runs, no election timer that was
 * started after it can fire, on any server. Everything else may happen: earlier election timers and
 * the lease timer itself may fire at any moment.
 *
 * This leaves out no real run. Steps are one sequence, so it is clear which timer was started
 * first. Only the timers that start when a server hears its leader, or restarts, count here. A
 * server that is down stays bound, because its timers start anew when it is back. The timers of a
 * server with other settings are too short to bind it, unless its kernel asks for more (`atLeast`).
 *
 * This is also enough for leases to be safe: the majority that confirmed a round heard of it after
 * the lease timer had started, so all of them are bound. Leases on which no leader relies any more
 * bind nobody. That allows more runs than there are, and so hides nothing.
 */
import type { Effect, Event, ServerId, Timer } from "../../../kernel/index.ts";
import { reliesOnLease, startedTimers } from "../../../spec/index.ts";
import { LONG_TIMEOUT } from "./bounds.ts";
import type { Process, ServerEvent } from "./process.ts";

/** A lease timer that runs, and on which the leader `id` relies, or may come to. */
export interface RunningLease {
  readonly id: ServerId;
  /** The servers that have heard a leader, or started, since it was started; sorted. */
  readonly bound: readonly ServerId[];
}

/** A step's effect on lease timers, and on the election timers that leases rest on. */
export type ClockObservation =
  | { readonly kind: "lease-started" | "lease-over"; readonly id: ServerId }
  | { readonly kind: "minimum-election-started" | "timers-shortened"; readonly id: ServerId };

function hasLease(process: Process): boolean {
  return process.kind === "up" && reliesOnLease(process.state.role);
}

/** Whether `effects` start both election timers for longer than a lease. */
function outlastLease(effects: readonly Effect[]): boolean {
  const long = effects.filter(
    (it) => it.kind === "reset-timer" && (it.atLeast ?? 0) >= LONG_TIMEOUT,
  );
  return (["election", "minimum-election"] as const).every((it) =>
    startedTimers(long).includes(it),
  );
}

/**
 * The clock observations of a step. A lease timer that has fired binds nobody, even if the leader
 * still believes in its lease.
 */
export function clockObservations(
  before: Process,
  after: Process,
  effects: readonly Effect[],
  event: Pick<ServerEvent | Event, "kind">,
): readonly ClockObservation[] {
  const { id } = after;
  const starts = (timer: Timer): boolean => startedTimers(effects).includes(timer);
  const result: ClockObservation[] = [];
  const isLong = after.kind === "down" || !after.hasOtherSettings || outlastLease(effects);
  if (starts("minimum-election") && isLong) result.push({ kind: "minimum-election-started", id });
  if (before.kind === "down" && !isLong) result.push({ kind: "timers-shortened", id });
  if (!hasLease(after)) {
    if (hasLease(before)) result.push({ kind: "lease-over", id });
  } else if (starts("lease")) {
    result.push({ kind: "lease-started", id });
  } else if (event.kind === "lease-timeout") {
    result.push({ kind: "lease-over", id });
  }
  return result;
}

/** The running leases after `observation`. */
export function leasesAfter(
  leases: readonly RunningLease[],
  { kind, id }: ClockObservation,
): readonly RunningLease[] {
  if (kind === "minimum-election-started") {
    return leases.map((lease) => ({ ...lease, bound: withServer(lease.bound, id) }));
  }
  if (kind === "timers-shortened") {
    return leases.map((lease) => ({ ...lease, bound: lease.bound.filter((it) => it !== id) }));
  }
  const others = leases.filter((lease) => lease.id !== id);
  if (kind === "lease-over") return others;
  return [...others, { id, bound: [] }].sort((a, b) => (a.id < b.id ? -1 : 1));
}

function withServer(servers: readonly ServerId[], id: ServerId): readonly ServerId[] {
  return servers.includes(id) ? servers : [...servers, id].sort();
}

/** The leaders whose lease timer runs, and who rely on it. */
export function leaseHolders(processes: readonly Process[]): readonly ServerId[] {
  return processes.filter(hasLease).map(({ id }) => id);
}

/** Whether an event says that a server has heard no leader for at least the minimum time. */
export function passesElectionTimer({ kind }: Pick<ServerEvent, "kind">): boolean {
  return kind === "election-timeout" || kind === "minimum-election-timeout";
}

/** Whether bounded drift rules out that an election timer of `id` fires now. */
export function isBound(leases: readonly RunningLease[], id: ServerId): boolean {
  return leases.some(({ bound }) => bound.includes(id));
}
