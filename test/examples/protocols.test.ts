/** The smallest protocol of `examples/protocols`: its states are counted, and its bug is found. */
import { describe, expect, it } from "vitest";
import * as twoPhaseCommit from "../../examples/protocols/two-phase-commit.ts";
import { checkProtocol } from "../../model-checker/index.ts";
import { expectSameCount } from "../tools/protocols.ts";

describe("two-phase commit", () => {
  const { protocol, bounds } = twoPhaseCommit;

  it("has the 288 states of its specification", async () => {
    expect(await expectSameCount(protocol, bounds, "TwoPhaseCommit")).toBe(288);
  });

  it("survives crashes, because everything is on disk before it is told", async () => {
    const found = await checkProtocol(protocol, { ...bounds, crashes: 2 });
    expect(found).toMatchObject({ verdict: "exhausted", unreached: [] });
  });

  it("breaks if a participant forgets in a crash that it is prepared", async () => {
    const { restart: _, ...forgetful } = protocol;
    const found = await checkProtocol(forgetful, { ...bounds, crashes: 1 });
    expect(found.violation?.property).toBe("all decide alike");
    expect(found.violation?.steps).toHaveLength(9);
  });
});
