import { describe, expect, it } from "vitest";
import type { AdapterBounds } from "../../../../model-checker/raft/adapter/bounds.ts";
import { DEFAULT_RUNS } from "../../../../model-checker/raft/adapter/check-randomly.ts";
import { COMMITS_OLD_TERM } from "../../../../model-checker/raft/adapter/situations.ts";
import {
  type Adapter,
  AdapterEnded,
  AdapterError,
} from "../../../../model-checker/raft/adapter/wire.ts";
import { adapterWithBug, changed, errorOf, exhaust, kernelAdapter, sample } from "./in-process.ts";

type Given = Partial<AdapterBounds>;
const ELECTION: Given = { terms: 1, proposals: 0 };
const CHANGE: Given = { joining: 2, changes: ["n1,n4,n5"] };

describe("the exhaustive check through an adapter", () => {
  it("finds the kernel safe, and the same situations with and without symmetry", async () => {
    const bounds = { ...ELECTION, crashes: 1, messages: 3 };
    const reduced = await exhaust(kernelAdapter(), bounds);
    const full = await exhaust(kernelAdapter(), bounds, { symmetry: false });
    const clean = { verdict: "exhausted", warnings: [], unreached: [], gaps: [] };
    expect(reduced).toMatchObject({ ...clean, figures: { validationWalks: 1000, symmetry: true } });
    expect(full).toMatchObject({ ...clean, reached: reduced.reached });
    const [few = 0, all = 0] = [reduced, full].map(({ figures }) =>
      "states" in figures ? figures.states : 0,
    );
    expect(all).toBeGreaterThan(5 * few);
    expect(all).toBeLessThanOrEqual(6 * few);
  });

  it.each<[string, string, Given]>([
    ["vote-twice", "Election Safety", {}],
    ["vote-for-outdated-log", "Leader Completeness", {}],
    ["missing-entry-matches", "Durability", {}],
    ["vote-before-durable", "Election Safety", { crashes: 1 }],
  ])("finds %s, which violates %s", async (bug, property, given) => {
    const { counterexample } = await exhaust(await adapterWithBug(bug), given);
    expect(counterexample?.violation?.property).toBe(property);
  });

  it("drops messages on FIFO links that break", async () => {
    const given = { ...ELECTION, servers: 2, network: "fifo", disconnections: 1 } as const;
    const { verdict, reached } = await exhaust(kernelAdapter(), given);
    expect([verdict, ...reached]).toEqual(
      expect.arrayContaining(["exhausted", "a broken link drops a message"]),
    );
  });

  it("names what the bounds keep from happening", async () => {
    const result = await exhaust(kernelAdapter(), { ...ELECTION, messages: 1 });
    expect(result.unreached).toEqual(["a leader is elected"]);
    expect(result.gaps).toEqual(["a step that sends 2 messages cannot happen (--messages)"]);
  });
});

describe("random schedules through an adapter", () => {
  it.each<[string, Given]>([
    ["an unordered network", { duplications: 3 }],
    ["FIFO links, with PreVote", { network: "fifo", preVote: true }],
    ["a change of members", CHANGE],
  ])("find the kernel safe on %s, and reach every witness", async (_, given) => {
    const result = await sample(kernelAdapter(), given, { runs: 20 });
    expect(result).toMatchObject({ verdict: "sampled", warnings: [], unreached: [] });
  });

  it.each<[string, string, Given]>([
    ["figure-8", "Leader Completeness", {}],
    ["apply-skips-an-entry", "State Machine Safety", {}],
    ["restart-loads-no-snapshot", "State Machine Safety", {}],
    ["follower-reads-alone", "Reads Are Linearizable", {}],
    ["pre-vote-counts-as-vote", "Election Safety", { preVote: true }],
    ["no-joint-consensus", "Leader Completeness", CHANGE],
  ])("find %s, which violates %s, and shrink the run", async (bug, property, given) => {
    const { counterexample } = await sample(await adapterWithBug(bug), given, { hasEnding: false });
    expect(counterexample?.violation?.property).toBe(property);
    expect(counterexample?.steps.length).toBeLessThan(30);
  });

  it.each<[string, string]>([
    ["candidate-keeps-votes", "needs five servers"],
    ["count-votes-twice", "needs a duplicate"],
    ["count-old-acknowledgements", "needs an answer that waits through two elections"],
    ["vote-before-durable", "needs a crash and a rival in one term"],
    ["earlier-heartbeat-confirms-reads", "needs a late answer to a deposed leader"],
    ["commit-by-new-voters", "needs a change of members"],
  ])("find %s without flags, which %s", async (bug) => {
    const options = { runs: DEFAULT_RUNS, hasEnding: false, shrinks: false };
    expect((await sample(await adapterWithBug(bug), {}, options)).verdict).toBe("violated");
  });

  it("find a late answer on FIFO links", async () => {
    const adapter = await adapterWithBug("count-old-acknowledgements");
    const given = { network: "fifo", servers: 5, changes: [], crashes: 0, snapshots: 0 } as const;
    const options = { runs: 500, hasEnding: false, shrinks: false };
    expect((await sample(adapter, given, options)).verdict).toBe("violated");
  });

  it("keep a violation if the adapter ends during shrinking, and only then", async () => {
    const { greeting, ask } = await adapterWithBug("vote-twice");
    let [requests, last, error] = [0, Number.POSITIVE_INFINITY, new AdapterEnded("it exited")];
    const adapter: Adapter = {
      greeting,
      ask(request) {
        if (++requests > last) throw error;
        return ask(request);
      },
    };
    const { counterexample } = await sample(adapter, {}, { shrinks: false });
    [requests, last] = [0, requests];
    const gaps = [expect.stringContaining("not shrunk")];
    expect(await sample(adapter)).toMatchObject({ verdict: "violated", counterexample, gaps });
    [requests, error] = [0, new AdapterError("it is not deterministic")];
    expect(await errorOf(sample(adapter))).toBe("it is not deterministic");
  });

  it("show the run of a warning if warnings count as violations", async () => {
    const result = await sample(await adapterWithBug("figure-8"), {}, { isStrict: true });
    expect(result.counterexample?.violation?.property).toBe(COMMITS_OLD_TERM);
  });
});

describe("a faulty adapter gets an error and no verdict", () => {
  it.each([true, false])("if its digest omits state (symmetry: %s)", async (symmetry) => {
    const adapter = changed((outcome) => ({ ...outcome, digest: "the view is all" }));
    expect(await errorOf(exhaust(adapter, { terms: 1 }, { symmetry }))).toContain("omits state");
  });

  it("if the omitted state shows only after several steps", async () => {
    const beats = new Map<string, number>();
    const adapter = changed((outcome, { server, start, events }) => {
      const before = start === undefined ? (beats.get(server) ?? 0) : 0;
      beats.set(server, before + events.filter(({ kind }) => kind === "heartbeat").length);
      const isSilent = events.at(-1)?.kind === "heartbeat" && (beats.get(server) ?? 0) > 3;
      return isSilent ? { ...outcome, sent: [] } : outcome;
    });
    const given = { ...ELECTION, servers: 2, heartbeats: true };
    expect(await errorOf(exhaust(adapter, given, { symmetry: false }))).toContain("omits state");
  });

  it.each([
    ["exhaustive", exhaust],
    ["random", sample],
  ])("if it is not deterministic (%s)", async (_, check) => {
    let clock = 0;
    const adapter = changed((outcome) => {
      const sent = outcome.sent.map((it) => ({ ...it, message: { ...it.message, at: clock++ } }));
      return { ...outcome, sent };
    });
    const supports = ["digest" as const];
    const plain = { ...adapter, greeting: { ...adapter.greeting, supports } };
    expect(await errorOf(check(plain, { proposals: 0 }))).toContain("not deterministic");
  });

  it("if it claims a symmetry that it lacks", async () => {
    const adapter = changed((outcome, { server }) =>
      server === "n3" && outcome.view.role === "leader" ? { ...outcome, sent: [] } : outcome,
    );
    expect(await errorOf(exhaust(adapter, ELECTION))).toContain("Try --no-symmetry");
    expect((await exhaust(adapter, ELECTION, { symmetry: false })).verdict).toBe("exhausted");
  });

  it.each(["n1", "n2", "n3"])("if only %s has a bug, in a single step", async (name) => {
    const other = name === "n1" ? "n2" : "n1";
    const adapter = changed((outcome, { server, events }) => {
      const { vote, log } = outcome.view;
      const last = events.at(-1);
      const isRival = last?.kind === "message" && last.from !== other;
      const isHit = server === name && vote === other && log.length === 0 && isRival;
      return isHit ? { ...outcome, sent: [] } : outcome;
    });
    expect(await errorOf(exhaust(adapter, ELECTION))).toContain("Try --no-symmetry");
  });

  it.each([10, 11, 100, 101, 500])("if it fails at request %i of a search", async (last) => {
    const { greeting, ask } = kernelAdapter();
    let requests = 0;
    const adapter: Adapter = {
      greeting,
      ask(request) {
        if (++requests >= last) throw new AdapterError("it is gone");
        return ask(request);
      },
    };
    expect(await errorOf(exhaust(adapter, ELECTION))).toBe("it is gone");
  });

  it("if it answers a read that nobody asked", async () => {
    const adapter = changed((outcome) => ({ ...outcome, reads: ["r0"] }));
    expect(await errorOf(exhaust(adapter, { reads: 1 }))).toContain("r0, which nobody asked");
  });

  it("if it sends to a stranger", async () => {
    const adapter = changed((outcome) => {
      return { ...outcome, sent: outcome.sent.map((it) => ({ ...it, to: "2" })) };
    });
    expect(await errorOf(exhaust(adapter, ELECTION))).toContain("sends to 2, which is no server");
  });
});
