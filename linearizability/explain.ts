/**
 * Shrinks a non-linearizable history to a minimal core, by delta debugging. Removing a response
 * makes its operation pending: it may take effect at any time after its invocation, or never. If
 * the weaker history is still not linearizable, that response is not part of the contradiction.
 */
import { interchangeable } from "./data.ts";
import { deciderOf } from "./decider.ts";
import { type History, type Model, type Operation, unknown } from "./model.ts";
import { coreOfItems } from "./queue-core.ts";
import type { QueueHistory } from "./queue-items.ts";
import { QueueSweep } from "./queue-sweep.ts";
import { type Decider, Search, type Start } from "./search.ts";
import { timelineOf } from "./timeline.ts";

/** Why a history is not linearizable. All operations are on one object. */
export interface Failure<State, Input, Output> {
  /** undefined if the model has no partitions. */
  readonly partition: string | undefined;
  /**
   * The shortest non-linearizable prefix of the partition, sorted by invocation. Operations that
   * are open at its end have no response.
   */
  readonly prefix: History<Input, Output>;
  /**
   * Operations of the prefix whose responses contradict one another, by invocation, even if all
   * the others may have taken effect at any time after their invocations, or never. But see
   * `window` and `isByItems`.
   */
  readonly core: History<Input, Output>;
  /**
   * Whether the core has all answered operations on a few items of a queue with distinct values.
   * They contradict one another, provided that the other dequeues took the items that they name.
   */
  readonly isByItems: boolean;
  /** Whether the core needs each operation, or item; false if a limit ended the shrinking. */
  readonly isMinimal: boolean;
  /** The last response of the prefix: the first that cannot be linearized. */
  readonly unexplained: Operation<Input, Output>;
  /** A linearization of all earlier responses, and its final state; null if a limit was reached. */
  readonly longest: { readonly order: History<Input, Output>; readonly state: State } | null;
  /** For a long prefix, the suffix that the core was taken from; otherwise null. */
  readonly window: {
    /** Only responses after this time are in the window. */
    readonly after: number;
    /** The states that linearizations of the earlier operations end in. */
    readonly states: readonly State[];
    /** False if `states` is limited to linearizations that allow the later reads. */
    readonly isExhaustive: boolean;
  } | null;
}

export interface Violation<State, Input, Output> {
  readonly model: Model<State, Input, Output>;
  readonly partition: string | undefined;
  /** All operations on the object, in any order. */
  readonly history: History<Input, Output>;
  readonly search: Decider<State, Input, Output>;
  readonly shouldStop: () => boolean;
}

const SLICE = 4096;
/**
 * Step budgets for one search and for all: `steps`, or `times` the failed search if that is more.
 */
const SEARCH_BUDGET = { steps: 50_000, times: 2 };
const TOTAL_BUDGET = { steps: 3_000_000, times: 4 };
/** The step budget for finding the states at the start of a window. */
const WINDOW_BUDGET = { steps: 500_000, times: 2 };

/** A prefix with more responses is cut to a window at its end, if possible. */
const LONG_PREFIX = 256;
const WINDOWS = [48, 64, 96, 128, 192];
/** The prefix of a queue with distinct values and more responses is shrunk by items. */
const LONG_QUEUE_PREFIX = 32;
/** The most configurations that a window may begin with. */
const MAX_STARTS = 8;

/** Shrinks a violation; yields periodically. */
export function* explain<State, Input, Output>(
  violation: Violation<State, Input, Output>,
): Generator<void, Failure<State, Input, Output>, undefined> {
  const { model, partition, history } = violation;
  const budget = new SearchBudget(violation);
  const prefix = yield* shortestPrefix(violation, budget);
  const times = timesOf(prefix);
  const last = times.at(-1);
  const unexplained = prefix.find(({ response }) => response?.at === last);
  if (unexplained === undefined) throw new Error("what has no responses is linearizable");
  const before = prefixUntil(history, times.findLast((time) => time !== last) ?? -Infinity);
  const answer = yield* budget.decide(deciderOf(model, before));
  const longest = answer?.isLinearizable === true ? answer.search.best() : null;
  const found = { partition, prefix, unexplained, longest };
  if (violation.search instanceof QueueSweep && times.length > LONG_QUEUE_PREFIX) {
    const operations = prefix as unknown as QueueHistory;
    const end = unexplained as unknown as QueueHistory[number];
    const { core, isMinimal } = yield* coreOfItems(operations, end, violation.shouldStop);
    return {
      ...found,
      core: core as unknown as typeof prefix,
      isMinimal,
      isByItems: true,
      window: null,
    };
  }
  const window = yield* windowOf(model, prefix, budget);
  const all = prefix.filter(({ response }) => response !== null);
  const { core, isMinimal } =
    window === null ? { core: all, isMinimal: false } : yield* minimalCore(model, window, budget);
  const described = window === null ? null : describeWindow(model, window);
  return { ...found, core, isMinimal, isByItems: false, window: described };
}

function describeWindow<State, Input, Output>(
  { equal = interchangeable }: Model<State, Input, Output>,
  { after, starts, isExhaustive }: Window<State, Input, Output>,
): Failure<State, Input, Output>["window"] {
  if (after === null) return null;
  const all = starts.map(({ state }) => state);
  const states = all.filter((state, at) => all.findIndex((it) => equal(it, state)) === at);
  return { after, states, isExhaustive };
}

interface SearchResult<Searched> {
  readonly isLinearizable: boolean;
  readonly search: Searched;
}

/** Runs the searches of the shrinker within a shared step budget. */
class SearchBudget<State, Input, Output> {
  /** Searches that reached a limit. */
  undecided = 0;
  /** The steps of the search that failed. */
  readonly searchSteps: number;
  readonly #shouldStop: () => boolean;
  readonly #maxPerSearch: number;
  #left: number;

  constructor({ search, shouldStop }: Violation<State, Input, Output>) {
    this.searchSteps = search.steps;
    // A sweep takes linear time, and few are needed.
    const steps = search instanceof QueueSweep ? Infinity : search.steps;
    this.#shouldStop = shouldStop;
    this.#maxPerSearch = Math.max(SEARCH_BUDGET.steps, SEARCH_BUDGET.times * steps);
    this.#left = Math.max(TOTAL_BUDGET.steps, TOTAL_BUDGET.times * steps);
  }

  /** The result of `search`; null if it exceeds its budget. */
  *decide<Searched extends Decider<State, Input, Output>>(
    search: Searched,
    atMost = this.#maxPerSearch,
  ): Generator<void, SearchResult<Searched> | null, undefined> {
    const most = Math.min(atMost, this.#left);
    let isLinearizable = search.failsPreCheck() ? false : null;
    while (isLinearizable === null && search.steps < most && !this.#shouldStop()) {
      isLinearizable = search.run(Math.min(most, search.steps + SLICE));
      yield;
    }
    // Building the timeline costs about one step per operation.
    this.#left -= search.steps + search.length;
    if (isLinearizable !== null) return { isLinearizable, search };
    this.undecided++;
    return null;
  }
}

/** The prefix of `history` up to `time`, sorted by invocation. */
function prefixUntil<Input, Output>(
  history: History<Input, Output>,
  time: number,
): History<Input, Output> {
  return history
    .filter(({ invoked }) => invoked <= time)
    .map((it) => (it.response !== null && it.response.at > time ? withoutResponse(it) : it))
    .sort((a, b) => a.invoked - b.invoked);
}

function withoutResponse<Input, Output>(
  operation: Operation<Input, Output>,
): Operation<Input, Output> {
  return { ...operation, response: null };
}

function timesOf<Input, Output>(history: History<Input, Output>): readonly number[] {
  const times = history.flatMap(({ response }) => (response === null ? [] : [response.at]));
  return times.sort((a, b) => a - b);
}

/**
 * The shortest non-linearizable prefix. Linearizability is prefix-closed, so a galloping search
 * finds it. It starts at the last level that the failed search reached, which is often next to it.
 */
function* shortestPrefix<State, Input, Output>(
  { model, history, search }: Violation<State, Input, Output>,
  budget: SearchBudget<State, Input, Output>,
): Generator<void, History<Input, Output>, undefined> {
  const times = timesOf(history);
  let shortest = prefixUntil(history, times.at(-1) ?? 0);
  let low = search.reached;
  let high = times.length - 1;
  for (let stride = 1, isGalloping = true; low < high;) {
    const middle = isGalloping ? Math.min(low + stride - 1, high - 1) : (low + high) >> 1;
    const prefix = prefixUntil(history, times[middle] ?? 0);
    const answer = yield* budget.decide(deciderOf(model, prefix));
    if (answer?.isLinearizable === false) {
      shortest = prefix;
      high = middle;
      isGalloping = false;
    } else {
      low = middle + 1;
      stride *= 2;
    }
  }
  return shortest;
}

/** Operations that are not linearizable from any of the start configurations. */
interface Window<State, Input, Output> {
  /** Only responses after this time are in the window; null for all. */
  readonly after: number | null;
  readonly operations: History<Input, Output>;
  /** The state of each configuration, and the indexes of its remaining operations. */
  readonly starts: readonly Start<State>[];
  /** False if `starts` is limited to configurations that allow the later reads. */
  readonly isExhaustive: boolean;
}

/** The end of a long prefix, or all of a short one; null if there are too many start states. */
function* windowOf<State, Input, Output>(
  model: Model<State, Input, Output>,
  prefix: History<Input, Output>,
  budget: SearchBudget<State, Input, Output>,
): Generator<void, Window<State, Input, Output> | null, undefined> {
  const timeline = timelineOf(model, prefix);
  const { operations, completed } = timeline;
  const starts = [{ left: new Set(prefix.keys()), state: model.initial }];
  const all = { after: null, operations: prefix, starts, isExhaustive: true };
  if (completed <= LONG_PREFIX) return all;
  // Try without lookahead first: it prunes configurations that a later read rules out, and the core
  // should show why they are ruled out.
  const { lookahead: _, ...unpruned } = model;
  for (const searched of [unpruned, model]) {
    const most =
      searched === unpruned ? WINDOW_BUDGET.steps : WINDOW_BUDGET.times * budget.searchSteps;
    for (const length of WINDOWS) {
      const level = completed - length;
      const answer = yield* budget.decide(new Search(searched, timeline, level), most);
      if (answer === null) break;
      const { starts } = answer.search;
      if (starts.length === 0 || starts.length > MAX_STARTS) continue;
      return {
        after: operations[level - 1]?.response?.at ?? null,
        operations: operations.slice(level),
        starts: starts.map(({ left, state }) => {
          return { left: new Set([...left].map((number) => number - level)), state };
        }),
        isExhaustive: searched === unpruned,
      };
    }
  }
  // If the pre-check refutes the prefix, it is as fast on the weaker histories.
  return new Search(model, timeline).failsPreCheck() ? all : null;
}

/**
 * Removes responses, in halving groups, while the rest stays non-linearizable. This is monotone, so
 * one pass is enough: a response that is needed among more responses is needed among fewer.
 */
function* minimalCore<State, Input, Output>(
  model: Model<State, Input, Output>,
  { operations, starts }: Window<State, Input, Output>,
  budget: SearchBudget<State, Input, Output>,
): Generator<void, Pick<Failure<State, Input, Output>, "core" | "isMinimal">, undefined> {
  let rest = operations;
  let isMinimal = true;
  const completed = operations.filter(({ response }) => response !== null);
  const isReadOnly = ({ input }: Operation<Input, Output>): boolean =>
    model.isReadOnly?.(input, unknown) ?? false;
  // A pending read costs the search nothing, so reads are removed first.
  const groups = [
    completed.filter((it) => !isReadOnly(it)),
    completed.filter((it) => isReadOnly(it)),
  ];
  for (let group = groups.pop(); group !== undefined; group = groups.pop()) {
    if (group.length === 0) continue;
    const removed = new Set(group);
    const less = rest.map((it) => (removed.has(it) ? withoutResponse(it) : it));
    const before = budget.undecided;
    if (yield* isRefuted(model, less, starts, budget)) rest = less;
    else if (group.length === 1) isMinimal &&= budget.undecided === before;
    else {
      const half = group.length >> 1;
      groups.push(group.slice(half), group.slice(0, half));
    }
  }
  const core = rest.filter(({ response }) => response !== null);
  return { core: core.sort((a, b) => a.invoked - b.invoked), isMinimal };
}

/** Whether the operations are known not to be linearizable from any of the configurations. */
function* isRefuted<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: History<Input, Output>,
  starts: readonly Start<State>[],
  budget: SearchBudget<State, Input, Output>,
): Generator<void, boolean, undefined> {
  for (const { left, state } of starts) {
    const from = state === model.initial ? model : { ...model, initial: state };
    const others = operations.filter((_, place) => left.has(place));
    const answer = yield* budget.decide(deciderOf(from, others));
    if (answer?.isLinearizable !== false) return false;
  }
  return true;
}
