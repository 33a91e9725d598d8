/** The exhaustive check of any protocol. */
import { expectedCollisions } from "../../tables/visited.ts";
import { Run } from "../basics/drive.ts";
import type { AnyProtocol } from "../engine/surroundings.ts";
import type { StopReason, Verdict } from "../result.ts";
import { fateOf } from "./eventually.ts";
import type { ProtocolState } from "./judge.ts";
import { demandOptions, type ProtocolOptions } from "./options.ts";
import { plainModel } from "./plain.ts";
import { ProtocolError } from "./plain-data.ts";
import { type Planned, type Replayed, replayed } from "./plan.ts";
import type { Protocol, ProtocolAction, ProtocolBounds } from "./protocol.ts";
import { driven, ProtocolSearch, type SearchOptions } from "./protocol-search.ts";
import { growingIn, noteOnReductions, remarksOn } from "./remarks.ts";
import { Watched } from "./watched.ts";

/** Seconds until a search is long enough to wonder why. */
const HINT_SECONDS = 5;

/** The outcome of a check. */
export interface ProtocolResult<Process, Message, Input = string, History = null> {
  /** `exhausted`: every state within the bounds was visited, and every property holds. */
  readonly verdict: Verdict;
  /** Why not everything was visited, where the verdict is `limit`. */
  readonly stoppedBy: StopReason | null;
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
  const watched = new Watched(protocol as unknown as AnyProtocol, bounds, options);
  const model = plainModel(watched.protocol, bounds, false);
  const run = new Run({
    ...options,
    onProgress: (status) => {
      const hint =
        status.seconds < HINT_SECONDS ? null : (search.reductionNote ?? growingIn(watched));
      options.onProgress?.({ ...status, hint });
    },
  });
  const { exact = false } = options;
  const search = new WatchedSearch(watched, bounds, options);
  const stoppedBy = await driven(search, run);
  const found = search.found();
  const malformed = found && watched.watch.malformed.get(found.property);
  if (malformed) throw malformed;
  const violation = found && (await repeated(watched, model, found.path));
  await watched.watch.askAgain();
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
  if (result.verdict !== "exhausted") return result;
  const { endless, undecided, cutOff } = fateOf(watched.protocol, bounds);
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
  { watch }: Watched,
  model: ReturnType<typeof plainModel<unknown, unknown, unknown, unknown, unknown, unknown>>,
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

/** A search that ends where a function of the protocol is not what it must be. */
class WatchedSearch extends ProtocolSearch {
  /** Why reductions are off, as it looked when they were given up; or null. */
  reductionNote: string | null = null;
  private readonly watched: Watched;

  constructor(watched: Watched, bounds: ProtocolBounds, options: SearchOptions) {
    super(watched.protocol, bounds, options);
    this.watched = watched;
  }

  override expandSome(count: number): boolean | Promise<boolean> {
    const isMore = super.expandSome(count);
    const { fault } = this.watched.watch;
    if (fault !== null) throw fault;
    if (this.isClosureAbandoned) this.reductionNote ??= noteOnReductions(this.watched);
    return isMore;
  }
}
