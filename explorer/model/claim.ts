/** A claim: a violation that an audit found in the journals of real servers. */
import type { Claim } from "../../model-checker/raft/trace/trace.ts";
import type { Run, Violation } from "./run.ts";

const ABOUT = "An audit of the servers' journals found this. The kernel here is correct.";

/** `run` with the claim at one of its frames. */
export function withClaim(run: Run, at: number, { rule, what }: Claim): Run {
  const frame = run.frames[at];
  if (frame === undefined) return run;
  const sentence = `${what[0]?.toUpperCase()}${what.slice(1)}.`;
  const why = { sentence, servers: [], indexes: [], steps: [at], details: [] };
  const violation: Violation = { name: rule, rule: ABOUT, why, claim: { rule, what } };
  const broken = [...frame.broken, violation];
  return { ...run, frames: run.frames.with(at, { ...frame, broken }) };
}

/** The claim about a run, and its frame, or null. */
export function claimIn({ frames }: Run): { readonly at: number; readonly claim: Claim } | null {
  for (const [at, { broken }] of frames.entries()) {
    const claim = broken.find((it) => it.claim !== undefined)?.claim;
    if (claim !== undefined) return { at, claim };
  }
  return null;
}
