/**
 * The cluster world: servers, network, budgets and history, and everything that can happen to
 * them. Immutable. Checker, oracle, simulator, scripts and replay all run this.
 */
import type {
  KernelConfig,
  LogIndex,
  Message,
  ServerId,
  SnapshotTransfer,
} from "../../../kernel/index.ts";
import { messageOf } from "../../../lib/text/error-message.ts";
import {
  awaitedTransfers,
  isAmong,
  type KernelStep,
  neededTimers,
  type Restart,
  reportOf,
  timerOf,
} from "../../../spec/index.ts";
import { ProtocolError } from "../../protocol/plain-data.ts";
import { type Bounds, bootstrapDurable, kernelConfigOf, serverNames, targetOf } from "./bounds.ts";
import { isBound, passesElectionTimer } from "./clocks.ts";
import {
  type Budget,
  type Environment,
  initialEnvironment,
  limitOf,
  record,
  spend,
} from "./environment.ts";
import { type Kernel, realKernel } from "./kernel.ts";
import {
  emptyNetwork,
  isDeliverable,
  type Network,
  partitioned,
  positionInFlight,
  without,
  withSent,
} from "./network.ts";
import { whyNoHostGives, withoutOutstanding } from "./outstanding.ts";
import { exceeds, possibleEvents } from "./possible-events.ts";
import type { Process, ServerEvent } from "./process.ts";
import { type ServerStep, start, stepProcess } from "./step-process.ts";

/** A cluster at one moment. `configs` and `processes` are in the order of the servers' names. */
export interface World {
  /** The code under test. All other fields are plain data. */
  readonly kernel: Kernel;
  readonly bounds: Bounds;
  readonly configs: readonly KernelConfig[];
  readonly processes: readonly Process[];
  readonly network: Network;
  readonly environment: Environment;
}

/** A local action of one server, named as in the schedule syntax. */
export type ServerAction = { readonly server: ServerId } & (
  | { readonly kind: Exclude<(typeof PLAIN_ACTIONS)[number], "snapshot"> }
  /** A snapshot up to `lastIndex`, or of all that the server knows to be committed. */
  | { readonly kind: "snapshot"; readonly lastIndex?: LogIndex }
  | { readonly kind: "propose"; readonly command: string }
  | { readonly kind: "propose-batch"; readonly commands: readonly string[] }
  | { readonly kind: "read"; readonly read: string }
  /** A membership change to `target`, as the bounds write it. */
  | { readonly kind: "configure"; readonly target: string }
  | { readonly kind: "transfer" | "disconnect"; readonly peer: ServerId }
  | (SnapshotTransfer & { readonly kind: "snapshot-sent" | "snapshot-failed" })
);

/** The local actions whose only argument is the server. */
export const PLAIN_ACTIONS = [
  "timeout",
  "minimum-timeout",
  "heartbeat",
  "lease-timeout",
  "flush",
  "crash",
  "restart",
  "restart-other",
  "campaign",
  "snapshot",
] as const;

/** An action on a message in flight. `duplicate` delivers a copy and leaves the message. */
export interface MessageAction {
  readonly kind: "deliver" | "duplicate" | "drop";
  readonly message: Message;
}

/** The label of a transition of a world. */
export type Action =
  | ServerAction
  | MessageAction
  | { readonly kind: "partition"; readonly groups: readonly (readonly ServerId[])[] }
  | { readonly kind: "heal" };

/** The result of an action. */
export interface WorldStep {
  readonly world: World;
  /** The server it happened to, if one. */
  readonly server: ServerId | null;
  readonly sent: readonly Message[];
  readonly serverSteps: readonly ServerStep[];
  readonly steps: readonly KernelStep[];
  /** The message of the kernel's exception, if it threw. */
  readonly broken: string | null;
  /** Present after a restart, if a user's property looks at restarts. */
  readonly restart?: Restart | undefined;
}

/** Why an action was not carried out: not possible here, or outside the bounds. */
export interface Refusal {
  readonly refused: string;
  /** Whether it could happen, but the bounds leave it out. */
  readonly outOfBounds: boolean;
}

/** The event that a local action gives to `process`. */
export function serverEventOf(action: ServerAction, process: Process): ServerEvent {
  switch (action.kind) {
    case "timeout":
      return { kind: "election-timeout" };
    case "minimum-timeout":
      return { kind: "minimum-election-timeout" };
    case "heartbeat":
      return { kind: "heartbeat-timeout" };
    case "snapshot": {
      const committed = process.kind === "up" ? process.state.commitIndex : 0;
      return { kind: "snapshot-taken", lastIndex: action.lastIndex ?? committed };
    }
    case "propose":
      return { kind: "propose", command: action.command };
    case "propose-batch":
      return { kind: "propose-batch", commands: action.commands };
    case "read":
      return { kind: "read", read: action.read };
    case "configure":
      return { kind: "propose-configuration", ...targetOf(action.target) };
    case "transfer":
      return { kind: "transfer-leadership", to: action.peer };
    case "disconnect":
      return { kind: "peer-unreachable", peer: action.peer };
    case "snapshot-sent":
    case "snapshot-failed": {
      const { server: _, ...event } = action;
      return event;
    }
    default:
      return { kind: action.kind };
  }
}

/** The local action that gives `server` this event. */
export function serverActionOf(event: ServerEvent, server: ServerId): ServerAction {
  switch (event.kind) {
    case "election-timeout":
      return { kind: "timeout", server };
    case "minimum-election-timeout":
      return { kind: "minimum-timeout", server };
    case "heartbeat-timeout":
      return { kind: "heartbeat", server };
    case "snapshot-taken":
      return { kind: "snapshot", server, lastIndex: event.lastIndex };
    case "propose":
      return { kind: "propose", server, command: event.command };
    case "propose-batch":
      return { ...event, server };
    case "read":
      return { kind: "read", server, read: event.read };
    case "propose-configuration": {
      const learners = event.learners.length === 0 ? "" : `+${event.learners.join(",")}`;
      const force = event.force ? "!" : "";
      return { kind: "configure", server, target: `${event.voters.join(",")}${learners}${force}` };
    }
    case "transfer-leadership":
      return { kind: "transfer", server, peer: event.to };
    case "peer-unreachable":
      return { kind: "disconnect", server, peer: event.peer };
    case "snapshot-sent":
    case "snapshot-failed":
      return { ...event, server };
    case "message":
      throw new Error("a message arrives by no local action");
    default:
      return { kind: event.kind, server };
  }
}

/** The budget that a local action uses. */
const SPENDS: Partial<Record<ServerAction["kind"], keyof Budget>> = {
  crash: "crashes",
  propose: "proposals",
  "propose-batch": "proposals",
  snapshot: "snapshots",
  configure: "changes",
  transfer: "transfers",
  read: "reads",
  campaign: "campaigns",
  disconnect: "disconnections",
};

/**
 * The initial state of a cluster whose servers run `kernel`.
 * @throws ProtocolError if a new server of that kernel does not start.
 */
export function initialWorld(bounds: Bounds, kernel = realKernel): World {
  const configs = serverNames(bounds).map((id) => kernelConfigOf(bounds, id));
  const processes = configs.map((config) => newServer(bounds, kernel, config));
  return {
    kernel,
    bounds,
    configs,
    processes,
    network: emptyNetwork(bounds.network),
    environment: initialEnvironment(bounds, processes[0]?.durable.snapshot.configuration),
  };
}

/** No action leads to a first start, so its failure cannot be shown as a run. */
function newServer(bounds: Bounds, kernel: Kernel, config: KernelConfig): Process {
  try {
    const durable = bootstrapDurable(bounds, config.id, kernel.initialDurable);
    const given = bootstrapDurable(bounds, config.id).snapshot.configuration.learners;
    const { learners } = durable.snapshot.configuration;
    // No property would miss a learner, but the verdict names it.
    if (learners.toSorted().join() !== given.toSorted().join()) {
      throw new Error(`it has the learners [${learners}], and the bounds have [${given}]`);
    }
    return start(kernel, config, durable, kernel.own !== undefined).process;
  } catch (cause) {
    const why = messageOf(cause);
    const what = `the kernel's initialDurable and recover do not start a new server ${config.id}`;
    throw new ProtocolError(`${what}: ${why}`, { cause });
  }
}

/** `world` with hosts that give any timeout and any report, also one that nothing has caused. */
export function withLaxHosts(world: World): World {
  return { ...world, processes: world.processes.map(withoutOutstanding) };
}

/** The position of a server, or -1. */
export function positionOf(world: World, id: ServerId): number {
  return world.configs.findIndex((config) => config.id === id);
}

/**
 * The actions enabled within the bounds, including those that would overfill the network or a log,
 * which only `perform` can tell. The order is fixed: messages in the order of sending, then servers
 * by name. Partitions are for scripts: loss covers them.
 */
export function enabledActions(world: World): readonly Action[] {
  const { bounds, network, processes, environment } = world;
  const actions: Action[] = [];
  const { budget } = environment;
  network.messages.forEach((message, position) => {
    if (!isDeliverable(network, position)) return;
    if (processes[positionOf(world, message.to)]?.kind === "up") {
      actions.push({ kind: "deliver", message });
      if (budget.duplications < bounds.duplications) actions.push({ kind: "duplicate", message });
    }
    if (bounds.loss) actions.push({ kind: "drop", message });
  });
  for (const process of processes) {
    for (const { event, spends } of possibleEvents(world.kernel, process, bounds, budget)) {
      if (spends !== null && budget[spends] >= limitOf(bounds, spends)) continue;
      if (isTooEarly(world, process.id, event)) continue;
      actions.push(serverActionOf(event, process.id));
    }
  }
  return actions;
}

function refuse(refused: string, outOfBounds = false): Refusal {
  return { refused, outOfBounds };
}

/** Performs `action`, or says why it is disabled. */
export function perform(world: World, action: Action): WorldStep | Refusal {
  switch (action.kind) {
    case "partition":
    case "heal": {
      const groups = action.kind === "heal" ? null : action.groups;
      return environmentStep({ ...world, network: partitioned(world.network, groups) });
    }
    case "deliver":
    case "duplicate":
    case "drop":
      return performOnMessage(world, action);
    default:
      return performOnServer(world, action);
  }
}

/** A step in which no server participates; also used for the initial state. */
export function environmentStep(world: World): WorldStep {
  return { world, server: null, sent: [], serverSteps: [], steps: [], broken: null };
}

function performOnMessage(world: World, { kind, message }: MessageAction): WorldStep | Refusal {
  const { network, environment, bounds } = world;
  const position = positionInFlight(network, message);
  if (position === -1) return refuse("no such message is in flight");
  if (!isDeliverable(network, position)) return refuse("an earlier message of this link is ahead");
  const rest = without(network, position);
  if (kind === "drop") return environmentStep({ ...world, network: rest });
  if (kind === "deliver") {
    return stepServer({ ...world, network: rest }, message.to, { kind: "message", message });
  }
  const spent = spend(environment, "duplications", bounds);
  if (spent === null) return refuse("no duplication is left", true);
  return stepServer({ ...world, environment: spent }, message.to, { kind: "message", message });
}

function performOnServer(world: World, action: ServerAction): WorldStep | Refusal {
  const { environment, bounds, processes } = world;
  const process = processes[positionOf(world, action.server)];
  if (process === undefined) return refuse(`there is no server ${action.server}`);
  const item = SPENDS[action.kind];
  const spent = item === undefined ? environment : spend(environment, item, bounds);
  if (spent === null) return refuse(`no ${action.kind} is left`, true);
  const event = serverEventOf(action, process);
  if (isTooEarly(world, action.server, event)) {
    return refuse("clocks that run alike allow it only once the leader's lease has ended", true);
  }
  if (event.kind === "restart-other" && bounds.settings !== "mixed") {
    return refuse("all servers have the same settings", true);
  }
  if (event.kind === "read" && isNameUsed(environment, event.read)) {
    return refuse(`a read named ${event.read} was asked before`);
  }
  return stepServer({ ...world, environment: spent }, action.server, event);
}

/** Whether the bounds' clocks rule out that `event` happens to the server `id` now. */
function isTooEarly({ bounds, environment }: World, id: ServerId, event: ServerEvent): boolean {
  if (bounds.clocks === "free" || !passesElectionTimer(event)) return false;
  return isBound(environment.leases, id);
}

function isNameUsed({ history }: Environment, name: string): boolean {
  return history.reads.some(({ read }) => read === name);
}

/** Why `process` cannot take `event`, or null. */
function impossible(config: KernelConfig, process: Process, event: ServerEvent): string | null {
  const isRestart = event.kind === "restart" || event.kind === "restart-other";
  if (process.kind === "down") return isRestart ? null : `${process.id} is down`;
  if (isRestart) return `${process.id} is not down`;
  if (event.kind === "flush" && process.stream.length === 0) {
    return `${process.id} has no write in progress`;
  }
  const uncaused = whyNoHostGives(process, event);
  if (uncaused !== null) return uncaused;
  const report = reportOf(event);
  if (report !== null && isAmong(awaitedTransfers(process.state), report)) {
    const isOpen = isAmong(process.host.transfers, report);
    return isOpen ? null : `${process.id} is not sending ${report.peer} that snapshot`;
  }
  const timer = timerOf(event);
  if (timer === null || process.host.timers.includes(timer)) return null;
  const isNeeded = neededTimers(config, process.state).includes(timer);
  return isNeeded ? `the ${timer} timer of ${process.id} does not run` : null;
}

function stepServer(world: World, id: ServerId, event: ServerEvent): WorldStep | Refusal {
  const { kernel, bounds, configs, processes } = world;
  const position = positionOf(world, id);
  const [config, process] = [configs[position], processes[position]];
  if (config === undefined || process === undefined) return refuse(`there is no server ${id}`);
  const reason = impossible(config, process, event);
  if (reason !== null) return refuse(reason);
  const outcome = stepProcess(kernel, config, process, event, bounds);
  const { sent, serverSteps, steps, broken, restart } = outcome;
  const excess = exceeds(outcome.process, bounds);
  if (excess !== null) {
    return refuse(excess === "log" ? "the log would be too long" : "no term is left", true);
  }
  const network = withSent(world.network, sent);
  // A kernel that throws is reported, whether or not what it sent before has room.
  if (broken === null && network.messages.length > bounds.messages) {
    return refuse("too many messages would be in flight", true);
  }
  const environment = record(world.environment, outcome.observations);
  const next = {
    ...world,
    processes: processes.with(position, outcome.process),
    network,
    environment,
  };
  return { world: next, server: id, sent, serverSteps, steps, broken, ...(restart && { restart }) };
}
