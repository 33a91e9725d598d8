/**
 * What happens once faults have stopped: messages and disks are faster than timers, and the leader
 * of the highest term sends its heartbeats in time. `recovery.ts` says why.
 */
import { lastTerm, type State } from "../../../kernel/index.ts";
import type { FairStep } from "../../search/fair-cycles.ts";
import { InternTable } from "../../search/intern-table.ts";
import { type Bounds, serverNames } from "../model/bounds.ts";
import { passesElectionTimer } from "../model/clocks.ts";
import type { Kernel } from "../model/kernel.ts";
import type { Process, ServerEvent, Up } from "../model/process.ts";
import { type Permutation, renamed } from "../model/symmetry.ts";
import { Goals } from "./goals.ts";
import { Packets } from "./packets.ts";
import { NO_TRANSITION, RecoveryTransitions } from "./transitions.ts";

/** A conversation with more messages than this in flight is not followed. */
const MAX_IN_FLIGHT = 100;

/** One thing that can happen: a transition of a server, to a packet or to itself. */
export interface Edge {
  readonly server: number;
  readonly transition: number;
  /** The packet's place in the record, or -1. */
  readonly packetAt: number;
}

/** What happens to the server at a position. */
export interface Happening {
  readonly server: number;
  readonly event: ServerEvent;
}

/** In place of a process: the kernel throws when it restarts. */
export const CANNOT_RUN = -1;

/** Steps between records: [environment, processes..., number of packets, packets...]. */
export class SynchronousCluster {
  readonly servers: number;
  readonly processes: InternTable<Process>;
  readonly packets: Packets;
  readonly goals: Goals;
  readonly transitions: RecoveryTransitions;
  /** What runs in place of a process when faults have stopped. */
  private readonly runningOf = new WeakMap<Process, number>();

  /** `onProcess` is told of every process, in the order of their ids. */
  constructor(
    kernel: Kernel,
    bounds: Bounds,
    group: readonly Permutation[],
    onProcess: (process: Process) => void = () => {},
  ) {
    this.servers = serverNames(bounds).length;
    this.goals = new Goals(bounds);
    this.packets = new Packets(bounds, group);
    this.processes = new InternTable<Process>("process", group, renamed, (process) => {
      onProcess(process);
      this.goals.addProcess(process);
      this.transitions.addProcess(process);
    });
    this.transitions = new RecoveryTransitions(kernel, bounds, this.processes, this.packets);
  }

  /** The process that runs in place of `process`, or `CANNOT_RUN`. */
  running(process: Process): number {
    let id = this.runningOf.get(process);
    if (id === undefined) {
      const running = this.transitions.running(process);
      id = running === null ? CANNOT_RUN : this.processes.intern(running);
      this.runningOf.set(process, id);
    }
    return id;
  }

  /** Everything that can happen without faults, the likeliest to help first. */
  edgesFrom(record: Int32Array): readonly Edge[] {
    const busy = this.busyIn(record);
    return busy.length > 0 ? busy : this.timersIn(record);
  }

  /**
   * The same steps for fair runs. Null stands for all that the bounds leave out: a reaction to a
   * message, or a campaign beyond the last term.
   */
  *fairStepsFrom(record: Int32Array): Iterable<FairStep<Int32Array, Happening | null>> {
    for (const edge of this.edgesFrom(record)) {
      const { server, transition, packetAt } = edge;
      const event = this.transitions.events[transition] as ServerEvent;
      const what = packetAt === -1 ? event.kind : record[packetAt];
      // That a snapshot fails is a fault.
      const duty = event.kind === "snapshot-failed" ? null : `${server} ${what}`;
      const next = this.after(record, edge);
      yield { action: { server, event }, duty, next: next && this.inEarliestTerm(next) };
    }
    if (this.leavesBounds(record)) yield { action: null, duty: "beyond the bounds", next: null };
  }

  /**
   * The same situation in the earliest term. The kernel compares terms and counts them up, nothing
   * else. So a cluster that elects nobody, term after term, is in the same state again.
   */
  private inEarliestTerm(record: Int32Array): Int32Array {
    const { servers, transitions } = this;
    if (record.length > servers + 2) return record;
    const processes = record.subarray(1, servers + 1);
    const values = [...processes].map((id) => this.processes.valueOf(id));
    const states = values.map((process) => (process.kind === "up" ? process.state : null));
    const isIdle = (state: State | null, i: number): boolean =>
      state !== null &&
      state.role.kind !== "leader" &&
      !transitions.isWriting[processes[i] as number];
    if (!states.every(isIdle)) return record;
    const terms = states.map((state) => state?.currentTerm ?? 0);
    const last = Math.max(...states.map((state) => (state === null ? 0 : lastTerm(state.log))));
    const fall = Math.min(...terms) - last - 1;
    if (fall <= 0) return record;
    const result = record.slice();
    values.forEach((process, i) => {
      const id = this.processes.intern(earlier(process as Up, fall));
      result[1 + i] = id;
    });
    return result;
  }

  private leavesBounds(record: Int32Array): boolean {
    const { servers, packets, transitions, goals } = this;
    for (let packetAt = servers + 2; packetAt < record.length; packetAt++) {
      const packet = record[packetAt] as number;
      const process = record[1 + (packets.receivers.data[packet] as number)] as number;
      if (transitions.onPacket(process, packet) === NO_TRANSITION) return true;
    }
    if (goals.leaderOf(record, servers) !== -1) return false;
    return record.subarray(1, servers + 1).some((process) => transitions.isInLastTerm[process]);
  }

  /** Writes and messages: while there are any, no timer fires. */
  private busyIn(record: Int32Array): readonly Edge[] {
    const { servers, transitions, packets } = this;
    const edges: Edge[] = [];
    for (let server = 0; server < servers; server++) {
      const process = record[1 + server] as number;
      if (!transitions.isWriting[process]) continue;
      const own = transitions.onItself(process).find(({ kind }) => kind === "flush");
      if (own === undefined) continue;
      edges.push({ server, transition: own.transition, packetAt: -1 });
    }
    for (let packetAt = servers + 2; packetAt < record.length; packetAt++) {
      const packet = record[packetAt] as number;
      const server = packets.receivers.data[packet] as number;
      const transition = transitions.onPacket(record[1 + server] as number, packet);
      if (transition === NO_TRANSITION) continue;
      edges.push({ server, transition, packetAt });
    }
    return edges;
  }

  private timersIn(record: Int32Array): readonly Edge[] {
    const { goals, transitions, servers } = this;
    const leader = goals.leaderOf(record, servers);
    const processOf = (server: number): number => record[1 + server] as number;
    const order = Array.from({ length: servers }, (_, server) => server).sort((a, b) => {
      if (leader !== -1) return Number(b === leader) - Number(a === leader);
      const [mine, other] = [processOf(a), processOf(b)];
      return (transitions.standing[other] as number) - (transitions.standing[mine] as number);
    });
    const isAtRest = goals.isAtRest(goals.reachedIn(record, servers));
    // Which timer was started first is not known here: wait until no lease is left.
    const isLeasing = order.some((server) => transitions.isLeasing[processOf(server)]);
    const contests: Edge[] = [];
    const others: Edge[] = [];
    const last: Edge[] = [];
    for (const server of order) {
      for (const { kind, transition } of transitions.onItself(processOf(server))) {
        const edge = { server, transition, packetAt: -1 };
        if (kind === "propose" && !isAtRest) continue;
        // A leader of the highest term lets nobody's election timers run out.
        const isContest = passesElectionTimer({ kind });
        if (isContest && isLeasing) continue;
        if (!isContest) others.push(edge);
        else if (leader === -1) contests.push(edge);
        else if (server === leader && goals.isLeader(transitions.to.data[transition] as number)) {
          others.push(edge);
        } else if (!goals.isMember(server, processOf(leader))) last.push(edge);
      }
    }
    return [...contests, ...others, ...last];
  }

  /** The state after `edge`; null where it would be out of hand. */
  after(record: Int32Array, { server, transition, packetAt }: Edge): Int32Array | null {
    const { servers, transitions } = this;
    const inFlight = [...record.subarray(servers + 2)];
    if (packetAt !== -1) inFlight.splice(packetAt - servers - 2, 1);
    const end = transitions.sentFrom.data[transition + 1] as number;
    for (let at = transitions.sentFrom.data[transition] as number; at < end; at++) {
      const packet = transitions.sent.data[at] as number;
      if (!inFlight.includes(packet)) inFlight.push(packet);
    }
    if (inFlight.length > MAX_IN_FLIGHT) return null;
    const next = new Int32Array(servers + 2 + inFlight.length);
    next.set(record.subarray(0, servers + 1));
    next[1 + server] = transitions.to.data[transition] as number;
    next[servers + 1] = inFlight.length;
    next.set(inFlight, servers + 2);
    return next;
  }
}

/** A server that leads no term, as it would be if its term were less by `fall`. */
function earlier(process: Up, fall: number): Up {
  const currentTerm = process.state.currentTerm - fall;
  const { state, durable } = process;
  return { ...process, state: { ...state, currentTerm }, durable: { ...durable, currentTerm } };
}
