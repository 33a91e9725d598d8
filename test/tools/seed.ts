/** Seeded sampling of cases that are too many for every `npm test`. The seed is printed. */
import { randomNumbers } from "../../lib/tables/random-numbers.ts";

/** The seed of this run. `QUORATE_SEED` sets it; `npm test` draws one. */
export const SEED = Number(process.env["QUORATE_SEED"] ?? 1);

/** `count` different elements of `all`, drawn by the seed, in their order. */
export function sampled<T>(all: readonly T[], count: number, seed: number = SEED): readonly T[] {
  const random = randomNumbers(seed);
  const drawn = all.map((it, at) => ({ it, at, key: random() })).sort((a, b) => a.key - b.key);
  return drawn
    .slice(0, count)
    .sort((a, b) => a.at - b.at)
    .map(({ it }) => it);
}
