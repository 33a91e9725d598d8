/** The verdicts of `check --unbounded` and `--verify-certificate`, for Raft and other protocols. */
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import type { UnboundedOutcome } from "../../model-checker/unbounded/decide.ts";
import type { CertificateResult } from "../../model-checker/unbounded/run-verification.ts";
import { EXIT } from "../common/exit-codes.ts";
import { duration, grouped, memory } from "../common/progress.ts";
import { CHECK_STOPPED } from "./report.ts";

/** A verdict in one sentence, without its bounds. */
export interface Verdict {
  readonly sentence: string;
  readonly exitCode: number;
}

/** What the verdict of one kind of subject adds to the outcome. */
interface Details {
  /** The violated property with the length of its counterexample, such as `P, by 3 steps`. */
  readonly violation: string | null;
  readonly hasCrashes: boolean;
  /** Why the check says less than it seems to. */
  readonly gaps: readonly string[];
  readonly properties?: string;
  readonly hasBug?: boolean;
}

function anyNumberOf(hasCrashes: boolean): string {
  const faults = hasCrashes ? "duplicates, losses and crashes" : "duplicates and losses";
  return `any number of messages, ${faults}`;
}

export function unboundedVerdict(outcome: UnboundedOutcome, details: Details): Verdict {
  const { verdict, stoppedBy, alarm, unreached } = outcome;
  const { violation, gaps, properties = "every property", hasBug = false } = details;
  if (verdict === "violated")
    return { sentence: `Violated: ${violation}`, exitCode: EXIT.violated };
  const unconfirmed = `the abstraction violates ${alarm}, but no concrete run was found`;
  if (verdict === "inconclusive") {
    return { sentence: `Inconclusive: ${unconfirmed}`, exitCode: EXIT.limit };
  }
  if (verdict === "limit") {
    const what = alarm === null ? "nothing is decided" : unconfirmed;
    return {
      sentence: `${CHECK_STOPPED[stoppedBy ?? "interrupted"]}: ${what}`,
      exitCode: EXIT.limit,
    };
  }
  const holds = `${properties} holds for ${anyNumberOf(details.hasCrashes)}`;
  const never = unreached.length === 0 ? [] : [`no run was found for: ${unreached.join(", ")}`];
  const missing = [...gaps, ...never];
  if (missing.length > 0) {
    const sentence = `Incomplete: ${holds}, but ${missing.join("; and ")}`;
    return { sentence, exitCode: EXIT.violated };
  }
  const sentence = hasBug ? `Not caught: ${holds}, in spite of the bug` : `Verified: ${holds}`;
  return { sentence, exitCode: EXIT.ok };
}

export function certificateVerdict(result: CertificateResult, hasCrashes: boolean): Verdict {
  if (result.verdict === "rejected") {
    return { sentence: `Rejected: ${result.reason}`, exitCode: EXIT.violated };
  }
  if (result.verdict === "limit") {
    const why = CHECK_STOPPED[result.stoppedBy ?? "interrupted"];
    return { sentence: `${why}: the certificate is not checked to its end`, exitCode: EXIT.limit };
  }
  const proves = `is inductive and implies safety for ${anyNumberOf(hasCrashes)}`;
  return { sentence: `Accepted: the certificate ${proves}`, exitCode: EXIT.ok };
}

export function unboundedFigures(outcome: UnboundedOutcome): string {
  const { verdict, boxes, localStates, localTransitions, seconds, peakMemoryBytes } = outcome;
  const what = verdict === "verified" ? "The inductive invariant has" : "The search made";
  return (
    `${what} ${grouped(boxes)} boxes, of ${grouped(localStates)} local states with ` +
    `${grouped(localTransitions)} transitions: ${duration(seconds)}, ${memory(peakMemoryBytes)}.`
  );
}

export function certificateFigures({ boxes, steps, seconds, verdict }: CertificateResult): string {
  const taken = verdict === "accepted" ? ` with ${grouped(steps)} local steps` : "";
  return `Checked ${grouped(boxes)} boxes${taken}, in ${duration(seconds)}.`;
}

export function boxesLine({ distinct, queue, memoryBytes, seconds }: CheckStatus): string {
  const cost = `${memory(memoryBytes)}  ${duration(seconds)}`;
  return `${grouped(distinct)} boxes  queue ${grouped(queue)}  ${cost}`;
}
