/** What the properties share: runs as flat data, and a check that returns its violation. */
import * as fc from "fast-check";
import { randomIntegers } from "../../../../lib/tables/random-numbers.ts";
import { numbersOfRuns } from "../../../../lib/tables/xorshift.ts";
import { refuseUnknown, requireCount } from "./options.ts";
import { printedAs } from "./printed.ts";

/** A synchronous property. Versions 4 and 5 of fast-check have different names for its type. */
export type PropertyOf<T> = ReturnType<typeof fc.property<[T]>>;

/** One number for the start of a run and one for each move, which resolves it against its state. */
export function moves(count: number): fc.Arbitrary<readonly number[]> {
  const numbers = fc.array(fc.integer(), { minLength: count + 1, maxLength: count + 1 });
  // A run ends at its first wrong step, and that step is the counterexample.
  return fc.noShrink(fc.noBias(numbers)).map((it) => printedAs(it, `a run of ${count} moves`));
}

export interface SeededRuns {
  readonly runs: number;
  readonly seed: number;
}

/** The first error of the class `Violation` in runs of `property`, or null. Throws others. */
export function checked<T, V>(
  property: PropertyOf<T>,
  options: SeededRuns,
  Violation: abstract new (...args: never[]) => V,
): V | null {
  const { runs, seed } = options;
  refuseUnknown(options, ["runs", "seed"]);
  requireCount("runs", runs);
  if (!Number.isInteger(seed)) throw new RangeError(`seed must be a whole number, not ${seed}`);
  const failure = firstFailure(property, options);
  if (failure === null) return null;
  if (!(failure.error instanceof Violation)) throw failure.error;
  return failure.error;
}

/** For drawing values at once: from version 5 on, `fc.sample` gives a promise. */
export function randomOf(seed: number): fc.Random {
  const draw = randomIntegers(seed);
  const next = (): number => draw(2 ** 32) | 0;
  // The first releases of version 4 call `unsafeNext`.
  const numbers = { next, unsafeNext: next, clone: (): object => numbers };
  return new fc.Random(numbers as never);
}

/**
 * Makes the same runs as `fc.assert` with this seed, but synchronously, which version 5 of
 * fast-check cannot. Our properties need no shrinking, so a loop does.
 */
function firstFailure<T>(
  property: PropertyOf<T>,
  { runs, seed }: SeededRuns,
): { error: unknown } | null {
  const nextNumbers = numbersOfRuns(seed);
  for (let run = 0; run < runs; run++) {
    const failure = property.run(property.generate(new fc.Random(nextNumbers()), run).value, {});
    if (failure !== null) return "error" in failure ? failure : { error: failure };
  }
  return null;
}
