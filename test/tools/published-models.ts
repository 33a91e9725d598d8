/** The models in a checkout of tlaplus/Examples, and how a run compares with their manifests. */
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A model as a `manifest.json` states it. Paths are relative to the checkout. */
export interface PublishedModel {
  readonly module: string;
  readonly path: string;
  /** `HH:MM:SS`, or `unknown`. */
  readonly runtime: string;
  readonly mode: string | { readonly simulate: { readonly traceCount: number } };
  readonly result: string;
  readonly distinctStates?: number;
  readonly totalStates?: number;
  readonly stateDepth?: number;
}

interface Manifest {
  readonly modules: readonly {
    readonly path: string;
    readonly models: readonly Omit<PublishedModel, "module">[];
  }[];
}

/** The limit up to which that repository calls a model small, and checks it at each commit. */
const SMALL = "00:00:30";

/** The small models that are meant for TLC; the `symbolic` ones are meant for Apalache. */
export function smallModels(checkout: string): readonly PublishedModel[] {
  return globSync("specifications/**/manifest.json", { cwd: checkout })
    .map((file) => JSON.parse(readFileSync(join(checkout, file), "utf8")) as Manifest)
    .flatMap(({ modules }) => modules)
    .flatMap(({ path, models }) => models.map((model) => ({ ...model, module: path })))
    .filter(({ runtime, mode }) => runtime <= SMALL && mode !== "symbolic")
    .sort((a, b) => (a.path < b.path ? -1 : 1));
}

/** The fields of `quorate tla check --json` that are compared. */
export interface CheckReport {
  readonly verdict: string;
  readonly distinct?: number;
  readonly generated?: number;
  readonly depth?: number;
  readonly gaps?: readonly string[];
  readonly leftOut?: readonly string[];
  readonly violation: { readonly kind: string; readonly message?: string } | null;
}

export interface Comparison {
  readonly outcome: "agrees" | "refused" | "timeout" | "WRONG";
  readonly detail: string;
}

/** The results of a manifest, which stand for TLC's exit codes, by our kinds of violation. */
const RESULTS: Readonly<Record<string, readonly string[]>> = {
  assumption: ["assumption failure"],
  deadlock: ["deadlock failure"],
  invariant: ["safety failure"],
  // TLC checks a property []P as an invariant.
  property: ["safety failure", "liveness failure"],
};

/** A report against the manifest. Counts are compared only where the search was complete. */
export function compare(model: PublishedModel, report: CheckReport): Comparison {
  const { verdict, violation, distinct, generated, depth, gaps = [], leftOut = [] } = report;
  if (verdict === "limit") return { outcome: "timeout", detail: "" };
  if (verdict === "error") return { outcome: "refused", detail: violation?.message ?? "" };
  if (violation === null && leftOut.length > 0 && model.result === "liveness failure") {
    return { outcome: "refused", detail: `left out: ${leftOut.join("; ")}` };
  }
  const results = violation === null ? ["success"] : (RESULTS[violation.kind] ?? [violation.kind]);
  if (!results.includes(model.result)) {
    return { outcome: "WRONG", detail: `${results[0]}, not ${model.result}` };
  }
  if (verdict !== "exhausted") return { outcome: "agrees", detail: model.result };
  const { distinctStates = distinct, totalStates = generated, stateDepth = depth } = model;
  const counts = `${distinct} distinct of ${generated} states`;
  if (distinct !== distinctStates || generated !== totalStates) {
    return { outcome: "WRONG", detail: `${counts}, not ${distinctStates} of ${totalStates}` };
  }
  // With several workers TLC may reach a state by a longer path first, but never by a shorter.
  if ((depth ?? 0) > (stateDepth ?? 0)) {
    return { outcome: "WRONG", detail: `depth ${depth}, not at most ${stateDepth}` };
  }
  if (gaps.length > 0) return { outcome: "refused", detail: `Incomplete: ${gaps.join("; ")}` };
  const notes = [
    ...(model.distinctStates === undefined ? ["no counts are published"] : []),
    ...(depth === stateDepth ? [] : [`depth ${depth}, published ${stateDepth}`]),
  ];
  return { outcome: "agrees", detail: [counts, ...notes].join("; ") };
}
