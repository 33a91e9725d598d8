/** The admission protocol, model-checked. Each planted bug must show in the same bounds. */
import { describe, expect, it } from "vitest";
import { checkProtocol, formatCounterexample } from "../../../model-checker/index.ts";
import { type Code, rightCode, type Server } from "./model.ts";
import { checkOf, SCENARIOS } from "./scenarios.ts";

it.each(Object.entries(SCENARIOS))("all holds if %s", async (_, scenario) => {
  const [protocol, bounds] = checkOf(scenario);
  const { verdict, violation, unreached, gaps } = await checkProtocol(protocol, bounds);
  expect(
    violation && [violation.property, ...formatCounterexample(protocol, violation.steps)],
  ).toBeNull();
  expect({ verdict, unreached, gaps }).toEqual({ verdict: "exhausted", unreached: [], gaps: [] });
});

it.each(["n1", "n3"])(
  "the others get one id in every fair run, although %s is wiped",
  async (id) => {
    const scenario = SCENARIOS["a bootstrap member changes disks during the bootstrap"];
    const mistakes = { [id]: ["wipe", "restart"] as const };
    const [protocol, bounds] = checkOf({
      ...scenario,
      mistakes,
      restarts: 1,
      hidesTerms: true,
      witnesses: {},
    });
    const holds = (all: Readonly<Record<string, Server>>): boolean => {
      const [one, other] = Object.values(all).filter(({ self }) => self.id !== id);
      const ids = [one, other].map((it) => !it?.self.excluded && it?.self.stored.cluster?.id);
      return Boolean(ids[0]) && ids[0] === ids[1];
    };
    const eventually = { "one id": { over: "all", holds } } as const;
    const { verdict, violation, gaps } = await checkProtocol({ ...protocol, eventually }, bounds);
    expect(
      violation && [violation.property, ...formatCounterexample(protocol, violation.steps)],
    ).toBeNull();
    expect({ verdict, gaps }).toEqual({ verdict: "exhausted", gaps: [] });
  },
);

/** A fair run of `check` in which `holds` never comes true; null if there is none. */
async function unreachedGoal(
  check: Parameters<typeof checkOf>[0],
  holds: (all: Readonly<Record<string, Server>>) => boolean,
): Promise<unknown> {
  const [protocol, bounds] = checkOf({ ...check, witnesses: {} });
  const eventually = { goal: { over: "all", holds } } as const;
  const { verdict, violation, gaps } = await checkProtocol({ ...protocol, eventually }, bounds);
  if (violation) return formatCounterexample(protocol, violation.steps);
  return verdict === "exhausted" && gaps.length === 0 ? null : [verdict, gaps];
}

it.each(["n1", "n3"])(
  "all get one id in every fair run without a term, if %s is wiped",
  async (id) => {
    const scenario = SCENARIOS["a bootstrap member changes disks during the bootstrap"];
    const check = { ...scenario, mistakes: { [id]: ["wipe"] as const }, restarts: 1, isIdle: true };
    const haveOneId = (all: Readonly<Record<string, Server>>): boolean => {
      const ids = Object.values(all).map(({ self }) => !self.excluded && self.stored.cluster?.id);
      return all[id]?.runs === 1 && ids.every((it) => it && it === ids[0]);
    };
    expect(await unreachedGoal(check, haveOneId)).toBeNull();
  },
);

describe("a seeded bug breaks a property", () => {
  const { meet } = rightCode;
  const majority = "a majority runs on empty and foreign disks, and gets its own again";
  const behind = "a server has been down since it and one other were copied";
  const bugs: readonly (readonly [string, keyof typeof SCENARIOS, string, Code["meet"]])[] = [
    [
      "a bootstrap member accepts an id that it has not promised",
      "the coordinator changes disks during the bootstrap",
      "one bootstrap at most gets a majority",
      (self, peer) => {
        const promised = self.blank && peer.identity?.cluster?.id;
        return meet(promised ? { ...self, stored: { ...self.stored, promised } } : self, peer);
      },
    ],
    [
      "a server trusts the first directory that it sees",
      "a newcomer meets empty and foreign disks",
      "healthy members admit each other",
      (self, peer) => {
        const { cluster, peers } = self.stored;
        if (self.id !== "n3" || !cluster || !peer.data) return meet(self, peer);
        const first = peers[peer.id] ?? peer.data;
        const incarnations = { ...cluster.incarnations, [peer.id]: first.directory };
        const stored = {
          cluster: { ...cluster, incarnations },
          peers: { ...peers, [peer.id]: first },
        };
        return meet({ ...self, stored }, peer);
      },
    ],
    [
      "a server believes whoever refuses it",
      majority,
      "a healthy member is never excluded",
      (self, peer) => {
        const expected = peer.identity?.cluster?.incarnations[self.id] ?? self.data.directory;
        return meet(expected === self.data.directory ? self : { ...self, excluded: "" }, peer);
      },
    ],
    [
      "backups are not compared",
      "servers are restored from two backups",
      "histories never mix",
      (self, peer) => {
        const backup = self.stored.backup as string;
        return meet(self, { ...peer, identity: { ...peer.identity, isMember: true, backup } });
      },
    ],
    [
      "a server joins under a name that is bound",
      majority,
      "a bootstrap member writes to a log with one directory only",
      (self, { identity, ...peer }) => {
        const { seen, cluster, ...rest } = identity as NonNullable<typeof identity>;
        const { [self.id]: own, ...incarnations } = cluster?.incarnations ?? {};
        const blind = { ...rest, ...(cluster && { cluster: { ...cluster, incarnations } }) };
        return meet(self, { ...peer, identity: self.blank ? blind : (identity as typeof blind) });
      },
    ],
    [
      "one peer's word excludes a server that has run on",
      behind,
      "a healthy member is never excluded",
      (self, peer) => meet({ ...self, stored: { ...self.stored, witnessed: 0 } }, peer),
    ],
    [
      "only a quorum keeps an old copy out",
      "a disk is rolled back, and the peer that knows crashes",
      "an old copy that has not run on stays out once it has met a peer that knows",
      (self, peer) => meet({ ...self, stored: { ...self.stored, witnessed: 3 } }, peer),
    ],
    [
      "an accuser that has forgotten its mark takes its word back",
      "a disk is rolled back, and the peer that knows crashes",
      "a directory with data that was excluded stays so",
      (self, peer) => {
        const accuser = self.accusers[peer.id];
        if (accuser === undefined) return meet(self, peer);
        const identity = { ...peer.identity!, disowns: accuser.run };
        return meet(self, { ...peer, identity, data: { ...peer.data!, earlier: [] } });
      },
    ],
    [
      "write counts are compared, and no lineages",
      "one of two servers has a stray copy",
      "histories never mix",
      (self, { id, data, identity }) => {
        const { earlier, ...counts } = data!;
        const { seen, ...rest } = identity!;
        return meet(self, { id, data: counts, identity: rest });
      },
    ],
    [
      "the marks of third servers are not compared",
      behind,
      "histories never mix",
      (self, peer) => meet(self, { ...peer, identity: { ...peer.identity!, marks: [] } }),
    ],
    [
      "a new directory takes part once one founder has bound it",
      "a bootstrap member changes disks during the bootstrap",
      "a bootstrap member writes to a log with one directory only",
      (self, peer) => {
        if (!self.blank || !peer.identity?.cluster) return meet(self, peer);
        const cluster = { ...peer.identity.cluster, replaced: {} };
        const isNamed = cluster.incarnations[self.id] === self.data.directory;
        return meet(self, isNamed ? { ...peer, identity: { ...peer.identity, cluster } } : peer);
      },
    ],
    [
      "no high-water mark is kept",
      "a disk is rolled back",
      "nobody hears an old copy of what it has heard",
      (self, peer) => meet({ ...self, stored: { ...self.stored, peers: {} } }, peer),
    ],
  ];

  it.each(bugs)("%s", async (_, scenario, property, planted) => {
    const code = { ...rightCode, meet: planted };
    const hidesTerms = property === "one bootstrap at most gets a majority";
    const [protocol, bounds] = checkOf({ ...SCENARIOS[scenario], hidesTerms }, code);
    const always = { [property]: protocol.always![property]! };
    const { violation } = await checkProtocol({ ...protocol, always }, bounds);
    expect(violation?.property).toBe(property);
  });
});
