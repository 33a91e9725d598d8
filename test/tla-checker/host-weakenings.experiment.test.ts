/** The proof of RaftHosts.tla needs each guard that `hostWeakenings.json` says it needs. */
import { afterAll, describe, expect, it } from "vitest";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { guardsOfHosts, isProved, isRefuted, proofWith, weakenings } from "./host-weakenings.ts";

const guards = await guardsOfHosts();
const solver = await openSolver("package");
afterAll(() => solver.close());

describe("the proof of RaftHosts.tla fails if", () => {
  const needed = weakenings.filter(({ breaks }) => breaks !== undefined);

  it.each(needed)("$definition lacks $drop", async ({ definition, drop, breaks, isUnrefuted }) => {
    const guard = guards.find((each) => each.definition === definition && each.drop === drop);
    const proof = await proofWith(guard!.without);
    if (isUnrefuted) expect(await isProved(proof, breaks!, solver)).toBe(false);
    else expect(await isRefuted(proof, breaks!, solver)).toBe(true);
  });
});
