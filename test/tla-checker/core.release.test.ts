/** The specification needs the actions that its core has. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { exploreEdited } from "./raft.ts";

const MODULE = "RaftImplementsCore.tla";

/** Each row leaves lines of `Next` out: an action, with another that could stand in for it. */
const NEEDED: readonly (readonly [config: string, ...actions: readonly string[]])[] = [
  ["TwoTerms", "UpdateTerm"],
  ["", "Timeout"],
  ["", "GrantVote"],
  ["", "BecomeLeader"],
  ["", "ClientRequest"],
  ["", "AppendEntries"],
  ["", "AdvanceCommitIndex", "StoreAndCommit"],
  ["", "Apply"],
  ["Joint", "ProposeConfiguration"],
];

describe("without an action of the core, the specification does not implement it", () => {
  it.each(NEEDED)("in RaftImplementsCore%s.cfg, %s is missing", async (name, ...actions) => {
    const edit = (folder: string): void => {
      const file = join(folder, "RaftCore.tla");
      let text = readFileSync(file, "utf8");
      for (const action of actions) {
        const disjunct = new RegExp(`^ {4}\\\\/ \\\\E [^:]*:\\s+${action}\\(.*\\)\\n`, "m");
        expect(text).toMatch(disjunct);
        text = text.replace(disjunct, "");
      }
      writeFileSync(file, text);
    };
    const config = `RaftImplementsCore${name}.cfg`;
    const { violation } = await exploreEdited({ module: MODULE, config }, edit);
    expect(violation).toMatchObject({ kind: "property", name: "CoreProp" });
  });
});
