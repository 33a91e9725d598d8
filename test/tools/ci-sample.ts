/**
 * CI has no time for every row of the long tables in slow tests, so it draws some by its seed. Only
 * `npm run test:all` without a path does so: the nightly tier and a run of one file take all.
 */
import { it } from "vitest";
import { sampled } from "./seed.ts";

/** Whether this run takes samples. */
export const IS_SAMPLE = process.env["QUORATE_SAMPLE"] === "1";

/** `all`, or in CI `count` of them. Each must pass whatever the others do. */
export function someInCi<T>(all: readonly T[], count: number): readonly T[] {
  return IS_SAMPLE ? sampled(all, count) : all;
}

/** `sampleInCi(3).each(rows)` is `it.each(rows)`, but CI runs only three of them. */
export function sampleInCi(count: number): Pick<typeof it, "each"> {
  const each = (rows: readonly unknown[]) => it.each(someInCi(rows, count));
  return { each: each as typeof it.each };
}

/**
 * The first of `all`, and `someInCi` of the others. The first TLA+ model of a process fixes the
 * order of strings, on which CHOOSE and so a count of states may depend.
 */
export function firstAndSomeInCi<T>(all: readonly T[], count: number): readonly T[] {
  return [...all.slice(0, 1), ...someInCi(all.slice(1), count)];
}
