/** Shrinks the values that fast-check has drawn for the commands of a plan. */
import * as fc from "fast-check";
import type { ClientOperation, Plan } from "./plan.ts";
import { costOf } from "./shrink.ts";

/** The maximum number of candidates. */
const ATTEMPTS = 300;

/** A value, which can still be shrunk after it has left its arbitrary. */
export interface Drawn<T> {
  readonly value: T;
  readonly smaller: () => Iterable<Drawn<T>>;
}

export interface ShrinkableOperation extends ClientOperation {
  readonly smaller?: () => Iterable<ShrinkableOperation>;
}

/** The values of `source`, which shrink to those of `shrinks` only. */
export class ShrunkBy<T> extends fc.Arbitrary<T> {
  readonly #source: Pick<fc.Arbitrary<T>, "generate">;
  readonly #shrinks: (value: T) => readonly T[];

  constructor(source: Pick<fc.Arbitrary<T>, "generate">, shrinks: (value: T) => readonly T[]) {
    super();
    this.#source = source;
    this.#shrinks = shrinks;
  }

  generate(random: fc.Random, bias: number | undefined): fc.Value<T> {
    return new fc.Value(this.#source.generate(random, bias).value, undefined);
  }

  canShrinkWithoutContext(_value: unknown): _value is T {
    return false;
  }

  shrink(value: T): ReturnType<fc.Arbitrary<T>["shrink"]> {
    const values = this.#shrinks(value).map((it) => new fc.Value(it, undefined));
    // Version 5 of fast-check takes any iterator. Version 4 needs a stream, like this empty one.
    const none = fc.constant(value).shrink(value, 0);
    if (none instanceof Iterator) return values.values();
    return (none as unknown as { join(more: unknown): never }).join(values.values());
  }
}

export function drawnBy<T>(source: fc.Arbitrary<T>): fc.Arbitrary<Drawn<T>> {
  const drawnOf = ({ value, context }: fc.Value<T>): Drawn<T> => ({
    value,
    *smaller() {
      for (const it of source.shrink(value, context)) yield drawnOf(it);
    },
  });
  const generate: fc.Arbitrary<Drawn<T>>["generate"] = (random, bias) =>
    new fc.Value(drawnOf(source.generate(random, bias)), undefined);
  return new ShrunkBy({ generate }, () => []);
}

/** Replaces each command by smaller ones, as long as the plan `fails`. */
export function shrinkValues(plan: Plan, fails: (plan: Plan) => boolean): Plan {
  let [best, attempts] = [plan, 0];
  const replace = (at: number): boolean => {
    for (const smaller of (best.orders[at] as ShrinkableOperation).smaller?.() ?? []) {
      attempts += costOf(best);
      if (attempts > ATTEMPTS) return false;
      const candidate = { ...best, orders: best.orders.with(at, smaller) };
      if (!fails(candidate)) continue;
      best = candidate;
      return true;
    }
    return false;
  };
  for (let at = 0; at < best.orders.length;) if (!replace(at)) at++;
  return best;
}
