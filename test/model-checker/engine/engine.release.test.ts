/**
 * The engine against its oracle. The engine interns, caches, sums and skips; the oracle keeps
 * every state as text in a Set. Both must find the same number of states, the same number of
 * transitions, and the same depth, on scopes that between them turn everything on.
 */
import { describe, expect, test, vi } from "vitest";
import { bugNamed } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { check, validateCheckOptions } from "../../../model-checker/raft/check/check.ts";
import { type Bounds, defaultBounds } from "../../../model-checker/raft/model/bounds.ts";
import { figures, LARGER, least, plain, testAgainstOracle } from "./against-oracle.ts";
import { verdictsOn } from "./verdicts.ts";

/** Small enough for the oracle, which does some thousand states a second. */
const scopes: Readonly<Record<string, Partial<Bounds>>> = {
  "PreVote and CheckQuorum": {},
  "PreVote alone": { checkQuorum: false },
  "CheckQuorum alone, with loss": { preVote: false, messages: 2, loss: true },
  "neither, with heartbeats": { ...plain, heartbeats: true },
  "two terms": { ...plain, terms: 2 },
  crashes: { ...plain, crashes: 1 },
  "a message delivered twice": { ...plain, duplications: 1 },
  "one proposal, batch 2": { ...plain, proposals: 1, log: 2 },
  "a batch of two commands": { ...plain, servers: 2, proposals: 1, commands: 2, log: 3 },
  "a lease, and a restart with other settings": {
    servers: 2,
    preVote: false,
    leaseReads: true,
    reads: 1,
    crashes: 1,
    messages: 2,
    settings: "mixed",
  },
  "asynchronous storage": { ...plain, messages: 2, storage: "asynchronous" },
  "asynchronous storage, crashes and duplicates": {
    ...plain,
    servers: 2,
    messages: 2,
    storage: "asynchronous",
    crashes: 1,
    duplications: 1,
  },
  "FIFO links": { network: "fifo" },
  "FIFO links with loss": { ...plain, messages: 2, network: "fifo", loss: true },
  "FIFO links, asynchronous storage, crashes": {
    ...plain,
    servers: 2,
    messages: 2,
    network: "fifo",
    storage: "asynchronous",
    crashes: 1,
    loss: true,
  },
  "two voters and a learner": { servers: 2, learners: 1, messages: 2, heartbeats: true },
  "one server": { servers: 1, terms: 3, log: 4, proposals: 2, crashes: 2, storage: "asynchronous" },
  "four servers": { ...plain, servers: 4 },
};

describe("the engine agrees with the oracle", () => {
  testAgainstOracle(scopes, [true]);
  // Without symmetry there are several times as many states.
  testAgainstOracle(scopes, [false]);
  testAgainstOracle(LARGER, [true]);
});

/** These are too large for the oracle, so exact identity is the reference. */
describe("fingerprints agree with exact identity", () => {
  const larger: Readonly<Record<string, Partial<Bounds>>> = {
    "everything on": { heartbeats: true, crashes: 1 },
    "asynchronous storage": { servers: 2, storage: "asynchronous", crashes: 1 },
    "FIFO links": { network: "fifo", messages: 4, crashes: 1 },
  };
  for (const [name, change] of Object.entries(larger)) {
    for (const symmetry of [false, true]) {
      test(`${name}, symmetry ${symmetry ? "on" : "off"}`, async () => {
        const options = { bounds: { ...least, ...change }, symmetry, maxStates: 60_000 };
        const summed = await check(options);
        const exact = await check({ ...options, exact: true });
        expect(figures(exact)).toEqual(figures(summed));
        expect(exact.properties).toEqual(summed.properties);
        expect(exact.expectedCollisions).toBe(0);
      });
    }
  }
});

/** The kernel is correct, so violations come from seeded bugs. */
describe("engine and oracle find equally short counterexamples", () => {
  const bugs: readonly (readonly [string, string, Partial<Bounds>])[] = [
    ["vote-twice", "a step", { ...plain, messages: 4 }],
    ["vote-twice", "a step, on FIFO links", { ...plain, messages: 4, network: "fifo" }],
    ["quorum-too-small", "the history", { ...plain, messages: 4, loss: true }],
    ["commit-before-durable", "the disks", { ...plain, messages: 2, storage: "asynchronous" }],
  ];
  test.each(bugs)("%s, seen in %s", async (name, _where, change) => {
    const kernel = await kernelWith(bugNamed(name));
    const verdicts = await verdictsOn(kernel, { ...least, ...change });
    expect(verdicts.length).toBe(10);
    for (const { route, property, length, isReplayed } of verdicts) {
      expect(property, route).not.toBeNull();
      // A step may violate several properties: which is named first is free, its length is not.
      expect(length, route).toBe(verdicts[0]?.length);
      expect(isReplayed, route).toBe(true);
    }
  });
});

test("symmetry divides the states by at most the number of permutations", async () => {
  const bounds = { ...least, heartbeats: true };
  const all = await check({ bounds, symmetry: false });
  const orbits = await check({ bounds, symmetry: true });
  expect(orbits.distinct).toBeLessThan(all.distinct);
  expect(orbits.distinct * 6).toBeGreaterThanOrEqual(all.distinct);
  expect(orbits.depth).toBe(all.depth);
});

describe("a check that does not finish says why", () => {
  test("at the limit of states", async () => {
    const result = await check({ bounds: defaultBounds, maxStates: 10_000 });
    expect(result.verdict).toBe("limit");
    expect(result.stoppedBy).toBe("states");
    expect(result.distinct).toBeGreaterThanOrEqual(10_000);
    expect(result.trace).toBeNull();
  });

  test("at the limit of seconds", async () => {
    const result = await check({ bounds: defaultBounds, maxSeconds: 0.2 });
    expect(result.verdict).toBe("limit");
    expect(result.stoppedBy).toBe("seconds");
    expect(result.seconds).toBeLessThan(5);
  });

  test("at the limit of memory", async () => {
    const result = await check({ bounds: defaultBounds, maxMemoryBytes: 1 });
    expect(result.stoppedBy).toBe("memory");
  });

  test("before the machine is out of memory", async () => {
    const memoryLeft = vi.spyOn(process, "availableMemory").mockReturnValue(2 ** 27);
    const result = await check({ bounds: defaultBounds }).finally(() => memoryLeft.mockRestore());
    expect(result.stoppedBy).toBe("memory");
  });

  test("when interrupted, and progress is reported until then", async () => {
    const controller = new AbortController();
    const told: number[] = [];
    const result = await check({
      bounds: defaultBounds,
      signal: controller.signal,
      onProgress: ({ distinct }) => {
        told.push(distinct);
        if (told.length === 2) controller.abort();
      },
    });
    expect(result.verdict).toBe("limit");
    expect(result.stoppedBy).toBe("interrupted");
    expect(told.length).toBeGreaterThanOrEqual(2);
    expect(told).toEqual([...told].sort((a, b) => a - b));
  });
});

describe("what is reported", () => {
  test("a `sometimes` property that the bounds hide is unreached", async () => {
    const result = await check({ bounds: { ...least, messages: 1 } });
    expect(result.verdict).toBe("exhausted");
    expect(result.unreached).toContain("leader elected");
  });

  test("what the bounds cannot allow is not required", async () => {
    const result = await check({ bounds: { ...least, ...plain, terms: 1 } });
    const names = result.properties.map(({ name }) => name);
    expect(names).toContain("leader elected");
    expect(names).not.toContain("pre-vote refused");
    expect(names).not.toContain("leader deposed");
  });

  test("bounds, identity and costs come with every result", async () => {
    const bounds = { ...least, ...plain };
    const result = await check({ bounds, symmetry: false });
    expect(result.bounds).toEqual(bounds);
    expect(result.symmetry).toBe(false);
    expect(result.exact).toBe(false);
    expect(result.stoppedBy).toBeNull();
    expect(result.kernelCalls).toBeGreaterThan(0);
    expect(result.kernelCalls).toBeLessThan(result.generated);
    expect(result.expectedCollisions).toBe(result.distinct ** 2 / 2 ** 65);
    expect(result.properties.filter(({ result: r }) => r === "violated")).toEqual([]);
  });
});

describe("bounds that cannot be exhausted are refused", () => {
  const refused: readonly (readonly [Partial<Bounds>, boolean, string])[] = [
    [{ terms: Number.POSITIVE_INFINITY }, true, "terms must be finite to be exhausted"],
    [{ servers: 0 }, true, "servers must be a whole number of at least 1, not 0"],
    [{ messages: 0 }, true, "messages must be a whole number of at least 1, not 0"],
    [{ crashes: -1 }, true, "crashes must be a whole number of at least 0, not -1"],
    [{ log: 1.5 }, true, "log must be a whole number of at least 1, not 1.5"],
    [{ servers: 8, learners: 2 }, false, "at most 9 servers, learners and joining together"],
    [{ changes: ["n1,n9"] }, false, 'changes: "n1,n9" names "n9", which is no server'],
    [{ changes: ["+n1"] }, false, 'changes: "+n1" there are no voters'],
    [{ servers: 6 }, true, "symmetry works for at most 120 permutations of servers: turn it off"],
  ];
  for (const [change, symmetry, fault] of refused) {
    test(fault, async () => {
      const options = { bounds: { ...least, ...change }, symmetry };
      expect(validateCheckOptions(options)).toBe(fault);
      await expect(check(options)).rejects.toThrow(new RangeError(fault));
    });
  }

  test("sound bounds are not", () => {
    expect(validateCheckOptions({ bounds: least })).toBeNull();
    expect(validateCheckOptions({ bounds: { ...least, servers: 7 }, symmetry: false })).toBeNull();
  });
});
