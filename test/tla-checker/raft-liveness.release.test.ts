/** Each liveness property of the specification has instances, and an edit that violates it. */
import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { FOLDERS, livenessCases, weakenedLivenessCases } from "../tools/tla-cases.ts";
import { read } from "./link.ts";
import { testLiveness } from "./raft-liveness.ts";

testLiveness(false);

const [instances, weakened] = [livenessCases(), weakenedLivenessCases()];

it("every instance is counted, has witnesses, and bounds itself by guards alone", () => {
  const configs = readdirSync(FOLDERS.raft).filter((name) => /^RaftLiveness.*\.cfg$/.test(name));
  expect(instances.map(({ config }) => config).sort()).toEqual(configs.sort());
  for (const { config } of instances) {
    expect(read(config)).toMatch(/TermsSufficeInv.*_POSSIBLE:/s);
    expect(read(config)).not.toMatch(/CONSTRAINT|SYMMETRY|VIEW/);
  }
});

it("each of the five properties is violated by an edit of Raft.tla", () => {
  const bugs = weakened.filter(({ weakening }) => weakening.module === "Raft.tla");
  const properties = bugs.filter(({ verdict }) => verdict === "property");
  expect(new Set(properties.map(({ violated }) => violated)).size).toBe(5);
});

it.each(weakened)("$weakening.name: the edit has one place", ({ weakening }) => {
  expect(read(weakening.module).split(weakening.old)).toHaveLength(2);
});
