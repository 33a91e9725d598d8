/** The part that takes random schedules of clusters too large to search. */

import { counted } from "../../lib/text/format.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import { unreachedGap } from "../common/judge.ts";
import { grouped } from "../common/progress.ts";
import { type Claim, type Outcome, outcome, type Part } from "./part.ts";
import { bugOf, computed, kernelOf, type Variant } from "./variant.ts";

const SEED = 20140522;
const TACTICS = 150;
/** Runs that never get this far test little. */
const WITNESSES = ["leader elected", "command committed", "conflicting suffix truncated"];

export function schedulesPart(voters: number, runs: number, variant: Variant): Part {
  const claim: Claim = {
    id: `schedules/${voters}-voters-${runs}-runs`,
    link: "schedules",
    claim:
      `No property fails in random schedules of ${voters} voters, ` +
      "and the cluster recovers once faults stop.",
    bounds: [
      `${counted(runs, "run")} of at most ${TACTICS} actions or tactics, from seed ${SEED}`,
      `${voters} voters at first, perhaps a learner and a server that joins`,
      "unlimited terms, logs and messages; each run draws its faults and settings",
    ],
    assumptions: [],
    details: [],
  };
  return { ...computed(claim, variant, () => sample(voters, runs, variant)), needs: "fast-check" };
}

async function sample(voters: number, runs: number, variant: Variant): Promise<Outcome> {
  const { fuzzKernel } = await import("../../model-checker/raft/random/testing/index.ts");
  const kernel = await kernelOf(variant);
  const found = fuzzKernel(kernel, { runs, seed: SEED, servers: [voters], tactics: TACTICS });
  const { violation, steps, reached } = found;
  const figures = { runs: found.runs, steps };
  if (violation !== null) {
    const length = counted(violation.trace.actions.length, "action");
    const output = violation.traceText(bugOf(variant)?.name);
    return outcome("failed", `Violated: ${titleOf(violation.property)}, by ${length}.`, {
      figures,
      output,
    });
  }
  const more = { findings: { Reached: reached }, figures };
  const clean = `No violation in ${counted(found.runs, "run")} of ${grouped(steps)} steps in all`;
  const missed = WITNESSES.filter((name) => !reached.includes(name));
  if (missed.length === 0) return outcome("passed", `${clean}.`, more);
  return outcome("failed", `${clean}, but ${unreachedGap(missed.map(titleOf))}.`, more);
}
