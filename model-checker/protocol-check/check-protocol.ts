/** The exhaustive check of any protocol. */

import { expectedCollisions } from "../../lib/tables/visited.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import type { Planned } from "../engine/plan.ts";
import { runToEnd } from "../engine/protocol-search.ts";
import { normalizeBounds, normalizeProtocol } from "../protocol/deprecated-spellings.ts";
import { KeyOrderError, MemberOrderError, ProtocolError } from "../protocol/plain-data.ts";
import type { Protocol, ProtocolBounds } from "../protocol/protocol.ts";
import { referenceModel } from "../protocol/reference-model.ts";
import { mapSteps } from "../protocol/values/map-values.ts";
import { OrderCensus } from "../protocol/values/members.ts";
import type { PackedProtocol } from "../protocol/values/packed-protocol.ts";
import { Run } from "../search/run-search.ts";
import type { CheckStatus } from "../search/verdict.ts";
import { CheckedProtocol } from "./checked-protocol.ts";
import { CheckedSearch } from "./checked-search.ts";
import { gapsAndNotesOf, growingIn, unusedBudgetIn } from "./gaps-and-notes.ts";
import { checkLiveness } from "./liveness.ts";
import { type ProtocolOptions, validateOptions } from "./options.ts";
import { Overrun } from "./overrun.ts";
import { followTrace } from "./replay-protocol.ts";
import { searchRepresented } from "./representations.ts";
import type { AnyResult, AnyViolation, ProtocolResult } from "./result.ts";
import { symmetryUseOf } from "./symmetry-use.ts";
import { traceOf } from "./trace-file.ts";
import { validateProtocol } from "./validate-protocol.ts";

/** After so many seconds, progress reports carry a hint why the search may be long. */
const HINT_SECONDS = 5;
/** The state limit of the search on a duplicating network that covers an infinite one. */
const MAX_STATES_WITH_DUPLICATION = 1_000_000;

export type { ProtocolResult };

/**
 * Visits every state that `protocol` can reach within `bounds`, and evaluates every property.
 * @throws ProtocolError where the protocol or its bounds are invalid, or where a function of the
 * protocol is not deterministic.
 * @example
 * ```ts
 * import { checkProtocol, type Protocol } from "quorate/model-checker";
 *
 * const counters: Protocol<number, never> = {
 *   processes: { a: 0, b: 0 },
 *   inputs: (_name, count) => (count < 3 ? ["add"] : []),
 *   step: (_name, count) => ({ next: count + 1 }),
 *   always: { "at most three": { over: "process", holds: (count) => count <= 3 } },
 * };
 * const { verdict, distinct } = await checkProtocol(counters);
 * console.log(verdict, distinct); // exhausted 16
 * ```
 */
export async function checkProtocol<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  givenBounds: ProtocolBounds = {},
  options: ProtocolOptions = {},
): Promise<ProtocolResult<P, M, I, H>> {
  validateOptions(options);
  const given = normalizeProtocol(protocol as unknown as AnyProtocol);
  const bounds = normalizeBounds(givenBounds);
  validateProtocol(given, bounds);
  const hints: Hints = { current: () => null };
  const run = new Run({
    ...options,
    onProgress: (status) => {
      const hint = status.seconds < HINT_SECONDS ? null : hints.current();
      options.onProgress?.({ ...status, hint });
    },
  });
  const hasCheckpoint = options.checkpoint !== undefined;
  const keepsOrders = hasCheckpoint || !mayMergeOrders(bounds);
  const symmetricNames = options.symmetry === false ? [] : (given.symmetry ?? []).flat();
  const result = await searchRepresented(
    given,
    async ({ protocol, packed }) => {
      const found = await checkPlain(protocol, bounds, options, run, hints);
      if (found.violation !== null && packed?.codec.memberOrder === "merged")
        confirmWithOrders(given, bounds, found.violation, packed);
      return found;
    },
    { hasCheckpoint, memberOrder: keepsOrders ? "kept" : new OrderCensus(symmetricNames) },
  );
  return result as ProtocolResult<P, M, I, H>;
}

/**
 * Merging makes two messages equal that differ only in an order. Usually that can only add runs.
 * But with `mergeEqual`, only one of the two would arrive. And a message that becomes equal to a
 * Byzantine quote stays in the network, where it takes the room that another step needs.
 */
function mayMergeOrders({ mergeEqual, byzantine = [], messages }: ProtocolBounds): boolean {
  return mergeEqual !== true && (byzantine.length === 0 || messages === undefined);
}

/**
 * A counterexample must also be a run where orders count, or its trace would not replay. For
 * example, a cycle may come back to its Set in another order.
 * @throws MemberOrderError if it is none.
 */
function confirmWithOrders(
  given: AnyProtocol,
  bounds: ProtocolBounds,
  violation: AnyViolation,
  { unpack }: PackedProtocol,
): void {
  const trace = traceOf(bounds, { ...violation, steps: mapSteps(violation.steps, unpack) });
  if (followTrace(given, trace).violation?.steps.length !== violation.steps.length)
    throw new MemberOrderError("a counterexample without the orders was no run of the protocol");
}

/** Why the running search may be long. */
interface Hints {
  current: () => string | null;
}

/** The check of pure functions over plain data. */
async function checkPlain(
  given: AnyProtocol,
  bounds: ProtocolBounds,
  options: ProtocolOptions,
  run: Run,
  hints: Hints = { current: () => null },
): Promise<AnyResult> {
  const overrun = new Overrun(run, options);
  const { protocol, notesFor } = symmetryUseOf(given, bounds, options);
  const checked = new CheckedProtocol(protocol, bounds, {
    ...options,
    keepsSymmetry: options.checkpoint !== undefined,
    onCall: overrun.onCall,
  });
  // This refuses bounds that the engine would misread.
  referenceModel(checked.protocol, bounds, false);
  const { exact = false } = options;
  const search: CheckedSearch = new CheckedSearch(checked, bounds, options, () =>
    holdsWithDuplication(given, bounds, options, run),
  );
  hints.current = () =>
    unusedBudgetIn(checked, bounds) ?? search.reductionNote ?? growingIn(checked);
  const reason = await overrun.during(() => runToEnd(search, run));
  const found = overrun.hasHappened ? null : search.found();
  const malformed = found && checked.contracts.malformed.get(found.property);
  if (malformed) throw malformed;
  const violation = found && (await replayedViolation(checked, found.path));
  // A violation was replayed, so it stands if there is no time left to test the premises.
  const tested = await run.finish(await checked.contracts.startRecheck(), search);
  const isOpen = search.isAbandoned && !search.isDecidedWithDuplication;
  const stoppedBy =
    reason ?? ("stoppedBy" in tested ? tested.stoppedBy : isOpen ? "unbounded" : null);
  if (found !== null && violation !== null && violation.steps.length > found.path.length) {
    // The replay had to lose dead messages to make room. A shorter counterexample may exist.
    const { checkpoint: _, ...others } = options;
    const full = await checkPlain(given, bounds, { ...others, reduce: false }, run, hints);
    if (full.violation !== null) return full;
  }
  const remarks = found === null ? gapsAndNotesOf(checked, bounds, search, stoppedBy) : null;
  const result: AnyResult = {
    verdict: found !== null ? "violated" : stoppedBy === null ? "exhausted" : "limit",
    stoppedBy: found === null ? stoppedBy : null,
    isReduced: search.isReduced || search.skipsLosses,
    distinct: search.distinct,
    generated: search.generated,
    depth: violation === null ? search.depth : violation.steps.length,
    unreached: search.unreached(),
    gaps: remarks?.gaps ?? [],
    notes: remarks === null ? [] : [...notesFor(checked.permutationCount), ...remarks.notes],
    seconds: run.seconds,
    expectedCollisions: exact ? 0 : expectedCollisions(search.distinct),
    violation,
  };
  return result.verdict === "exhausted"
    ? withLiveness(result, checked, bounds, search, run)
    : result;
}

/** Whether every `always` holds if each message may arrive any number of times. */
async function holdsWithDuplication(
  protocol: AnyProtocol,
  bounds: ProtocolBounds,
  { checkpoint: _, maxStates = MAX_STATES_WITH_DUPLICATION, ...options }: ProtocolOptions,
  run: Run,
): Promise<boolean> {
  const maxSeconds = (options.maxSeconds ?? Number.POSITIVE_INFINITY) - run.seconds;
  const safety = { ...protocol, sometimes: {}, eventually: {} };
  try {
    const limits = { ...options, maxStates, maxSeconds };
    const onProgress = (status: CheckStatus): void =>
      options.onProgress?.({ ...status, hint: null });
    const duplicating = { ...bounds, network: "unordered-duplicating" } as const;
    const { verdict } = await checkPlain(
      safety,
      duplicating,
      limits,
      new Run({ ...limits, onProgress }),
    );
    return verdict === "exhausted";
  } catch (error) {
    if (error instanceof KeyOrderError || error instanceof MemberOrderError) throw error;
    // The protocol may rely on at-most-once delivery.
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}

/** `safe`, which found no violation, with the results for `eventually`. */
async function withLiveness<P, M, I, H>(
  safe: ProtocolResult<P, M, I, H>,
  { protocol, contracts }: CheckedProtocol,
  bounds: ProtocolBounds,
  search: CheckedSearch,
  run: Run,
): Promise<ProtocolResult<P, M, I, H>> {
  if (search.isAbandoned) {
    const advice = 'needs finitely many states: use bounds.mergeEqual or "unordered-duplicating"';
    const gaps = Object.keys(protocol.eventually ?? {}).map((name) => `"${name}" ${advice}`);
    return { ...safe, gaps: [...safe.gaps, ...gaps] };
  }
  const liveness = await run.finish(checkLiveness(protocol, bounds), search);
  // The goals were not called before, so their premises are still untested.
  if ("value" in liveness && Object.keys(protocol.eventually ?? {}).length > 0)
    await contracts.recheck();
  contracts.throwIfBroken(null);
  const result = { ...safe, seconds: run.seconds };
  if ("stoppedBy" in liveness) {
    const notes = [...safe.notes, "Every state was visited, but `eventually` is not decided"];
    return { ...result, verdict: "limit", stoppedBy: liveness.stoppedBy, gaps: [], notes };
  }
  const { lasso, undecided, cutOff } = liveness.value;
  const gaps = [
    ...undecided.map((name) => `"${name}" needs smaller bounds to be decided`),
    ...cutOff.map((name) => `"${name}" is undecided: a bound cuts a fair run off before it`),
  ];
  if (lasso === null) return { ...result, gaps: [...result.gaps, ...gaps] };
  return {
    ...result,
    verdict: "violated",
    violation: lasso as NonNullable<typeof result.violation>,
    gaps: [],
    notes: [],
  };
}

/** If the replay fails, the contract checks may know a better reason. */
async function replayedViolation(
  checked: CheckedProtocol,
  path: readonly Planned[],
): Promise<AnyViolation> {
  try {
    return checked.replay(path);
  } catch (error) {
    await checked.contracts.recheck();
    throw error;
  }
}
