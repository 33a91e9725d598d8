/**
 * Every step that a server of the unmutated kernel takes within a scope, replayed on a mutant. The
 * mutant must be correct in all of them: a server may restart with it in any such state.
 */
import { hash } from "node:crypto";
import { Script } from "node:vm";
import { check } from "../../model-checker/raft/check/check.ts";
import { loadConformanceOf } from "../../model-checker/raft/conformance/conformance.ts";
import {
  CONFORMANCE,
  type Conformance,
  firstNonconformance,
} from "../../model-checker/raft/conformance/contract.ts";
import {
  type Bounds,
  bootstrapConfiguration,
  serverNames,
} from "../../model-checker/raft/model/bounds.ts";
import { KERNEL_INVARIANTS } from "../../model-checker/raft/model/evaluate.ts";
import type { Kernel } from "../../model-checker/raft/model/kernel.ts";
import {
  type ServerStep,
  stepProcess,
  viewOf,
} from "../../model-checker/raft/model/step-process.ts";
import { always } from "../../spec/index.ts";
import { isPlain } from "./long-logs.ts";
import type { Receipt } from "./malformed.ts";
import { withOutOfScopeEvents } from "./out-of-scope-events.ts";
import { isSame } from "./same.ts";

/** A call of the right kernel, and its answer. */
interface Call {
  readonly ask: (kernel: Kernel) => unknown;
  readonly answer: unknown;
}

/** Seconds for one answer, which needs far less than a millisecond. */
const MAX_SECONDS = 5;
/** Answers that are awaited together: to set a limit costs time. */
const CHUNK = 200;
const askMutant = new Script("askMutant()");

/** Says that a kernel is in a loop without an end. */
export class NonTermination extends Error {}

/** The result of `ask`. @throws NonTermination if it does not return. */
function limited<T>(ask: () => T): T {
  Object.assign(globalThis, { askMutant: ask });
  try {
    return askMutant.runInThisContext({ timeout: MAX_SECONDS * 1000 }) as T;
  } catch (error) {
    const isLate = (error as NodeJS.ErrnoException).code === "ERR_SCRIPT_EXECUTION_TIMEOUT";
    throw isLate ? new NonTermination() : error;
  }
}

/** Calls of the right kernel, each different one once. */
export class Calls {
  readonly right: Kernel;
  readonly #calls: Call[] = [];
  readonly #places = new Map<string, number>();

  constructor(right: Kernel) {
    this.right = right;
  }

  /** The right kernel, with a list that gets the place of each call. */
  recorder(callIndexes: number[]): Kernel {
    const remember = <T>(question: unknown, ask: (kernel: Kernel) => T): T => {
      const key = hash("sha1", JSON.stringify(question), "base64");
      const callIndex = this.#places.get(key) ?? this.#calls.length;
      const answer = ask(this.right);
      if (callIndex === this.#calls.length) this.#calls.push({ ask, answer });
      this.#places.set(key, callIndex);
      callIndexes.push(callIndex);
      return answer;
    };
    return {
      ...this.right,
      durableAfter: (stored, write) =>
        remember([stored, write], (it) => it.durableAfter(stored, write)),
      step: (config, state, event) =>
        remember([config, state, event], (it) => it.step(config, state, event)),
      recover: (config, durable) =>
        remember([config, durable], (it) => it.recover(config, durable)),
    };
  }

  /** Compares `kernel` with the right one. */
  answersOf(kernel: Kernel): Answers {
    return new Answers(this.#calls, kernel);
  }
}

/** How a mutant answers the calls. Each is asked once, and only if somebody wants to know. */
export class Answers {
  readonly #calls: readonly Call[];
  readonly #kernel: Kernel;
  readonly #differs: (boolean | undefined)[] = [];

  constructor(calls: readonly Call[], kernel: Kernel) {
    this.#calls = calls;
    this.#kernel = kernel;
  }

  /**
   * The position of the next of `places` whose call has another answer than the right kernel gives,
   * or -1.
   * @throws Endless where the kernel does not answer.
   */
  nextDifferent(callIndexes: readonly number[], start: number): number {
    for (let from = start; from < callIndexes.length; from += CHUNK) {
      const some = callIndexes.slice(from, from + CHUNK);
      const found = limited(() => some.findIndex((callIndex) => this.#isDifferent(callIndex)));
      if (found !== -1) return from + found;
    }
    return -1;
  }

  /** Whether the mutant answers every call as the right kernel does. */
  areEqual(): boolean {
    return this.nextDifferent([...this.#calls.keys()], 0) === -1;
  }

  #isDifferent(callIndex: number): boolean {
    const known = this.#differs[callIndex];
    if (known !== undefined) return known;
    const { ask, answer } = this.#calls[callIndex] as Call;
    let differs = true;
    try {
      differs = !isSame(ask(this.#kernel), answer);
    } catch {
      // The right kernel does not throw.
    }
    this.#differs[callIndex] = differs;
    return differs;
  }
}

const specifications = new Map<string, Promise<Conformance>>();

/** The specification for such a cluster. Its text is read once for all that are alike. */
export async function specificationOf(bounds: Bounds): Promise<Conformance> {
  const [names, bootstrap] = [serverNames(bounds), bootstrapConfiguration(bounds)];
  const { preVote, checkQuorum, leaseReads } = bounds;
  const settings = { preVote, checkQuorum, leaseReads };
  const key = JSON.stringify([names, bootstrap, settings]);
  const known = specifications.get(key) ?? loadConformanceOf(names, bootstrap, settings);
  specifications.set(key, known);
  return withoutFigures((await known).check.bind(await known));
}

/** One specification serves many checks, so it cannot tell what one of them reached. */
function withoutFigures(check: Conformance["check"]): Conformance {
  const nothing = { actionsExercised: [], actionsNeverExercised: [] };
  return { check, figures: { transitions: 0, conforming: 0, stutters: 0, ...nothing } };
}

/** A step, and the place of its call of the kernel. */
interface Situation {
  readonly step: ServerStep;
  readonly call: number;
}

/** Different steps of a mutant that are checked in one scope. */
const MAX_STEPS = 40;

/** All situations of one scope, in the order in which a search meets them. */
export class Situations {
  readonly #bounds: Bounds;
  readonly #situations: readonly Situation[];

  constructor(bounds: Bounds, situations: readonly Situation[]) {
    this.#bounds = bounds;
    this.#situations = situations;
  }

  /** Searches `bounds` with the kernel that is right. */
  static async of(bounds: Bounds, maxStates: number, calls: Calls): Promise<Situations> {
    const found: ServerStep[] = [];
    const recorder = withoutFigures((step) => {
      found.push(step);
      return null;
    });
    const kernel = calls.right;
    await check({ bounds, kernel, maxStates, conform: recorder, reduce: false, threads: 1 });
    const situations = [...found, ...withOutOfScopeEvents(found, bounds)].flatMap((step) => {
      const callIndexes: number[] = [];
      runStep(calls.recorder(callIndexes), step);
      return callIndexes.map((call): Situation => ({ step, call }));
    });
    return new Situations(bounds, situations);
  }

  get steps(): readonly ServerStep[] {
    return this.#situations.map(({ step }) => step);
  }

  /** Every message that arrives at a server that runs. */
  receipts(): readonly Receipt[] {
    return this.#situations.flatMap(({ step: { config, before, event } }) =>
      event.kind === "message" && before.kind === "up"
        ? [{ config, state: before.state, message: event.message }]
        : [],
    );
  }

  /** The steps in which a mutant differs, `MAX_STEPS` at most, each found when it is asked for. */
  *different(answers: Answers): Generator<ServerStep> {
    const callIndexes = this.#situations.map(({ call }) => call);
    const seen = new Set<number>();
    for (let at = -1; seen.size < MAX_STEPS; ) {
      at = answers.nextDifferent(callIndexes, at + 1);
      const situation = this.#situations[at];
      if (situation === undefined) return;
      if (seen.has(situation.call)) continue;
      seen.add(situation.call);
      yield situation.step;
    }
  }

  /** The violation, if any, when `kernel` takes `step`. */
  async violationIn(kernel: Kernel, step: ServerStep): Promise<string | null> {
    const { process, steps, serverSteps, broken } = runStep(kernel, step);
    if (broken !== null) return KERNEL_INVARIANTS;
    if (process.kind === "up" && !isPlain(process.state.log)) return "Equal Logs Are Equal Data";
    const view = viewOf(step.config, process);
    const violated = always.find((property) => {
      if (property.over === "step") return !steps.every((it) => property.holds(it));
      return property.over === "server" && !property.holds(view);
    });
    if (violated !== undefined) return violated.name;
    const stray = firstNonconformance(await specificationOf(this.#bounds), serverSteps);
    return stray === null ? null : CONFORMANCE;
  }
}

/** One step, as the specification counts: a write that it begins completes later. */
function runStep(kernel: Kernel, { config, before, event }: ServerStep) {
  return stepProcess(kernel, config, before, event, { storage: "asynchronous" });
}
