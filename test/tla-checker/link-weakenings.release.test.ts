/** Seeded bugs in Raft.tla break its refinement of RaftCore.tla. */
import { describe, expect, it } from "vitest";
import { explore } from "../../tla-checker/index.ts";
import { BROKEN_LINK, loadLink, WEAKENINGS } from "./link.ts";

describe("a published instance of the link is violated if", () => {
  it.each(WEAKENINGS.filter(({ nightly }) => !nightly))("$name", async (bug) => {
    const { violation } = await explore(await loadLink(bug.config, bug));
    expect(violation?.name).toMatch(bug.violates ?? BROKEN_LINK);
  });
});
