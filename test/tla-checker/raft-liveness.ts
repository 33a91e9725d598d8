/** The tests of the instances of RaftLiveness.tla and of their weakenings. */
import { expect, it } from "vitest";
import { explore, loadFile } from "../../tla-checker/index.ts";
import { livenessCases, pathsOf, weaken, weakenedLivenessCases } from "../tools/tla-cases.ts";
import { exploreEdited } from "./raft.ts";

/** Declares the tests of those that are marked `nightly`, or of the others. */
export function testLiveness(isNightly: boolean): void {
  const instances = livenessCases().filter(({ nightly = false }) => nightly === isNightly);
  it.each(instances)(
    "$config holds, reaches its witnesses, and has the recorded counts",
    async (model) => {
      const { module, config } = pathsOf(model);
      const result = await explore(await loadFile(module, config));
      expect(result.violation?.name).toBeUndefined();
      const { generated, distinct, depth } = model;
      expect(result).toMatchObject({ verdict: "exhausted", generated, distinct, depth });
    },
  );

  const weakened = weakenedLivenessCases().filter(
    ({ weakening: { nightly = false } }) => nightly === isNightly,
  );
  it.each(weakened)("$violated is violated if $weakening.name", async (model) => {
    const { violation } = await exploreEdited(model, (folder) => weaken(folder, model.weakening));
    expect([violation?.kind, violation?.name]).toEqual([model.verdict, model.violated]);
  });
}
