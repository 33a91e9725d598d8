/**
 * Two checks that are too slow for the main thread, so a worker runs them: conformance with
 * `tla/Raft.tla`, and Progress.
 */
import {
  CONFORMANCE,
  type Conformance,
  firstNonconformance,
} from "../../model-checker/raft/conformance/contract.ts";
import { missingGoals } from "../../model-checker/raft/liveness/progress.ts";
import type { World, WorldStep } from "../../model-checker/raft/model/world.ts";
import { explain } from "../../model-checker/raft/trace/explain.ts";
import { ruleOf } from "../../model-checker/raft/trace/render/counterexample.ts";
import { PROGRESS } from "../../spec/index.ts";
import { parseAddress } from "./address.ts";
import { clusterName } from "./cluster.ts";
import type { Violation } from "./run.ts";
import { boundsFrom } from "./search.ts";
import { loadConformance } from "./specification.ts";

/** A run, and the first frame to check. */
export interface BackgroundRequest {
  readonly address: string;
  readonly from: number;
}

export interface LocatedViolation {
  readonly at: number;
  readonly violation: Violation;
}

/** A cache by cluster name: loading the specification is slow. */
const known = new Map<string, Conformance>();

async function conformanceFor({ bounds }: World): Promise<Conformance> {
  const name = clusterName(bounds);
  const conformance = known.get(name) ?? (await loadConformance(bounds));
  known.set(name, conformance);
  return conformance;
}

const NOTHING_NEW = { terms: 0, proposals: 0, reads: 0, crashes: 0, duplications: 0 };

/** The step with the tightest bounds: the Progress check needs finite ones. */
function bounded(outcome: WorldStep): WorldStep {
  const { world } = outcome;
  const bounds = boundsFrom(world, NOTHING_NEW);
  return { ...outcome, world: { ...world, bounds } };
}

/** Whether Progress is violated: even without further faults, the goals are out of reach. */
function isStuck({ world }: WorldStep): boolean {
  return world.bounds.network === "unordered" && missingGoals(world) !== null;
}

/** The first violation of each of the two properties, if any. */
export async function runBackgroundChecks({
  address,
  from,
}: BackgroundRequest): Promise<readonly LocatedViolation[]> {
  const outcomes = parseAddress(address).run.frames.map(({ outcome }) => bounded(outcome));
  const conformance = await conformanceFor((outcomes[0] as WorldStep).world);
  const rules: readonly (readonly [string, (outcome: WorldStep) => boolean])[] = [
    [CONFORMANCE, ({ serverSteps }) => firstNonconformance(conformance, serverSteps) !== null],
    [PROGRESS, isStuck],
  ];
  return rules.flatMap(([name, isBroken]) => {
    const at = outcomes.findIndex((outcome, i) => i >= from && isBroken(outcome));
    if (at === -1) return [];
    const why = explain(name, outcomes.slice(1, at + 1), conformance);
    return [{ at, violation: { name, rule: ruleOf(name), why } }];
  });
}
