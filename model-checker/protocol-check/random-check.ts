/** Random runs of a user's protocol, for bounds that are too large to search. */
import { randomIntegers } from "../../lib/tables/random-numbers.ts";
import type { AnyProtocol } from "../engine/auxiliary-state.ts";
import { RandomRuns } from "../engine/random-runs.ts";
import { normalizeBounds, normalizeProtocol } from "../protocol/deprecated-spellings.ts";
import type { ProtocolBounds } from "../protocol/protocol.ts";
import { referenceModel } from "../protocol/reference-model.ts";
import { mapSteps } from "../protocol/values/map-values.ts";
import { PackedProtocol } from "../protocol/values/packed-protocol.ts";
import { type Limits, Run } from "../search/run-search.ts";
import type { StopReason } from "../search/verdict.ts";
import { CheckedProtocol, type ContractOptions } from "./checked-protocol.ts";
import { gapsIn, refusalNotes } from "./gaps-and-notes.ts";
import { withoutSymmetry } from "./representations.ts";
import type { AnyViolation } from "./result.ts";
import { validateProtocol } from "./validate-protocol.ts";

export const DEFAULT_STEPS = 200;
/** The first runs are short: where a counter grows, one long run costs as much as dozens. */
const MOST_SHORT_RUNS = 200;
const SHORT_STEPS = 25;
/** Beyond so many moves and histories the tables begin anew, so that memory stays bounded. */
const MOST_MEMOISED = 300_000;

/** What random runs of a protocol have covered. */
export interface ProtocolCoverage {
  readonly runs: number;
  /** Of all runs together. */
  readonly steps: number;
  /** The names of `sometimes` that were true in no run. */
  readonly unreached: readonly string[];
  /** The names of `eventually`, which no finite run decides. */
  readonly notEvaluated: readonly string[];
  /** Signs that the runs were vacuous, such as an invariant that was never evaluated. */
  readonly gaps: readonly string[];
}

/** Makes one run at a time. */
export class RandomCheck {
  readonly bounds: ProtocolBounds;
  readonly checked: CheckedProtocol;
  private readonly packed: PackedProtocol;
  private readonly savesStates: boolean;
  private engine: RandomRuns;
  private unreached: readonly string[];
  private runs = 0;
  private steps = 0;

  /**
   * With `savesStates`, a run may go on from a state that an earlier run has reached. Its seed
   * alone then does not repeat it.
   * @throws ProtocolError if the protocol or its bounds are invalid.
   */
  constructor(
    protocol: AnyProtocol,
    bounds: ProtocolBounds,
    { savesStates = false, ...options }: ContractOptions & { readonly savesStates?: boolean } = {},
  ) {
    this.savesStates = savesStates;
    const given = normalizeProtocol(protocol);
    this.bounds = normalizeBounds(bounds);
    validateProtocol(given, this.bounds);
    // No states are counted here, so the most exact representation costs little.
    this.packed = new PackedProtocol(given, true);
    const plain = withoutSymmetry(this.packed.protocol);
    this.checked = new CheckedProtocol(plain, this.bounds, { ...options, mergesStates: false });
    // This refuses bounds that the engine would misread.
    referenceModel(this.checked.protocol, this.bounds, false);
    this.engine = new RandomRuns(this.checked.protocol, this.bounds, savesStates);
    this.unreached = Object.keys(given.sometimes ?? {});
  }

  /** The shrunk counterexample of the run with this seed, or null. */
  run(seed: number, length: number): AnyViolation | null {
    const { engine, checked } = this;
    const { evaluator, moves, auxiliary } = engine.task.transitions;
    const before = engine.steps;
    const found = engine.run(seed, length);
    checked.contracts.throwIfBroken(found?.property ?? null);
    this.runs += 1;
    this.steps += engine.steps - before;
    const unreached = this.unreached.length > 0 ? evaluator.unreached() : [];
    this.unreached = this.unreached.filter((name) => unreached.includes(name));
    if (moves.length + auxiliary.known.length > MOST_MEMOISED) {
      this.engine = new RandomRuns(checked.protocol, this.bounds, this.savesStates);
    }
    if (found === null) return null;
    const violation = checked.replay(found.path);
    return { ...violation, steps: mapSteps(violation.steps, this.packed.unpack) };
  }

  get coverage(): ProtocolCoverage {
    const { runs, steps, unreached, checked } = this;
    const { always, eventually = {} } = checked.protocol;
    const gaps = [
      ...(Object.keys(always).length === 0 ? ["there is no invariant"] : []),
      ...gapsIn(checked, this.bounds, steps === 0),
    ];
    return { runs, steps, unreached, notEvaluated: Object.keys(eventually), gaps };
  }
}

export interface RandomOptions {
  readonly seed: number;
  readonly runs: number;
  /** The most steps of one run. */
  readonly steps: number;
}

export interface RandomResult extends ProtocolCoverage {
  readonly verdict: "tested" | "violated";
  /** Why there were fewer runs than asked for, without a violation. */
  readonly stoppedBy: StopReason | null;
  readonly seed: number;
  readonly seconds: number;
  readonly notes: readonly string[];
  readonly violation: AnyViolation | null;
}

/** Makes runs up to the first violation or a limit. Progress reports count them as `distinct`. */
export async function checkRandomly(
  protocol: AnyProtocol,
  bounds: ProtocolBounds,
  { seed, runs, steps }: RandomOptions,
  options: Limits & ContractOptions = {},
): Promise<RandomResult> {
  const run = new Run(options);
  const check = new RandomCheck(protocol, bounds, { ...options, savesStates: true });
  const counts = { distinct: 0, generated: 0, depth: 0, queue: 0 };
  const shortRuns = Math.min(MOST_SHORT_RUNS, Math.floor(runs / 10));
  function* work(): Generator<void, AnyViolation | null> {
    for (const draw = randomIntegers(seed); counts.distinct < runs; counts.distinct++) {
      const length = counts.distinct < shortRuns ? Math.min(SHORT_STEPS, steps) : steps;
      const violation = check.run(draw(2 ** 32), length);
      if (violation !== null) return violation;
      yield;
    }
    return null;
  }
  const end = await run.finish(work(), counts);
  await check.checked.contracts.recheck();
  const violation = "value" in end ? end.value : null;
  return {
    verdict: violation === null ? "tested" : "violated",
    stoppedBy: "stoppedBy" in end ? end.stoppedBy : null,
    seed,
    ...check.coverage,
    seconds: run.seconds,
    notes: violation === null ? refusalNotes(check.checked) : [],
    violation,
  };
}
