/**
 * A checked protocol for a search that merges orders and names. It notes the search's calls, and
 * decides when that merging is confirmed, and with how many calls.
 */
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { ReplayError } from "../engine/plan.ts";
import { MergedCalls } from "../merging/merged-calls.ts";
import { NotedProtocol } from "../merging/noted-protocol.ts";
import { OrderError, RenameError } from "../protocol/plain-data.ts";
import type { ProtocolBounds } from "../protocol/protocol.ts";
import { symmetriesOf } from "../protocol/reference-model.ts";
import { renamed } from "../protocol/symmetry.ts";
import { packingOf } from "../protocol/values/packed-protocol.ts";
import type { Rename } from "../search/intern-table.ts";
import type { Counts, Run } from "../search/run-search.ts";
import { inSlices } from "../search/slices.ts";
import type { CheckStatus, StopReason } from "../search/verdict.ts";
import { CheckedProtocol, type ContractOptions, failedReplay } from "./checked-protocol.ts";
import { RESERVED_NAMES, withOwnErrors, withTestedImages } from "./checked-rename.ts";
import { costAdvice, inexactText, type MergingOptions, untriedText } from "./strength.ts";

export interface MergingProtocolOptions extends ContractOptions, MergingOptions {
  readonly symmetry?: boolean;
  /**
   * The search cannot give up its symmetry, because a checkpoint or a certificate depends on it.
   * A fault of `rename` is then only recorded in `renameFault`, and not thrown.
   */
  readonly keepsSymmetry?: boolean;
}

/** How much of the merging to confirm. */
export type Extent = "all" | "part" | "none";

const FREE_CALLS = 1_000_000;
const CALLS_PER_NOTED = 10;
/** An unfinished search confirms a part after so many calls, and each time that they quadruple. */
const FIRST_PART = 1000;
const CALLS_PER_NOTED_IN_PART = 3;
/** Fewer calls of one function take about a second, and deserve no advice. */
const CHEAP_CALLS = 50_000;

export class MergingProtocol extends CheckedProtocol {
  declare readonly protocol: AnyProtocol;
  /** How many permutations other than the identity the search uses. */
  readonly permutationCount: number;
  /** Why the protocol's own `rename` may have merged different states, or null. */
  renameFault: string | null = null;
  /** Why the check is only "tested", and how to get "verified". Null if nothing was left out. */
  untried: string | null = "The merging of orders and names was not confirmed";
  private readonly merged: MergedCalls;
  private readonly options: MergingProtocolOptions;
  private isCostly = false;
  private nextPart = FIRST_PART;
  private part: Generator<void, unknown> | null = null;

  /** @throws ProtocolError where `given` or `bounds` are invalid. */
  constructor(given: AnyProtocol, bounds: ProtocolBounds, options: MergingProtocolOptions) {
    super(given, bounds, options);
    this.options = options;
    const { rename: _, symmetry: __, ...checked } = (this as CheckedProtocol).protocol;
    const declared = options.symmetry === false ? [] : (given.symmetry ?? []);
    const symmetry = declared.map((names) => names.filter((it) => !RESERVED_NAMES.includes(it)));
    const own =
      declared.length > 0 && given.rename ? withOwnErrors(given.rename.bind(given)) : null;
    const permutations = symmetriesOf(
      { ...checked, symmetry, rename: own ?? renamed },
      bounds,
      true,
    );
    this.permutationCount = permutations.length - 1;
    const { byzantine = [] } = bounds;
    const honest = Object.keys(given.processes).filter((name) => !byzantine.includes(name));
    this.merged = new MergedCalls({
      names: [...honest, ...byzantine],
      permutations,
      rename: own ?? renamed,
      isPacked: packingOf(given) !== undefined,
      supervise: this.contracts.supervise,
    });
    const { protocol } = new NotedProtocol(checked, given, bounds, this.merged);
    this.protocol = { ...protocol, symmetry, ...(own && { rename: this.tested(own) }) };
  }

  private tested(rename: Rename): Rename {
    const { group } = this.merged;
    return withTestedImages(rename, group.isImage.bind(group), (why) => {
      // The search may catch this error, so the fault is recorded in any case.
      this.renameFault ??= why;
      if (!this.options.keepsSymmetry) throw new RenameError(why);
    });
  }

  /** The calls so far, while `goOnWithPart` keeps the search waiting. */
  get progress(): number | undefined {
    return this.part === null ? undefined : this.merged.made;
  }

  /** Names the function that is costliest to confirm, and the cure. Null before the first call. */
  get advice(): string | null {
    const { costliest } = this.merged;
    return costliest && costAdvice(costliest, this.protocol);
  }

  /**
   * The cost is high once a single function needs more calls than the early parts may make. It
   * stays high, because the estimate lags behind the search between two parts.
   */
  get cost(): CheckStatus["mergingCost"] {
    const { costliest, noted } = this.merged;
    if (costliest === null) return undefined;
    this.isCostly ||= costliest.calls > Math.max(CHEAP_CALLS, CALLS_PER_NOTED_IN_PART * noted);
    const advice = this.isCostly ? this.advice : null;
    return { limit: this.limitFor("all"), costliest: costliest.title, advice };
  }

  /**
   * A search with an unsound merging may be long or endless, so it confirms a part now and then.
   * This does one slice of that, if one is due. Returns whether the search has to wait for more.
   */
  goOnWithPart(): boolean {
    const { noted } = this.merged;
    if (this.part === null && noted >= this.nextPart) {
      this.nextPart = 4 * noted;
      this.part = inSlices(this.merged.confirm(this.limitFor("part")));
    }
    if (this.part?.next().done) this.part = null;
    return this.part !== null;
  }

  /**
   * Tests that the functions are deterministic, and confirms the merging of all calls so far.
   * Returns why a limit of `run` has stopped that, or null.
   * @throws ProtocolError if a function breaks its contract, or the merging was unsound.
   */
  async confirm(run: Run, counts: Counts, extent: Extent = "all"): Promise<StopReason | null> {
    const { merged } = this;
    const { distinct, generated, depth, queue } = counts;
    const costNow = (): CheckStatus["mergingCost"] => this.cost;
    const progress = {
      ...{ distinct, generated, depth, queue },
      get mergedCalls(): number {
        return merged.made;
      },
      get mergingCost(): CheckStatus["mergingCost"] {
        return costNow();
      },
    };
    this.contracts.throwIfBroken(null);
    if (this.renameFault !== null && !this.options.keepsSymmetry)
      throw new RenameError(this.renameFault);
    const tested = await run.finish(inSlices(await this.contracts.startRecheck()), counts);
    if ("stoppedBy" in tested) return tested.stoppedBy;
    if (extent === "none" || this.renameFault !== null) return null;
    const limit = this.limitFor(extent);
    const confirmed = await run.finish(inSlices(merged.confirm(limit)), progress);
    if ("stoppedBy" in confirmed) return confirmed.stoppedBy;
    const { inexact } = merged.values.table;
    if (confirmed.value !== null) this.untried = untriedText(confirmed.value, limit, this.advice);
    else this.untried = inexact && inexactText(inexact);
    return null;
  }

  /**
   * Runs `work`, which replays a counterexample on the values of a real run. If that fails, the
   * search has probably merged values that behave differently, and the closure can say which.
   */
  async explainFailure<T>(run: Run, counts: Counts, work: () => T | Promise<T>): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof ReplayError)) throw error;
      await this.confirm(run, counts);
      if (this.untried === null) throw failedReplay(error);
      throw new OrderError("a counterexample of the merged states was no run of the protocol");
    }
  }

  private limitFor(extent: Extent): number {
    const { noted } = this.merged;
    const { maxMergedCalls = FREE_CALLS + CALLS_PER_NOTED * noted } = this.options;
    if (extent === "all") return maxMergedCalls;
    return Math.min(maxMergedCalls, CALLS_PER_NOTED_IN_PART * noted);
  }
}
