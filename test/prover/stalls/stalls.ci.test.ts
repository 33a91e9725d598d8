/** Each mistake of `stalling-edits.ts` really stalls a cluster, and no refactoring does. */
import { expect, test } from "vitest";
import * as realKernel from "../../../kernel/index.ts";
import { importSources } from "../../../lib/import-sources.ts";
import {
  editedKernel,
  type KernelEdit,
  MISTAKES,
  type Mistake,
  REFACTORINGS,
} from "../stalling-edits.ts";
import type { Kernel } from "./cluster.ts";
import { SCENARIOS } from "./scenarios.ts";

async function kernelWith(name: string, edit: KernelEdit): Promise<Kernel> {
  const [kernel] = await importSources(editedKernel(edit), name, ["index.ts"]);
  return kernel as Kernel;
}

test.each(Object.keys(MISTAKES) as Mistake[])("a cluster stalls if %s", async (name) => {
  const reachesGoal = SCENARIOS[name];
  expect(reachesGoal(realKernel)).toBe(true);
  expect(reachesGoal(await kernelWith(name, MISTAKES[name]))).toBe(false);
});

test.each(Object.entries(REFACTORINGS))("no cluster stalls if %s", async (name, edit) => {
  const kernel = await kernelWith(name, edit);
  const stalled = Object.entries(SCENARIOS).filter(([, reachesGoal]) => !reachesGoal(kernel));
  expect(stalled).toEqual([]);
});
