/** Seeded bugs in Raft.tla break its refinement of RaftCore.tla. */
import { describe, expect } from "vitest";
import { explore } from "../../tla-checker/index.ts";
import { sampleInCi } from "../tools/ci-sample.ts";
import { BROKEN_LINK, loadLink, WEAKENINGS } from "./link.ts";

describe("a published instance of the link is violated if", () => {
  sampleInCi(1).each(WEAKENINGS.filter(({ nightly }) => !nightly))("$name", async (bug) => {
    const { violation } = await explore(await loadLink(bug.config, bug));
    expect(violation?.name).toMatch(bug.violates ?? BROKEN_LINK);
  });
});
