/** The refinement of RaftCore.tla with more seeded bugs, and with more walks from a new seed. */
import { describe, expect, it } from "vitest";
import { explore, simulate } from "../../tla-checker/index.ts";
import { SEED } from "../tools/seed.ts";
import { BROKEN_LINK, DEPTH, loadLink, WALKS, WEAKENINGS } from "./link.ts";

const OPTIONS = { seed: SEED, walks: 500, depth: DEPTH };

it.each(WALKS)("the link holds in many random walks of %s", async (config) => {
  const { verdict, violation, repeat } = await simulate(await loadLink(config), OPTIONS);
  expect([verdict, violation?.name], JSON.stringify(repeat)).toEqual(["simulated", undefined]);
});

describe("a published instance of the link is violated if", () => {
  it.each(WEAKENINGS.filter(({ nightly }) => nightly))("$name", async (bug) => {
    const { violation } = await explore(await loadLink(bug.config, bug));
    expect(violation?.name).toMatch(bug.violates ?? BROKEN_LINK);
  });
});

describe("a random walk violates the link if", () => {
  it.each(WEAKENINGS.filter(({ walks }) => walks))("$name", async (bug) => {
    const { violation } = await simulate(await loadLink(bug.walks as string, bug), OPTIONS);
    expect(violation?.name).toMatch(BROKEN_LINK);
  });
});
