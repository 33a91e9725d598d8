/** A canary shows what a scope is worth: with this seeded bug, its search must find real harm. */

import { bugNamed } from "../catalog/bugs/index.ts";
import { kernelWith } from "../catalog/bugs/load.ts";
import { UnfitBugError } from "../catalog/bugs/patch.ts";
import type { Kernel } from "../model/kernel.ts";
import { selectedKernel } from "../model/property-selection.ts";
import { startAfter } from "../trace/prefix.ts";
import { check } from "./check.ts";
import type { CheckOptions, CheckResult } from "./result.ts";

/** `stopped`: the search met a limit. `unfit`: the bug no longer fits the sources. */
export type Canary =
  | { readonly status: "caught" | "missed" | "stopped"; readonly result: CheckResult }
  | { readonly status: "unfit"; readonly why: string };

/** The one definition of a caught canary. */
export async function judgeCanary(options: CheckOptions, name: string): Promise<Canary> {
  try {
    const result = await checkCanary(options, name);
    const { trace, prefix, verdict } = result;
    // A violation within the prefix says nothing about the search.
    if (trace !== null && trace.schedule.length > prefix) return { status: "caught", result };
    return { status: verdict === "limit" ? "stopped" : "missed", result };
  } catch (error) {
    if (error instanceof UnfitBugError) return { status: "unfit", why: error.message };
    throw error;
  }
}

/** No canaries show nothing. */
export function verdictOfCanaries(
  canaries: readonly Pick<Canary, "status">[],
): "passed" | "failed" | "inconclusive" {
  if (canaries.some(({ status }) => status === "missed")) return "failed";
  const isAll = canaries.length > 0 && canaries.every(({ status }) => status === "caught");
  return isAll ? "passed" : "inconclusive";
}

/**
 * Checks the kernel with the bug `name` against the end-to-end properties alone.
 * @throws UnfitBugError if the bug does not fit the sources, or the prefix does not run with it.
 */
export async function checkCanary(options: CheckOptions, name: string): Promise<CheckResult> {
  const patched = selectedKernel(await kernelWith(bugNamed(name)), "end-to-end");
  let unknownName: string | null = null;
  const step: Kernel["step"] = (config, state, event) => {
    try {
      return patched.step(config, state, event);
    } catch (error) {
      // This search goes on after a throw, and would blame the scope for a renamed variable.
      if (error instanceof ReferenceError) unknownName ??= error.message;
      throw error;
    }
  };
  const kernel = { ...patched, step };
  const { from, bounds } = options;
  const start = from && startAfter(from, bounds, kernel, null, "end-to-end");
  if (start !== undefined && "fault" in start) {
    const why = unknownName ?? `the prefix fails at line ${start.line}: ${start.fault}`;
    throw new UnfitBugError(name, why);
  }
  const result = await check({
    ...options,
    kernel,
    properties: "end-to-end",
    conform: false,
    progress: false,
    fair: false,
    // The violation comes long before a reduction saves time.
    reduce: false,
  });
  if (unknownName !== null) throw new UnfitBugError(name, unknownName);
  return result;
}
