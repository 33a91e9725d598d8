import { describe, expect, it } from "vitest";
import {
  checkUnbounded,
  replay,
  scopeNamed,
  scopeOptions,
  verifyCertificate,
} from "../../../model-checker/index.ts";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";

const optionsOf = (name: string) => ({ ...scopeOptions(scopeNamed(name)!), conform: false });

describe("checkUnbounded", () => {
  it("says which bounds it lifted, and reaches the witnesses by concrete runs", async () => {
    const options = optionsOf("duplication");
    const { verdict, unreached, bounds, prefix } = await checkUnbounded(options);
    expect([verdict, unreached]).toEqual(["verified", []]);
    const any = Number.POSITIVE_INFINITY;
    const lifted = { messages: any, duplications: any, crashes: any };
    expect(bounds).toEqual({ ...options.bounds, ...lifted });
    expect(prefix).toBeGreaterThan(0);
  });

  it("keeps a cluster without crashes so, and misses the witnesses that need one", async () => {
    const smoke = optionsOf("smoke");
    const result = await checkUnbounded({ ...smoke, bounds: { ...smoke.bounds, crashes: 0 } });
    expect(result).toMatchObject({ bounds: { crashes: 0 }, unreached: ["recovered with a log"] });
  });

  it("proves a scope with slow writes, and the verifier agrees", async () => {
    const options = optionsOf("durability-votes");
    const { verdict, unreached, certificate } = await checkUnbounded(options);
    expect([verdict, unreached]).toEqual(["verified", []]);
    expect(await verifyCertificate(options, certificate!)).toMatchObject({ verdict: "accepted" });
  });

  it.each([
    ["smoke", "vote-twice", "Election Safety"],
    ["durability-votes", "vote-before-durable", "Election Safety"],
    ["duplication", "count-acknowledgement-messages", "Durability"],
  ])("gives a trace that replays in %s with the bug %s", async (scope, bug, property) => {
    const kernel = await kernelWith(bugNamed(bug));
    const options = scopeOptions(scopeNamed(scope)!, "end-to-end");
    const { verdict, trace, certificate } = await checkUnbounded({ ...options, kernel });
    expect([verdict, certificate]).toEqual(["violated", null]);
    expect(replay(trace!, kernel)).toMatchObject({ ok: true, violation: property });
  });

  it("finds a bug that needs a duplicate where the bounds allow none", async () => {
    const kernel = await kernelWith(bugNamed("count-votes-twice"));
    const options = scopeOptions(scopeNamed("four-voters")!, "end-to-end");
    const bounds = { ...options.bounds, duplications: 0, messages: 1 };
    const { trace } = await checkUnbounded({ ...options, bounds, kernel });
    expect(trace?.property).toBe("Election Safety");
    expect(replay(trace!, kernel).ok).toBe(true);
  });

  it.each(["progress", "fair", "exact"])("refuses %s", async (name) => {
    const refused = checkUnbounded({ ...optionsOf("smoke"), [name]: true });
    await expect(refused).rejects.toThrow(`${name} needs the bounded search`);
  });
});
