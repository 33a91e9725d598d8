/**
 * Two rules that take too long for a click: each step is one of `tla/Raft.tla`, and the cluster can
 * get back to work. A worker looks at them. `examiner.ts` asks it and takes its answers.
 */
import {
  CONFORMANCE,
  type Conformance,
  firstNonconformance,
} from "../../model-checker/raft/conformance/contract.ts";
import { missingGoals } from "../../model-checker/raft/model/progress.ts";
import type { World, WorldStep } from "../../model-checker/raft/model/world.ts";
import { explain } from "../../model-checker/raft/trace/explain.ts";
import { ruleOf } from "../../model-checker/raft/trace/render/counterexample.ts";
import { PROGRESS } from "../../spec/index.ts";
import { visitOf } from "./address.ts";
import { clusterName } from "./cluster.ts";
import type { Finding } from "./run.ts";
import { boundsFrom } from "./search.ts";
import { loadConformance } from "./specification.ts";

/** Which run to look at, and from which moment on. */
export interface Examination {
  readonly address: string;
  readonly from: number;
}

/** What is broken at a moment. */
export interface Found {
  readonly at: number;
  readonly finding: Finding;
}

/** Specifications for clusters, by their names: to prepare one takes a while. */
const known = new Map<string, Conformance>();

async function conformanceFor({ bounds }: World): Promise<Conformance> {
  const name = clusterName(bounds);
  const conformance = known.get(name) ?? (await loadConformance(bounds));
  known.set(name, conformance);
  return conformance;
}

const NOTHING_NEW = { terms: 0, proposals: 0, reads: 0, crashes: 0, duplications: 0 };

/** The step within bounds that end here: to ask whether the cluster can recover, it needs some. */
function bounded(outcome: WorldStep): WorldStep {
  const { world } = outcome;
  const bounds = boundsFrom(world, NOTHING_NEW);
  return { ...outcome, world: { ...world, bounds } };
}

/** Whether the cluster could not get back to work if faults stopped here. */
function isStuck({ world }: WorldStep): boolean {
  return world.bounds.network === "unordered" && missingGoals(world) !== null;
}

/** The first moment that breaks each of the two rules, if one does. */
export async function examine({ address, from }: Examination): Promise<readonly Found[]> {
  const outcomes = visitOf(address).run.moments.map(({ outcome }) => bounded(outcome));
  const conformance = await conformanceFor((outcomes[0] as WorldStep).world);
  const rules: readonly (readonly [string, (outcome: WorldStep) => boolean])[] = [
    [CONFORMANCE, ({ serverSteps }) => firstNonconformance(conformance, serverSteps) !== null],
    [PROGRESS, isStuck],
  ];
  return rules.flatMap(([name, isBroken]) => {
    const at = outcomes.findIndex((outcome, i) => i >= from && isBroken(outcome));
    if (at === -1) return [];
    const why = explain(name, outcomes.slice(1, at + 1), conformance);
    return [{ at, finding: { name, rule: ruleOf(name), why } }];
  });
}
