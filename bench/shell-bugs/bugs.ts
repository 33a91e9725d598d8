/**
 * Harmful edits of the shell. A language model wrote `blind.json` without sight of the simulator.
 * `put-back.json` has faults that the shell once had. Those of `quiet.json` look like failures
 * that a fault excuses, and each aims at one check. `sessions.json` breaks `server.session()`.
 */
import { globSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { Edit } from "../planted-edit.ts";

export interface ShellBug {
  /** The name of its file. */
  readonly set: string;
  readonly name: string;
  readonly harm: string;
  readonly edits: readonly Edit[];
}

export const ROOT: string = join(import.meta.dirname, "../..");

function bugsIn(file: string): readonly ShellBug[] {
  const bugs: readonly ShellBug[] = JSON.parse(readFileSync(file, "utf8"));
  return bugs.map((bug) => ({ ...bug, set: basename(file, ".json") }));
}

export const shellBugs: readonly ShellBug[] = globSync(join(import.meta.dirname, "*.json"))
  .sort()
  .flatMap(bugsIn);
