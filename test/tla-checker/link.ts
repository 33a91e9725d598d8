/**
 * The instances in which Raft.tla refines RaftCore.tla, and bugs that must break the refinement.
 */
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { loadFile, type TlaModel } from "../../tla-checker/index.ts";
import { FOLDERS } from "../tools/tla-cases.ts";
import { loadEdited, substitute } from "./raft.ts";

const configsOf = (module: string): readonly string[] =>
  readdirSync(FOLDERS.raft).filter((name) => name.startsWith(module) && name.endsWith(".cfg"));

export const INSTANCES = configsOf("RaftImplementsCore");
/** The smallest, whose states `Batch` has too, and the largest. */
export const NIGHTLY = [
  "",
  "Three",
  "Minority",
  "Membership",
  "Failover",
  "SlowDisk",
  "Compaction",
  "AllFeatures",
].map((it) => `RaftImplementsCore${it}.cfg`);
export const WALKS = configsOf("RaftWalks");
/** Enough for a walk to use all its terms. */
export const DEPTH = 600;

/** A violation of the core's steps or invariants. An unreached witness or an error is not one. */
export const BROKEN_LINK = /^Core(Prop|Inv|InvOnScript|SafetyInv)$/;

/** An edit of Raft.tla, and an instance that notices it. */
interface LinkWeakening {
  readonly name: string;
  readonly old: string;
  readonly new: string;
  readonly config: string;
  /** An invariant of Raft.tla that it violates, where the core cannot see the bug at once. */
  readonly violates?: string;
  /** Random walks that notice it too. */
  readonly walks?: string;
  readonly nightly?: boolean;
}

export const WEAKENINGS: readonly LinkWeakening[] = JSON.parse(
  readFileSync(join(FOLDERS.raft, "linkWeakenings.json"), "utf8"),
);

/** Loads a configuration with its module, and plants `bug` in Raft.tla if there is one. */
export function loadLink(config: string, bug?: LinkWeakening): Promise<TlaModel> {
  const module = WALKS.includes(config) ? "RaftWalks.tla" : "RaftImplementsCore.tla";
  if (bug === undefined) return loadFile(join(FOLDERS.raft, module), join(FOLDERS.raft, config));
  return loadEdited({ module, config }, (folder) =>
    substitute(join(folder, "Raft.tla"), bug.old, bug.new),
  );
}

export const read = (file: string): string => readFileSync(join(FOLDERS.raft, file), "utf8");

export const rowOf = (config: string): string | undefined =>
  read("README.md")
    .split("\n")
    .find((line) => line.startsWith(`| \`${config.replace(".cfg", "")}\` |`));
