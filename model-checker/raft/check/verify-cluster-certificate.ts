/** Checks a certificate of `checkUnbounded` with the real kernel, without the search. */
import type { Protocol } from "../../protocol/protocol.ts";
import type { Certificate } from "../../unbounded/certificate-format.ts";
import { type CertificateResult, runVerification } from "../../unbounded/run-verification.ts";
import { KERNEL_THROWS } from "../model/cluster-protocol.ts";
import { realKernel } from "../model/kernel.ts";
import { unboundedCluster } from "../model/unbounded-cluster.ts";
import { KernelContract } from "./kernel-contract.ts";
import type { CheckRequest } from "./result.ts";
import { claimOf } from "./unbounded-claim.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;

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
  const { kernel } = start.world;
  const contract = kernel === realKernel ? null : new KernelContract();
  const recorded = (contract?.recording(protocol as Any) ?? protocol) as typeof protocol;
  const cluster = unboundedCluster({ ...recorded, always }, kernel, bounds) as Any;
  const network = { network: "unordered-duplicating" } as const;
  const result = await runVerification(cluster, network, certificate, options);
  if (result.verdict !== "accepted" || contract === null) return result;
  // Another kernel may tell servers apart, and then a permutation of a box proves nothing.
  const breach = await contract.breach(
    start.world,
    certificate.permutations.flat().some(([from, to]) => from !== to),
  );
  return breach === null ? result : { ...result, verdict: "rejected", reason: breach.message };
}
