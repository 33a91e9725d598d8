/** What the bounded and the unbounded check prepare from their options. */
import type { Conformance } from "../conformance/contract.ts";
import { realKernel } from "../model/kernel.ts";
import { selectedKernel } from "../model/property-selection.ts";
import { type Start, startAfter, startOf } from "../trace/prefix.ts";
import type { CheckOptions } from "./result.ts";

/** Where the exploration starts. Throws `RangeError` if the prefix is invalid. */
export function startFor(options: CheckOptions, conformance: Conformance | null): Start {
  const { bounds, kernel = realKernel, from, properties } = options;
  if (from === undefined) return startOf(bounds, selectedKernel(kernel, properties));
  const start = startAfter(from, bounds, kernel, conformance, properties);
  if ("fault" in start) throw new RangeError(`line ${start.line}: ${start.fault}`);
  return start;
}

/** Loaded only if asked for: it reads the specification, with packages of its own. */
export async function conformanceFor({
  bounds,
  conform,
}: CheckOptions): Promise<Conformance | null> {
  if (conform !== true) return conform || null;
  const { loadConformance } = await import("../conformance/conformance.ts");
  return loadConformance(bounds);
}
