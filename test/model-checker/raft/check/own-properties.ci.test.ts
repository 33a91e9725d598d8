/** A user's invariants and goals, in the library. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { lastIndex, type State } from "../../../../kernel/index.ts";
import {
  type Bounds,
  check,
  checkUnbounded,
  defaultBounds,
  formatTrace,
  parsePrefix,
  parseTrace,
  realKernel,
  replay,
  type Trace,
  withProperties,
} from "../../../../model-checker/index.ts";
import {
  bugNamed,
  fuzzKernel,
  kernelProperty,
  kernelWith,
  sessionProperty,
  stepProperty,
} from "../../../../model-checker/raft/random/testing/index.ts";
import {
  electionSafety,
  type Fail,
  type Invariant,
  invariant,
  type Reachable,
  reachable,
  SERVER,
  type ServerView,
} from "../../../../spec/index.ts";
import { SEED } from "../../../tools/seed.ts";
import { shortestRun } from "./plain-search.ts";

const small: Bounds = {
  ...defaultBounds,
  ...{ terms: 1, log: 1, proposals: 0, crashes: 0, messages: 2, loss: true },
  ...{ preVote: false, checkQuorum: false, heartbeats: false },
};
const two: Bounds = { ...small, servers: 2 };

const leads = ({ state }: ServerView) => state?.role.kind === "leader";
const peersOf = (state: State | null) => (state?.role.kind === "leader" ? state.role.peers : []);
const kernelOf = (...properties: (Invariant | Reachable)[]) =>
  withProperties(realKernel, properties);
const never = (name: string, isBad: (server: ServerView) => unknown) =>
  invariant("server", name, `${name}.`, (_, server) => !isBad(server));
const aLeader = reachable("server", "A Leader", "Some server leads.", leads);
const noLeader = invariant("server", "No Leader", "No server leads.", (fail, server) => {
  return !leads(server) || fail`${SERVER} leads`;
});

describe("no reduction hides a violation", () => {
  it.for<[Invariant, number | null, Partial<Bounds>?]>([
    [never("n3 leads", (it) => it.id === "n3" && leads(it)), 4],
    [
      never("a peer missed one timeout", (it) => peersOf(it.state).some((p) => p.silentFor === 1)),
      7,
    ],
    [never("n3 reaches term 2", (it) => it.id === "n3" && it.durable.currentTerm > 1), null, two],
    [
      invariant("step", "a follower of a leader gets a proposal", "", (_, { event, after }) => {
        return (
          event.kind !== "propose" || after.role.kind !== "follower" || after.leaderId === null
        );
      }),
      6,
      { log: 2, proposals: 1 },
    ],
    [
      never("the second command is stored without the first", ({ durable }) =>
        JSON.stringify(durable.entries[1]?.payload ?? "").includes('"b"'),
      ),
      5,
      { servers: 2, log: 2, proposals: 2 },
    ],
    [
      invariant("history", "a read is refused", "", (_, { reads }) => {
        return reads.every(({ outcome }) => outcome !== "rejected");
      }),
      1,
      { reads: 1 },
    ],
    [
      invariant("history", "n2 is elected", "", (_, { leaders }) => !leaders.flat().includes("n2")),
      4,
    ],
    [
      invariant("cluster", "n3 leads while n1 is in no term", "", (_, [n1, , n3]) => {
        return !leads(n3!) || n1!.durable.currentTerm > 0;
      }),
      4,
    ],
  ])("%#", async ([property, length, more]) => {
    const bounds = { ...small, ...more };
    expect(shortestRun(bounds, property)).toBe(length);
    for (const reduce of [false, "at once"] as const) {
      const { verdict, trace } = await check({ bounds, reduce, kernel: kernelOf(property) });
      expect([verdict, trace?.schedule.length ?? null]).toEqual([
        length === null ? "exhausted" : "violated",
        length,
      ]);
    }
  });

  it("a campaign is refused in the last term too", async () => {
    const refused = reachable("step", "Refused", "", ({ before, event, effects }) => {
      const isRefusal = effects.some(
        (it) => it.kind === "reject" && it.reason === "leader-contact",
      );
      return event.kind === "campaign" && before.leaderId !== null && isRefusal;
    });
    const bounds = { ...two, campaigns: 1, checkQuorum: true, leaseReads: true };
    const { runs, verdict } = await check({ bounds, conform: true, kernel: kernelOf(refused) });
    expect([verdict, runs?.[0]?.schedule.at(-1)]).toEqual(["exhausted", "campaign n2"]);
  });

  it("a report on a snapshot may come late, but only if that snapshot was sent", async () => {
    const late = reachable("step", "Late", "", ({ event, before }) => {
      return event.kind === "snapshot-sent" && peersOf(before)[0]?.mode === "replicate";
    });
    const unsent = reachable("step", "Unsent", "", ({ config, event }) => {
      return event.kind === "snapshot-sent" && config.id === "n2";
    });
    const bounds = { ...two, servers: 1, learners: 1, heartbeats: true, snapshots: 1 };
    const kernel = kernelOf(late, unsent);
    const { runs = [], unreached } = await check({ bounds, kernel });
    const sent = replay(runs[0]!, kernel).steps.flatMap(({ outcome }) => outcome.sent);
    expect(sent.map(({ kind }) => kind)).toContain("install-snapshot-request");
    expect(unreached).toContain("Unsent");
  });

  it("a restart is seen under every name", async () => {
    const forgets = invariant("restart", "n2 forgets its leader", "", (_, { config, before }) => {
      return config.id !== "n2" || before.leaderId !== "n1";
    });
    const bounds = { ...two, crashes: 1 };
    const { trace } = await check({ bounds, kernel: kernelOf(forgets) });
    expect(trace?.schedule.slice(-2)).toEqual(["crash n2", "restart n2"]);
    expect(trace?.schedule.length).toBe(6);
  });

  it("and the result says which reduction a property has turned off", async () => {
    const byName = never("n3 leads", (it) => it.id === "n3" && leads(it));
    const byCount = never("silence", (it) => peersOf(it.state).some((p) => p.silentFor === 1));
    expect(await check({ bounds: small, kernel: kernelOf(byName) })).toMatchObject({
      symmetry: false,
      asymmetry: 'the property "n3 leads" tells servers apart',
    });
    expect(await check({ bounds: small, kernel: kernelOf(byCount) })).toMatchObject({
      symmetry: true,
      unpruned: 'the property "silence" reads how long a peer was silent',
    });
  });

  it("a true invariant keeps the reductions, and the states", async () => {
    const short = never("a long log", ({ state }) => state && lastIndex(state.log) > 1);
    const { distinct } = await check({ bounds: small });
    const result = await check({ bounds: small, kernel: kernelOf(short) });
    expect(result).toMatchObject({ verdict: "exhausted", distinct, symmetry: true });
    expect(result.properties).toContainEqual({
      name: "a long log",
      kind: "always",
      result: "holds",
    });
  });
});

describe("goals", () => {
  const twoTerms = reachable("server", "Term 2", "", (it) => it.durable.currentTerm === 2);
  const atFirst = reachable("cluster", "Calm", "", (all) =>
    all.every((it) => !it.durable.votedFor),
  );

  it("each get a shortest run, or are unreached", async () => {
    const kernel = kernelOf(aLeader, twoTerms, atFirst);
    const { verdict, runs = [], unreached, trace } = await check({ bounds: two, kernel });
    expect([verdict, trace, unreached]).toEqual(["exhausted", null, ["Term 2"]]);
    expect(runs.map((it) => [it.property, it.schedule.length])).toEqual([
      ["Calm", 0],
      ["A Leader", 3],
    ]);
    const saved = formatTrace(runs[1]!);
    expect(saved).toMatch(/^quorate trace 3\ngoal A Leader\n/);
    expect(replay(parseTrace(saved) as Trace, kernel)).toMatchObject({
      violation: "A Leader",
      goals: [{ reachedAfter: 3 }, { reachedAfter: null }, { reachedAfter: 0 }],
    });
    expect(replay(runs[1]!)).toMatchObject({ ok: false, why: /"A Leader", which is not given/ });
  });

  it("are sought from the last state of a schedule on", async () => {
    const from = parsePrefix("timeout n1\ndeliver n1 n2 request-vote#1");
    const request = { bounds: two, kernel: kernelOf(atFirst, aLeader), from: from as Trace };
    const { runs = [], verdict } = await check(request);
    expect([verdict, ...runs.map((it) => it.schedule.length)]).toEqual(["exhausted", 3]);
  });

  it("do not hide a seeded bug, also with the end-to-end properties", async () => {
    const kernel = withProperties(await kernelWith(bugNamed("vote-twice")), [aLeader]);
    const bounds = { ...small, messages: 3 };
    const { trace, runs } = await check({ bounds, kernel, properties: "end-to-end" });
    expect([trace?.property, runs?.length]).toEqual(["Election Safety", 1]);
  });
});

describe("a faulty property gets an error that names it", () => {
  let calls = 0;
  let highest = 0;
  const sloppy = new Function("server", "server.durable.currentTerm = 7; return true");

  it.for<[string, (server: ServerView) => unknown, RegExp]>([
    [
      "throws",
      (it) => it.state!.role.kind !== "leader" || JSON.parse("{"),
      /throws.*\n.*\n.*timeout/,
    ],
    ["returns a number", (it) => it.durable.entries.length, /it returns 0\n.*initial state/],
    ["is async", async () => true, /a promise|work for later/],
    ["sorts in place", (it) => (it.host.timers as string[]).push("x") > 0, /changes its arguments/],
    ["writes in sloppy mode", sloppy as () => boolean, /changes its arguments/],
    ["counts its calls", () => ++calls < 12, /not deterministic/],
    [
      "remembers a term",
      ({ durable }) => {
        highest = Math.max(highest, durable.currentTerm);
        return durable.currentTerm === highest;
      },
      /not deterministic/,
    ],
    ["draws a number", () => Math.random() < 0.999_999, /depends on Math.random/],
    ["reads the clock", () => Date.now() < 4e12, /depends on Date.now/],
  ])("one that %s", async ([, predicate, message]) => {
    const mine = invariant("server", "Mine", "", (_, server) => predicate(server) as boolean);
    const error = await check({ bounds: two, kernel: kernelOf(mine) }).catch((it) => it);
    expect(error.message).toMatch(/^the property "Mine": /);
    expect(error.message).toMatch(message);
  });

  it.for<[(fail: Fail, server: ServerView) => boolean, string]>([
    [(server) => !Object(server).state, "its first parameter is `fail`"],
    [(fail, server) => (leads(server) && fail`it leads`) || true, "and then returns true"],
  ])("one that misuses `fail`: %s", async ([predicate, message]) => {
    const kernel = kernelOf(invariant("server", "Mine", "", predicate));
    await expect(check({ bounds: two, kernel })).rejects.toThrow(message);
  });

  it("but not one that logs the time", async () => {
    const lines: string[] = [];
    const mine = invariant("server", "Mine", "", () => lines.push(new Date().toISOString()) > 0);
    expect((await check({ bounds: two, kernel: kernelOf(mine) })).verdict).toBe("exhausted");
    expect(lines).not.toEqual([]);
  });

  it.for<[unknown, string]>([
    [leads, "is no property"],
    [electionSafety, 'another property has the name "Election Safety"'],
    [{ ...aLeader, name: "a # b" }, "must be words on a line"],
    [{ ...aLeader, over: "network" }, 'has the view "network"'],
  ])("withProperties refuses %o", ([property, message]) => {
    expect(() => kernelOf(property as Invariant)).toThrow(message);
  });
});

describe("no mode drops a property in silence", () => {
  const kernel = kernelOf(noLeader);

  it("those that cannot evaluate it refuse it", async () => {
    const checkpoint = { load: () => null, save() {} } as never;
    await expect(checkUnbounded({ bounds: two, kernel })).rejects.toThrow("bounded search");
    await expect(check({ bounds: two, kernel, checkpoint })).rejects.toThrow("no checkpoint");
    await expect(check({ bounds: two, kernel, progress: "only" })).rejects.toThrow("would skip");
    await expect(stepProperty(kernel)).rejects.toThrow("use kernelProperty");
    expect(() => sessionProperty(kernel)).toThrow("use kernelProperty");
  });

  it("a changed step keeps the properties of its kernel", async () => {
    const step: typeof kernel.step = (...given) => realKernel.step(...given);
    const { trace } = await check({ bounds: two, kernel: { ...kernel, step } });
    expect(trace).toMatchObject({ property: "No Leader", own: "invariant" });
  });

  it("random schedules check an invariant, and count the goals that they reach", async () => {
    const { violation } = fuzzKernel(kernel, { runs: 5, seed: SEED });
    expect(violation?.message).toMatch(/^No Leader is violated.*\n\n {2}n\d leads\./);
    expect(replay(violation!.trace, kernel).ok).toBe(true);

    const nowhere = reachable("cluster", "Nobody", "", (all) => all.length === 0);
    const property = kernelProperty(kernelOf(aLeader, nowhere));
    await fc.assert(property, { numRuns: 2 });
    expect(property.coverage().reached).toContain("A Leader");
    expect(property.coverage().unreached).toContain("Nobody");
  });

  it("random schedules of only the user's properties save a throw of the kernel", () => {
    const step = (): never => {
      throw new Error("broken");
    };
    const kernel = withProperties({ ...realKernel, step }, [never("No Leader", leads)]);
    const { violation } = fuzzKernel(kernel, { runs: 5, seed: SEED, properties: "own" });
    const trace = parseTrace(violation!.traceText());
    expect(trace).toMatchObject({ property: violation!.property, properties: "own" });
    expect(replay(trace as Trace, kernel).ok).toBe(true);
  });

  it("random schedules name a property that throws", () => {
    const faulty = never("Mine", (it) => leads(it) && JSON.parse("{"));
    expect(() => fuzzKernel(kernelOf(faulty), { runs: 5, seed: SEED })).toThrow(
      /"Mine": it throws/,
    );
  });
});
