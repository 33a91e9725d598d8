/** `spec/statement/cluster.ts` for the rule of induction. */
import { assumed } from "../argument/grounds.ts";
import { KERNEL } from "../raft/subject.ts";
import { Kernel } from "./kernel.ts";
import { LEMMAS } from "./lemmas.ts";
import { nearnessTactics } from "./nearness.ts";
import { PRIMITIVES, type Reasoning } from "./reasoning.ts";
import { CLUSTER, FOUNDING, OF_EVENTS, OF_PROPERTIES } from "./signature.ts";
import type { Statement, Surroundings } from "./statement.ts";

export function aroundKernel(reasoning: Reasoning, kernel = new Kernel(reasoning)): Surroundings {
  return {
    models: {
      [KERNEL]: kernel.functions,
      [PRIMITIVES]: {
        isSame: (a, b) => reasoning.kinds.isSame(a, b),
        canRecover: (config, disk) => kernel.returns("recover", config, disk),
      },
    },
    tactics: { ...nearnessTactics(reasoning), ...kernel.tactics },
    allReturn: () => kernel.allReturn,
  };
}

export const CLUSTER_STATEMENT: Statement = {
  noun: "cluster",
  file: "spec/statement/cluster.ts",
  reads: /^spec\/proof\/(cluster|model)\//,
  surroundings: aroundKernel,
  state: CLUSTER,
  first: {
    name: "firstCluster",
    takes: { founding: FOUNDING },
    assumes: { name: "isFounded", ground: assumed("founders") },
  },
  events: OF_EVENTS,
  properties: OF_PROPERTIES,
  proof: "spec/proof/cluster/index.ts",
  lemmas: LEMMAS,
};
