/** The result of a check for each property. */
import { FAIR_PROGRESS, PROGRESS, sometimes } from "../../../spec/index.ts";
import type { PropertyResult } from "../../search/verdict.ts";
import {
  actionProperty,
  CONFORMANCE,
  type ConformanceFigures,
  isExercisable,
} from "../conformance/contract.ts";
import { meets } from "../model/bounds.ts";
import { KERNEL_INVARIANTS } from "../model/evaluate.ts";
import { realKernel, seeking } from "../model/kernel.ts";
import { selectedProperties } from "../model/property-selection.ts";
import { KERNEL_THROWS } from "./cluster-protocol.ts";
import type { CheckOptions } from "./result.ts";

/** Unreached in an end-to-end check of a kernel that throws: the search cannot go on there. */
export const BEYOND_A_THROW = "the end of a step in which the kernel throws";

/** `reached`: names of "sometimes" properties; `violated`: the name of an "always", or null. */
export function propertyResults(
  {
    bounds,
    kernel = realKernel,
    progress = false,
    fair = false,
    from,
    properties = "all",
    witnesses = [],
  }: CheckOptions,
  reached: ReadonlySet<string>,
  violated: string | null,
  conformance: ConformanceFigures | null,
): readonly PropertyResult[] {
  const safety = [
    ...new Set(selectedProperties(properties, seeking(kernel, [])).map(({ name }) => name)),
    ...(properties === "all" ? [KERNEL_INVARIANTS] : []),
  ];
  const names = [
    ...(progress === "only" ? [] : safety),
    ...(conformance === null ? [] : [CONFORMANCE]),
    ...(progress === false ? [] : [PROGRESS]),
    ...(fair ? [FAIR_PROGRESS] : []),
  ];
  const ofAlways = names.map((name): PropertyResult => {
    return { name, kind: "always", result: violated === name ? "violated" : "holds" };
  });
  // A check that starts after a schedule sees only a part, so only witnesses must be reached.
  const demanded = sometimes.filter(({ name, needs }) =>
    from === undefined ? meets(bounds, needs) : reached.has(name),
  );
  const hidden = reached.has(KERNEL_THROWS) ? [BEYOND_A_THROW] : [];
  const wanted = new Set([...witnesses, ...demanded.map(({ name }) => name), ...hidden]);
  const ofSometimes = [...wanted].map((name): PropertyResult => {
    return { name, kind: "sometimes", result: reached.has(name) ? "reached" : "unreached" };
  });
  const never = conformance?.actionsNeverExercised ?? [];
  const missing = never.filter((name) => from === undefined && isExercisable(name, bounds));
  const ofActions = missing.map((name): PropertyResult => {
    return { name: actionProperty(name), kind: "sometimes", result: "unreached" };
  });
  return [...ofAlways, ...ofSometimes, ...ofActions];
}
