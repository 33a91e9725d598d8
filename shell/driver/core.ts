/**
 * The pure core of `host/`, as a driver holds it: with its state, clock, counters and assertions.
 * It journals each step of the kernel. The core returns a ticket with each answer, and the ticket
 * is the request itself.
 */

import { needsRelease } from "../../host/barrier.ts";
import {
  type Action,
  type AppliedEntry,
  type Clock,
  type HostInput,
  type HostResult,
  type HostSettings,
  type HostState,
  type KernelInput,
  type KernelStep,
  needsFlush,
  nextTick,
  startHost,
  stepHost,
} from "../../host/index.ts";
import { hasConfirmed } from "../../host/reads.ts";
import { rejectionOf } from "../../host/requests.ts";
import { uncheckedSettings } from "../../host/settings.ts";
import type {
  Durable,
  Event,
  KernelConfig,
  LogIndex,
  ServerId,
  Snapshot,
  State,
  Term,
} from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import { OutcomeUnknown, Stopped } from "../base/errors.ts";
import type { Count, View } from "../base/view.ts";
import { deliver, type ServerRequest } from "../calls/requests.ts";
import type { StepJournal } from "../interfaces/journal.ts";
import type { Outcome } from "../machine/apply-entry.ts";
import type { Permissions } from "../participation/participation.ts";
import { Assumptions, type MachineProgress, type Place } from "./assumptions.ts";
import type { Boot, DriverOptions } from "./driver-io.ts";

type Stepped<S, R> = HostResult<ServerRequest<S, R>, Outcome<R> | undefined>;

export interface CoreHost extends Pick<DriverOptions<never, never>, "config" | "timing" | "code"> {
  readonly permissions: Permissions;
  readonly stepped: (step: KernelStep) => void;
  readonly perform: (action: Action) => void;
}

export class Core<S, R> implements View {
  config: KernelConfig;
  /** `start` sets it. */
  state!: State;
  now: number;
  readonly counters: Record<string, number> = {};
  /** The clock of the current batch. */
  #clock: Clock;
  #settings: HostSettings;
  readonly #run: string;
  readonly #host: CoreHost;
  readonly #wallClock: (() => number) | undefined;
  readonly #random: () => number;
  readonly #assumptions: Assumptions;
  #journal: StepJournal | null = null;
  #core!: HostState<ServerRequest<S, R>>;

  constructor(host: CoreHost, boot: Boot<S>) {
    const { config, timing, code } = host;
    const settings = uncheckedSettings(config, boot.run, timing);
    this.config = config;
    this.now = boot.now;
    this.#settings = code ? { ...settings, step: code.step, recover: code.recover } : settings;
    this.#run = boot.run;
    this.#host = host;
    // Only leases need the wall clock.
    this.#wallClock = config.leaseReads ? boot.wallClock : undefined;
    this.#random = boot.random;
    this.#clock = this.#clockAt(boot.now);
    this.#assumptions = new Assumptions(boot.restored?.index ?? 0);
  }

  /**
   * Reads the clock for a batch. Call it only after the batch's inputs have arrived: leases are
   * safe only if no input is given a time from before its arrival.
   */
  beginBatch(now: number): void {
    this.now = now;
    this.#clock = this.#clockAt(now);
  }

  /** Reads the clock for inputs between two batches. They start no timer, and need no jitter. */
  readClock(now: number): void {
    this.now = now;
    this.#clock = { ...this.#clock, now, wall: this.#wallClock?.() ?? 0 };
  }

  #clockAt(now: number): Clock {
    const jitterMs = this.#random() * this.#host.timing.electionTimeout;
    return { now, wall: this.#wallClock?.() ?? 0, jitterMs };
  }

  readonly count: Count = (name, by = 1) => {
    this.counters[name] = (this.counters[name] ?? 0) + by;
  };

  readonly proposeRecord = (command: string): boolean => {
    const step = this.step({ kind: "propose", command });
    return step !== undefined && rejectionOf(step) === undefined;
  };

  /** Starts the kernel of `id`. An earlier one must have no open request and no write. */
  start(id: ServerId, durable: Durable, journal: StepJournal | null): void {
    this.config = { ...this.config, id };
    // Each start needs a `run` of its own, and a blank server starts a second kernel later.
    const run = this.#host.permissions.is("blank") ? `${this.#run}-provisional` : this.#run;
    this.#settings = { ...this.#settings, run, config: { ...this.#settings.config, id } };
    this.#core = startHost(this.#settings, durable, this.#clock);
    this.state = this.#core.kernel;
    this.#journal = journal;
    journal?.started(this.#settings.config, durable, this.state);
  }

  nextTick(now: number): number {
    return nextTick(this.#settings, this.#core, now);
  }

  /** Returns the steps of the kernel. Their actions wait for `performReady`. */
  take(input: KernelInput<ServerRequest<S, R>>): readonly KernelStep[] {
    if (!this.#host.permissions.may("run")) return [];
    if (input.kind === "written") this.#assumptions.written();
    const result = this.#advance(input);
    if (result.answers.length > 0) {
      this.#journal?.flush();
      this.#answer(result);
    }
    return result.steps;
  }

  step(event: Event): KernelStep | undefined {
    return this.take({ kind: "event", event }).at(-1);
  }

  get hasReady(): boolean {
    return needsRelease(this.#core.barrier);
  }

  /** Performs all actions but the next write. */
  performReady(): void {
    this.#journal?.flush();
    while (this.hasReady) this.#flush();
  }

  /** Begins the next write, if one waits and the disk is free. */
  performRest(): void {
    while (needsFlush(this.#core)) this.#flush();
  }

  /** Whether a proposal that this server has appended in `term` waits for its answer. */
  hasProposalsOf(term: Term): boolean {
    for (const proposals of this.#core.proposals) if (proposals.term === term) return true;
    return false;
  }

  applied(entries: readonly AppliedEntry<Outcome<R> | undefined>[]): void {
    this.#answer(this.#advance({ kind: "applied", entries }), entries);
  }

  /** The machine is now at `appliedIndex`, which may be ahead of the snapshot. */
  installed({ lastIndex: index, lastTerm: term }: Snapshot, appliedIndex: LogIndex): void {
    this.#assumptions.installed(appliedIndex);
    const result = this.#advance({ kind: "installed", lastIndex: index, lastTerm: term });
    this.#answer(result, [{ index, term }]);
  }

  /** Whether a read waits only for the state. */
  get hasReads(): boolean {
    return hasConfirmed(this.#core.reads);
  }

  /** Gives `state` to the reads that it is recent enough for. True if there were any. */
  serveReads(progress: MachineProgress, state: S): boolean {
    if (!this.hasReads) return false;
    const { answers } = this.#advance({ kind: "serve-reads", appliedIndex: progress.at.index });
    for (const answer of answers) {
      if (answer.kind !== "readable" || answer.ticket.kind !== "read") continue;
      this.#assumptions.reading(answer.index, progress);
      answer.ticket.answer({ value: state });
    }
    return answers.length > 0;
  }

  /** Fails the accepted requests, but for reads: this server will not learn their outcome. */
  abandon(why: Diagnosis): void {
    const failure = { error: new OutcomeUnknown(why) };
    for (const { ticket } of this.#advance({ kind: "abandon" }).answers) ticket.answer(failure);
  }

  /** Frees the `count` oldest reads, and fails those that have no answer yet. */
  abandonReads(count: number, why: Diagnosis): void {
    const failure = { error: new Stopped(why) };
    const { answers } = this.#advance({ kind: "abandon-reads", count });
    for (const { ticket } of answers) ticket.answer(failure);
  }

  #advance(input: HostInput<ServerRequest<S, R>, Outcome<R> | undefined>): Stepped<S, R> {
    let before = this.state;
    const result = stepHost(this.#settings, this.#core, input, this.#clock);
    this.#core = result.host;
    this.state = result.host.kernel;
    if (result.steps.length === 0) return result;
    for (const taken of result.steps) {
      this.#journal?.stepped(taken.event, taken.state, taken.effects);
      this.#assumptions.stepped(before, taken);
      this.#host.stepped(taken);
      before = taken.state;
    }
    return result;
  }

  #flush(): void {
    const result = this.#advance({ kind: "flush" });
    // The journal must contain every step that a peer, a client or a restart can see.
    this.#journal?.flush();
    for (const action of result.actions) {
      this.#assumptions.performing(action);
      this.#host.perform(action);
    }
    if (result.answers.length > 0) this.#answer(result);
  }

  /**
   * Delivers the core's answers. The assertions run first, so that no client gets an answer that
   * the entries just `applied` contradict.
   */
  #answer({ answers }: Stepped<S, R>, applied: readonly Place[] = []): void {
    for (const answer of answers) {
      if (answer.kind === "displaced") this.#assumptions.displaced(answer);
    }
    for (const entry of applied) this.#assumptions.applied(entry);
    const removal = this.#host.permissions.why("removed");
    for (const answer of answers) deliver(answer, this.state.leaderId, removal);
  }
}
