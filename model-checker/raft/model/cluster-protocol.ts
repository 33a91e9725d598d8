/**
 * A cluster of real kernels as a protocol, for the engine that knows no Raft. Budgets are part of
 * the history: what a server does by itself is seen, and cannot happen where nothing is left.
 */
import type { Message, ServerId } from "../../../kernel/index.ts";
import {
  type Always,
  type CommittedHistory,
  FAIR_PROGRESS,
  isMajorityOfCommitted,
  type LogView,
  logViewOf,
  PROGRESS,
  type ServerView,
  type Situation,
  situations,
  sometimes,
} from "../../../spec/index.ts";
import type {
  Properties,
  Property,
  Protocol,
  ProtocolBounds,
  ProtocolEvent,
  TakenStep,
} from "../../protocol/protocol.ts";
import {
  actionProperty,
  CONFORMANCE,
  type Conformance,
  isExercisable,
} from "../conformance/contract.ts";
import type { FairProgressCheck } from "../liveness/fair-progress.ts";
import type { ProgressCheck } from "../liveness/progress-check.ts";
import { type Bounds, kernelConfigOf, meets, serverNames } from "./bounds.ts";
import { isBound, passesElectionTimer } from "./clocks.ts";
import { type Budget, type Environment, type Observation, record, spend } from "./environment.ts";
import type { Kernel } from "./kernel.ts";
import { exceeds, type PossibleEvent, possibleEvents } from "./possible-events.ts";
import type { Process, ServerEvent } from "./process.ts";
import { type PropertySelection, selectedProperties } from "./property-selection.ts";
import { type ServerOutcome, stepProcess, viewOf } from "./step-process.ts";
import { interchangeable, renamed } from "./symmetry.ts";
import type { World } from "./world.ts";

/** What the history keeps of a step, and what it may rule out. */
type Fact =
  | Observation
  /** A budget is used, at `ordinal` if not null. */
  | { readonly kind: "spent"; readonly item: keyof Budget; readonly ordinal: number | null }
  /** An election timer of this server passes, where clocks run alike. */
  | { readonly kind: "timer-passed"; readonly id: ServerId };

type ClusterProperty = Property<Process, Message, PossibleEvent, Fact, Environment, LogView>;
type ClusterStep = TakenStep<Process, Message, PossibleEvent, Fact>;

/** Servers as processes, events as their inputs. */
export type ClusterProtocol = Protocol<Process, Message, PossibleEvent, Fact, Environment, LogView>;

/** What properties over steps see of one. */
interface Detail extends Pick<ServerOutcome, "steps" | "broken"> {
  /** Whether the specification does not allow it. */
  readonly strays: boolean;
  /** The actions of the specification that it takes. */
  readonly actions: ReadonlySet<string>;
}

/** What to ask of a cluster. */
export interface Demands {
  /** Every step must be one of `tla/Raft.tla`. */
  readonly conformance?: Conformance | null;
  /** From every state, the servers must be able to get back to work. */
  readonly recovery?: ProgressCheck | null;
  /** From every state, they must get there in every fair run. */
  readonly inevitable?: FairProgressCheck | null;
  /** Whether to ask the safety properties. They are, unless false. */
  readonly safety?: boolean;
  readonly properties?: PropertySelection | undefined;
  /** Names of situations to look for, whatever the bounds. */
  readonly witnesses?: readonly string[] | undefined;
}

/** A `sometimes` of end-to-end checks, where a throw violates nothing but hides what follows. */
export const KERNEL_THROWS = "the kernel throws";

/** Stands between the name of a property and the number of a further clause. */
const CLAUSE = "\0";

/** The name of the property that has `key` in the protocol. */
export function propertyOfKey(key: string): string {
  return key.split(CLAUSE)[0] as string;
}

/** The cluster from `world` on. */
export function clusterProtocol(
  { kernel, bounds, processes, network, environment }: World,
  demands: Demands = {},
): ClusterProtocol {
  const { conformance = null, recovery = null, inevitable = null, safety = true } = demands;
  const { properties, witnesses = [] } = demands;
  const isEndToEnd = properties === "end-to-end";
  const names = serverNames(bounds);
  const configs = new Map(names.map((name) => [name, kernelConfigOf(bounds, name)]));
  const configOf = (id: ServerId) => configs.get(id) ?? kernelConfigOf(bounds, id);
  const see = (process: Process): ServerView => viewOf(configOf(process.id), process);
  return {
    processes: Object.fromEntries(processes.map((process) => [process.id, process])),
    packets: network.messages.map((message) => ({ from: message.from, to: message.to, message })),
    inputs: (_name, process) => possibleEvents(kernel, process, bounds, null),
    step(name, process, event) {
      const isMessage = event.kind === "message";
      if (isMessage && process.kind === "down") return null;
      const outcome = stepProcess(kernel, configOf(name), process, eventOf(event), bounds);
      if (exceeds(outcome.process, bounds) !== null) return null;
      const cost = isMessage ? [] : costOf(event.input, name, bounds);
      if (outcome.broken !== null && isEndToEnd) {
        return { next: process, seen: cost, detail: detailOf({ ...outcome, steps: [] }, null) };
      }
      if (outcome.broken !== null && safety) throw new Error(outcome.broken);
      return {
        next: outcome.process,
        sent: outcome.sent.map((message) => ({ to: message.to, message })),
        seen: [...cost, ...outcome.observations],
        detail: detailOf(outcome, conformance),
      };
    },
    history: { initial: environment, after: (it, fact) => after(it, fact, bounds) },
    always: {
      ...named(safety ? selectedProperties(properties) : [], (property) =>
        alwaysOf(property, see, kernel),
      ),
      ...(conformance === null ? {} : { [CONFORMANCE]: conforming }),
      ...(recovery === null
        ? {}
        : { [PROGRESS]: recovering((all) => recovery.isPossible(all), names) }),
      ...(inevitable === null
        ? {}
        : { [FAIR_PROGRESS]: recovering((all) => inevitable.livelockOf(all) === null, names) }),
    },
    sometimes: {
      ...named(
        // What the bounds rule out would only tell processes apart.
        [
          ...new Set([
            ...sometimes.filter(({ needs }) => meets(bounds, needs)),
            ...situations.filter(({ name }) => witnesses.includes(name)),
          ]),
        ],
        (property) => sometimesOf(property, see),
      ),
      ...(conformance === null ? {} : exercised(conformance, bounds)),
      ...(isEndToEnd ? { [KERNEL_THROWS]: throwing } : {}),
    },
    view: (_name, process) => logViewOf(see(process)),
    alike: interchangeable(bounds).map((positions) => positions.map((i) => names[i] as ServerId)),
    rename: renamed,
  };
}

/** The bounds that are not the cluster's own. */
export function networkBounds(bounds: Bounds): ProtocolBounds {
  const { network, messages, duplications, loss } = bounds;
  const mergeEqual = network !== "fifo";
  return { network: mergeEqual ? "once" : "fifo", mergeEqual, messages, duplications, loss };
}

/** What happens to the server. */
export function eventOf(event: ProtocolEvent<Message, PossibleEvent>): ServerEvent {
  return event.kind === "input" ? event.input.event : { kind: "message", message: event.message };
}

/** What must be possible for an event to happen: it comes first. */
function costOf(
  { event, spends, ordinal }: PossibleEvent,
  id: ServerId,
  { leaseReads, clocks }: Bounds,
): readonly Fact[] {
  const isTimed = leaseReads && clocks === "bounded" && passesElectionTimer(event);
  return [
    ...(isTimed ? [{ kind: "timer-passed", id } as const] : []),
    ...(spends === null ? [] : [{ kind: "spent", item: spends, ordinal } as const]),
  ];
}

function detailOf(
  { steps, serverSteps, broken }: ServerOutcome,
  conformance: Conformance | null,
): Detail {
  const actions = new Set<string>();
  const take = (action: string) => actions.add(action);
  const strays = serverSteps.some((step) => (conformance?.check(step, take) ?? null) !== null);
  return { steps, broken, strays, actions };
}

const conforming: ClusterProperty = { over: "step", holds: (step) => !seenIn(step).strays };

const throwing: ClusterProperty = { over: "step", holds: (step) => seenIn(step).broken !== null };

function recovering(
  isRight: (processes: readonly Process[]) => boolean,
  names: readonly ServerId[],
): ClusterProperty {
  return {
    over: "processes",
    holds: (processes) => isRight(names.map((name) => processes[name] as Process)),
  };
}

/** Every action that the bounds allow is taken somewhere. */
function exercised(
  { figures }: Conformance,
  bounds: Bounds,
): ClusterProtocol["sometimes"] & object {
  const names = [...figures.actionsExercised, ...figures.actionsNeverExercised];
  return Object.fromEntries(
    names
      .filter((name) => isExercisable(name, bounds))
      .map((name) => [
        actionProperty(name),
        { over: "step", holds: (step) => seenIn(step).actions.has(name) },
      ]),
  );
}

function after(environment: Environment, fact: Fact, bounds: Bounds): Environment | null {
  if (fact.kind === "timer-passed")
    return isBound(environment.leases, fact.id) ? null : environment;
  if (fact.kind !== "spent") return record(environment, [fact]);
  const { item, ordinal } = fact;
  if (ordinal !== null && environment.budget[item] !== ordinal) return null;
  return spend(environment, item, bounds);
}

function named<T extends { readonly name: string }>(
  properties: readonly T[],
  translate: (property: T) => ClusterProperty,
): Properties<Process, Message, PossibleEvent, Fact, Environment, LogView> {
  const keyOf = ({ name }: T, i: number): string =>
    properties.findIndex((it) => it.name === name) === i ? name : name + CLAUSE + i;
  return Object.fromEntries(properties.map((it, i) => [keyOf(it, i), translate(it)]));
}

function seenIn({ detail }: ClusterStep): Detail {
  return detail as Detail;
}

function alwaysOf(
  property: Always,
  see: (process: Process) => ServerView,
  { withSessions }: Kernel,
): ClusterProperty {
  switch (property.over) {
    case "step":
      return {
        over: "step",
        holds: (step) => seenIn(step).steps.every((it) => property.holds(it)),
      };
    case "server":
      return { over: "process", holds: (process) => property.holds(see(process)) };
    case "pair":
      return { over: "pair", holds: (one, other) => property.holds(one.log, other.log) };
    case "history":
      return { over: "history", holds: ({ history }) => property.holds(history, withSessions) };
    case "server-history":
      return {
        over: "process-history",
        holds: (view, { history }) => property.holds(view, committedOf(history)),
      };
    case "quorum-history":
      return {
        over: "quorum",
        holds: (view, { history }) => property.holds(view, committedOf(history)),
        enough: (names, { history }) => isMajorityOfCommitted(committedOf(history), names),
      };
  }
}

function committedOf({ founding, committed }: CommittedHistory): CommittedHistory {
  return { founding, committed };
}

function sometimesOf(property: Situation, see: (process: Process) => ServerView): ClusterProperty {
  if (property.over === "pair") {
    return { over: "pair", holds: (one, other) => property.reached(one.log, other.log) };
  }
  if (property.over === "server-history") {
    return {
      over: "process-history",
      holds: (view, { history }) => property.reached(view, committedOf(history)),
    };
  }
  return {
    over: "step",
    holds: (step) => {
      if (property.over === "step") return seenIn(step).steps.some((it) => property.reached(it));
      if (property.over !== eventOf(step.event).kind) return false;
      return property.reached(see(property.over === "crash" ? step.before : step.next));
    },
  };
}
