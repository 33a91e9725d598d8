/** Each seeded bug of the kernel that harms safety breaks the proof, unless it concerns leases. */
import { afterAll, expect, it } from "vitest";
import { STEPS } from "../../cli/prove/run-prove.ts";
import { loadZ3 } from "../../lib/z3.ts";
import { bugGroups } from "../../model-checker/raft/bugs/index.ts";
import { withBug } from "../../model-checker/raft/bugs/patch.ts";
import type { Sources } from "../../prover/interpreter/syntax.ts";
import { CASES } from "../../prover/raft/cases.ts";
import { explore, proveCase } from "../../prover/raft/prove-case.ts";
import { kernelOf, sourcesOf } from "../../prover/raft/sources.ts";
import { Execution } from "../../prover/symbolic/execution.ts";

const z3 = await loadZ3();
afterAll(z3.close);

/** Their harm is a stale read under a lease. */
const OF_LEASES = [
  "heartbeats-do-not-renew-contact",
  "higher-term-ends-leader-contact",
  "every-campaign-claims-a-transfer",
];
const bugs = bugGroups
  .filter(({ title }) => !["Leases", "Client sessions"].includes(title))
  .flatMap((it) => it.bugs)
  .filter(({ harms, name }) => harms === "safety" && !OF_LEASES.includes(name));

const real = sourcesOf();
const explored = CASES.map((it) => {
  const { run, subject } = explore(real, it, new Execution());
  return { it, size: run.conditions.length, unexecuted: subject.program.unexecuted("kernel/") };
});

/** To save time: first the cases that run most of the function around `text`, the small ones first. */
function casesFor(text: string) {
  const [file = "", source = ""] = [...real].find(([, it]) => it.includes(text)) ?? [];
  const lineAt = (offset: number) => source.slice(0, offset).split("\n").length;
  const at = source.indexOf(text);
  const [from, to] = [source.lastIndexOf("\n}\n", at), source.indexOf("\n}\n", at)].map(lineAt);
  const isInside = (place: string, line = Number(place.split(":")[1])) =>
    place.startsWith(`${file}:`) && line >= (from ?? 0) && line <= (to ?? 0);
  const missed = (it: (typeof explored)[number]) =>
    it.unexecuted.filter((it) => isInside(it)).length;
  return explored.toSorted((a, b) => missed(a) - missed(b) || a.size - b.size).map(({ it }) => it);
}

async function verdictOn(sources: Sources, name: string, text: string) {
  const prover = { z3, sources, load: () => kernelOf(sources, name), steps: STEPS / 4, seed: 0 };
  let verdict = "proved";
  for (const it of casesFor(text)) {
    const result = await proveCase(prover, it);
    if (result.verdict === "refuted" || result.verdict === "refused") return result.verdict;
    if (result.verdict === "unknown") verdict = "unknown";
  }
  return verdict;
}

it.each(bugs)("$name", { timeout: 3_600_000 }, async (bug) => {
  expect(await verdictOn(withBug(real, bug), bug.name, bug.find)).toBe("refuted");
});
