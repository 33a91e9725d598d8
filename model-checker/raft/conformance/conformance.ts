/** Reads `tla/Raft.tla`, to check steps of the kernel against it. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import type { Configuration, ServerId } from "../../../kernel/index.ts";
import { readModules } from "../../../tla-checker/load.ts";
import type { Bounds } from "../model/bounds.ts";
import type { Conformance } from "./contract.ts";
import {
  conformanceOf,
  conformanceWithin,
  type Settings,
  type Specification,
} from "./specification.ts";

let specification: Promise<Specification> | null = null;

/**
 * The specification's text, as the package exports it: in a checkout and where it is installed. It
 * is read once.
 * @throws TlaError if it is invalid.
 */
export function readSpecification(): Promise<Specification> {
  specification ??= read();
  return specification;
}

async function read(): Promise<Specification> {
  const file = createRequire(import.meta.url).resolve("quorate/tla/Raft.tla");
  const { modules } = await readModules(file);
  return { modules, text: readFileSync(file, "utf8") };
}

/** The conformance check for clusters of these bounds. Reads the specification's text. */
export async function loadConformance(bounds: Bounds): Promise<Conformance> {
  return conformanceWithin(await readSpecification(), bounds);
}

/**
 * The conformance check for a cluster of `servers` with the initial configuration `bootstrap`.
 * @throws TlaError if the specification is invalid.
 */
export async function loadConformanceOf(
  servers: readonly ServerId[],
  bootstrap: Configuration,
  kernel: Settings,
): Promise<Conformance> {
  return conformanceOf(await readSpecification(), servers, bootstrap, kernel);
}
