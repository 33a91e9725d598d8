/** The conformance check, on the embedded copy of `tla/Raft.tla`. */
import type { Conformance } from "../../model-checker/raft/conformance/contract.ts";
import {
  conformanceWithin,
  type Specification,
} from "../../model-checker/raft/conformance/specification.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { specification } from "../content.ts";
import { unpacked } from "./packed.ts";

let known: Specification | null = null;

export function conformanceOf(bounds: Bounds): Conformance {
  known ??= unpacked(specification);
  return conformanceWithin(known, bounds);
}

/** Replaces the function in `conformance/conformance.ts`, which reads files. */
export async function loadConformance(bounds: Bounds): Promise<Conformance> {
  return conformanceOf(bounds);
}
