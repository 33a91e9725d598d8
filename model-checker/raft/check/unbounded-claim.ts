/** What an unbounded check of a cluster claims: the search and the verifier both start here. */
import type { Conformance } from "../conformance/contract.ts";
import type { Bounds } from "../model/bounds.ts";
import type { Start } from "../trace/prefix.ts";
import { optionsOf } from "./check-options.ts";
import { type ClusterProtocol, clusterProtocol } from "./cluster-protocol.ts";
import { KernelContract, type PassedCalls } from "./kernel-contract.ts";
import type { CheckOptions, CheckRequest } from "./result.ts";
import { conformanceFor, startFor } from "./setup.ts";

/** A cluster from a start, with the properties that it must keep. */
export interface Claim {
  readonly options: CheckOptions;
  /** As asked for, but on an unordered network, which covers FIFO links. */
  readonly bounds: Bounds;
  readonly start: Start;
  readonly conformance: Conformance | null;
  /** Records what `protocol` asks of the kernel. */
  readonly contract: KernelContract;
  readonly protocol: ClusterProtocol;
}

const BOUNDED_ONLY = ["progress", "fair", "exact", "checkpoint", "spill"] as const;

/** @throws RangeError if `request` makes no sense, or needs the bounded search. */
export async function claimOf(
  request: CheckRequest,
  symmetry: boolean,
  passed: PassedCalls,
): Promise<Claim> {
  const options = optionsOf(request);
  const other = BOUNDED_ONLY.find((name) => options[name]);
  if (other !== undefined) throw new RangeError(`${other} needs the bounded search: turn it off`);
  if (options.kernel?.own) throw new RangeError("your own properties need the bounded search");
  const { properties, witnesses, prune } = options;
  const bounds: Bounds = { ...options.bounds, network: "unordered" };
  const conformance = await conformanceFor({ ...options, bounds });
  const start = startFor({ ...options, bounds }, conformance);
  const contract = new KernelContract(start.world, symmetry, prune, passed);
  const protocol = clusterProtocol(contract.world, { conformance, properties, witnesses, prune });
  return { options, bounds, start, conformance, contract, protocol };
}
