/** Seeded bugs on the command line: their list, and the kernel that has one of them. */

import type { Bug } from "../../model-checker/raft/catalog/bugs/bug.ts";
import { bugGroups, bugNamed } from "../../model-checker/raft/catalog/bugs/index.ts";
import {
  kernelSources,
  kernelWith,
  switchableKernel,
} from "../../model-checker/raft/catalog/bugs/load.ts";
import { UnfitBugError } from "../../model-checker/raft/catalog/bugs/patch.ts";
import { type Kernel, realKernel } from "../../model-checker/raft/model/kernel.ts";
import type { PropertySelection } from "../../model-checker/raft/model/property-selection.ts";
import { type Conclusion, listing } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { tableLines } from "../common/table.ts";

/** @throws UsageError that suggests similar names. */
export function bugGiven(name: string): Bug {
  try {
    return bugNamed(name);
  } catch (error) {
    throw new UsageError(`${(error as Error).message}\nTo list all bugs: npx quorate check --bug`);
  }
}

/**
 * The kernel with the bug of that name, or the real one for `undefined`.
 * @throws UsageError if the sources were changed where they must be patched.
 */
export async function kernelFor(
  name: string | undefined,
  properties?: PropertySelection,
): Promise<Kernel> {
  try {
    if (name !== undefined) return await kernelWith(bugGiven(name));
    // Only a kernel that is loaded from its sources can turn its assertions off.
    if (properties === "end-to-end") return await switchableKernel(kernelSources(), "real");
    return realKernel;
  } catch (error) {
    throw error instanceof UnfitBugError ? new UsageError(error.message) : error;
  }
}

/** Every bug in a line. */
export function bugList(): Conclusion {
  const data = bugGroups.flatMap(({ title, bugs }) =>
    bugs.map(({ name, about, breaks, harms, source = null }) => {
      return { name, group: title, about, breaks, harms, source };
    }),
  );
  const width = Math.max(...bugGroups.flatMap(({ bugs }) => bugs.map(({ name }) => name.length)));
  const lines = bugGroups.flatMap(({ title, bugs }) => {
    const rows = bugs.map(({ name, about, breaks }) => {
      return [name, breaks === null ? `${about} (not caught yet)` : about];
    });
    return [title, ...tableLines(rows, { words: 2, widths: [width], isIndented: true }), ""];
  });
  return listing(data, [...lines, "To see one break the kernel: npx quorate check --bug NAME"]);
}
