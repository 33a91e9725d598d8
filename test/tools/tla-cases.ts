/** The TLA+ models of the project with what TLC says of them, as the tests and `tlc.ts` read it. */
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseConfig } from "../../tla-checker/syntax/config.ts";
import type { GraphDigest } from "../tla-checker/graph.ts";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** Where the models are: the specification, and the corners of the language. */
export const FOLDERS = {
  raft: join(ROOT, "tla"),
  corners: join(ROOT, "test/tla-checker/modules"),
} as const;

/** Graphs with more steps than this are not compared edge by edge. */
const MAX_STEPS = 60_000;

/** TLC's result. */
export interface Expected {
  readonly verdict:
    | "ok"
    | "assumption"
    | "invariant"
    | "property"
    | "deadlock"
    | "assertion"
    | "error";
  readonly violated: string | null;
  /** Null where the run does not end with everything visited. */
  readonly generated: number | null;
  readonly distinct: number | null;
  readonly depth: number | null;
  /** States of the shortest counterexample. */
  readonly trace: number | null;
  /** A part of the message. */
  readonly error: string | null;
}

/** One model. */
export interface TlaCase extends Expected {
  readonly folder: string;
  /** The module and the configuration, below `folder`. */
  readonly module: string;
  readonly config: string;
  /** Whether its graph is small enough, and its states stand for themselves. */
  readonly hasGraph: boolean;
  /** False if TLC does not finish it in any useful time. Its figures are then our checker's. */
  readonly tlc?: boolean;
  /** An edit of a copy of `folder`, which is checked in its place. */
  readonly weakening?: LivenessWeakening;
}

type CornerEntry = Omit<TlaCase, "folder" | "hasGraph">;

/** The entries of `test/tla-checker/modules/expected.json`. */
export function cornerCases(): readonly TlaCase[] {
  const folder = FOLDERS.corners;
  const entries = JSON.parse(readFileSync(join(folder, "expected.json"), "utf8"));
  return (entries as readonly CornerEntry[]).map((entry) => {
    return { ...entry, folder, hasGraph: hasGraph(folder, entry) };
  });
}

/** An instance of the specification. */
export interface RaftCase extends TlaCase {
  /** Invariants and properties that are to be violated: what they deny does happen. */
  readonly debugViolated: readonly string[];
}

type RaftEntry = Pick<RaftCase, "config" | "generated" | "distinct" | "depth" | "debugViolated">;

/** The entries of `tla/counts.json`. */
export function raftCases(): readonly RaftCase[] {
  const folder = FOLDERS.raft;
  const entries = JSON.parse(readFileSync(join(folder, "counts.json"), "utf8"));
  return (entries as readonly RaftEntry[]).map((entry) => {
    const module = moduleOf(entry.config, "MCRaft.tla");
    const whole = { verdict: "ok", violated: null, error: null, trace: null, ...entry } as const;
    return { ...whole, folder, module, hasGraph: hasGraph(folder, whole) };
  });
}

/** Those that the release check explores: the smallest, and the one with our servers' settings. */
export function releasedRaftCases(): readonly RaftCase[] {
  return raftCases().filter(({ hasGraph, config }) => hasGraph || config === "MCRaftServer.cfg");
}

/** The module with the name of the configuration, if there is one. */
function moduleOf(config: string, otherwise: string): string {
  const own = `${basename(config, ".cfg")}.tla`;
  return existsSync(join(FOLDERS.raft, own)) ? own : otherwise;
}

/** An edit of one place in a module, and what an instance then violates. */
export interface LivenessWeakening {
  readonly name: string;
  readonly module: string;
  readonly old: string;
  readonly new: string;
  readonly config: string;
  readonly violates: string;
  readonly nightly?: boolean;
}

/** An instance of `RaftLiveness.tla`. */
export interface LivenessCase extends TlaCase {
  readonly nightly?: boolean;
}

const LIVENESS = {
  folder: FOLDERS.raft,
  module: "MCRaftLiveness.tla",
  hasGraph: false,
  error: null,
  trace: null,
} as const;

function readEntries<Entry>(file: string): readonly Entry[] {
  return JSON.parse(readFileSync(join(FOLDERS.raft, file), "utf8"));
}

/** The entries of `tla/livenessCounts.json`. */
export function livenessCases(): readonly LivenessCase[] {
  type Figures = "generated" | "distinct" | "depth";
  type Entry = Pick<LivenessCase, "config" | Figures | "nightly" | "tlc">;
  return readEntries<Entry>("livenessCounts.json").map((entry) => {
    const module = moduleOf(entry.config, LIVENESS.module);
    return { ...LIVENESS, module, verdict: "ok", violated: null, ...entry };
  });
}

/** The entries of `tla/hostCounts.json`. */
export function hostCases(): readonly TlaCase[] {
  type Entry = Pick<TlaCase, "config" | "generated" | "distinct" | "depth">;
  return readEntries<Entry>("hostCounts.json").map((entry) => {
    const module = entry.config.replace(/cfg$/, "tla");
    const result = { verdict: "ok", violated: null, error: null, trace: null, ...entry } as const;
    return { ...result, folder: FOLDERS.raft, module, hasGraph: false };
  });
}

/** The entries of `tla/livenessWeakenings.json`. */
export function weakenedLivenessCases(): readonly (TlaCase & { weakening: LivenessWeakening })[] {
  const tooSlow = livenessCases().flatMap(({ config, tlc }) => (tlc === false ? [config] : []));
  return readEntries<LivenessWeakening>("livenessWeakenings.json").map((weakening) => {
    const { config, violates: violated } = weakening;
    const verdict = violated.endsWith("Inv") ? "invariant" : "property";
    const uncounted = { generated: null, distinct: null, depth: null };
    const tlc = !tooSlow.includes(config);
    return { ...LIVENESS, ...uncounted, config, verdict, violated, weakening, tlc };
  });
}

/**
 * The models that have one of `names` in their configuration or weakening; without names, all.
 * TLC is to run only those that it finishes.
 */
export function casesForTlc(names: readonly string[]): Record<"run" | "skipped", TlaCase[]> {
  const isNamed = ({ config, weakening }: TlaCase): boolean =>
    names.length === 0 || names.some((name) => `${config} ${weakening?.name ?? ""}`.includes(name));
  const liveness = [...livenessCases(), ...weakenedLivenessCases()];
  const named = [...cornerCases(), ...raftCases(), ...hostCases(), ...liveness].filter(isNamed);
  return {
    run: named.filter(({ tlc }) => tlc !== false),
    skipped: named.filter(({ tlc }) => tlc === false),
  };
}

/**
 * Makes the edit in a copy of `tla/`. The instance keeps its bounds and its invariant, so a lasso
 * cannot be due to the limit on terms. Of its properties it keeps the one to be violated.
 */
export function weaken(folder: string, weakening: LivenessWeakening): void {
  substitute(join(folder, weakening.module), weakening.old, weakening.new);
  const { config, violates } = weakening;
  const text = readFileSync(join(folder, config), "utf8");
  if (!text.includes(violates)) throw new Error(`${config} does not check ${violates}`);
  const [bounds = ""] = text.split(/^PROPERTIES$/m);
  const property = bounds.includes(violates) ? "" : `PROPERTY ${violates}\n`;
  writeFileSync(join(folder, config), bounds + property);
}

/** Puts `to` in place of `from`, which is in the file exactly once. */
export function substitute(file: string, from: string, to: string): void {
  const parts = readFileSync(file, "utf8").split(from);
  if (parts.length !== 2) throw new Error(`${parts.length - 1} times in ${file}: ${from}`);
  writeFileSync(file, parts.join(to));
}

function hasGraph(
  folder: string,
  { verdict, config, generated }: Pick<TlaCase, "verdict" | "config" | "generated">,
): boolean {
  if (verdict !== "ok" || generated === null || generated === 0) return false;
  if (generated > MAX_STEPS) return false;
  const { symmetry, view } = parseConfig(config, readFileSync(join(folder, config), "utf8"));
  return symmetry === null && view === null;
}

/** The hashes of TLC's graphs, by configuration. */
export type Graphs = Readonly<Record<string, GraphDigest>>;

/** Where the hashes of a folder are kept. */
export function graphsFile(folder: string): string {
  return join(folder, "graphs.json");
}

/** The hashes kept; none where there is no file yet. */
export function readGraphs(folder: string): Graphs {
  const file = graphsFile(folder);
  return existsSync(file) ? (JSON.parse(readFileSync(file, "utf8")) as Graphs) : {};
}

/** The folder and the names that TLC and the loader are given. */
export function pathsOf({ folder, module, config }: TlaCase): {
  readonly folder: string;
  readonly module: string;
  readonly config: string;
} {
  const [modulePath, configPath] = [join(folder, module), join(folder, config)];
  return { folder: dirname(modulePath), module: modulePath, config: configPath };
}
