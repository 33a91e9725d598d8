/** The seed of a run. It chooses inputs, and never which tests run. */
import { randomNumbers } from "../../lib/tables/random-numbers.ts";

/** The seed of this run. `QUORATE_SEED` sets it; `npm run test:nightly` draws one. */
export const SEED = Number(process.env["QUORATE_SEED"] ?? 1);

/** Sets the seed of the tests that this process starts. */
export function chooseSeed(flag: string | undefined, otherwise = 1): number {
  const seed = Number(flag ?? process.env["QUORATE_SEED"] ?? otherwise);
  if (!Number.isSafeInteger(seed)) throw new Error("the seed must be a whole number");
  process.env["QUORATE_SEED"] = String(seed);
  return seed;
}

/** `count` different elements of `all`, drawn by the seed, in their order. */
export function sampled<T>(all: readonly T[], count: number, seed: number = SEED): readonly T[] {
  const random = randomNumbers(seed);
  const drawn = all.map((it, at) => ({ it, at, key: random() })).sort((a, b) => a.key - b.key);
  return drawn
    .slice(0, count)
    .sort((a, b) => a.at - b.at)
    .map(({ it }) => it);
}
