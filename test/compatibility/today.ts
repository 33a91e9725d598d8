/** The working tree, as the subject of the tests. */
import { join } from "node:path";
import { expect } from "vitest";
import { quorate } from "../cli/run.ts";
import { type Checkout, checkoutAt } from "./checkout.ts";
import { knownBreaks, lostFacts, pinned, RELEASES } from "./releases.ts";

const root = join(import.meta.dirname, "../..");

const startsItsScript = (args: readonly string[]): boolean =>
  ["simulate", "verify"].includes(args[0] ?? "") &&
  !args.some((it) => ["--help", "--replay", "--merge"].includes(it));

/** Runs commands in this process, except those that start their own script as workers. */
export const today: Checkout = {
  root,
  run: (args) => (startsItsScript(args) ? checkoutAt(root).run(args) : quorate(args)),
};

/** Expects `facts` to include those of every release, except for exactly the known breaks. */
export function expectSuperset(section: string, facts: readonly string[]): void {
  expect(RELEASES).not.toEqual([]);
  for (const release of RELEASES) {
    const before = pinned(release, section);
    expect(before).not.toEqual([]);
    const hint = `${release} ${section} (+ a new break, - mended: delete it from known-breaks.txt)`;
    expect.soft(lostFacts(before, facts), hint).toEqual(knownBreaks(release, section));
  }
}
