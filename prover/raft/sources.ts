/** The files that the prover reads. */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { importSources } from "../../lib/import-sources.ts";
import type { ContractKernel } from "../../spec/calls.ts";
import { readFolder } from "../interpreter/folder.ts";
import { withRoundLimit } from "../interpreter/round-limit.ts";
import type { Sources } from "../interpreter/syntax.ts";
import { ROOT } from "./declared-types.ts";
import { CONTRACT, HINTS, KERNEL } from "./subject.ts";

/** The prover does not read this module, but models the vector as a sequence. */
export const VECTOR = "kernel/vector.ts";

/** The files of `spec/cluster/` that the prover reads. */
export const CLUSTER = [
  "arrivals",
  "electable",
  "history",
  "link",
  "live-quorum",
  "members",
  "messages",
  "moves",
  "newcomers",
  "overtaking",
  "requests",
  "theorem",
  "well-formed",
].map((name) => `spec/cluster/${name}.ts`);

/**
 * The files of the duties, the lemmas and the induction, including those that the prover models.
 */
function lemmaFiles(): readonly string[] {
  const filesIn = (folder: string): readonly string[] =>
    readdirSync(join(ROOT, folder)).flatMap((it) => (it.endsWith(".ts") ? `${folder}/${it}` : []));
  return [
    ...["spec/clients", "spec/duties", "spec/liveness", "spec/rankings"].flatMap(filesIn),
    ...filesIn("spec/clients/invariants"),
    ...filesIn("spec/induction/proof"),
    "spec/induction/clocks.ts",
    "spec/induction/cluster.ts",
    "spec/log-words.ts",
    "spec/quorum-words.ts",
    "spec/induction/numbers.ts",
    "spec/induction/primitives.ts",
    "spec/contract/logic.ts",
    "spec/cluster/voters.ts",
  ];
}

/** Changed copies of the other folders that the proof reads. */
export interface Copies {
  readonly host?: string | undefined;
  readonly stateMachine?: string | undefined;
}

/**
 * The kernel in `folder`, under `kernel/`, the host core and the sessions, with this package's
 * contracts and hints.
 * @throws SourceRefused
 */
export function sourcesOf(folder = join(ROOT, "kernel"), copies: Copies = {}): Sources {
  const kernel = readFolder(folder, "kernel");
  const own = readFolder(join(ROOT, "kernel"), "kernel");
  const beside = (name: string, copy: string | undefined): Sources =>
    copy === undefined ? readFolder(join(ROOT, name), name, own) : readFolder(copy, name, kernel);
  const sources = new Map([
    ...kernel,
    ...beside("host", copies.host),
    ...beside("state-machine", copies.stateMachine),
  ]);
  for (const path of [...CONTRACT, ...CLUSTER, ...lemmaFiles(), HINTS])
    sources.set(path, readFileSync(join(ROOT, path), "utf8"));
  return sources;
}

/**
 * Imports the kernel of `sources` into Node, to replay calls. Each `name` is imported only once.
 */
export async function kernelOf(sources: Sources, name: string): Promise<ContractKernel> {
  const [kernel] = await importSources(withRoundLimit(sources), `proof of ${name}`, [KERNEL]);
  return kernel as ContractKernel;
}
