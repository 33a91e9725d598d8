/** What an audit found in the journals of real servers, at the end of what they did. */
import type { Claim } from "../../model-checker/raft/trace/trace.ts";
import type { Finding, Run } from "./run.ts";

const ABOUT = "An audit of the servers' journals found this. Here the kernel does what it should.";

/** `run` with the claim at one of its moments. */
export function claimed(run: Run, at: number, { rule, what }: Claim): Run {
  const moment = run.moments[at];
  if (moment === undefined) return run;
  const sentence = `${what[0]?.toUpperCase()}${what.slice(1)}.`;
  const why = { sentence, servers: [], indexes: [], steps: [at], details: [] };
  const finding: Finding = { name: rule, rule: ABOUT, why, claim: { rule, what } };
  const broken = [...moment.broken, finding];
  return { ...run, moments: run.moments.with(at, { ...moment, broken }) };
}

/** The claim about a run, and its moment, or null. */
export function claimIn({ moments }: Run): { readonly at: number; readonly claim: Claim } | null {
  for (const [at, { broken }] of moments.entries()) {
    const claim = broken.find((it) => it.claim !== undefined)?.claim;
    if (claim !== undefined) return { at, claim };
  }
  return null;
}
