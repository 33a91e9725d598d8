/** Checks each step for conformance with `tla/Raft.tla`, and against step and server invariants. */

import { baseIndex, type KernelConfig, recover } from "../../../kernel/index.ts";
import {
  type Always,
  always,
  emptyHostRecord,
  type HostRecord,
  hostAfter,
  hostAtStart,
  neededTimers,
} from "../../../spec/index.ts";
import {
  CONFORMANCE,
  type Conformance,
  type ConformanceViolation,
  nonconformanceLines,
} from "../conformance/contract.ts";
import type { Up } from "../model/process.ts";
import type { ServerStep } from "../model/step-process.ts";
import { durableOf, type Host } from "./host.ts";
import type { Observer, Transition } from "./replay.ts";
import { fail, type JournalPosition } from "./report.ts";
import { View, windowOf } from "./view.ts";

type Over<Kind> = Extract<Always, { readonly over: Kind }>;
const ofSteps = always.filter((it): it is Over<"step"> => it.over === "step");
const ofServers = always.filter((it): it is Over<"server"> => it.over === "server");

/** Moving the window is slow, so it stays until it lags by more than this. */
const MAX_EXTRA_ENTRIES = 8;

/** The steps that one worker checks: shard `index` of `of`, from 0. */
export interface Shard {
  readonly index: number;
  readonly of: number;
}

export interface StepCheckOptions {
  /** Check each step on whole servers, and not on the part that it can touch. */
  readonly wholeLogs?: boolean;
  /** By default all steps. */
  readonly shard?: Shard;
}

/** Consecutive steps of one shard. Neighbours share cached work. */
const BLOCK = 256;

/** The counts of one shard. Plain data. */
export interface StepCounts {
  readonly conforming: number;
  readonly invariants: number;
  /** Messages from servers that are no members: the specification does not know them. */
  readonly skipped: number;
  /** Steps with a number that is too large for TLA+. */
  readonly overflowing: number;
  readonly actionsExercised: readonly string[];
}

export class StepCheck implements Observer {
  readonly #conformances: ReadonlyMap<string, Conformance>;
  readonly #members: ReadonlySet<string>;
  readonly #wholeLogs: boolean;
  readonly #shard: Shard;
  #seen = 0;
  #config: KernelConfig | null = null;
  #conformance: Conformance | null = null;
  #view: View | null = null;
  /** null until a run starts: then its timers are taken for running. */
  #hostRecord: HostRecord | null = null;
  #invariants = 0;
  #conforming = 0;
  #skipped = 0;
  #overflowing = 0;

  /** `conformances`: by `settingsOf` of the kernels' configurations. */
  constructor(
    conformances: ReadonlyMap<string, Conformance>,
    members: Iterable<string>,
    { wholeLogs = false, shard = { index: 0, of: 1 } }: StepCheckOptions = {},
  ) {
    this.#conformances = conformances;
    this.#members = new Set(members);
    this.#wholeLogs = wholeLogs;
    this.#shard = shard;
  }

  /** The settings that the specification depends on, as a key. */
  static settingsOf({ preVote, checkQuorum, leaseReads, pairReads = false }: KernelConfig) {
    return JSON.stringify([preVote, checkQuorum, leaseReads, pairReads]);
  }

  get tally(): StepCounts {
    const figures = [...this.#conformances.values()].map(({ figures }) => figures);
    return {
      conforming: this.#conforming,
      invariants: this.#invariants,
      skipped: this.#skipped,
      overflowing: this.#overflowing,
      actionsExercised: figures.flatMap(({ actionsExercised }) => actionsExercised),
    };
  }

  #isNextInShard(): boolean {
    const { index, of } = this.#shard;
    return Math.floor(this.#seen++ / BLOCK) % of === index;
  }

  started(place: JournalPosition, config: KernelConfig, host: Host): void {
    const { id } = config;
    this.#view = null;
    const before = { kind: "down", id, durable: durableOf(host.disk) } as const;
    this.#hostRecord = hostAtStart(config, host.state, recover(config, before.durable).effects);
    if (!this.#isNextInShard()) return;
    const after = new View(id, host.state, 0).of(host);
    this.#conforms({ config, event: { kind: "restart" }, before, after, sent: [] }, place);
  }

  stepped(transition: Transition): void {
    const { place, config, event, sent, effects } = transition;
    const states = { before: transition.before.state, after: transition.after.state };
    const timers = neededTimers(config, states.before);
    const { commitIndex: applied } = states.before;
    const host = this.#hostRecord ?? { ...emptyHostRecord, timers, applied };
    const known = hostAfter({ config, host, event, effects, ...states });
    this.#hostRecord = known;
    if (!this.#isNextInShard()) return;
    if (event.kind === "message" && !this.#members.has(event.message.from)) {
      this.#skipped++;
      return;
    }
    const { before, after } = this.#project(transition);
    this.#satisfies(transition, { ...before, host }, { ...after, host: known });
    // The specification calls the completion of a write a flush.
    const named = event.kind === "persisted" ? ({ kind: "flush" } as const) : event;
    this.#conforms({ config, event: named, before, after, sent }, place);
  }

  #project(transition: Transition): { readonly before: Up; readonly after: Up } {
    const { config, before } = transition;
    const window = this.#wholeLogs ? 0 : windowOf(transition);
    let view = this.#view;
    // A step that was not checked here may have compacted the log beyond the view.
    const isGone = view !== null && view.window > 0 && view.window <= baseIndex(before.state.log);
    const isNear =
      view !== null && view.window <= window && window <= view.window + MAX_EXTRA_ENTRIES;
    if (view === null || isGone || !isNear) {
      view = new View(config.id, before.state, window);
      this.#view = view;
    }
    if (this.#wholeLogs) return { before: view.of(before), after: view.of(transition.after) };
    return view.ofStep(transition);
  }

  #satisfies({ place, config, event, effects }: Transition, before: Up, after: Up): void {
    const { host } = before;
    const step = { config, host, before: before.state, event, after: after.state, effects };
    for (const { name, rule, holds } of ofSteps) {
      if (!holds(step)) fail(name, rule, place, event);
    }
    const server = { ...after, config };
    for (const { name, rule, holds } of ofServers) {
      if (!holds(server)) fail(name, rule, place, event);
    }
    this.#invariants += ofSteps.length + ofServers.length;
  }

  #conforms(step: ServerStep, place: JournalPosition): void {
    let violation: ConformanceViolation | null;
    try {
      violation = this.#conformanceOf(step.config).check(step);
    } catch (error) {
      if (!isBeyondTla(step)) throw error;
      this.#overflowing++;
      return;
    }
    if (violation !== null)
      fail(CONFORMANCE, nonconformanceLines(violation).join("\n"), place, step.event);
    this.#conforming++;
  }

  #conformanceOf(config: KernelConfig): Conformance {
    if (config !== this.#config || this.#conformance === null) {
      const conformance = this.#conformances.get(StepCheck.settingsOf(config));
      if (conformance === undefined) throw new Error("no specification for such a configuration");
      this.#config = config;
      this.#conformance = conformance;
    }
    return this.#conformance;
  }
}

/** The largest integer that TLC and our evaluator count to. */
const LARGEST = 2 ** 31 - 1;

/** Whether an index or a term of the step is larger than that. */
function isBeyondTla({ event, before, after, sent }: ServerStep): boolean {
  let isFound = false;
  JSON.stringify([event, before, after, sent], (_, value: unknown) => {
    isFound ||= typeof value === "number" && value > LARGEST;
    return value;
  });
  return isFound;
}
