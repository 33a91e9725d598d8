/** The kernel that the parts of a plan check, and how their processes get it. */

import * as Schema from "effect/Schema";
import type { Bug } from "../../model-checker/raft/catalog/bugs/bug.ts";
import type { Kernel } from "../../model-checker/raft/model/kernel.ts";
import { EXIT } from "../common/exit-codes.ts";
import { type Claim, Crash, Outcome, type Part } from "./part.ts";

/** A seeded bug, the module of `--kernel`, or null for the kernel of the package. */
export type Variant = Bug | { readonly file: string } | null;

export function variantOf(bug: Bug | null, file: string | null | undefined): Variant {
  return typeof file === "string" ? { file } : bug;
}

export function bugOf(variant: Variant): Bug | null {
  return variant === null || "file" in variant ? null : variant;
}

/** The flags with which another command checks the same kernel. */
export function variantArguments(variant: Variant): readonly string[] {
  if (variant === null) return [];
  return "file" in variant ? ["--kernel", variant.file] : ["--bug", variant.name];
}

/** @throws UsageError if the file holds no kernel, or the bug no longer fits. */
export async function kernelOf(variant: Variant): Promise<Kernel> {
  if (variant !== null && "file" in variant) {
    const { loadKernelFile } = await import("../check/kernel-file.ts");
    return (await loadKernelFile(variant.file, undefined)).kernel;
  }
  return (await import("../check/seeded-bugs.ts")).kernelFor(variant?.name);
}

/** A part whose work is `compute`, in a process of its own. */
export function computed(claim: Claim, variant: Variant, compute: () => Promise<Outcome>): Part {
  const run: Part["run"] = async ({ quorate }) => {
    const { code, data } = await quorate([
      "verify",
      "--compute",
      claim.id,
      ...variantArguments(variant),
    ]);
    if (code !== EXIT.ok) throw new Crash(`its process ended with code ${code}`, "");
    return Schema.decodeUnknownSync(Outcome)(data);
  };
  return { ...claim, run, compute };
}
