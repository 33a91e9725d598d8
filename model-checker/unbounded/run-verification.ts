/** Runs the verifier of certificates under limits, and turns every failure into a rejection. */
import type { ProtocolBounds } from "../protocol/protocol.ts";
import { type Limits, Run } from "../search/run-search.ts";
import type { StopReason } from "../search/verdict.ts";
import type { Certificate } from "./certificate-format.ts";
import { CertificateError, verification } from "./verify-certificate.ts";

/** What the verifier says of a certificate. */
export interface CertificateResult {
  readonly verdict: "accepted" | "rejected" | "limit";
  /** Why it is rejected. */
  readonly reason: string | null;
  readonly stoppedBy: StopReason | null;
  /** The boxes that were checked, and the local steps that were taken for all of them. */
  readonly boxes: number;
  readonly steps: number;
  readonly seconds: number;
}

export async function runVerification(
  protocol: Parameters<typeof verification>[0],
  bounds: ProtocolBounds,
  certificate: Certificate,
  limits: Limits & { readonly symmetry?: boolean },
): Promise<CertificateResult> {
  const run = new Run(limits);
  const progress = { distinct: 0, generated: 0, depth: 0, queue: 0 };
  function* counted(): Generator<void, number> {
    const work = verification(protocol, bounds, certificate, limits.symmetry ?? true);
    for (let slice = work.next(); ; slice = work.next()) {
      if (slice.done === true) return slice.value;
      progress.distinct = slice.value ?? progress.distinct;
      progress.queue = certificate.boxes.length - progress.distinct;
      yield;
    }
  }
  const result = (verdict: CertificateResult["verdict"], more: object): CertificateResult => {
    const counts = { boxes: progress.distinct, steps: 0, seconds: run.seconds };
    return { verdict, reason: null, stoppedBy: null, ...counts, ...more };
  };
  try {
    const ended = await run.finish(counted(), progress);
    return "value" in ended ? result("accepted", { steps: ended.value }) : result("limit", ended);
  } catch (error) {
    // A certificate may hold anything, so the protocol's functions may throw on its values.
    const what = error instanceof CertificateError ? error.message : `checking it failed: ${error}`;
    return result("rejected", { reason: what });
  }
}
