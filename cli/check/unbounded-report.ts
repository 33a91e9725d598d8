/** The verdicts of `check --unbounded` and `--verify-certificate`, for Raft and other protocols. */
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import type { UnboundedOutcome } from "../../model-checker/unbounded/decide.ts";
import type { CertificateResult } from "../../model-checker/unbounded/run-verification.ts";
import { bytesText } from "../common/bytes.ts";
import { type Findings, type Judgement, judge } from "../common/judge.ts";
import { duration, grouped } from "../common/progress.ts";

/** What the verdict of one kind of subject adds to the outcome. */
interface Details extends Pick<Findings, "violation" | "gaps" | "hasBug" | "isOnlyTested"> {
  readonly hasCrashes: boolean;
  readonly properties: string;
}

function anyNumberOf(hasCrashes: boolean): string {
  const faults = hasCrashes ? "duplicates, losses and crashes" : "duplicates and losses";
  return `any number of messages, ${faults}`;
}

export function judgeUnbounded(outcome: UnboundedOutcome, details: Details): Judgement {
  const { verdict, stoppedBy, alarm, unreached } = outcome;
  const unconfirmed = `the abstraction violates ${alarm}, but no concrete run was found`;
  const by = verdict === "inconclusive" ? verdict : (stoppedBy ?? "interrupted");
  const soFar = alarm === null ? "nothing is decided" : unconfirmed;
  const never = unreached.length === 0 ? [] : [`no run was found for: ${unreached.join(", ")}`];
  return judge({
    ...details,
    stop: verdict === "inconclusive" || verdict === "limit" ? { by, soFar } : null,
    gaps: [...details.gaps, ...never],
    holds: `${details.properties} holds for ${anyNumberOf(details.hasCrashes)}`,
  });
}

export function judgeCertificate(
  result: CertificateResult,
  hasCrashes: boolean,
  merging: Pick<Findings, "gaps" | "isOnlyTested"> = { gaps: [] },
): Judgement {
  const { verdict, reason, stoppedBy } = result;
  const soFar = "the certificate is not checked to its end";
  return judge({
    violation: verdict === "rejected" ? `Rejected: ${reason}` : null,
    stop: verdict === "limit" ? { by: stoppedBy ?? "interrupted", soFar } : null,
    ...merging,
    holds: `the certificate is inductive and implies safety for ${anyNumberOf(hasCrashes)}`,
    pass: "Accepted",
  });
}

export function unboundedFigures(outcome: UnboundedOutcome): string {
  const { verdict, boxes, localStates, localTransitions, seconds, peakMemoryBytes } = outcome;
  const what = verdict === "verified" ? "The inductive invariant has" : "The search made";
  return (
    `${what} ${grouped(boxes)} abstract states, of ${grouped(localStates)} local states with ` +
    `${grouped(localTransitions)} transitions: ${duration(seconds)}, ${bytesText(peakMemoryBytes)}.`
  );
}

export function certificateFigures({ boxes, steps, seconds, verdict }: CertificateResult): string {
  const taken = verdict === "accepted" ? ` with ${grouped(steps)} local steps` : "";
  return `Checked ${grouped(boxes)} abstract states${taken}, in ${duration(seconds)}.`;
}

export function boxesLine({ distinct, queue, memoryBytes, seconds }: CheckStatus): string {
  const cost = `${bytesText(memoryBytes)}  ${duration(seconds)}`;
  return `${grouped(distinct)} abstract states  queue ${grouped(queue)}  ${cost}`;
}
