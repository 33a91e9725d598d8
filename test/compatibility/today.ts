/** The working tree, as the subject of the tests. */
import { join } from "node:path";
import { expect } from "vitest";
import { quorate } from "../cli/run.ts";
import { type Checkout, checkoutAt } from "./checkout.ts";
import { lostFacts, pinned } from "./releases.ts";

const root = join(import.meta.dirname, "../..");

const startsItsScript = (args: readonly string[]): boolean =>
  ["simulate", "verify"].includes(args[0] ?? "") &&
  !args.some((it) => ["--help", "--replay", "--merge"].includes(it));

/** Runs commands in this process, except those that start their own script as workers. */
export const today: Checkout = {
  root,
  run: (args) => (startsItsScript(args) ? checkoutAt(root).run(args) : quorate(args)),
};

/** Expects `facts` to include those of the latest release. */
export function expectSuperset(section: string, facts: readonly string[]): void {
  const hint = `to break these, delete them in interface/${section}.txt, and say so in the changelog`;
  expect(lostFacts(pinned(section), facts), hint).toEqual([]);
}
