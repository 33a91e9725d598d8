/**
 * A statement that excused a real stall would be easy to prove. So each bug of liveness must make a
 * clause false, or be listed as not covered. `QUORATE_REWRITE=1` renews the list.
 */
import { readFileSync, writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import type { Patch } from "../../../model-checker/raft/catalog/bugs/bug.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { last } from "../../../spec/statement/log-words.ts";
import { faultyKernel } from "../judge/bugs.ts";
import {
  ALL_SCENARIOS,
  BLIND,
  errorIn,
  falseClauseIn,
  hostAfter,
  RUNS,
  type RunName,
  SEEDED,
  SEEDS,
} from "./bugs.ts";
import { randomScenario } from "./random-run.ts";
import { play } from "./scenario.ts";
import { SlowHost } from "./slow-host.ts";
import { OUT_OF_SCOPE, SLOW, THROWING } from "./uncovered.ts";

const PAGE = `${import.meta.dirname}/../../../spec/statement/progress/bugs.md`;

const runs: Record<string, RunName> = JSON.parse(readFileSync(RUNS, "utf8"));

it.each(Object.entries(ALL_SCENARIOS))("the real kernel needs no excuse: %s", (_, scenario) => {
  const { falseClause, excuses } = play(new SlowHost(scenario), scenario);
  expect([falseClause, ...excuses]).toEqual([null]);
});

it("after random trouble, the real kernel keeps each clause, and nothing is late", () => {
  for (let seed = 0; seed < SEEDS; seed++) {
    const scenario = randomScenario(seed);
    const { falseClause, excuses } = play(new SlowHost(scenario), scenario);
    const late = [...excuses].filter((it) => it.includes("late"));
    expect([falseClause, ...late], `seed ${seed}`).toEqual([null]);
  }
});

it("each bug has either a run or a reason", () => {
  const withRun = [runs, THROWING, SLOW].flatMap(Object.keys);
  const listed = [...withRun, ...Object.values(OUT_OF_SCOPE).flat()];
  expect(listed.sort()).toEqual([...SEEDED, ...BLIND].map(({ name }) => name).sort());
});

async function throwOf(bug: Patch, run: string): Promise<string> {
  const error = errorIn(await kernelWith(bug), run);
  expect(error?.name, bug.name).toBe("InvariantError");
  return `the kernel throws first. When ${run}, it says "${error?.message}"`;
}

async function delayOf(bug: Patch, run: string): Promise<string> {
  const scenario = ALL_SCENARIOS[run]!;
  const usual = play(new SlowHost(scenario), scenario).longest["followerGains"]!;
  const host = hostAfter(await kernelWith(bug), run);
  const rounds = host.longest["followerGains"];
  expect([host.falseClause, ...host.excuses], bug.name).toEqual([null]);
  expect(host.stateOf("b").commitIndex, bug.name).toBe(last(host.stateOf("a")));
  expect(rounds, bug.name).toBeGreaterThan(usual);
  const cost = "it only costs a round trip for each entry, which `followerGains` allows";
  return `${cost}. When ${run}, the follower gains after ${rounds} rounds instead of ${usual}`;
}

/** Why no clause is false of the bug. */
async function reasonFor(bug: Patch): Promise<string> {
  const { name } = bug;
  if (name in THROWING) return throwOf(bug, THROWING[name]!);
  if (name in SLOW) return delayOf(bug, SLOW[name]!);
  return Object.keys(OUT_OF_SCOPE).find((reason) => OUT_OF_SCOPE[reason]!.includes(name))!;
}

async function verdictOn(bug: Patch): Promise<string> {
  const run = runs[bug.name];
  if (run === undefined) return `No statement covers it: ${await reasonFor(bug)}.`;
  const clause = falseClauseIn(await faultyKernel(bug), run);
  expect(clause, `${bug.name}: renew with bugs.experiment.test.ts`).not.toBeNull();
  return `\`${clause}\` is false when ${typeof run === "number" ? `the seed is ${run}` : run}.`;
}

async function sectionOf(title: string, patches: readonly Patch[]): Promise<string> {
  const covered = patches.filter(({ name }) => name in runs);
  const rows: string[] = [];
  for (const bug of [...covered, ...patches.filter((it) => !covered.includes(it))])
    rows.push(`| ${bug.name} | ${await verdictOn(bug)} |\n`);
  const count = `${covered.length} of ${patches.length} make a clause false.`;
  return `\n## ${title}\n\n${count}\n\n| Bug | Result |\n| --- | --- |\n${rows.join("")}`;
}

it("each recorded run makes a clause false, and the generated list is up to date", async () => {
  const [head] = readFileSync(PAGE, "utf8").split("\n## ");
  const seeded = await sectionOf("Seeded bugs of liveness", SEEDED);
  const page = head + seeded + (await sectionOf("Mistakes that stall a cluster", BLIND));
  if (process.env["QUORATE_REWRITE"]) writeFileSync(PAGE, page);
  expect(readFileSync(PAGE, "utf8")).toBe(page);
});
