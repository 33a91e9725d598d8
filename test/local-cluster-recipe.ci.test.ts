/** The scenario with `LocalCluster` of "Test your application" works when it is copied. */
import { expect, it } from "vitest";
import { underVitest } from "./simulator/application/runners.ts";
import { read } from "./tools/all-pages.ts";
import { blocksOf } from "./tools/pages.ts";

const blocks = blocksOf(read("docs/testing.md") ?? "");
const kept = blocks.find(({ text }) => text.includes("new LocalCluster"))?.text ?? "";

/** The variant that the page describes in words. */
const lost = kept
  .replace(
    /cluster\.network\.route = .*expect\(old\.propose\("5"\)\)/s,
    'const call = old.propose("5");\ncluster.network.isolate(old.id);\nawait expect(call)',
  )
  .replace("toBe(5)", "toBe(0)");

it("a leader that is cut off cannot tell whether its command was kept or lost", async () => {
  expect(lost).not.toBe(kept);
  const output = await underVitest({ "kept.test.ts": kept, "lost.test.ts": lost });
  expect(output).toMatch(/Tests +2 passed \(2\)/);
});
