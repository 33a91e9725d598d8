/** The parts of `quorate verify --full` about the TLA+ modules, with all their recorded figures. */
import { expect, it } from "vitest";
import { tlaParts } from "../../cli/verify/tla-parts.ts";
import { expectPassed } from "../cli/verify/run-part.ts";
import { hostCases, livenessCases, raftCases } from "../tools/tla-cases.ts";
import { INSTANCES, NIGHTLY, rowOf } from "./link.ts";

const configsOf = (cases: readonly { config: string }[]) => cases.map(({ config }) => config);

/** These are quick to check. The others take up to minutes each. */
const SMALL = [
  ...configsOf(raftCases().filter(({ generated }) => (generated ?? 0) <= 60_000)),
  ...configsOf(livenessCases().filter(({ nightly }) => !nightly)),
  ...configsOf(hostCases()),
  ...INSTANCES.filter((it) => !NIGHTLY.includes(it)),
  ...["MCRaftCoreRun.cfg", "MCRaftNear.cfg", "MCRaftHostsLease.cfg", "RaftWalksMembership.cfg"],
];

const FIGURES = new Map<string, object>([
  ...[...raftCases(), ...livenessCases(), ...hostCases()].map(
    ({ config, generated, distinct, depth }) => [config, { generated, distinct, depth }] as const,
  ),
  // One state for each step of the run, and the first.
  ["MCRaftCoreRun.cfg", { distinct: 24 }],
  ["MCRaftHostsLease.cfg", { distinct: 19_734, witnesses: [{}, {}, {}, {}] }],
]);

export function testParts(isNightly: boolean): void {
  const all = tlaParts().map((part) => [`${part.id.split("/")[1]}.cfg`, part] as const);
  const chosen = all.filter(([config]) => SMALL.includes(config) !== isNightly);

  it("each instance with recorded figures is a part", () => {
    const recorded = [...FIGURES.keys(), ...INSTANCES, ...SMALL];
    expect(all.map(([config]) => config)).toEqual(expect.arrayContaining(recorded));
  });

  it.each(chosen)("%s passes, with the recorded figures", async (config, part) => {
    const result = await expectPassed(part);
    expect(result).toMatchObject(FIGURES.get(config) ?? {});
    if (configsOf(hostCases()).includes(config)) expect(result.witnesses.length).toBeGreaterThan(8);
    if (INSTANCES.includes(config))
      expect(rowOf(config)).toContain(`| ${result.distinct.toLocaleString("en-US")} |`);
  });
}
