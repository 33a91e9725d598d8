/** The parts that draw inputs from the whole contract, without the model of a cluster. */

import { counted } from "../../lib/text/format.ts";
import { realKernel } from "../../model-checker/raft/model/kernel.ts";
import { titleOf } from "../../model-checker/raft/trace/render/titles.ts";
import { staleArrivals } from "../../spec/properties/stale-messages.ts";
import { unreachedGap } from "../common/judge.ts";
import { grouped } from "../common/progress.ts";
import { type Claim, type Outcome, outcome, type Part } from "./part.ts";
import { computed, kernelOf, type Variant } from "./variant.ts";

const SEED = 20140522;
/** Runs that stay smaller, or never get this far, test little. */
const LEAST = { servers: 9, entries: 2000 };
const WITNESSES = [
  ...staleArrivals.map(({ name }) => name),
  ...["conflicting suffix truncated", "members changed", "snapshot installed"],
  ...["read answered under a lease", "target told to campaign"],
];

function sampled(claim: Claim, variant: Variant, sample: () => Promise<Outcome>): Part {
  return { ...computed(claim, variant, sample), needs: "fast-check" };
}

export function stepsPart(runs: number, variant: Variant): Part {
  const claim: Claim = {
    id: `steps/kernel-${runs}-runs`,
    link: "steps",
    claim:
      "Single steps from random states keep the rules on one step and one server, and " +
      "Raft.tla permits them.",
    bounds: [
      `${counted(runs, "run")} from seed ${SEED}`,
      "up to 9 servers in any order of names, logs of thousands of entries, indexes up to 2^50",
      "each start of a server draws its own settings",
      "conformance only for terms and indexes below 2^30",
    ],
    assumptions: [],
    details: [],
  };
  return sampled(claim, variant, () => sampleSteps(runs, variant));
}

async function sampleSteps(runs: number, variant: Variant): Promise<Outcome> {
  const { fuzzSteps } = await import("../../model-checker/raft/random/testing/index.ts");
  const kernel = { ...(await kernelOf(variant)), withSessions: realKernel.withSessions };
  const found = await fuzzSteps(kernel, { runs, seed: SEED });
  const { violation, steps, conforming, servers, entries, reached } = found;
  const figures = { runs: found.runs, steps, conforming, servers, entries };
  if (violation !== null) {
    const summary = `Violated: ${titleOf(violation.property)}, by one step.`;
    return outcome("failed", summary, { figures, output: violation.message });
  }
  const missed = [
    ...WITNESSES.filter((name) => !reached.includes(name)),
    ...(servers < LEAST.servers ? [`${LEAST.servers} servers`] : []),
    ...(entries < LEAST.entries ? [`a log of ${LEAST.entries} entries`] : []),
  ];
  const more = { findings: { Reached: reached }, figures };
  const clean = `No violation in ${grouped(steps)} steps, ${grouped(conforming)} with conformance`;
  if (missed.length === 0) return outcome("passed", `${clean}.`, more);
  return outcome("failed", `${clean}, but ${unreachedGap(missed.map(titleOf))}.`, more);
}

export function sessionsPart(runs: number, variant: Variant): Part {
  const claim: Claim = {
    id: `steps/sessions-${runs}-runs`,
    link: "steps",
    claim: "Client sessions answer and execute commands as a plain model of them does.",
    bounds: [
      `${counted(runs, "run")} from seed ${SEED}`,
      "up to 1,100 sessions, with expiry, snapshots and the restore of backups",
    ],
    assumptions: [],
    details: [],
  };
  return sampled(claim, variant, async () => {
    const { fuzzSessions } = await import("../../model-checker/raft/random/testing/index.ts");
    const { withSessions } = await kernelOf(variant);
    const { violation } = fuzzSessions({ ...realKernel, withSessions }, { runs, seed: SEED });
    if (violation === null) return outcome("passed", `No difference in ${counted(runs, "run")}.`);
    return outcome("failed", "Sessions differ from their model.", { output: violation.message });
  });
}
