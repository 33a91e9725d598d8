/** Checks a certificate of `checkUnbounded` with the kernel itself, without the search. */
import type { Protocol } from "../../protocol/protocol.ts";
import type { Certificate } from "../../unbounded/certificate-format.ts";
import { type CertificateResult, runVerification } from "../../unbounded/run-verification.ts";
import { KERNEL_THROWS } from "./cluster-protocol.ts";
import type { PassedCalls } from "./kernel-contract.ts";
import type { CheckRequest } from "./result.ts";
import { claimOf } from "./unbounded-claim.ts";
import { unboundedCluster } from "./unbounded-cluster.ts";

type Any = Protocol<unknown, unknown, unknown, unknown, unknown, unknown>;

/**
 * Whether `certificate` proves what `checkUnbounded(request)` claims, witnesses aside. The claim
 * comes from `request` alone.
 */
export function verifyCertificate(
  request: CheckRequest,
  certificate: Certificate,
): Promise<CertificateResult> {
  return verifyCertificateWith(new Map(), request, certificate);
}

/** As `verifyCertificate`, but it does not test symmetry and pruning again on `passed`. */
export async function verifyCertificateWith(
  passed: PassedCalls,
  request: CheckRequest,
  certificate: Certificate,
): Promise<CertificateResult> {
  const result = await verify(passed, request, certificate);
  if (result.verdict !== "rejected" || request.prune !== undefined) return result;
  // A certificate does not say whether its search pruned. Either kind proves the claim.
  const unpruned = await verify(passed, { ...request, prune: false }, certificate);
  return unpruned.verdict === "rejected" ? result : unpruned;
}

async function verify(
  passed: PassedCalls,
  request: CheckRequest,
  certificate: Certificate,
): Promise<CertificateResult> {
  const symmetry = request?.symmetry !== false && usesSymmetry(certificate);
  const { options, bounds, start, contract, protocol } = await claimOf(request, symmetry, passed);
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
  const cluster = unboundedCluster({ ...protocol, always }, contract.world.kernel, bounds) as Any;
  const network = { network: "unordered-duplicating" } as const;
  const result = await runVerification(cluster, network, certificate, options);
  if (result.verdict !== "accepted") return result;
  const { breach, stoppedBy, seconds } = await contract.test(options, result.seconds);
  const tested = { ...result, seconds: result.seconds + seconds };
  if (breach !== null) return { ...tested, verdict: "rejected", reason: breach.message };
  return stoppedBy === null ? tested : { ...tested, verdict: "limit", stoppedBy };
}

/** A permutation of a box proves nothing about a kernel that tells servers apart. */
function usesSymmetry(certificate: Certificate): boolean {
  try {
    return certificate.permutations.some((it) => [...it].some(([from, to]) => from !== to));
  } catch {
    // The verifier says what is wrong with it.
    return true;
  }
}
