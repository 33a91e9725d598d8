/** What random clusters seldom or never do: odd merges, leading twice, and mistakes of a caller. */
import { expect, it } from "vitest";
import { mergeWrites } from "../../host/group-commit.ts";
import {
  type Clock,
  defaultTiming,
  type HostInput,
  hostSettings,
  needsFlush,
  startHost,
  stepHost,
} from "../../host/index.ts";
import { addProposals, settleProposals } from "../../host/proposals.ts";
import {
  type Durable,
  durableAfter,
  type Entry,
  initialDurable,
  kernelConfig,
  type PersistEffect,
} from "../../kernel/index.ts";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import { SEED } from "../tools/seed.ts";

const blank = initialDurable({ voters: ["n1"], outgoingVoters: [], learners: [] });
const settings = hostSettings(kernelConfig("n1"), "first");
const clock = { now: 0, wall: 0, jitterMs: 0 };

it("a merged write equals its writes in turn, however they truncate and compact", () => {
  const random = randomNumbers(SEED);
  const below = (limit: number): number => Math.floor(random() * limit);
  const writeAfter = (stored: Durable, term: number): PersistEffect => {
    const old = stored.snapshot.lastIndex;
    const base = old + (below(4) === 0 ? below(6) : 0);
    const replaceFrom = Math.max(base, old + stored.entries.length - below(3)) + 1;
    const entries = Array.from({ length: below(5) }, (_, at): Entry => {
      return { index: replaceFrom + at, term, payload: { kind: "command", command: "a" } };
    });
    const snapshot = base > old ? { ...stored.snapshot, lastIndex: base } : null;
    const last = { lastIndex: replaceFrom + entries.length - 1, lastTerm: term };
    return {
      kind: "persist",
      currentTerm: term,
      votedFor: null,
      snapshot,
      replaceFrom,
      entries,
      ...last,
    };
  };
  for (let round = 0; round < 1000; round++) {
    const before = durableAfter(blank, writeAfter(blank, 1));
    const writes: PersistEffect[] = [];
    let stored = before;
    for (let term = 2; term < 4 + (round % 5); term++) {
      writes.push(writeAfter(stored, term));
      stored = durableAfter(stored, writes.at(-1)!);
    }
    expect(durableAfter(before, mergeWrites(writes[0]!, writes.slice(1)))).toEqual(stored);
  }
});

it.each([
  [1, ["displaced", "displaced"]],
  [2, ["applied", "displaced"]],
  [4, ["displaced", "applied"]],
])("an entry of term %i ends both proposals of its index at once", (term, kinds) => {
  const first = addProposals([], [{ ticket: 1, command: "a" }], 7, 2);
  const both = addProposals(first, [{ ticket: 2, command: "b" }], 7, 4);
  const { waiting, answers } = settleProposals(both, [{ index: 7, term, response: 0 }], 7, term);
  expect(answers.map(({ kind }) => kind)).toEqual(kinds);
  expect(waiting).toEqual([]);
});

const entry = (index: number) => ({ index, term: 1, response: 0 });

it.each<[string, HostInput<number, number>]>([
  ["was in flight", { kind: "written" }],
  [
    "reported as written",
    { kind: "event", event: { kind: "persisted", currentTerm: 1, lastIndex: 2, lastTerm: 1 } },
  ],
  ["entry is committed", { kind: "applied", entries: [entry(1), entry(2)] }],
  ["are consecutive", { kind: "applied", entries: [entry(1), entry(1)] }],
  ["snapshot is committed", { kind: "installed", lastIndex: 2, lastTerm: 1 }],
])("a false report throws: %s", (rule, input) => {
  let host = startHost<number>(settings, blank, clock);
  const feed = (it: HostInput<number, number>): void => {
    const before = structuredClone(host);
    const result = stepHost(settings, host, it, clock);
    expect(host).toEqual(before);
    host = result.host;
    if (result.actions[0]?.kind === "persist") feed({ kind: "written" });
  };
  feed({ kind: "event", event: { kind: "campaign" } });
  while (needsFlush(host)) feed({ kind: "flush" });
  feed({ kind: "propose", proposals: [{ ticket: 1, command: "a" }] });
  expect(() => feed(input)).toThrow(rule);
});

it.each([undefined, 0, 2])(
  "does not call a proposal displaced that is applied in term %s",
  (term) => {
    let host = startHost<number>(settings, blank, clock);
    const feed = (input: Parameters<typeof stepHost<number, null>>[2]): void => {
      const result = stepHost(settings, host, input, clock);
      host = result.host;
      if (result.actions.some(({ kind }) => kind === "persist")) feed({ kind: "written" });
      if (needsFlush(host)) feed({ kind: "flush" });
    };
    feed({ kind: "event", event: { kind: "campaign" } });
    feed({ kind: "propose", proposals: [{ ticket: 1, command: "a" }] });
    const entries = [{ index: 2, term: term as number, response: null }];
    expect(() => feed({ kind: "applied", entries })).toThrow("an applied entry has its term");
  },
);

it("refuses settings and clocks that would break reads or stop timers", () => {
  const timed = (leaseDuration: number) => () =>
    hostSettings(settings.config, "a", { ...defaultTiming, leaseDuration });
  expect(timed(400)).toThrow("not below electionTimeout");
  for (const ms of [Number.NaN, Infinity, 0]) expect(timed(ms)).toThrow("not a time");
  expect(() => hostSettings(settings.config, "")).toThrow("run: expected a name");
  expect(() => startHost(settings, blank, { now: 0, wall: 0 } as Clock)).toThrow("jitterMs");
});
