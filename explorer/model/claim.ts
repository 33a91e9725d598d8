/**
 * A claim is a result that the page cannot work out: a violation that an audit found in the
 * journals of real servers, a livelock, or the result of a user's own invariant or goal.
 */
import { ruleOf } from "../../model-checker/raft/trace/render/counterexample.ts";
import type { Claim } from "../../model-checker/raft/trace/trace.ts";
import { FAIR_PROGRESS } from "../../spec/index.ts";
import type { Run, Violation } from "./run.ts";

const OF_AUDIT = "An audit of the servers' journals found this. The kernel here is correct.";
const OF_CHECK =
  "The check that saved this run found that. This page cannot evaluate your own properties, so " +
  "it says nothing about them at any other step.";

/** `run` with the claim at one of its frames. */
export function withClaim(run: Run, at: number, claim: Claim): Run {
  const frame = run.frames[at];
  if (frame === undefined) return run;
  const violation = violationFor(claim, at);
  // The user has opened the run to see her own property, so it comes first.
  const broken = violation.own ? [violation, ...frame.broken] : [...frame.broken, violation];
  return { ...run, frames: run.frames.with(at, { ...frame, broken }) };
}

function violationFor(claim: Claim, at: number): Violation {
  const { rule, what } = claim;
  const places = { servers: [], indexes: [], steps: [at], details: [] };
  if (rule !== "invariant" && rule !== "goal") {
    const sentence = `${what[0]?.toUpperCase()}${what.slice(1)}.`;
    const about = rule === FAIR_PROGRESS ? ruleOf(rule) : OF_AUDIT;
    return { name: rule, rule: about, why: { ...places, sentence }, claim };
  }
  const result = rule === "goal" ? "reached" : "violated";
  const sentence = `The run ends at step ${at}, where your ${rule} “${what}” is ${result}.`;
  const why = { ...places, sentence, own: { kind: rule, rule: OF_CHECK } } as const;
  return { name: what, rule: OF_CHECK, why, claim, own: rule };
}

/** The user's own property at whose result the run ends, or undefined. */
export function ownIn({ frames }: Run): Violation | undefined {
  return frames.flatMap(({ broken }) => broken).find(({ own }) => own !== undefined);
}

/** The claim about a run, and its frame, or null. */
export function claimIn({ frames }: Run): { readonly at: number; readonly claim: Claim } | null {
  for (const [at, { broken }] of frames.entries()) {
    const claim = broken.find((it) => it.claim !== undefined)?.claim;
    if (claim !== undefined) return { at, claim };
  }
  return null;
}
