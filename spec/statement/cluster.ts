/**
 * The statement of safety: what a cluster is, what can happen to it, and what always holds.
 *
 * Take any `Founding` in which every name `isFounded`. Begin with its `firstCluster`, and let any
 * of the `EVENTS` happen, with any arguments, in any order and any number of times. Then each
 * clause of `properties` is true, for all arguments, and no call of `step` throws.
 *
 * The events call the real kernel. They describe the *host*, the program around the kernel that
 * does all I/O. So a host is assumed to do nothing else, and each "Assumed" below names something
 * that this rules out. Four assumptions apply throughout:
 *
 * - Values are plain data of the types that quorate declares, and nobody changes one in place.
 * - Numbers are integers, within the bounds that `numbers` in `assumptions.ts` lists. Above
 *   all, terms and indexes stay below 2^44.
 * - A name stands for one server, with one disk and at most one running process.
 * - No call of the kernel exceeds Node's stack or memory, or its longest string or array.
 *
 * Not claimed here: that the cluster makes progress, what a client is told, and what the bytes of a
 * snapshot hold. The kernel sees only a snapshot's index, so the host must get those bytes right.
 */

import {
  type Configuration,
  type Durable,
  durableAfter,
  type Effect,
  type Event,
  initialDurable,
  type KernelConfig,
  type LogIndex,
  type Message,
  type PersistEffect,
  recover,
  type ServerId,
  type State,
  step,
} from "../../kernel/index.ts";
import {
  afterResponse,
  afterStart,
  afterStep,
  afterTick,
  type Clocks,
  FIRST_CLOCKS,
} from "./clocks.ts";
import { firstHistory, type History, withStart, withStep } from "./history.ts";
import { appliedAfter, base, type Clauses, each, entry, inLog } from "./log-words.ts";
import { all, at } from "./logic.ts";
import { isRemovalCurrent, isRemovalTrue, knowsTrueLeader, namesTrueLeader } from "./notices.ts";
import { canRecover, isSame } from "./primitives.ts";
import { application, safety, stepSafety } from "./safety.ts";
import { sendsItsSnapshot } from "./snapshots.ts";
import { areInRange, hasSoundNames } from "./valid-starts.ts";
import { votersOf } from "./voters.ts";

/** One call of `recover` or `step`: the settings that it got, and what it returned. */
export interface Turn {
  readonly config: KernelConfig;
  readonly state: State;
  readonly effects: readonly Effect[];
}

/** How far the state machine of a server has come since the server's last start. */
export interface Machine {
  /** The next effect that the host looks at: its turn, and its position in that turn. */
  readonly turn: number;
  readonly position: number;
  /** How many entries the machine has got, counting those of a snapshot. */
  readonly applied: LogIndex;
}

/** What clients have asked for. Only the properties read this: it forbids no event. */
export interface Requests {
  /** Whether any server got this command in a proposal. */
  readonly wasProposed: (command: string) => boolean;
  /** The highest commit index that any server has had. */
  readonly committed: LogIndex;
  /** Whether the server got a read of this name, and the value of `committed` just before. */
  readonly wasAsked: (id: ServerId, read: string) => boolean;
  readonly committedBefore: (id: ServerId, read: string) => LogIndex;
  /** No server ever got two reads of one name, even across a restart. */
  readonly areNamesUnique: boolean;
  /** Whether any server ever ran with leases on. */
  readonly hadLeases: boolean;
}

/** A cluster has a server of every name. Most of them never start. */
export interface Cluster {
  readonly isUp: (id: ServerId) => boolean;
  /** The turns of a server, numbered from 0 to its `lastTurn`. */
  readonly turn: (id: ServerId, number: number) => Turn;
  /** The turn whose state the server has in memory, or -1 before its first start. */
  readonly lastTurn: (id: ServerId) => number;
  /** The writes of all turns up to this one are on disk. Later turns are *pending*. */
  readonly lastDurable: (id: ServerId) => number;
  readonly disk: (id: ServerId) => Durable;
  readonly machine: (id: ServerId) => Machine;
  /** The network. A message stays in it for good, so it may arrive late, often or never. */
  readonly wasSent: (message: Message) => boolean;
  /** Whether the server `config.id` was ever in this state, even if a crash then undid it. */
  readonly wasIn: (config: KernelConfig, state: State) => boolean;
  readonly requests: Requests;
  readonly history: History;
  /** Only reads with leases depend on this: see `clocks.ts`. */
  readonly clocks: Clocks;
}

/** How the disks are set up before any server starts. */
export interface Founding {
  readonly founders: Configuration;
  /** The members on the disk of each server. */
  readonly members: (id: ServerId) => Configuration;
  /** Any value, which `turn` returns for a turn that has not happened. */
  readonly noTurn: Turn;
}

/**
 * Assumed: a server begins with the founding voters, in any order, or joins without voters.
 * `votersOf` writes the voters as a text in which their order does not show.
 */
export function isFounded({ founders, members }: Founding, id: ServerId): boolean {
  return members(id).voters.length === 0 || votersOf(members(id)) === votersOf(founders);
}

export function firstCluster({ members, noTurn }: Founding): Cluster {
  return {
    isUp: () => false,
    turn: () => noTurn,
    lastTurn: () => -1,
    lastDurable: () => -1,
    disk: (id) => initialDurable(members(id)),
    machine: () => ({ turn: 0, position: 0, applied: 0 }),
    wasSent: () => false,
    wasIn: () => false,
    requests: {
      wasProposed: () => false,
      committed: 0,
      wasAsked: () => false,
      committedBefore: () => 0,
      areNamesUnique: true,
      hadLeases: false,
    },
    history: firstHistory(members),
    clocks: FIRST_CLOCKS,
  };
}

/** All that can happen at the server `id`. Each returns the next cluster, or null if forbidden. */
export const EVENTS = {
  /**
   * The server starts or restarts, with any settings that `recover` accepts. Its pending turns are
   * lost, and new turns take their numbers. Assumed: no write of the old process lands after this.
   * The server keeps its name, and its disk is neither lost nor rolled back. Its state machine
   * begins empty, and gets the disk's snapshot by an effect of `recover`.
   */
  start: (cluster: Cluster, id: ServerId, config: KernelConfig): Cluster | null => {
    const disk = cluster.disk(id);
    if (cluster.isUp(id) || config.id !== id || !canRecover(config, disk)) return null;
    const turn = { ...recover(config, disk), config };
    const number = cluster.lastDurable(id) + 1;
    const machine = updated(cluster.machine, id, { turn: number, position: 0, applied: 0 });
    const clocks = afterStart(cluster.clocks, id, turn);
    const history = withStart(cluster.history, id);
    return withTurn({ ...cluster, machine, history, clocks }, id, number, turn);
  },

  /**
   * The host passes an event to the kernel. Only `persisted` uses `reported`: see `mayArrive`.
   * Assumed: the kernel gets the settings and the state of the server's last turn.
   */
  step: (cluster: Cluster, id: ServerId, event: Event, reported: number): Cluster | null => {
    if (!cluster.isUp(id) || !mayArrive(cluster, id, event, reported)) return null;
    const { config, state } = cluster.turn(id, cluster.lastTurn(id));
    const turn = { ...step(config, state, event), config };
    const requests = withRequest(cluster.requests, id, event);
    const clocks = afterStep(cluster.clocks, id, state, event, turn);
    const history = withStep(cluster.history, id, state, event, turn.state);
    return withTurn({ ...cluster, requests, history, clocks }, id, cluster.lastTurn(id) + 1, turn);
  },

  /**
   * The oldest pending turn becomes durable, perhaps even after a crash.
   * Assumed: writes reach the disk in order, each whole or not at all, and nothing else changes it.
   */
  write: (cluster: Cluster, id: ServerId): Cluster | null => {
    const number = cluster.lastDurable(id) + 1;
    if (number > cluster.lastTurn(id)) return null;
    const write = writeOf(cluster.turn(id, number));
    const disk = write === null ? cluster.disk(id) : durableAfter(cluster.disk(id), write);
    return {
      ...cluster,
      lastDurable: updated(cluster.lastDurable, id, number),
      disk: updated(cluster.disk, id, disk),
    };
  },

  /**
   * The host sends the message at `position` among the effects of the turn `number`. That may
   * happen even after a crash, as from the buffer of a socket.
   * Assumed: a message waits until its turn is durable. Only a snapshot, a heartbeat response and a
   * message that the kernel has marked `early` need not wait. For leases, see `afterResponse` too.
   */
  send: (cluster: Cluster, id: ServerId, number: number, position: number): Cluster | null => {
    if (number < 0 || number > cluster.lastTurn(id)) return null;
    const effect = effectAt(cluster.turn(id, number), position);
    if (effect?.kind !== "send" && effect?.kind !== "send-snapshot") return null;
    const { message } = effect;
    const [disk, lastDurable] = [cluster.disk(id), cluster.lastDurable(id)];
    const isResponse = message.kind === "heartbeat-response";
    const waits = effect.kind === "send" && !effect.early && !isResponse;
    if (waits && number > lastDurable) return null;
    const clocks = isResponse
      ? afterResponse(cluster.clocks, disk, lastDurable, number, (it) => cluster.turn(id, it).state)
      : cluster.clocks;
    return { ...cluster, clocks, wasSent: (it) => isSame(it, message) || cluster.wasSent(it) };
  },

  /**
   * The host looks at the next effect, and gives an `apply` or an `install-snapshot` to the state
   * machine. Assumed: it does so in the order of the effects, and skips or repeats none.
   */
  feed: (cluster: Cluster, id: ServerId): Cluster | null => {
    if (!cluster.isUp(id)) return null;
    const { turn, position, applied } = cluster.machine(id);
    const effect = effectAt(cluster.turn(id, turn), position);
    const next =
      effect === null
        ? { turn: turn + 1, position: 0, applied }
        : { turn, position: position + 1, applied: appliedAfter(applied, effect) };
    if (next.turn > cluster.lastTurn(id)) return null;
    return { ...cluster, machine: updated(cluster.machine, id, next) };
  },

  /** The server's clock advances to `time`, by any amount. No other event takes time. */
  tick: (cluster: Cluster, id: ServerId, time: number): Cluster | null => {
    if (time < cluster.clocks.now(id)) return null;
    return { ...cluster, clocks: afterTick(cluster.clocks, id, time) };
  },

  /** The server stops, at any moment. */
  crash: (cluster: Cluster, id: ServerId): Cluster | null => {
    return { ...cluster, isUp: updated(cluster.isUp, id, false) };
  },
};

/** Timeouts and requests may come at any time, whatever the clocks show. */
function mayArrive(cluster: Cluster, id: ServerId, event: Event, reported: number): boolean {
  // Assumed: no message is forged or changed. But it may be delivered to the wrong server.
  if (event.kind === "message") return cluster.wasSent(event.message);
  if (event.kind !== "persisted") return true;
  // Assumed: `persisted` has the fields of a durable write, which is that of the turn `reported`.
  if (reported < 0 || reported > cluster.lastDurable(id)) return false;
  const write = writeOf(cluster.turn(id, reported));
  return (
    write !== null &&
    write.currentTerm === event.currentTerm &&
    write.lastIndex === event.lastIndex &&
    write.lastTerm === event.lastTerm
  );
}

/**
 * What always holds of a server `id`. All but the first property speak of a running server, and of
 * any state `other` that any server is or was in, with the settings `otherConfig`.
 */
export function properties(
  cluster: Cluster,
  id: ServerId,
  otherConfig: KernelConfig,
  other: State,
): Clauses {
  const atAnyTime = { canStartAgain: canStartAgain(cluster, id, otherConfig) };
  if (!cluster.isUp(id) || !cluster.wasIn(otherConfig, other)) return atAnyTime;
  const { history } = cluster;
  const { state, effects } = cluster.turn(id, cluster.lastTurn(id));
  const previous = cluster.turn(id, Math.max(0, cluster.lastTurn(id) - 1)).state;
  return {
    ...atAnyTime,
    // Election Safety, Log Matching, Leader Completeness and State Machine Safety.
    ...safety({ id: otherConfig.id, state: other }, { id, state }),
    // Leader Append-Only.
    ...stepSafety(previous, state),
    ...onceAndInOrder(cluster, id),
    // An entry that a snapshot has replaced, up to `base`, is no longer in the log.
    onlyProposedCommands: all(base(state) + 1, state.commitIndex + 1, (index) => {
      const { payload } = entry(state, index);
      return payload.kind !== "command" || cluster.requests.wasProposed(payload.command);
    }),
    commandsAreAppendedOnce: history.areCommandsAppendedOnce,
    changesAreProposed: history.areChangesProposed,
    // By Log Matching, it is the very entry that the leader appended.
    entriesWereAppended: inLog(state, (it) => history.wasAppended(it, entry(state, it).term)),
    // A log drops entries only for a snapshot whose bytes its host has.
    snapshotIsTheHosts: base(state) === 0 || history.hasSnapshot(id, base(state)),
    snapshotLeavesWithItsBytes: each(effects, (effect) => sendsItsSnapshot(state, effect)),
    leadersAreTrue:
      knowsTrueLeader(history, state) &&
      each(effects, (effect) => namesTrueLeader(history, previous, state, effect)),
    removalsAreTrue: each(
      effects,
      (effect) =>
        isRemovalCurrent(cluster.requests.committed, previous, effect) &&
        isRemovalTrue(history.isChangeCommitted, id, other, effect),
    ),
    linearizableReads: each(effects, (effect) => isFreshAnswer(cluster, id, effect)),
  };
}

/**
 * A server can start from its disk as it is now, with any valid settings. Assumed, for this
 * property alone: the first members of this server, and of each that has started, have sound names.
 */
function canStartAgain({ history, disk }: Cluster, id: ServerId, config: KernelConfig): boolean {
  const areSound = history.areFirstMembersSound && hasSoundNames(history.firstMembers(id));
  const isValid = config.id === id && areInRange(id, config);
  return !areSound || !isValid || canRecover(config, disk(id));
}

/**
 * What the state machine gets next is committed. It is either the entries that directly follow
 * those which the machine has, or a snapshot of more entries.
 */
function onceAndInOrder(cluster: Cluster, id: ServerId): Clauses {
  const { turn, position, applied } = cluster.machine(id);
  const effect = effectAt(cluster.turn(id, turn), position);
  return effect === null ? {} : application(cluster.turn(id, turn).state, applied, effect);
}

/**
 * With `read-ready`, the kernel lets the host answer a read once it has applied up to `index`. That
 * index covers all that any server had committed when the read was asked. A `reject`, too, names
 * only a read that was asked.
 */
export function isFreshAnswer(cluster: Cluster, id: ServerId, effect: Effect): boolean {
  const { wasAsked, committedBefore } = cluster.requests;
  if (!keepsRulesOfReads(cluster)) return true;
  if (effect.kind === "reject") return effect.read === null || wasAsked(id, effect.read);
  if (effect.kind !== "read-ready") return true;
  return wasAsked(id, effect.read) && effect.index >= committedBefore(id, effect.read);
}

/** Assumed, for `linearizableReads` alone. */
export function keepsRulesOfReads({ requests, clocks }: Cluster): boolean {
  return requests.areNamesUnique && (!requests.hadLeases || clocks.areRulesKept);
}

export function proposes(event: Event, command: string): boolean {
  if (event.kind === "propose") return event.command === command;
  return event.kind === "propose-batch" && event.commands.includes(command);
}

/** The record of requests, after the server `id` has got `event`. */
function withRequest(before: Requests, id: ServerId, event: Event): Requests {
  const asks = (server: ServerId, read: string): boolean =>
    server === id && event.kind === "read" && event.read === read;
  const repeatsAName = event.kind === "read" && before.wasAsked(id, event.read);
  return {
    ...before,
    wasProposed: (command) => proposes(event, command) || before.wasProposed(command),
    wasAsked: (server, read) => asks(server, read) || before.wasAsked(server, read),
    committedBefore: (server, read) =>
      asks(server, read) ? before.committed : before.committedBefore(server, read),
    areNamesUnique: before.areNamesUnique && !repeatsAName,
  };
}

/** The write of a turn, if it has one, is its first effect. */
export function writeOf(turn: Pick<Turn, "effects">): PersistEffect | null {
  const effect = effectAt(turn, 0);
  return effect?.kind === "persist" ? effect : null;
}

function effectAt({ effects }: Pick<Turn, "effects">, position: number): Effect | null {
  return position >= 0 && position < effects.length ? at(effects, position) : null;
}

/** The cluster in which the server `id` is up, and has `turn` as its last. */
function withTurn(cluster: Cluster, id: ServerId, number: number, turn: Turn): Cluster {
  return {
    ...cluster,
    isUp: updated(cluster.isUp, id, true),
    lastTurn: updated(cluster.lastTurn, id, number),
    turn: (server, it) => (server === id && it === number ? turn : cluster.turn(server, it)),
    wasIn: (config, state) =>
      (isSame(config, turn.config) && isSame(state, turn.state)) || cluster.wasIn(config, state),
    requests: {
      ...cluster.requests,
      committed: Math.max(cluster.requests.committed, turn.state.commitIndex),
      hadLeases: cluster.requests.hadLeases || turn.config.leaseReads,
    },
  };
}

/** The function `before`, with another value for one server. */
export function updated<T>(
  before: (id: ServerId) => T,
  id: ServerId,
  value: T,
): (id: ServerId) => T {
  return (server) => (server === id ? value : before(server));
}
