/** The files that the prover reads. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { importSources } from "../../lib/import-sources.ts";
import type { ContractKernel } from "../../spec/contract/calls.ts";
import { readFolder } from "../interpreter/folder.ts";
import type { Sources } from "../interpreter/syntax.ts";
import { demandSameInputs } from "./declared-types.ts";
import { CONTRACT, HINTS, KERNEL } from "./subject.ts";

const ROOT = fileURLToPath(new URL(".", import.meta.resolve("quorate/package.json")));

/** The prover does not read this module, but takes it for a sequence. */
export const VECTOR = "kernel/vector.ts";

/** The files of `spec/cluster/` that the prover reads. */
export const CLUSTER = [
  "history",
  "link",
  "members",
  "messages",
  "moves",
  "reads",
  "requests",
  "theorem",
].map((name) => `spec/cluster/${name}.ts`);

/**
 * The kernel in `folder`, under `kernel/`, with this package's contract and hints.
 * @throws SourceRefused
 */
export function sourcesOf(folder = join(ROOT, "kernel")): Sources {
  const sources = new Map(readFolder(folder, "kernel"));
  demandSameInputs(sources, readFolder(join(ROOT, "kernel"), "kernel"));
  for (const path of [...CONTRACT, ...CLUSTER, HINTS])
    sources.set(path, readFileSync(join(ROOT, path), "utf8"));
  return sources;
}

/** The kernel of `sources` in Node. A name is loaded once. */
export async function kernelOf(sources: Sources, name: string): Promise<ContractKernel> {
  const [kernel] = await importSources(sources, `proof of ${name}`, [KERNEL]);
  return kernel as ContractKernel;
}
