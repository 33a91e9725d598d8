/** A canary shows what a scope is worth: with this seeded bug, its search must find real harm. */
import { check } from "../check/check.ts";
import type { CheckOptions, CheckResult } from "../check/result.ts";
import { bugNamed } from "./index.ts";
import { kernelWith } from "./load.ts";

/** Checks the kernel with the bug `name` against the end-to-end properties alone. */
export async function checkCanary(options: CheckOptions, name: string): Promise<CheckResult> {
  return check({
    ...options,
    kernel: await kernelWith(bugNamed(name)),
    properties: "end-to-end",
    conform: false,
    progress: false,
    fair: false,
    // The violation comes long before a reduction saves time.
    reduce: false,
  });
}
