/**
 * What servers do while a cluster recovers: the real kernel, each (process, event) run once. The
 * bounds are wider than those of the search, and faults and clients are left out but for one new
 * command.
 */
import { lastIndex, lastTerm } from "../../../kernel/index.ts";
import { holdsNewCommand, NEW_COMMAND, reliesOnLease } from "../../../spec/index.ts";
import { Int32List } from "../../../tables/growable.ts";
import { PairTable } from "../../../tables/pair-table.ts";
import type { InternTable } from "../../search/intern-table.ts";
import { type Bounds, kernelConfigOf } from "../model/bounds.ts";
import type { Kernel } from "../model/kernel.ts";
import { exceeds, possibleEvents } from "../model/possible-events.ts";
import type { Process, ServerEvent } from "../model/process.ts";
import { type ServerOutcome, stepProcess } from "../model/step-process.ts";
import type { Packets } from "./packets.ts";

/**
 * Campaigns that recovery may need beyond the terms of the search: one elects, and one more is
 * for a leader whose last deed is to step down.
 */
const MORE_TERMS = 2;

/** In place of a transition: it is outside the bounds, or the kernel threw. */
export const NO_TRANSITION = -1;
const UNKNOWN = -2;

/** The bounds within which a cluster that was explored within `bounds` may recover. */
export function recoveryBounds(bounds: Bounds): Bounds {
  return {
    ...bounds,
    terms: bounds.terms + MORE_TERMS,
    // Each leader, the present one included, adds at most a no-op, a new command, and the entry
    // that leaves a joint configuration.
    log: bounds.log + 3 * (MORE_TERMS + 1),
    heartbeats: true,
    crashes: 0,
  };
}

/** What a process may do by itself. */
export interface OwnTransition {
  readonly kind: ServerEvent["kind"];
  readonly transition: number;
}

/** Transitions and their columns. */
export class RecoveryTransitions {
  /** The process after it. */
  readonly to = new Int32List();
  /** What leads to it. */
  readonly events: ServerEvent[] = [];
  /** Packets sent: `sent` from `sentFrom` up to the next one's. */
  readonly sent = new Int32List();
  readonly sentFrom = new Int32List();
  /** How good a candidate each process is: the more up-to-date log, then the higher term. */
  readonly standing: number[] = [];
  /** By process, whether a write is in progress. */
  readonly isWriting: boolean[] = [];
  /** By process, whether it relies on a lease, where clocks keep it. */
  readonly isLeasing: boolean[] = [];
  /** By process, whether it can start no election within the bounds. */
  readonly isInLastTerm: boolean[] = [];
  kernelCalls = 0;

  private readonly onPackets = new PairTable();
  private readonly own: (readonly OwnTransition[] | undefined)[] = [];
  private readonly kernel: Kernel;
  private readonly bounds: Bounds;
  private readonly processes: InternTable<Process>;
  private readonly packets: Packets;

  constructor(kernel: Kernel, bounds: Bounds, processes: InternTable<Process>, packets: Packets) {
    this.kernel = kernel;
    this.bounds = recoveryBounds(bounds);
    this.processes = processes;
    this.packets = packets;
    this.sentFrom.push(0);
  }

  /** A process was interned; ids come in order. */
  addProcess(process: Process): void {
    if (process.kind === "down") throw new Error("in a recovery every server runs");
    const { log, currentTerm } = process.state;
    // Terms and indexes of an exhaustive search are far below a thousand.
    this.standing.push((lastTerm(log) * 1000 + lastIndex(log)) * 1000 + currentTerm);
    this.isWriting.push(process.stream.length > 0);
    this.isInLastTerm.push(currentTerm >= this.bounds.terms);
    this.isLeasing.push(this.bounds.clocks === "bounded" && reliesOnLease(process.state.role));
  }

  /** What runs when faults have stopped: `process`, restarted if it was down; null: it cannot. */
  running(process: Process): Process | null {
    if (process.kind === "up") return process;
    this.kernelCalls += 1;
    const outcome = this.step(process, { kind: "restart" });
    return outcome.broken === null ? outcome.process : null;
  }

  /** The transition of `process` to `packet`. */
  onPacket(process: number, packet: number): number {
    const known = this.onPackets.get(process, packet, UNKNOWN);
    if (known !== UNKNOWN) return known;
    const { message } = this.packets.components.valueOf(packet);
    const transition = this.fill(process, { kind: "message", message });
    this.onPackets.add(process, packet, transition);
    return transition;
  }

  /** What `process` may do by itself, the new command first. */
  onItself(process: number): readonly OwnTransition[] {
    const known = this.own[process];
    if (known !== undefined) return known;
    const value = this.processes.valueOf(process);
    // What uses a budget is a fault, or a client's wish; the rest is what timers and hosts do.
    const events = possibleEvents(this.kernel, value, this.bounds, null)
      .filter(({ spends }) => spends === null)
      .map(({ event }) => event);
    const isLeader = value.kind === "up" && value.state.role.kind === "leader";
    if (isLeader && !holdsNewCommand(value.state)) {
      events.unshift({ kind: "propose", command: NEW_COMMAND });
    }
    const filled = events
      .map((event): OwnTransition => ({ kind: event.kind, transition: this.fill(process, event) }))
      .filter(({ transition }) => transition !== NO_TRANSITION);
    this.own[process] = filled;
    return filled;
  }

  private step(process: Process, event: ServerEvent): ServerOutcome {
    const config = kernelConfigOf(this.bounds, process.id);
    return stepProcess(this.kernel, config, process, event, this.bounds);
  }

  private fill(process: number, event: ServerEvent): number {
    const outcome = this.step(this.processes.valueOf(process), event);
    const { process: after, sent, steps, broken } = outcome;
    this.kernelCalls += steps.length;
    if (broken !== null || exceeds(after, this.bounds) !== null) return NO_TRANSITION;
    const transition = this.to.length;
    this.to.push(this.processes.intern(after));
    this.events.push(event);
    for (const message of sent) this.sent.push(this.packets.intern(message, 0));
    this.sentFrom.push(this.sent.length);
    return transition;
  }
}
