/**
 * The proof of Raft's core notices bugs, and its formulas are true of runs. `quorate tla prove`
 * makes the proof itself.
 */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { explore, type TlaResult } from "../../tla-checker/exploration/explore.ts";
import { loadFile } from "../../tla-checker/load.ts";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { suiteFolder } from "../tools/folders.ts";
import { FOLDERS } from "../tools/tla-cases.ts";
import { type Run, weakened, weakenings } from "./core-weakenings.ts";

const folder = suiteFolder();

it("the package z3-solver names the hypotheses that a refutation needs", async () => {
  const declared = "(declare-const a Bool)(declare-const b Bool)";
  const text = `${declared}(assert (! a :named h0))(assert (! b :named h1))(assert (not a))`;
  const hypotheses = new Map(Object.entries({ h0: "Needed", h1: "Other" }));
  const solver = await openSolver("package");
  const answer = await solver.check({ text, hypotheses, asked: [] }, 100_000).finally(solver.close);
  expect(answer).toMatchObject({ verdict: "unsat", unsatCore: ["Needed"] });
});

describe("the core of Raft", () => {
  it("has an instance that tests what it assumes of configurations", async () => {
    const file = join(FOLDERS.raft, "MCRaftNear.tla");
    const model = await loadFile(file, file.replace(".tla", ".cfg"));
    expect(model.assumptions.map(({ name }) => name)).toContain("JointConsensusIsNear");
  });
});

/** Follows a run as far as the core permits it. */
async function follow(run: Run): Promise<TlaResult> {
  const { servers, founding: bootstrap, maxTerm, maxLog, steps } = run;
  const disjuncts = steps.map((step, i) => `    \\/ step = ${i} /\\ ${step}`);
  writeFileSync(
    join(folder, "Harm.tla"),
    `---- MODULE Harm ----
EXTENDS MCRaftCore
CONSTANTS ${servers.join(", ")}, x
VARIABLE step
RunInit == Init /\\ step = 0
RunNext == step' = step + 1 /\\ (
${disjuncts.join("\n")})
====
`,
  );
  const base = readFileSync(join(FOLDERS.raft, "MCRaftCore.cfg"), "utf8");
  const replacements = base.split("\n").filter((line) => line.includes("<-"));
  writeFileSync(
    join(folder, "Harm.cfg"),
    `CONSTANTS
${[...servers, "x"].map((name) => `${name} = ${name}`).join("\n")}
Server = {${servers.join(", ")}}
Value = {x}
FirstMembers = ${bootstrap}
MaxTerm = ${maxTerm}
MaxLog = ${maxLog}
${replacements.join("\n")}
INIT RunInit
NEXT RunNext
CHECK_DEADLOCK FALSE
INVARIANT LeaderCompleteness
`,
  );
  const libraries = [FOLDERS.raft];
  return explore(await loadFile(join(folder, "Harm.tla"), join(folder, "Harm.cfg"), { libraries }));
}

describe("a leader lacks what was committed, and the right core does not permit this run, if", () => {
  const harmful = weakenings.flatMap((each) => (each.harm ? [{ ...each, harm: each.harm }] : []));

  it.each(harmful)("$name", async (weakening) => {
    const { harm } = weakening;
    weakened(weakening, folder);
    const wrong = await follow(harm);
    expect(wrong.violation?.name).toBe("LeaderCompleteness");
    expect(wrong.violation?.trace).toHaveLength(harm.steps.length + 1);
    rmSync(join(folder, "RaftCore.tla"));
    const right = await follow(harm);
    expect(right.verdict).toBe("exhausted");
    expect(right.distinct).toBeLessThanOrEqual(harm.steps.length);
  });
});
