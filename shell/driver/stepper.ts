/**
 * Runs the pure core of `host/` for a driver: keeps its state, gives it the time, journals each
 * step of the kernel, and delivers actions and answers. A request is its own ticket.
 */
import * as Effect from "effect/Effect";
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
import {
  type Durable,
  type Event,
  type LogIndex,
  recover,
  type Snapshot,
  type State,
  step,
} from "../../kernel/index.ts";
import { OutcomeUnknown, Stopped } from "../interfaces/server.ts";
import type { Journal } from "../interfaces/services.ts";
import type { Outcome } from "../replica/apply-entry.ts";
import { Assumptions, type MachineProgress, type Place } from "./assumptions.ts";
import type { Boot, DriverOptions } from "./host.ts";
import { LazyClock } from "./lazy-clock.ts";
import { deliver, type ServerRequest } from "./requests.ts";

type Result<S, R> = HostResult<ServerRequest<S, R>, Outcome<R> | undefined>;

export interface StepperHost {
  readonly now: () => number;
  /** If not, no input reaches the kernel. */
  readonly mayStep: () => boolean;
  readonly stepped: (step: KernelStep) => void;
  readonly perform: (action: Action) => void;
}

export class Stepper<S, R> {
  readonly #settings: HostSettings;
  readonly #host: StepperHost;
  readonly #clock: Clock;
  readonly #assumptions: Assumptions;
  #journal: typeof Journal.Service | null = null;
  /** `start` sets it. */
  #core!: HostState<ServerRequest<S, R>>;

  constructor({ config, timing, code }: DriverOptions<S, R>, host: StepperHost, boot: Boot<S>) {
    const { run, restored } = boot;
    this.#settings = {
      config,
      timing,
      run,
      step: code?.step ?? step,
      recover: code?.recover ?? recover,
    };
    this.#host = host;
    this.#assumptions = new Assumptions(restored?.index ?? 0);
    this.#clock = new LazyClock(host.now, boot, timing.electionTimeout);
  }

  /** Starts a kernel. An earlier one must have no open request and no write. */
  start(durable: Durable, journal: typeof Journal.Service | null): void {
    this.#core = startHost(this.#settings, durable, this.#clock);
    this.#journal = journal;
    journal?.started(this.#settings.config, durable, this.state);
  }

  get state(): State {
    return this.#core.kernel;
  }

  nextTick(now: number): number {
    return nextTick(this.#settings, this.#core, now);
  }

  /** Returns the steps of the kernel. Their actions wait for `performReady`. */
  take(input: KernelInput<ServerRequest<S, R>>): readonly KernelStep[] {
    if (!this.#host.mayStep()) return [];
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

  applied(entries: readonly AppliedEntry<Outcome<R> | undefined>[]): void {
    this.#answer(this.#advance({ kind: "applied", entries }), entries);
  }

  /** The machine is now at `appliedIndex`, which may be ahead of the snapshot. */
  installed({ lastIndex: index, lastTerm: term }: Snapshot, appliedIndex: LogIndex): void {
    this.#assumptions.installed(appliedIndex);
    const result = this.#advance({ kind: "installed", lastIndex: index, lastTerm: term });
    this.#answer(result, [{ index, term }]);
  }

  /** Gives `state` to the reads that it is recent enough for. True if there were any. */
  serveReads(progress: MachineProgress, state: S): boolean {
    if (!hasConfirmed(this.#core.reads)) return false;
    const { answers } = this.#advance({ kind: "serve-reads", appliedIndex: progress.at.index });
    for (const answer of answers) {
      if (answer.kind !== "readable" || answer.ticket.kind !== "read") continue;
      this.#assumptions.reading(answer.index, progress);
      answer.ticket.answer(Effect.succeed(state));
    }
    return answers.length > 0;
  }

  /** Fails the accepted requests, but for reads: this server will not learn their outcome. */
  abandon(message: string): void {
    const failure = Effect.fail(new OutcomeUnknown({ message }));
    for (const { ticket } of this.#advance({ kind: "abandon" }).answers) ticket.answer(failure);
  }

  /** Frees the `count` oldest reads, and fails those that have no answer yet. */
  abandonReads(count: number, message: string): void {
    const failure = Effect.fail(new Stopped({ message }));
    const { answers } = this.#advance({ kind: "abandon-reads", count });
    for (const { ticket } of answers) ticket.answer(failure);
  }

  #advance(input: HostInput<ServerRequest<S, R>, Outcome<R> | undefined>): Result<S, R> {
    let before = this.#core.kernel;
    const result = stepHost(this.#settings, this.#core, input, this.#clock);
    this.#core = result.host;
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

  /** No client hears an answer that the entries just `applied` contradict. */
  #answer({ answers }: Result<S, R>, applied: readonly Place[] = []): void {
    for (const answer of answers) {
      if (answer.kind === "displaced") this.#assumptions.displaced(answer);
    }
    for (const entry of applied) this.#assumptions.applied(entry);
    for (const answer of answers) deliver(answer, this.state.leaderId);
  }
}
