/** The tests of the weakenings of RaftLiveness.tla. `parts.ts` has its instances. */
import { expect, it } from "vitest";
import { weaken, weakenedLivenessCases } from "../tools/tla-cases.ts";
import { exploreEdited } from "./raft.ts";

/** Declares the tests of those that are marked `nightly`, or of the others. */
export function testLiveness(isNightly: boolean): void {
  const weakened = weakenedLivenessCases().filter(
    ({ weakening: { nightly = false } }) => nightly === isNightly,
  );
  it.each(weakened)("$violated is violated if $weakening.name", async (model) => {
    const { violation } = await exploreEdited(model, (folder) => weaken(folder, model.weakening));
    expect([violation?.kind, violation?.name]).toEqual([model.verdict, model.violated]);
  });
}
