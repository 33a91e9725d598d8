/**
 * The local events that are enabled at one server within the bounds. World and engine enumerate
 * this one list, in a fixed order.
 */
import {
  baseIndex,
  configurationOf,
  type Event,
  type KernelConfig,
  lastIndex,
  mayCampaign,
  otherVoters,
  type Peer,
  type SnapshotTransfer,
  type State,
  type Timer,
} from "../../../kernel/index.ts";
import { allTimers, awaitedTransfers, isAmong, neededTimers } from "../../../spec/index.ts";
import {
  asksWhoAnswered,
  type Bounds,
  batchAt,
  commandAt,
  kernelConfigOf,
  readNamed,
  targetOf,
} from "./bounds.ts";
import { type Budget, limitOf } from "./environment.ts";
import type { Kernel } from "./kernel.ts";
import type { Process, ServerEvent, Up } from "./process.ts";
import { settingsOf } from "./step-process.ts";

/** An event, and the budget that it uses. */
export interface PossibleEvent {
  readonly event: ServerEvent;
  readonly spends: keyof Budget | null;
  /** Only possible where exactly this much of the budget is used: names depend on it. */
  readonly ordinal: number | null;
}

function free(event: ServerEvent): PossibleEvent {
  return { event, spends: null, ordinal: null };
}

function paid(event: ServerEvent, spends: keyof Budget): PossibleEvent {
  return { event, spends, ordinal: null };
}

/** One event for each count that the budget `spends` can have, or for its current count. */
function numbered(
  { bounds, budget }: Limits,
  spends: keyof Budget,
  eventAt: (ordinal: number) => ServerEvent,
): readonly PossibleEvent[] {
  const limit = limitOf(bounds, spends);
  const used = budget?.[spends];
  if (used !== undefined && used >= limit) return [];
  const ordinals = used === undefined ? [...Array(limit).keys()] : [used];
  return ordinals.map((ordinal) => ({ event: eventAt(ordinal), spends, ordinal }));
}

interface Limits {
  readonly bounds: Bounds;
  readonly budget: Budget | null;
}

/**
 * The events a process may get by itself within `bounds`. With a `budget`, numbered events are
 * the next ones; without, whatever they may be numbered.
 */
export function possibleEvents(
  kernel: Kernel,
  process: Process,
  bounds: Bounds,
  budget: Budget | null,
): readonly PossibleEvent[] {
  if (process.kind === "down") {
    const others = bounds.settings === "mixed" ? [free({ kind: "restart-other" })] : [];
    return [free({ kind: "restart" }), ...others];
  }
  return [
    ...timers(kernel, process, bounds),
    ...requests(process, { bounds, budget }),
    ...reports(kernel, process, bounds),
    ...(process.stream.length > 0 ? [free({ kind: "flush" })] : []),
    ...(bounds.crashes > 0 ? [paid({ kind: "crash" }, "crashes")] : []),
  ];
}

/**
 * The timers that may run out. One that the server needs must run: it was started, and did not run
 * out since. Any other may still run from earlier, and then the kernel must ignore it.
 */
function timers(kernel: Kernel, process: Up, bounds: Bounds): readonly PossibleEvent[] {
  const { state, host, id } = process;
  const config = settingsOf(kernelConfigOf(bounds, id), process);
  const needed = neededTimers(config, state);
  const isPossible = (timer: Timer): boolean => {
    const event = { kind: `${timer}-timeout` } as const;
    if (!needed.includes(timer)) return !isIgnored(kernel, config, state, event);
    if (!host.timers.includes(timer)) return false;
    if (timer === "election") return mayTimeOut(kernel, config, state, bounds);
    return timer !== "heartbeat" || bounds.heartbeats;
  };
  return allTimers.filter(isPossible).map((timer) => free({ kind: `${timer}-timeout` }));
}

/** Whether the kernel under test does nothing. */
function isIgnored(kernel: Kernel, config: KernelConfig, state: State, event: Event): boolean {
  try {
    const after = kernel.step(config, state, event);
    return after.state === state && after.effects.every(({ kind }) => kind === "ignored");
  } catch {
    // Let it happen, so that it is reported.
    return false;
  }
}

/** Whether an election timeout would change anything within the bounds. */
function mayTimeOut(kernel: Kernel, config: KernelConfig, state: State, bounds: Bounds): boolean {
  const { role, currentTerm } = state;
  if (role.kind === "leader") {
    return config.checkQuorum || role.transferTo !== null || asksWhoAnswered(bounds);
  }
  if (mayCampaign(state, config.id)) return currentTerm < bounds.terms;
  if (role.kind === "follower" && role.reads.length > 0) return true;
  const timeout = { kind: "election-timeout" } as const;
  // Such a server forgets its leader, which changes nothing else. Whatever more it does is a bug.
  return !isIgnored(kernel, config, { ...state, leaderId: null }, timeout);
}

function requests({ state, id }: Up, limits: Limits): readonly PossibleEvent[] {
  const { bounds } = limits;
  const { role } = state;
  const result: PossibleEvent[] =
    role.kind === "leader" ? [...requestsToLeader(state, id, limits)] : [];
  if (mayRead(state)) {
    result.push(
      ...numbered(limits, "reads", (n): ServerEvent => ({ kind: "read", read: readNamed(n) })),
    );
  }
  const isAble = role.kind !== "leader" && state.currentTerm < bounds.terms;
  if (bounds.campaigns > 0 && isAble && mayCampaign(state, id)) {
    result.push(paid({ kind: "campaign" }, "campaigns"));
  }
  if (bounds.snapshots > 0 && state.commitIndex > baseIndex(state.log)) {
    result.push(paid({ kind: "snapshot-taken", lastIndex: state.commitIndex }, "snapshots"));
  }
  return result;
}

function requestsToLeader(state: State, id: string, limits: Limits): readonly PossibleEvent[] {
  const { bounds } = limits;
  const mayTransfer =
    bounds.transfers > 0 && state.role.kind === "leader" && state.role.transferTo === null;
  const targets = mayTransfer ? otherVoters(configurationOf(state), id) : [];
  return [
    ...numbered(
      limits,
      "proposals",
      (n): ServerEvent => ({ kind: "propose", command: commandAt(bounds, n) }),
    ),
    ...batchSizes(bounds).flatMap((size) =>
      numbered(limits, "proposals", (n) => ({
        kind: "propose-batch",
        commands: batchAt(bounds, n, size),
      })),
    ),
    ...numbered(
      limits,
      "changes",
      (n): ServerEvent => ({ kind: "propose-configuration", ...targetOf(bounds.changes[n] ?? "") }),
    ),
    ...targets.map((to) => paid({ kind: "transfer-leadership", to }, "transfers")),
  ];
}

/** From 2 up to the bound. No longer batch fits into a log. */
function batchSizes({ commands = 1, log }: Bounds): readonly number[] {
  return Array.from({ length: Math.min(commands, log) - 1 }, (_, i) => i + 2);
}

/** A read is only worth asking for where it is not refused at once. */
function mayRead({ role, leaderId }: State): boolean {
  return role.kind === "leader" || (role.kind === "follower" && leaderId !== null);
}

/** The reports on peers that a leader's host may give. */
function reports(kernel: Kernel, process: Up, bounds: Bounds): readonly PossibleEvent[] {
  const { state, host, id } = process;
  if (state.role.kind !== "leader") return [];
  const config = settingsOf(kernelConfigOf(bounds, id), process);
  const late = lateTransfers(state).filter((it) => !isAmong(awaitedTransfers(state), it));
  const isTaken = (event: Event): boolean => !isIgnored(kernel, config, state, event);
  // A peer that gets a snapshot is only of interest if the kernel reacts, which is a bug.
  const matters = ({ id: peer, mode }: Peer): boolean =>
    mode === "replicate" || (mode === "snapshot" && isTaken({ kind: "peer-unreachable", peer }));
  const disconnections = bounds.disconnections > 0 ? state.role.peers.filter(matters) : [];
  return [
    ...host.transfers.flatMap(reportsOn).map(free),
    ...late.flatMap(reportsOn).filter(isTaken).map(free),
    ...disconnections.map(({ id: peer }) =>
      paid({ kind: "peer-unreachable", peer }, "disconnections"),
    ),
  ];
}

/** Each snapshot that is sent is reported once, in one of these ways. */
function reportsOn(transfer: SnapshotTransfer) {
  return [
    { kind: "snapshot-sent", ...transfer },
    { kind: "snapshot-failed", ...transfer },
  ] as const;
}

/** For each peer, some transfers on which a report may come late. */
function lateTransfers({ role, log, currentTerm: term }: State): readonly SnapshotTransfer[] {
  const last = baseIndex(log);
  if (role.kind !== "leader" || last === 0) return [];
  return role.peers.flatMap(({ id: peer, nextIndex }) => [
    { peer, term, lastIndex: last },
    { peer, term, lastIndex: Math.min(last, nextIndex - 1) - 1 },
    { peer, term: term - 1, lastIndex: Math.min(last, nextIndex - 1) },
  ]);
}

/** The bound that the process exceeds, or null. */
export function exceeds(process: Process, bounds: Bounds): "log" | "terms" | null {
  if (process.kind === "down") return null;
  if (lastIndex(process.state.log) > bounds.log) return "log";
  return process.state.currentTerm > bounds.terms ? "terms" : null;
}
