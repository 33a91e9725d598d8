/** The exhaustive check of any protocol. */
import { expectedCollisions } from "../../lib/tables/visited.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { type Planned, type Replayed, replayed } from "../engine/plan.ts";
import { runToEnd } from "../engine/protocol-search.ts";
import { normalizeBounds, normalizeProtocol } from "../protocol/deprecated-spellings.ts";
import type { ProtocolState } from "../protocol/evaluate-properties.ts";
import { ProtocolError } from "../protocol/plain-data.ts";
import type { Protocol, ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { referenceModel } from "../protocol/reference-model.ts";
import { Run } from "../search/run-search.ts";
import type { ProtocolStopReason, Verdict } from "../search/verdict.ts";
import { CheckedProtocol } from "./checked-protocol.ts";
import { CheckedSearch } from "./checked-search.ts";
import { gapsAndNotesOf, growingIn } from "./gaps-and-notes.ts";
import { checkLiveness } from "./liveness.ts";
import { type ProtocolOptions, validateOptions } from "./options.ts";
import { Overrun } from "./overrun.ts";

/** After so many seconds, progress reports carry a hint why the search may be long. */
const HINT_SECONDS = 5;
/** The state limit of the search on a duplicating network that covers an infinite one. */
const MAX_STATES_WITH_DUPLICATION = 1_000_000;

/** The outcome of a check. */
export interface ProtocolResult<Process, Message, Input = string, History = null> {
  /** `exhausted`: every state within the bounds was visited, and every property holds. */
  readonly verdict: Verdict;
  /** Why not everything was visited, where the verdict is `limit`. */
  readonly stoppedBy: ProtocolStopReason | null;
  /** Whether the bisimulation quotient was searched. The counts are then of reduced states. */
  readonly isReduced: boolean;
  readonly distinct: number;
  readonly generated: number;
  /** In steps from the initial state. */
  readonly depth: number;
  /** The names of `sometimes` that were true nowhere. */
  readonly unreached: readonly string[];
  /** Why the verdict is vacuous or incomplete, such as a property that was never evaluated. */
  readonly gaps: readonly string[];
  /** What else was left out, in sentences. */
  readonly notes: readonly string[];
  readonly seconds: number;
  /** States that may have been missed because two shared a fingerprint; 0 in exact mode. */
  readonly expectedCollisions: number;
  /** The violated property, and a shortest counterexample. */
  readonly violation: {
    readonly property: string;
    readonly steps: readonly {
      readonly action: ProtocolAction<Message, Input>;
      readonly state: ProtocolState<Process, Message, History>;
    }[];
    /**
     * For `eventually`: the index at which the cycle of the lasso begins. If it equals the number
     * of steps, the run ends there.
     */
    readonly again?: number;
  } | null;
}

/**
 * Visits every state that `protocol` can reach within `bounds`, and evaluates every property.
 * @throws ProtocolError where the protocol or its bounds are invalid, or where a function of the
 * protocol is not pure.
 */
export async function checkProtocol<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  givenBounds: ProtocolBounds = {},
  options: ProtocolOptions = {},
): Promise<ProtocolResult<P, M, I, H>> {
  validateOptions(options);
  const given = normalizeProtocol(protocol as unknown as AnyProtocol);
  const bounds = normalizeBounds(givenBounds);
  const run = new Run({
    ...options,
    onProgress: (status) => {
      const hint =
        status.seconds < HINT_SECONDS ? null : (search.reductionNote ?? growingIn(checked));
      options.onProgress?.({ ...status, hint });
    },
  });
  const overrun = new Overrun(run, options);
  const checked = new CheckedProtocol(given, bounds, { ...options, onCall: overrun.onCall });
  const model = referenceModel(checked.protocol, bounds, false);
  const { exact = false } = options;
  const search: CheckedSearch = new CheckedSearch(checked, bounds, options, () =>
    holdsWithDuplication(given, bounds, options, run),
  );
  const reason = await overrun.during(() => runToEnd(search, run));
  const found = overrun.hasHappened ? null : search.found();
  const malformed = found && checked.contracts.malformed.get(found.property);
  if (malformed) throw malformed;
  const violation = found && (await replayedViolation(checked, model, found.path));
  // A violation was replayed, so it stands if there is no time left to test the premises.
  const tested = await run.finish(await checked.contracts.startRecheck(), search);
  const isOpen = search.isAbandoned && !search.isDecidedWithDuplication;
  const stoppedBy =
    reason ?? ("stoppedBy" in tested ? tested.stoppedBy : isOpen ? "unbounded" : null);
  if (found !== null && violation !== null && violation.steps.length > found.path.length) {
    // The replay had to lose dead messages to make room. A shorter counterexample may exist.
    const { checkpoint: _, ...others } = options;
    const full = await checkProtocol(protocol, bounds, { ...others, reduce: false });
    if (full.violation !== null) return full;
  }
  const result: ProtocolResult<P, M, I, H> = {
    verdict: found !== null ? "violated" : stoppedBy === null ? "exhausted" : "limit",
    stoppedBy: found === null ? stoppedBy : null,
    isReduced: search.isReduced,
    distinct: search.distinct,
    generated: search.generated,
    depth: violation === null ? search.depth : violation.steps.length,
    unreached: search.unreached(),
    ...(found === null
      ? gapsAndNotesOf(checked, bounds, search, stoppedBy)
      : { gaps: [], notes: [] }),
    seconds: run.seconds,
    expectedCollisions: exact ? 0 : expectedCollisions(search.distinct),
    violation: violation as ProtocolResult<P, M, I, H>["violation"],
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
    const { verdict } = await checkProtocol(
      safety,
      { ...bounds, network: "unordered-duplicating" },
      limits,
    );
    return verdict === "exhausted";
  } catch (error) {
    // The protocol may rely on at-most-once delivery.
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}

/** `safe`, which found no violation, with the results for `eventually`. */
async function withLiveness<P, M, I, H>(
  safe: ProtocolResult<P, M, I, H>,
  { protocol }: CheckedProtocol,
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

/** Replays a counterexample in the reference model. */
async function replayedViolation(
  { contracts }: CheckedProtocol,
  model: ReturnType<typeof referenceModel<unknown, unknown, unknown, unknown, unknown, unknown>>,
  path: readonly Planned[],
): Promise<Replayed<unknown, unknown, unknown, unknown>> {
  try {
    return replayed(model, path);
  } catch (error) {
    if (error instanceof ProtocolError) throw error;
    await contracts.recheck();
    throw new ProtocolError(
      "a property was violated, but not in the replay of its steps. Does a function use " +
        `a clock or a variable outside of its arguments? If not, please report it (${error})`,
    );
  }
}
