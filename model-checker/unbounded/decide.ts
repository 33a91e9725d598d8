/** The unbounded check of any protocol: the fixed point, then concrete runs for what it found. */
import type { Task } from "../engine/task.ts";
import type { Counts, Limits, Run } from "../search/run-search.ts";
import type { StopReason } from "../search/verdict.ts";
import { AbstractSearch } from "./abstract-search.ts";
import { certificateOf } from "./certificate.ts";
import type { Certificate } from "./certificate-format.ts";
import { Concretizer, type OnFinding } from "./concretize.ts";
import { MonotonicModel } from "./monotonic-model.ts";
import type { Partitioning } from "./partitioning.ts";
import { type AnyAction, actionOf, shrinkRun } from "./shrink-run.ts";

/**
 * The search over-approximates. `verified`: no run violates a property. `violated`: a concrete run
 * does. `inconclusive`: an alarm that no run was found for. `limit`: it was stopped.
 */
export type UnboundedVerdict = "verified" | "violated" | "inconclusive" | "limit";

/** What every unbounded check says. */
export interface UnboundedOutcome {
  readonly verdict: UnboundedVerdict;
  readonly stoppedBy: StopReason | null;
  /** The property that the abstraction could not show. */
  readonly alarm: string | null;
  readonly boxes: number;
  /** Distinct states and transitions of single processes. */
  readonly localStates: number;
  readonly localTransitions: number;
  /** After `verified`: the required situations for which no concrete run was found. */
  readonly unreached: readonly string[];
  readonly seconds: number;
  readonly peakMemoryBytes: number;
  /** After `verified`: the inductive invariant. */
  readonly certificate: Certificate | null;
}

/** `Trace` is a counterexample in the caller's terms. */
export interface Problem<Trace> {
  readonly task: Task;
  readonly partitioning: Partitioning<unknown, unknown>;
  /** The names of `sometimes` that need a concrete run. */
  readonly witnesses: readonly string[];
  /** Replays a violation in the caller's reference semantics. Null: it is no run there. */
  confirm(actions: readonly AnyAction[]): Trace | null;
  /** Whether the run of a witness is one there. */
  isRun(actions: readonly AnyAction[]): boolean;
}

/** Concrete states to try for an alarm, and for each witness. */
const MOST_FOR_ALARM = 200_000;
const MOST_FOR_WITNESS = 50_000;
const MOST_ATTEMPTS = 6;

/** `maxStates` limits the boxes. */
export async function decide<Trace>(
  problem: Problem<Trace>,
  run: Run,
  { maxStates = Number.POSITIVE_INFINITY }: Limits,
): Promise<UnboundedOutcome & { readonly trace: Trace | null }> {
  const { transitions } = problem.task;
  transitions.evaluator.isSpeculative = true;
  const search = new AbstractSearch(new MonotonicModel(problem.task), problem.partitioning);
  const open = new Set(problem.witnesses);
  let trace: Trace | null = null;
  let isFull = false;
  function* work(): Generator<void> {
    // The first alarm may be false where a later one is real: try again as the graph grows.
    let [attempts, nextAttempt, slices] = [0, 0, 0];
    for (const _ of search.run()) {
      slices += 1;
      isFull = search.boxes.length >= maxStates;
      if (isFull) return;
      if (search.alarm !== null && slices >= nextAttempt) {
        trace = yield* findViolation(search, problem);
        if (trace !== null || ++attempts === MOST_ATTEMPTS) return;
        nextAttempt = 2 * slices;
      }
      yield;
    }
    if (search.alarm === null) yield* findWitnesses(search, problem, open);
    else trace = yield* findViolation(search, problem);
  }
  const ended = await run.finish(work(), progressOf(search));
  const stoppedBy = "stoppedBy" in ended ? ended.stoppedBy : isFull ? "states" : null;
  const { alarm } = search;
  const decided = alarm === null ? "verified" : trace === null ? "inconclusive" : "violated";
  const verdict = stoppedBy === null ? decided : "limit";
  return {
    verdict,
    stoppedBy,
    alarm,
    boxes: search.boxes.length,
    localStates: transitions.processes.values.length,
    localTransitions: transitions.moves.length,
    unreached: verdict === "verified" ? [...open] : [],
    seconds: run.seconds,
    peakMemoryBytes: run.peakMemoryBytes,
    certificate: verdict === "verified" ? certificateOf(search) : null,
    trace,
  };
}

function* findViolation<Trace>(
  search: AbstractSearch,
  { confirm }: Problem<Trace>,
): Generator<void, Trace | null> {
  const { model } = search;
  const { violations } = model.transitions.evaluator;
  let trace: Trace | null = null;
  const onFinding: OnFinding = (found, run) => {
    const property = violations[found] ?? null;
    if (property === null) return false;
    const actions = shrinkRun(model, run(), property).map((slot) => actionOf(model, slot));
    trace = confirm(actions);
    return trace !== null;
  };
  const targets = locationsOf(search, (found) => violations[found] !== null);
  yield* new Concretizer(search, targets, onFinding).run(MOST_FOR_ALARM);
  return trace;
}

/** An over-approximation cannot show that anything is reachable. Deletes from `open` what is. */
function* findWitnesses<Trace>(
  search: AbstractSearch,
  { isRun }: Problem<Trace>,
  open: Set<string>,
): Generator<void> {
  const { model } = search;
  const { evaluator } = model.transitions;
  for (const wanted of [...open]) {
    if (!open.has(wanted)) continue;
    const onFinding: OnFinding = (found, run) => {
      const names = evaluator.namesIn(found).filter((name) => open.has(name));
      if (names.length > 0 && isRun(run().map((slot) => actionOf(model, slot)))) {
        for (const name of names) open.delete(name);
      }
      return !open.has(wanted);
    };
    const targets = locationsOf(search, (found) => evaluator.namesIn(found).includes(wanted));
    yield* new Concretizer(search, targets, onFinding).run(MOST_FOR_WITNESS);
  }
}

function locationsOf({ findings }: AbstractSearch, isWanted: (found: number) => boolean): number[] {
  return [...findings].flatMap(([found, locations]) => (isWanted(found) ? [...locations] : []));
}

function progressOf(search: AbstractSearch): Counts {
  return {
    get distinct() {
      return search.boxes.length;
    },
    get generated() {
      return search.expansions;
    },
    get queue() {
      return search.waiting;
    },
    depth: 0,
  };
}
