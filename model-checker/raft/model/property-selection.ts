/** Which safety properties a check or a replay evaluates. */
import { type Always, always, endToEnd } from "../../../spec/index.ts";
import type { Kernel } from "./kernel.ts";

/**
 * `end-to-end`: the five properties of the paper, durability, linearizable reads and exactly-once.
 * Step rules, conformance and kernel assertions are off, so a violation shows harm to clients.
 */
export type PropertySelection = "all" | "end-to-end";

export const propertySelections: readonly PropertySelection[] = ["all", "end-to-end"];

/** The properties of a selection. Clauses of one property share its name. */
export function selectedProperties(selection: PropertySelection = "all"): readonly Always[] {
  return selection === "all" ? always : endToEnd;
}

/** `kernel` as a selection runs it: for `end-to-end` without assertions, if it can do without. */
export function selectedKernel(kernel: Kernel, selection: PropertySelection = "all"): Kernel {
  return selection === "all" ? kernel : (kernel.withoutAssertions ?? kernel);
}
