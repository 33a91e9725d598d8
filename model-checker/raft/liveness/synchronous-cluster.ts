/**
 * The cluster in a synchronous period, as after the global stabilization time (GST): no faults,
 * messages and disks are faster than timers, and every leader sends its heartbeats in time. It
 * restricts which of the engine's local transitions a state may take.
 */
import { lastIndex, lastTerm, type Message } from "../../../kernel/index.ts";
import { reliesOnLease } from "../../../spec/index.ts";
import type { AnyProtocol } from "../../engine/auxiliary-state.ts";
import { AUXILIARY, COUNT, HEAD, NO_MOVE, NONE, TO, WIDTH } from "../../engine/layout.ts";
import type { LocalTransitions } from "../../engine/local-transitions.ts";
import { type PlanOptions, planOf } from "../../engine/plan.ts";
import { packetsIn, processesIn, type Task } from "../../engine/task.ts";
import type { FairStep } from "../../search/livelocks.ts";
import { type Bounds, kernelConfigOf } from "../model/bounds.ts";
import { passesElectionTimer } from "../model/clocks.ts";
import type { Kernel } from "../model/kernel.ts";
import type { Process, ServerEvent, Up } from "../model/process.ts";
import { stepProcess } from "../model/step-process.ts";
import { isInContact } from "./contact.ts";
import { Goals } from "./goals.ts";
import { recoveryBounds, recoveryProtocol } from "./recovery-protocol.ts";

/** States with more messages in flight are not explored. */
const MAX_IN_FLIGHT = 100;
/** In place of a process id: the kernel throws on restart. */
const CANNOT_RUN = -1;

/** An enabled move of the server at a position. */
export interface Edge {
  readonly server: number;
  readonly slot: number;
  /** The index in the record of the packet that arrives, or `NONE`. */
  readonly packetAt: number;
}

/** An event of the server at a position. */
export interface Happening {
  readonly server: number;
  readonly event: ServerEvent;
}

/** The transition relation on state records (`engine/layout.ts`). */
export class SynchronousCluster {
  readonly task: Task;
  readonly goals: Goals;
  private readonly transitions: LocalTransitions;
  private readonly kernel: Kernel;
  private readonly bounds: Bounds;
  private readonly servers: number;
  private readonly auxiliary: number;
  private readonly restarted = new WeakMap<Process, number>();

  constructor(kernel: Kernel, bounds: Bounds, options: PlanOptions) {
    this.kernel = kernel;
    this.bounds = recoveryBounds(bounds);
    const protocol = recoveryProtocol(kernel, this.bounds) as AnyProtocol;
    this.task = planOf(protocol, { mergeEqual: true }, options);
    this.transitions = this.task.transitions;
    this.servers = this.task.initial.length;
    this.auxiliary = this.transitions.auxiliary.initial();
    this.goals = new Goals(bounds, (id) => this.processOf(id));
  }

  /** The state at GST: nothing in flight, all servers up. Null if a restart throws. */
  stateOf(processes: readonly Process[]): Int32Array | null {
    const record = new Int32Array(HEAD + this.servers);
    record[AUXILIARY] = this.auxiliary;
    for (const [i, process] of processes.entries()) record[HEAD + i] = this.running(process);
    return record.includes(CANNOT_RUN) ? null : record;
  }

  private running(process: Process): number {
    const known = this.restarted.get(process);
    if (known !== undefined) return known;
    const { kernel, bounds } = this;
    const config = kernelConfigOf(bounds, process.id);
    const { process: up, broken } =
      process.kind === "up"
        ? { process, broken: null }
        : stepProcess(kernel, config, process, { kind: "restart" }, bounds);
    const id = broken === null ? this.idOf(up) : CANNOT_RUN;
    this.restarted.set(process, id);
    return id;
  }

  private idOf(process: Process): number {
    return this.transitions.processes.intern({ name: process.id, process });
  }

  private processOf(id: number): Up {
    return this.transitions.processes.valueOf(id).process as Up;
  }

  private inputOf(slot: number): ServerEvent {
    return (this.transitions.actions[slot] as { readonly input: ServerEvent }).input;
  }

  private targetOf(slot: number): number {
    return this.transitions.moves.cells[slot * WIDTH + TO] as number;
  }

  /** The enabled moves, those likeliest to reach the goals first. */
  edgesFrom(record: Int32Array): readonly Edge[] {
    const busy = this.writesAndDeliveries(record);
    return busy.length > 0 ? busy : this.timers(record);
  }

  /**
   * The same moves with their fairness constraints. The action null stands for the steps that the
   * bounds cut off: a delivery, or a campaign beyond the last term.
   */
  *fairStepsFrom(record: Int32Array): Iterable<FairStep<Int32Array, Happening | null>> {
    for (const edge of this.edgesFrom(record)) {
      const { server, slot, packetAt } = edge;
      const packet = record[packetAt];
      const event = packet === undefined ? this.inputOf(slot) : this.arrivalOf(packet);
      // A failed snapshot transfer is a fault, so fairness does not demand it.
      const isFault = event.kind === "snapshot-failed";
      const constraint = isFault ? null : `${server} ${packet ?? event.kind}`;
      const next = this.after(record, edge);
      yield { action: { server, event }, constraint, next: next && this.inEarliestTerm(next) };
    }
    if (this.leavesBounds(record)) yield { action: null, constraint: "cut off", next: null };
  }

  private arrivalOf(packet: number): ServerEvent {
    const { message } = this.transitions.network.components.valueOf(packet);
    return { kind: "message", message: message as Message };
  }

  /**
   * Shifts the terms of an idle, leaderless cluster down as far as its logs allow. The kernel only
   * compares and increments terms, so endless elections become a cycle.
   */
  private inEarliestTerm(record: Int32Array): Int32Array {
    if (record[COUNT] !== 0) return record;
    const all = [...processesIn(this.task, record)].map((id) => this.processOf(id));
    if (all.some((it) => it.state.role.kind === "leader" || it.stream.length > 0)) return record;
    const lowest = Math.min(...all.map(({ state }) => state.currentTerm));
    const shift = lowest - Math.max(...all.map(({ state }) => lastTerm(state.log))) - 1;
    if (shift <= 0) return record;
    const shifted = all.map(({ state, durable, ...rest }) => {
      const term = { currentTerm: state.currentTerm - shift };
      return this.idOf({ ...rest, state: { ...state, ...term }, durable: { ...durable, ...term } });
    });
    return Int32Array.of(...record.subarray(0, HEAD), ...shifted);
  }

  private leavesBounds(record: Int32Array): boolean {
    const { transitions, task, bounds } = this;
    for (const packet of packetsIn(task, record)) {
      const receiver = record[HEAD + (transitions.network.receivers.data[packet] as number)];
      if (transitions.onPacket(receiver as number, packet) === NO_MOVE) return true;
    }
    const isInLastTerm = (id: number) => this.processOf(id).state.currentTerm >= bounds.terms;
    return this.goals.leaderOf(record) === NONE && processesIn(task, record).some(isInLastTerm);
  }

  private writesAndDeliveries(record: Int32Array): readonly Edge[] {
    const { servers, transitions } = this;
    const edges: Edge[] = [];
    for (let server = 0; server < servers; server++) {
      const process = record[HEAD + server] as number;
      if (this.processOf(process).stream.length === 0) continue;
      const slot = transitions.own(process).find((it) => this.inputOf(it).kind === "flush");
      if (slot !== undefined) edges.push({ server, slot, packetAt: NONE });
    }
    for (let packetAt = HEAD + servers; packetAt < record.length; packetAt++) {
      const packet = record[packetAt] as number;
      const server = transitions.network.receivers.data[packet] as number;
      const slot = transitions.onPacket(record[HEAD + server] as number, packet);
      if (slot !== NO_MOVE) edges.push({ server, slot, packetAt });
    }
    return edges;
  }

  private timers(record: Int32Array): readonly Edge[] {
    const { goals, transitions } = this;
    const leader = goals.leaderOf(record);
    const idAt = (server: number): number => record[HEAD + server] as number;
    const all = Array.from({ length: this.servers }, (_, server) => this.processOf(idAt(server)));
    const order = [...all.keys()].sort((a, b) =>
      leader === NONE
        ? bestCandidateFirst(all[a] as Up, all[b] as Up)
        : Number(b === leader) - Number(a === leader),
    );
    const isQuiescent = goals.isQuiescent(goals.reachedIn(record));
    // The order in which timers started is unknown here, so elections wait until no lease is left.
    const isLeasing =
      this.bounds.clocks === "bounded" && all.some(({ state }) => reliesOnLease(state.role));
    const isLeader = (process: number): boolean => goals.isLeader(process);
    const isLeaderless = all.every(({ state }) => state.role.kind !== "leader");
    const [elections, others, last]: [Edge[], Edge[], Edge[]] = [[], [], []];
    for (const server of order) {
      for (const slot of transitions.own(idAt(server))) {
        const edge = { server, slot, packetAt: NONE };
        const event = this.inputOf(slot);
        if (event.kind === "propose" && !isQuiescent) continue;
        if (!passesElectionTimer(event)) others.push(edge);
        else if (isLeasing) continue;
        else if (isLeaderless) elections.push(edge);
        // A leader's timer only makes it look at who answered.
        else if ([idAt(server), this.targetOf(slot)].every(isLeader)) others.push(edge);
        else if (!isInContact(all[server] as Up, all)) last.push(edge);
      }
    }
    return [...elections, ...others, ...last];
  }

  /** The state after `edge`; null if it has too many messages in flight. */
  after(record: Int32Array, { server, slot, packetAt }: Edge): Int32Array | null {
    const start = HEAD + this.servers;
    const next: number[] = [];
    for (let at = 0; at < record.length; at++) if (at !== packetAt) next.push(record[at] as number);
    for (const packet of this.transitions.moves.sentBy(slot)) {
      if (!next.includes(packet, start)) next.push(packet);
    }
    next[HEAD + server] = this.targetOf(slot);
    next[COUNT] = next.length - start;
    return next.length - start > MAX_IN_FLIGHT ? null : new Int32Array(next);
  }
}

/** The more up-to-date log comes first, then the higher term. */
function bestCandidateFirst({ state: a }: Up, { state: b }: Up): number {
  const byLog = lastTerm(b.log) - lastTerm(a.log) || lastIndex(b.log) - lastIndex(a.log);
  return byLog || b.currentTerm - a.currentTerm;
}
