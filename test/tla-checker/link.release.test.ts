/** Raft.tla refines RaftCore.tla in the situations that the proof is about. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { parseConfig } from "../../tla-checker/syntax/config.ts";
import { INSTANCES, read, WALKS } from "./link.ts";
import { exploreEdited, substitute } from "./raft.ts";

const witnessesOf = (config: string): readonly string[] =>
  parseConfig(config, read(config)).witnesses.map(({ name }) => name);

describe("the link holds, and every witness is reached", () => {
  // An experiment takes the longer detours.
  it("one event away from the run in which all features meet", async () => {
    const config = "RaftImplementsCoreAllFeatures.cfg";
    const { verdict, violation } = await exploreEdited(
      { module: "RaftImplementsCore.tla", config },
      (folder) => substitute(join(folder, config), "MaxDetour = 2", "MaxDetour = 1"),
    );
    expect([verdict, violation?.name]).toEqual(["exhausted", undefined]);
  });
});

describe("witnesses", () => {
  it.each([...INSTANCES, ...WALKS])("are declared by %s", (config) => {
    expect(witnessesOf(config)).not.toEqual([]);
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
