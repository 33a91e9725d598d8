/** Checks a certificate of `checkUnbounded` with the real kernel, without the search. */
import type { Protocol } from "../../protocol/protocol.ts";
import type { Certificate } from "../../unbounded/certificate-format.ts";
import { type CertificateResult, runVerification } from "../../unbounded/run-verification.ts";
import { KERNEL_THROWS } from "../model/cluster-protocol.ts";
import { unboundedCluster } from "../model/unbounded-cluster.ts";
import type { CheckRequest } from "./result.ts";
import { claimOf } from "./unbounded-claim.ts";

/**
 * Whether `certificate` proves what `checkUnbounded(request)` claims, witnesses aside. The claim
 * comes from `request` alone.
 */
export async function verifyCertificate(
  request: CheckRequest,
  certificate: Certificate,
): Promise<CertificateResult> {
  const { options, bounds, start, protocol } = await claimOf(request);
  if (start.violation !== null) {
    const reason = `the prefix violates "${start.violation}"`;
    return { verdict: "rejected", reason, stoppedBy: null, boxes: 0, steps: 0, seconds: 0 };
  }
  // End-to-end checks go on after a throw, but what it hides is not proved.
  const throwing = protocol.sometimes?.[KERNEL_THROWS];
  const always = { ...protocol.always };
  if (throwing?.over === "step") {
    always["the kernel does not throw"] = { over: "step", holds: (it) => !throwing.holds(it) };
  }
  const cluster = unboundedCluster({ ...protocol, always }, start.world.kernel, bounds);
  const any = cluster as Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;
  return runVerification(any, { network: "unordered-duplicating" }, certificate, options);
}
