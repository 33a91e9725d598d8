/** The exhaustive check of any protocol. */
import { expectedCollisions } from "../../tables/visited.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import type { ProtocolState } from "../protocol/evaluate-properties.ts";
import { ProtocolError } from "../protocol/plain-data.ts";
import type { Protocol, ProtocolAction, ProtocolBounds } from "../protocol/protocol.ts";
import { referenceModel } from "../protocol/reference-model.ts";
import { Run } from "../search/run-search.ts";
import type { ProtocolStopReason, Verdict } from "../search/verdict.ts";
import { CheckedProtocol } from "./checked-protocol.ts";
import { CheckedSearch } from "./checked-search.ts";
import { checkLiveness } from "./liveness.ts";
import { demandOptions, type ProtocolOptions } from "./options.ts";
import { Overrun } from "./overrun.ts";
import { type Planned, type Replayed, replayed } from "./plan.ts";
import { driven } from "./protocol-search.ts";
import { growingIn, remarksOn } from "./remarks.ts";

/** Seconds until a search is long enough to wonder why. */
const HINT_SECONDS = 5;
/** States at most of the search on `again` that stands in for an infinite one. */
const STATES_ON_AGAIN = 1_000_000;

/** The outcome of a check. */
export interface ProtocolResult<Process, Message, Input = string, History = null> {
  /** `exhausted`: every state within the bounds was visited, and every property holds. */
  readonly verdict: Verdict;
  /** Why not everything was visited, where the verdict is `limit`. */
  readonly stoppedBy: ProtocolStopReason | null;
  /** Whether something was left out that cannot change any answer: then fewer are counted. */
  readonly isReduced: boolean;
  readonly distinct: number;
  readonly generated: number;
  /** In steps from the beginning. */
  readonly depth: number;
  /** The names of `sometimes` that were true nowhere. */
  readonly unreached: readonly string[];
  /** Why the verdict says less than it seems to: rules that nothing was asked of, and the like. */
  readonly gaps: readonly string[];
  /** What else was left out, in sentences. */
  readonly notes: readonly string[];
  readonly seconds: number;
  /** States that may have been missed because two shared a fingerprint; 0 in exact mode. */
  readonly expectedCollisions: number;
  /** What is violated, and the fewest steps to it. */
  readonly violation: {
    readonly property: string;
    readonly steps: readonly {
      readonly action: ProtocolAction<Message, Input>;
      readonly state: ProtocolState<Process, Message, History>;
    }[];
    /**
     * Of what must come about: the steps from this one on happen for ever. If there is none,
     * nothing more happens.
     */
    readonly again?: number;
  } | null;
}

/**
 * Visits every state that `protocol` can reach within `bounds`, and asks every property.
 * @throws ProtocolError where the protocol or its bounds are not what they must be, or where a
 * function of the protocol is not pure.
 */
export async function checkProtocol<P, M, I, F, H, V>(
  protocol: Protocol<P, M, I, F, H, V>,
  bounds: ProtocolBounds = {},
  options: ProtocolOptions = {},
): Promise<ProtocolResult<P, M, I, H>> {
  demandOptions(options);
  const given = protocol as unknown as AnyProtocol;
  const run = new Run({
    ...options,
    onProgress: (status) => {
      const hint =
        status.seconds < HINT_SECONDS ? null : (search.reductionNote ?? growingIn(watched));
      options.onProgress?.({ ...status, hint });
    },
  });
  const overrun = new Overrun(run, options);
  const watched = new CheckedProtocol(given, bounds, { ...options, onCall: overrun.onCall });
  const model = referenceModel(watched.protocol, bounds, false);
  const { exact = false } = options;
  const search: CheckedSearch = new CheckedSearch(watched, bounds, options, () =>
    holdsOnAgain(given, bounds, options, run),
  );
  const reason = await overrun.during(() => driven(search, run));
  const found = overrun.hasHappened ? null : search.found();
  const malformed = found && watched.watch.malformed.get(found.property);
  if (malformed) throw malformed;
  const violation = found && (await repeated(watched, model, found.path));
  // A violation was replayed, so it stands if there is no time left to test the premises.
  const tested = await run.finish(await watched.watch.askingAgain(), search);
  const isOpen = search.isAbandoned && !search.isDecidedOnAgain;
  const stoppedBy =
    reason ?? ("stoppedBy" in tested ? tested.stoppedBy : isOpen ? "unbounded" : null);
  if (found !== null && violation !== null && violation.steps.length > found.path.length) {
    // There was no room for messages that no longer matter. Another way may need less.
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
    ...(found === null ? remarksOn(watched, bounds, search, stoppedBy) : { gaps: [], notes: [] }),
    seconds: run.seconds,
    expectedCollisions: exact ? 0 : expectedCollisions(search.distinct),
    violation: violation as ProtocolResult<P, M, I, H>["violation"],
  };
  return result.verdict === "exhausted" ? withFate(result, watched, bounds, search, run) : result;
}

/** Whether every `always` holds if each message may arrive any number of times. */
async function holdsOnAgain(
  protocol: AnyProtocol,
  bounds: ProtocolBounds,
  { checkpoint: _, maxStates = STATES_ON_AGAIN, ...options }: ProtocolOptions,
  run: Run,
): Promise<boolean> {
  const maxSeconds = (options.maxSeconds ?? Number.POSITIVE_INFINITY) - run.seconds;
  const safety = { ...protocol, sometimes: {}, eventually: {} };
  try {
    const limits = { ...options, maxStates, maxSeconds };
    const { verdict } = await checkProtocol(safety, { ...bounds, network: "again" }, limits);
    return verdict === "exhausted";
  } catch (error) {
    // The protocol may count on what `once` promises.
    if (error instanceof ProtocolError) return false;
    throw error;
  }
}

/** `safe`, which found no violation, with the answers to `eventually`. */
async function withFate<P, M, I, H>(
  safe: ProtocolResult<P, M, I, H>,
  { protocol }: CheckedProtocol,
  bounds: ProtocolBounds,
  search: CheckedSearch,
  run: Run,
): Promise<ProtocolResult<P, M, I, H>> {
  if (search.isAbandoned) {
    const advice = 'needs finitely many states: use bounds.mergeEqual, or the network "again"';
    const gaps = Object.keys(protocol.eventually ?? {}).map((name) => `"${name}" ${advice}`);
    return { ...safe, gaps: [...safe.gaps, ...gaps] };
  }
  const fate = await run.finish(checkLiveness(protocol, bounds), search);
  const result = { ...safe, seconds: run.seconds };
  if ("stoppedBy" in fate) {
    const notes = [...safe.notes, "Every state was visited, but `eventually` is not decided"];
    return { ...result, verdict: "limit", stoppedBy: fate.stoppedBy, gaps: [], notes };
  }
  const { endless, undecided, cutOff } = fate.value;
  const gaps = [
    ...undecided.map((name) => `"${name}" needs smaller bounds to be decided`),
    ...cutOff.map((name) => `"${name}" is undecided: a bound cuts a fair run off before it`),
  ];
  if (endless === null) return { ...result, gaps: [...result.gaps, ...gaps] };
  return {
    ...result,
    verdict: "violated",
    violation: endless as NonNullable<typeof result.violation>,
    gaps: [],
    notes: [],
  };
}

/** The way to a violation, once more in the plain model. */
async function repeated(
  { watch }: CheckedProtocol,
  model: ReturnType<typeof referenceModel<unknown, unknown, unknown, unknown, unknown, unknown>>,
  path: readonly Planned[],
): Promise<Replayed<unknown, unknown, unknown, unknown>> {
  try {
    return replayed(model, path);
  } catch (error) {
    if (error instanceof ProtocolError) throw error;
    await watch.askAgain();
    throw new ProtocolError(
      "a rule was broken, but not when the same steps were taken once more. Does a function use " +
        `a clock or a variable outside of its arguments? If not, please report it (${error})`,
    );
  }
}
