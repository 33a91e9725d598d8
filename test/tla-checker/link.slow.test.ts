/** Raft.tla refines RaftCore.tla in the situations that the proof is about. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { explore, simulate } from "../../tla-checker/index.ts";
import { parseConfig } from "../../tla-checker/syntax/config.ts";
import { FOLDERS } from "../tools/tla-cases.ts";
import { DEPTH, INSTANCES, loadLink, WALKS } from "./link.ts";

const read = (file: string): string => readFileSync(join(FOLDERS.raft, file), "utf8");
const witnessesOf = (config: string): readonly string[] =>
  parseConfig(config, read(config)).witnesses.map(({ name }) => name);
const rowOf = (config: string): string | undefined =>
  read("README.md")
    .split("\n")
    .find((line) => line.startsWith(`| \`${config.replace(".cfg", "")}\` |`));

describe("the link holds, and every witness is reached", () => {
  it.each(INSTANCES)("in all states of %s", async (config) => {
    const { verdict, violation, distinct } = await explore(await loadLink(config));
    expect([verdict, violation?.name]).toEqual(["exhausted", undefined]);
    expect(rowOf(config)).toContain(`| ${distinct.toLocaleString("en-US")} |`);
  });

  // The seed is fixed, because a few walks may miss a witness. The nightly test draws its seed.
  it.each(WALKS)("in random walks of %s", async (config) => {
    const options = { seed: 1, walks: 20, depth: DEPTH };
    const { verdict, violation } = await simulate(await loadLink(config), options);
    expect([verdict, violation?.name]).toEqual(["simulated", undefined]);
  });
});

describe("witnesses", () => {
  it.each([...INSTANCES, ...WALKS])("are declared by %s, and listed in the README", (config) => {
    const names = witnessesOf(config);
    expect(names).not.toEqual([]);
    expect(rowOf(config)).toContain(`| ${names.join(", ")} |`);
  });

  it.each([
    "CommitsCommand",
    "ElectsSecondLeader",
    "ElectsAfterCommit",
    "CommitsInSecondTerm",
    "OverwritesStoredEntry",
    "ElectsAfterChange",
    "QueuesWritesOfTwoTerms",
    "QuorumHasOldEntry",
  ])("of the exhaustive instances include %s", (name) => {
    expect(INSTANCES.flatMap(witnessesOf)).toContain(name);
  });
});
