/** Checks steps against `tla/Raft.tla`, which the page carries. */
import type { Conformance } from "../../model-checker/raft/conformance/contract.ts";
import {
  conformanceWithin,
  type Specification,
} from "../../model-checker/raft/conformance/specification.ts";
import type { Bounds } from "../../model-checker/raft/model/bounds.ts";
import { specification } from "../content.ts";
import { unpacked } from "./packed.ts";

let known: Specification | null = null;

/** As that of `model-checker/raft/conformance/conformance.ts`, which reads files. */
export async function loadConformance(bounds: Bounds): Promise<Conformance> {
  known ??= unpacked(specification);
  return conformanceWithin(known, bounds);
}
