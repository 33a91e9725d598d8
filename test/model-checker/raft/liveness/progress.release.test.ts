/**
 * Progress: the engine, which decides each state when it meets it, against an oracle that builds
 * the whole graph and works backward; then kernels that get stuck, which both must find.
 */
import { describe, expect, test } from "vitest";
import type { Patch } from "../../../../model-checker/raft/catalog/bugs/bug.ts";
import { bugNamed } from "../../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../../model-checker/raft/catalog/bugs/load.ts";
import { scopeNamed } from "../../../../model-checker/raft/catalog/scopes.ts";
import { check, validateCheckOptions } from "../../../../model-checker/raft/check/check.ts";
import { missingGoals, missingLines } from "../../../../model-checker/raft/liveness/progress.ts";
import { type Bounds, defaultBounds } from "../../../../model-checker/raft/model/bounds.ts";
import { initialWorld, perform, type World } from "../../../../model-checker/raft/model/world.ts";
import { replay } from "../../../../model-checker/raft/trace/replay.ts";
import { parseAction } from "../../../../model-checker/raft/trace/schedule.ts";
import { goals, PROGRESS } from "../../../../spec/index.ts";
import { progressVerdictsOn } from "../../engine/verdicts.ts";
import { decideByReference } from "./progress-oracle.ts";

const least: Bounds = {
  ...defaultBounds,
  servers: 2,
  terms: 1,
  log: 1,
  proposals: 0,
  messages: 2,
  crashes: 0,
  heartbeats: false,
};
const plain = { preVote: false, checkQuorum: false } as const;

/** Small enough for the oracle, which keeps every world of every recovery. */
const scopes: Readonly<Record<string, Partial<Bounds>>> = {
  "everything on": { heartbeats: true },
  "two terms and a crash": { ...plain, terms: 2, crashes: 1 },
  "loss and duplicates": { ...plain, loss: true, duplications: 1 },
  "a client's command": { ...plain, proposals: 1, log: 2, heartbeats: true },
  "asynchronous storage, a crash": { ...plain, storage: "asynchronous", crashes: 1 },
  "one server": { servers: 1, proposals: 1, log: 2, crashes: 1 },
  "a voter and a learner": { servers: 1, learners: 1, heartbeats: true },
  "a read": { ...plain, reads: 1, heartbeats: true, messages: 3 },
  "a read under a lease": { checkQuorum: true, preVote: false, reads: 1, leaseReads: true },
  "a read of a learner": { ...plain, servers: 1, learners: 1, reads: 1, heartbeats: true },
  "a transfer": { ...plain, terms: 2, transfers: 1 },
  "a snapshot": { ...plain, snapshots: 1, loss: true },
  "a server that joins": { ...plain, servers: 1, joining: 1, log: 3, changes: ["n1,n2!"] },
  "a leader that leaves": { ...plain, servers: 1, joining: 1, log: 4, changes: ["n2!"] },
  "three servers": { ...plain, servers: 3, messages: 2 },
};

describe("the engine agrees with the oracle", () => {
  for (const [name, change] of Object.entries(scopes)) {
    test(name, async () => {
      const bounds = { ...least, ...change };
      const { demanded, atRest, length } = decideByReference(bounds);
      expect(length).toBeNull();
      for (const exact of [false, true]) {
        const all = await check({ bounds, symmetry: false, exact, progress: true });
        expect(all.verdict).toBe("exhausted");
        expect(all.progress).toMatchObject({ demanded, atRest });
        const orbits = await check({ bounds, exact, progress: true });
        expect(orbits.verdict).toBe("exhausted");
        expect(orbits.progress?.demanded).toBeLessThanOrEqual(demanded);
        expect((orbits.progress?.demanded ?? 0) * 6).toBeGreaterThanOrEqual(demanded);
      }
    });
  }
});

describe("the kernel makes progress in every fair run", () => {
  const larger: Readonly<Record<string, Partial<Bounds>>> = {
    "three servers, two terms": { ...plain, servers: 3, terms: 2, messages: 3 },
    "three servers and pre-votes": { servers: 3, messages: 4 },
  };
  test.each(Object.entries({ ...scopes, ...larger }))("%s", async (_, change) => {
    const { verdict, stoppedBy } = await check({ bounds: { ...least, ...change }, fair: true });
    expect({ verdict, stoppedBy }).toEqual({ verdict: "exhausted", stoppedBy: null });
  });
});

/** Progress of a state without its messages implies progress with them. */
describe("where what is in flight arrives, instead of being lost", () => {
  const names = ["everything on", "loss and duplicates", "asynchronous storage, a crash"];
  for (const name of names) {
    test(name, () => {
      const bounds = { ...least, ...scopes[name] };
      const { demanded, length } = decideByReference(bounds, "arrives");
      expect(demanded).toBeGreaterThan(decideByReference(bounds).demanded);
      expect(length).toBeNull();
    });
  }
});

describe("a kernel that gets stuck has a shortest counterexample", () => {
  const bugs: readonly (readonly [string, string, Partial<Bounds>, number])[] = [
    ["pre-vote-granted-in-old-term", "from the start", { checkQuorum: false }, 0],
    ["lost-entries-not-resent", "after one loss", plain, 3],
    ["assume-peers-up-to-date", "in term 2", { ...plain, terms: 2, log: 2, loss: true }, 4],
  ];
  test.each(bugs)("%s, %s: engine and oracle agree", async (name, _when, change, steps) => {
    const kernel = await kernelWith(bugNamed(name));
    const verdicts = await progressVerdictsOn(kernel, { ...least, ...change });
    expect(verdicts.length).toBe(5);
    for (const { route, property, length, isReplayed } of verdicts) {
      expect({ property, length, isReplayed }, route).toEqual({
        property: PROGRESS,
        length: steps,
        isReplayed: true,
      });
    }
  });

  const beyond: readonly (readonly [string, string, Partial<Bounds>])[] = [
    [
      "ignore-term-of-refused-pre-vote",
      "two servers, neither of which may lead",
      { terms: 2, messages: 3, heartbeats: true },
    ],
    [
      "candidate-ignores-leader",
      "three servers",
      { ...plain, servers: 3, terms: 2, log: 3, messages: 3, proposals: 1 },
    ],
  ];
  test("no timer does the work of the answer to a stale leader", async () => {
    const kernel = await kernelWith(bugNamed("stale-leader-not-told"));
    const bounds = { ...least, servers: 3, terms: 2, preVote: false, checkQuorum: true };
    const actions = [
      "timeout n1",
      "deliver n1 n2 request-vote",
      "deliver n2 n1 request-vote-response",
      "deliver n1 n2 append-entries",
      "deliver n1 n3 request-vote",
      "timeout n3",
    ];
    const world = worldAfter({ ...bounds, messages: 9 }, actions);
    expect(missingGoals(world)).toBeNull();
    expect(missingGoals({ ...world, kernel })).toContain("Leader Followed");
  });

  test.each(beyond)("%s, with %s: all modes of the engine agree", async (name, _, change) => {
    const kernel = await kernelWith(bugNamed(name));
    const verdicts = await progressVerdictsOn(kernel, { ...least, ...change }, false);
    expect(verdicts.map(({ property }) => property)).toEqual(Array(4).fill(PROGRESS));
    expect(new Set(verdicts.map(({ length }) => length)).size).toBe(1);
  });
});

describe("a bug that stops one thing for ever is found", () => {
  const bugs: readonly (Patch & { readonly within: Partial<Bounds> })[] = [
    {
      name: "a forwarded read that was lost is not asked again",
      find: "  for (const read of reads) forward(t, leaderId, read);",
      replace: "",
      within: { ...plain, servers: 1, learners: 1, reads: 1, heartbeats: true },
    },
    {
      name: "nobody leaves a joint configuration",
      find: "  if (isJoint(configuration)) {",
      replace: "  if (isJoint(configuration)) return;\n  if (isJoint(configuration)) {",
      within: { ...plain, servers: 1, joining: 1, log: 3, changes: ["n1,n2!"] },
    },
    {
      name: "a peer that lacks what was compacted gets no snapshot",
      find: '  t.effects.push({ kind: "send-snapshot", message });',
      replace: "",
      within: { ...plain, servers: 3, snapshots: 1, messages: 4 },
    },
  ];
  test.each(bugs)("$name", async (bug) => {
    const kernel = await kernelWith(bug);
    const verdicts = await progressVerdictsOn(kernel, { ...least, ...bug.within }, false);
    expect(verdicts.map(({ property }) => property)).toEqual(Array(4).fill(PROGRESS));
  });
});

/** The world after these actions. */
function worldAfter(bounds: Bounds, lines: readonly string[]): World {
  return lines.reduce((world, line) => {
    const action = parseAction(world, line);
    if ("fault" in action) throw new Error(action.fault);
    const outcome = perform(world, action);
    if ("refused" in outcome) throw new Error(outcome.refused);
    return outcome.world;
  }, initialWorld(bounds));
}

describe("of one world", () => {
  const bounds = { ...least, ...plain, terms: 2, crashes: 2, log: 2 };
  const election = ["timeout n1", "deliver n1 n2 request-vote"];

  test.each([
    ["before anything happened", []],
    ["with a candidate", ["timeout n1"]],
    ["with everybody down", [...election, "crash n1", "crash n2"]],
    ["with a leader whose entry is lost", [...election, "deliver n2 n1 request-vote-response"]],
  ])("nothing is missing %s", (_, lines) => {
    expect(missingGoals(worldAfter(bounds, lines))).toBeNull();
  });

  test("what is out of reach is named, with its rule", () => {
    for (const { name, rule } of goals) {
      expect(missingLines([name]).join("\n")).toContain(`"${name}": ${rule}`);
    }
    expect(missingLines([]).join("\n")).toContain("never all at once");
  });

  test("a trace that says so replays only where it is so", () => {
    const actions = [{ line: 4, text: "timeout n1", digest: null }];
    expect(replay({ property: PROGRESS, bounds, actions })).toMatchObject({
      ok: false,
      line: 4,
      why: "the trace says that its end violates Progress, but nothing is violated",
    });
  });
});

describe("what is reported", () => {
  test("the number of checked states, and of the quiescent ones among them", async () => {
    const bounds = { ...least, ...plain, servers: 3, messages: 4, heartbeats: true };
    const { progress, properties } = await check({ bounds, progress: true });
    expect(progress?.atRest).toBeGreaterThan(0);
    expect(progress?.atRest).toBeLessThan((progress?.demanded ?? 0) / 2);
    expect(properties).toContainEqual({ name: PROGRESS, kind: "always", result: "holds" });
  });

  test("nothing where it was not asked for; nothing else where it alone was", async () => {
    const unasked = await check({ bounds: least });
    expect(unasked.progress).toBeNull();
    expect(unasked.properties.map(({ name }) => name)).not.toContain(PROGRESS);
    const { properties } = await check({ bounds: least, progress: "only" });
    const always = properties.filter(({ kind }) => kind === "always");
    expect(always).toEqual([{ name: PROGRESS, kind: "always", result: "holds" }]);
  });

  test("the state limit applies to the progress check too", async () => {
    const bounds = { ...least, ...plain };
    const all = await check({ bounds, progress: true });
    const { distinct, progress } = all;
    expect(progress?.visited).toBeGreaterThan(distinct + 1);
    const stopped = await check({ bounds, progress: true, maxStates: distinct + 1 });
    expect(stopped).toMatchObject({ verdict: "limit", stoppedBy: "recovery" });
    expect(stopped.progress?.visited).toBeLessThanOrEqual(distinct + 2);
  });

  test("on FIFO links it is refused", () => {
    const options = { bounds: { ...least, network: "fifo" }, progress: true } as const;
    expect(validateCheckOptions(options)).toMatch(
      /^progress is demanded on an unordered network only/,
    );
  });

  test("a scope is meant for it", () => {
    expect(scopeNamed("progress")).toMatchObject({ progress: true });
  });
});
