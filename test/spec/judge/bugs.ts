/** The faulty kernels that the judge tries, and the search for runs in which they harm users. */

import type { Patch } from "../../../model-checker/raft/catalog/bugs/bug.ts";
import { bugGroups } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelSources, switchableKernel } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { withBug } from "../../../model-checker/raft/catalog/bugs/patch.ts";
import type { Kernel } from "../../../model-checker/raft/model/kernel.ts";
import { withRoundLimit } from "../../../prover/interpreter/round-limit.ts";
import { type Run, randomRun } from "./schedule.ts";
import type { HarmKind } from "./users.ts";

/** For each bug that has harmed users, the seed of the first such run. */
export const SEEDS = `${import.meta.dirname}/seeds.json`;

/** `cluster.ts` says nothing of answers, so only `system.ts` sees these: see `answers.ts`. */
export const OF_ANSWERS: readonly HarmKind[] = ["refused command ran"];

const COMPACTS = "  if (!Number.isSafeInteger(index) || index > commitIndex) {";

/** Faults that no seeded bug has, each with the only property that sees it. */
export const PLANTED: readonly (Patch & { property: string })[] = [
  {
    name: "compaction-beyond-the-snapshot",
    find: COMPACTS,
    replace: `  if (index < commitIndex) index = commitIndex;\n${COMPACTS}`,
    property: "snapshotIsTheHosts",
  },
  {
    name: "first-command-of-a-batch-twice",
    find: "  appendAllAsLeader(t, payloads);",
    replace: "  appendAllAsLeader(t, payloads.length > 1 ? [payloads[0], ...payloads] : payloads);",
    property: "commandsAreAppendedOnce",
  },
  {
    name: "restart-refuses-learners",
    find: "= validateDurable(durable);",
    replace: "= durable.snapshot.configuration.learners[0] ?? validateDurable(durable);",
    property: "canStartAgain",
  },
  {
    name: "member-is-told-of-its-removal",
    find: "index === 0 || isMember(configuration, id) ? {}",
    replace: "index === 0 ? {}",
    property: "removalsAreTrue",
  },
];

export const BUGS: readonly Patch[] = [
  ...bugGroups.filter(({ title }) => title !== "Client sessions").flatMap((it) => it.bugs),
  ...PLANTED,
];

const real = kernelSources();
const limited = withRoundLimit(real);

/**
 * Its `step` has no assertions, which would stop most bugs before they put the statement to the
 * test. A loop that does not end throws.
 */
export async function faultyKernel(bug: Patch): Promise<Kernel> {
  const changed = [...withBug(real, bug)].filter(([path, text]) => text !== real.get(path));
  const sources = new Map([...limited, ...withRoundLimit(new Map(changed))]);
  const kernel = await switchableKernel(sources, `judged ${bug.name}`);
  return { ...kernel, step: kernel.withoutAssertions!.step };
}

/** The first three runs that harm users, by their seeds, which are below `end`. */
export function harmfulRuns(kernel: Kernel, end: number): ReadonlyMap<number, Run> {
  const runs = new Map<number, Run>();
  for (let seed = 0; seed < end && runs.size < 3; seed++) {
    const run = randomRun(kernel, seed);
    if (run.harm !== null) runs.set(seed, run);
  }
  return runs;
}
