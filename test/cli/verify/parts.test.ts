/** A part passes only if the commands that it runs show all of its claim. */
import { writeFileSync } from "node:fs";
import { expect, it } from "vitest";
import { LINKS } from "../../../cli/verify/links.ts";
import type { Context } from "../../../cli/verify/part.ts";
import { checkCanaries, checkScope, countTwice } from "../../../cli/verify/scope-checks.ts";
import { basic } from "../../../model-checker/raft/catalog/scopes/scope.ts";
import { livenessCases } from "../../tools/tla-cases.ts";
import { file } from "../run.ts";
import { planWith } from "./reports.ts";

const { parts } = planWith({ plan: "full" });
type Answer = readonly [code: number, data: object];

const tiny = {
  verdict: "exhausted",
  distinct: 2192,
  ...{ stoppedBy: null, violation: null, trace: null },
  ...{ gaps: [], leftOut: [], witnesses: [], properties: [] },
};
const distinct = livenessCases().find(({ config }) => config.includes("Joint"))?.distinct;
const joint = (result: string) => {
  return { ...tiny, distinct, properties: [{ name: "JointLeftProp", result }] };
};
const proof = {
  verdict: "proved",
  count: 4,
  conditions: ["ElectionSafety", "LogMatching", "LeaderCompleteness", "StateMachineSafety"].map(
    (goal) => ({ goal, verdict: "proved" }),
  ),
  ...{ premises: [], assumptions: [], counterexample: null },
};
const found = { verdict: "verified", boxes: 1, unreached: [], trace: null, alarm: null };
const accepted: Answer = [0, { verdict: "accepted" }];

it.each<[string, string, ...Answer[]]>([
  ["specification/MCRaftTiny", "passed", [0, tiny]],
  ["specification/MCRaftTiny", "failed", [0, { ...tiny, distinct: 2191 }]],
  ["specification/MCRaftTiny", "failed", [0, { ...tiny, leftOut: ["Live"] }]],
  ["specification/MCRaftTiny", "failed", [0, { ...tiny, verdict: "simulated" }]],
  ["specification/MCRaftTiny", "failed", [1, tiny]],
  ["specification/MCRaftTiny", "inconclusive", [3, { ...tiny, stoppedBy: "memory" }]],
  ["liveness/RaftLivenessJoint", "passed", [0, joint("holds")]],
  ["liveness/RaftLivenessJoint", "failed", [0, joint("holds in part")]],
  ["liveness/RaftLivenessJoint", "failed", [0, { ...joint("holds"), properties: [] }]],
  ["liveness/RaftLivenessJoint", "failed", [0, { ...joint("holds"), gaps: ["no fair run"] }]],
  ["proof/RaftCore", "passed", [0, proof]],
  ["proof/RaftCore", "failed", [0, { ...proof, count: 5 }]],
  ["proof/RaftCore", "failed", [0, { ...proof, count: 3, conditions: proof.conditions.slice(1) }]],
  ["proof/RaftCore", "inconclusive", [3, { ...proof, verdict: "unknown" }]],
  ["unbounded/default", "passed", [0, found], accepted],
  ["unbounded/default", "failed", [0, found], [1, { verdict: "rejected" }]],
  ["unbounded/default", "inconclusive", [0, found], [3, { verdict: "limit" }]],
  ["unbounded/default", "failed", [1, { ...found, unreached: ["stale leader"] }]],
  ["unbounded/default", "inconclusive", [3, { ...found, verdict: "inconclusive", alarm: "A" }]],
])("%s is %s after %j", async (id, result, ...answers) => {
  const quorate = async (args: readonly string[]) => {
    if (args.includes("--certificate")) writeFileSync(args[args.indexOf("--certificate") + 1]!, "");
    const [code, data] = answers.shift()!;
    return { code, data };
  };
  const context = { quorate, folder: file("") } as Context;
  expect((await parts.find((it) => it.id === id)!.run(context)).result).toBe(result);
  expect(answers).toEqual([]);
});

const narrow = { name: "narrow", about: "", bounds: { ...basic, servers: 2, terms: 1, log: 2 } };

it("a scope fails if it misses a witness of its own, but not for another situation", async () => {
  const passed = await checkScope(narrow, null);
  expect(passed.result).toBe("passed");
  expect(passed.findings["Neither required nor reached"]).toContain("command overwritten");
  const missed = await checkScope({ ...narrow, witnesses: ["command overwritten"] }, null);
  expect([missed.result, missed.summary]).toEqual(["failed", expect.stringMatching(/overwritten/)]);
});

it("canaries fail if one is not caught", async () => {
  expect(await checkCanaries({ ...narrow, canaries: ["figure-8"] })).toMatchObject({
    result: "failed",
    findings: { "Not caught": ["figure-8"] },
  });
});

it("the second count fails if it differs from the engine's, or finds a violation", async () => {
  const { result, figures } = await countTwice(narrow, null);
  expect([result, figures["second"]]).toEqual(["passed", figures["engine"]]);
  const distinct = figures["engine"] as number;
  for (const count of [
    { distinct: distinct + 1, violated: null },
    { distinct, violated: "Election Safety" },
  ]) {
    expect((await countTwice(narrow, null, () => count)).result).toBe("failed");
  }
});

it("a part that rests on the TLA+ checker says so", () => {
  const silent = parts
    .filter(({ claim, details }) => /permits every step|tla check/.test(`${claim} ${details}`))
    .filter((it) => !/TLA\+ checker/.test(`${it.assumptions} ${LINKS[it.link].assumptions}`));
  expect(silent.map(({ id }) => id)).toEqual([]);
});
