/** Each planted bug neglects its duty in a running cluster, and keeps every other clause. */
import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import * as real from "../../../kernel/index.ts";
import { importSources } from "../../../lib/import-sources.ts";
import { kernelSources } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { withBug } from "../../../model-checker/raft/catalog/bugs/patch.ts";
import { type ContractCall, judgeCall, plainState } from "../../../spec/properties/calls.ts";
import type { Kernel } from "../../prover/stalls/cluster.ts";
import { PLANTED_BUGS } from "./planted-bugs.ts";
import { RUNS } from "./runs.ts";
import { neglectedIn, type Taken } from "./steps.ts";

const sources = kernelSources();

/** The false clauses of the contract and of the duties, for a step that meets their assumptions. */
function falseInStep(kernel: Kernel, taken: Taken): readonly string[] {
  const { config, s, event } = taken;
  const call: ContractCall = { name: "step", config, state: plainState(s), event };
  const { unmet, broken } = judgeCall(kernel, call);
  return unmet.length > 0 ? unmet : [...broken, ...neglectedIn(taken, kernel)];
}

/** The clauses that are false at some call of some run. `judges` chooses among the steps. */
function falseInRuns(kernel: Kernel, judges: (taken: Taken) => boolean): readonly string[] {
  const found: string[] = [];
  const judged: Kernel = {
    ...kernel,
    kernelConfig(id, options) {
      found.push(...judgeCall(kernel, { name: "kernelConfig", id, options }).broken);
      return kernel.kernelConfig(id, options);
    },
    recover(config, disk) {
      const watch = { peer: "", read: { origin: config.id, read: "" }, index: 0, up: [] };
      found.push(...judgeCall(kernel, { name: "recover", config, disk, watch }).broken);
      return kernel.recover(config, disk);
    },
    step(config, s, event) {
      if (judges({ config, s, event })) found.push(...falseInStep(kernel, { config, s, event }));
      return kernel.step(config, s, event);
    },
  };
  for (const run of Object.values(RUNS)) run(judged);
  return [...new Set(found)];
}

it("the real kernel keeps every clause in these runs", () => {
  expect(falseInRuns(real, () => true)).toEqual([]);
});

it.each(Object.entries(PLANTED_BUGS).map(([duty, bug]) => [duty, bug.name, bug] as const))(
  "only %s refutes %s",
  async (duty, name, bug) => {
    const modules = await importSources(withBug(sources, bug), name, ["kernel/index.ts"]);
    const kernel = modules[0] as Kernel;
    // A step that the real kernel would also make is proved.
    const differs = ({ config, s, event }: Taken): boolean =>
      !isDeepStrictEqual(kernel.step(config, s, event), real.step(config, s, event));
    expect(falseInRuns(kernel, differs)).toEqual([duty]);
  },
);
