/** The prover refutes the seeded bugs of the kernel. */
import { afterAll, expect, it } from "vitest";
import { STEPS } from "../../cli/prove/run-prove.ts";
import { loadZ3 } from "../../lib/z3.ts";
import type { Bug } from "../../model-checker/raft/catalog/bugs/bug.ts";
import { bugGroups, scopeOf } from "../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../model-checker/raft/catalog/bugs/load.ts";
import { withBug } from "../../model-checker/raft/catalog/bugs/patch.ts";
import { check } from "../../model-checker/raft/check/check.ts";
import { scopeOptions } from "../../model-checker/raft/check/scope-options.ts";
import { CASES } from "../../prover/raft/cases.ts";
import { explore, proveCase } from "../../prover/raft/prove-case.ts";
import { kernelOf, sourcesOf } from "../../prover/raft/sources.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { brokenClauses, leastPast, unmetAssumptions } from "../../spec/contract/evaluate.ts";
import { latest, messageOf } from "../../spec/contract/terms.ts";
import { neglectedIn } from "../spec/duties/steps.ts";
import { EXCUSED } from "./excused-bugs.ts";

const z3 = await loadZ3();
afterAll(z3.close);

export const bugs = bugGroups
  .filter(({ title }) => title !== "Client sessions")
  .flatMap((it) => it.bugs)
  .filter(({ harms }) => harms !== "design");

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

/** The title of the case with the first step that breaks the contract in the bug's scope, if any. */
async function caseInScope(bug: Bug): Promise<string | null> {
  const [kernel, stop] = [await kernelWith(bug), new AbortController()];
  let title: string | null = null;
  const step: typeof kernel.step = (config, s, event) => {
    const result = kernel.step(config, s, event);
    const taken = { config, s, event, n: result.state, past: leastPast(config, s, event) };
    if (title !== null || unmetAssumptions(taken).length > 0) return result;
    const neglected = bug.harms === "liveness" ? neglectedIn(taken, kernel) : [];
    if (brokenClauses(taken, result.effects).length + neglected.length === 0) return result;
    const m = messageOf(event);
    const newer = m !== null && m.term > s.currentTerm ? " (newer term)" : "";
    const whole = `${m?.kind ?? event.kind} to ${s.role.kind}${newer}`;
    const isJoint = latest(s).configuration.outgoingVoters.length > 0;
    title =
      isJoint && CASES.some((it) => it.title === `${whole} (joint)`) ? `${whole} (joint)` : whole;
    stop.abort();
    return result;
  };
  const options = { ...scopeOptions(scopeOf(bug)), conform: false, signal: stop.signal };
  await check({ ...options, kernel: { ...kernel, step } });
  return title;
}

async function verdictOn(bug: Bug) {
  const sources = withBug(real, bug);
  const load = () => kernelOf(sources, bug.name);
  const title = await caseInScope(bug);
  let verdict = "proved";
  for (const it of [...CASES.filter((it) => it.title === title), ...casesFor(bug.find)]) {
    const result = await proveCase({ z3, sources, load, steps: STEPS, seed: 0 }, it);
    if (result.verdict === "refuted" || result.verdict === "refused") return result.verdict;
    if (result.verdict === "unknown") verdict = "unknown";
  }
  return verdict;
}

export function testRefutations(chosen: readonly Bug[]): void {
  it.each(chosen)("$name", { timeout: 3_600_000 }, async (bug) => {
    expect(await verdictOn(bug)).toBe(EXCUSED.includes(bug.name) ? "proved" : "refuted");
  });
}
