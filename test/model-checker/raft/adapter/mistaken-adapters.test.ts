import { describe, expect, it } from "vitest";
import { VOTES_FOR_SUCCESSOR } from "../../../../model-checker/raft/adapter/situations.ts";
import { entryAt } from "../../../../model-checker/raft/adapter/views.ts";
import type { Adapter, Outcome, View } from "../../../../model-checker/raft/adapter/wire.ts";
import { changed, errorOf, exhaust, kernelAdapter, sample, sticky } from "./in-process.ts";

const showing = (change: (view: View) => Partial<View>): Adapter =>
  changed((outcome) => ({ ...outcome, view: { ...outcome.view, ...change(outcome.view) } }));

const PLACEHOLDER = { term: 0, command: null };
const SMALL = { servers: 2, terms: 1 };

describe("a view that no Raft shows is an adapter error", () => {
  it.each<[string, (view: View) => Partial<View>]>([
    ["commit index beyond its log when it starts", ({ commit }) => ({ commit: commit + 1 })],
    ["commit index beyond its log, as", ({ commit }) => ({ commit: commit && commit + 1 })],
    ["applied commands beyond its commit index", ({ log }) => ({ log: [PLACEHOLDER, ...log] })],
    ["the role leader before any vote", () => ({ role: "leader" })],
    ['a vote for "1"', ({ vote }) => ({ vote: vote?.slice(1) ?? null })],
    ['the voter "n0"', () => ({ voters: ["n0"] })],
    ['the applied command "no-op"', ({ commit }) => ({ applied: commit > 0 ? ["no-op"] : [] })],
    [
      'the command "" in its log',
      ({ log }) => ({ log: log.map((it) => ({ ...it, command: it.command ?? "" })) }),
    ],
    ["no command in its log", ({ log }) => ({ log: log.map((it) => ({ ...it, command: null })) })],
    [
      "an entry of a term beyond its own",
      ({ log }) => ({ log: log.map((it, i) => ({ ...it, term: i + 1 })) }),
    ],
  ])("%s", async (message, change) => {
    expect(await errorOf(sample(showing(change)))).toContain(message);
    expect(await errorOf(exhaust(showing(change), SMALL))).toContain(message);
  });

  it("a log that keeps its compacted entries", async () => {
    const first = new Map<string, View>();
    const adapter = changed((outcome, { server }) => {
      if (!outcome.view.snapshot?.index) first.set(server, outcome.view);
      const kept = outcome.view.snapshot?.index ? entryAt(first.get(server) as View, 2) : undefined;
      const log = [...(kept === undefined ? [] : [kept]), ...outcome.view.log];
      return { ...outcome, view: { ...outcome.view, log } };
    });
    expect(await errorOf(sample(adapter))).toContain("c1 at a higher index after a snapshot");
  });
});

it("a view without applied commands is not blamed on the library alone", async () => {
  const { counterexample } = await sample(showing(() => ({ applied: [] })));
  expect(counterexample?.violation?.explanation).toContain(
    "the adapter leaves it out of `applied`",
  );
});

/** Keeps one output of all events of a request, or of all since the server's start. */
function collecting(field: "sent" | "reads", since: "request" | "start"): Adapter {
  const { greeting, ask } = kernelAdapter();
  const kept = new Map<string, unknown[]>();
  return {
    greeting,
    ask(request) {
      const { server, start, events, digest } = request;
      if (since === "request" || start !== undefined) kept.set(server, []);
      let reply = ask({ ...request, events: [] }) as Outcome;
      for (const event of events) {
        reply = ask({ server, events: [event], digest }) as Outcome;
        kept.get(server)?.push(...(reply[field] ?? []));
      }
      return { ...reply, [field]: [...(kept.get(server) ?? [])] };
    },
  };
}

describe("outputs of earlier events are named as the mistake", () => {
  it.each([
    ["sent", "request"],
    ["reads", "request"],
    ["sent", "start"],
  ] as const)("in %s, since the %s", async (field, since) => {
    expect(await errorOf(exhaust(collecting(field, since), SMALL))).toContain("the last event");
  });

  it("but not where random runs send one event a request", async () => {
    const { verdict } = await sample(collecting("sent", "request"), {}, { runs: 1 });
    expect(verdict).toBe("sampled");
  });

  it("and so is an adapter that skips events of a request", async () => {
    const { greeting, ask } = kernelAdapter();
    const adapter: Adapter = { greeting, ask: (it) => ask({ ...it, events: it.events.slice(-1) }) };
    expect(await errorOf(exhaust(adapter, SMALL))).toContain("each event of a request");
  });
});

describe("leader stickiness on a stopped clock", () => {
  it("leaves the check incomplete", async () => {
    const [given, options] = [{ crashes: 0, preVote: false, changes: [] }, { runs: 10 }];
    expect((await sample(sticky(), given, options)).unreached).toContain(VOTES_FOR_SUCCESSOR);
    expect((await sample(kernelAdapter(), given, options)).reached).toContain(VOTES_FOR_SUCCESSOR);
  });
});

it("a violation in the trial run fails a check whose own runs miss it", async () => {
  const panicsAtSecondCommand = changed((outcome, { events }) =>
    events.some((it) => it.kind === "propose" && it.command === "c2") ? { panic: "full" } : outcome,
  );
  const results = [
    await exhaust(panicsAtSecondCommand, { ...SMALL, proposals: 1, crashes: 0 }),
    await sample(panicsAtSecondCommand, { proposals: 0 }, { runs: 1, steps: 1, hasEnding: false }),
  ];
  for (const { verdict, counterexample } of results) {
    expect([verdict, counterexample?.violation?.property]).toEqual(["violated", "No Panic"]);
    expect(counterexample?.violation?.explanation).toContain("may exceed the bounds");
  }
});
