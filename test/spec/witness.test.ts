/** The properties over logs and histories say why they fail, and in which steps. */
import { describe, expect, it } from "vitest";
import type { Configuration, Entry } from "../../kernel/index.ts";
import {
  committedEntriesAreDurable,
  electionSafety,
  type History,
  invariant,
  type LogView,
  leaderAppendOnly,
  leaderCompleteness,
  logMatching,
  OTHER,
  oneChangeAtATime,
  type ReadRecord,
  type Reason,
  type Run,
  readsAreLinearizable,
  SERVER,
  snapshotsAreCommitted,
  stateMachineSafety,
  witnessOf,
} from "../../spec/index.ts";
import {
  acknowledgedBy,
  candidateOf,
  cluster,
  command,
  configurationEntry,
  entries,
  joint,
  leaderOf,
} from "../kernel/build.ts";
import { bareStep, stepOf } from "./build.ts";

const bootstrap = cluster(3);
const base = { lastIndex: 0, lastTerm: 0, configuration: bootstrap };

function viewOf(log: readonly Entry[], more: Partial<LogView> = {}): LogView {
  const span = { base, entries: log };
  return { log: span, stored: span, commitIndex: 0, leadsTerm: null, ...more };
}

function historyOf(log: readonly Entry[], more: Partial<History> = {}): History {
  const committed = log.map((entry) => ({ entry, committedInTerm: 1 }));
  return { founding: bootstrap, committed, leaders: [], reads: [], ...more };
}

/** n1 is elected in step 2, commits entry 1 in step 3 and answers a read in step 4. */
const leader = leaderOf(3);
const committing = acknowledgedBy(leader, ["n2", "n3"]);
const read = stepOf(committing, { kind: "read", read: "r1" });
const answer = { kind: "read-ready", read: "r1", index: 1 } as const;
const run: Run = [
  [],
  [bareStep(candidateOf(3), leader)],
  [bareStep(leader, committing)],
  [{ ...read, effects: [answer] }],
  [],
];

const a = [command(1, 1, "a")];
const b = [command(1, 2, "b")];
const members = (...all: readonly Configuration[]): readonly Entry[] =>
  all.map((it, i) => configurationEntry(i + 1, 1, it));
const both = joint(["n1", "n2", "n3"], ["n1", "n2", "n4"]);
const compacted = (lastTerm: number, configuration = bootstrap): LogView =>
  viewOf([], { log: { base: { lastIndex: 1, lastTerm, configuration }, entries: [] } });
const reading = (record: Partial<ReadRecord>): History =>
  historyOf(a, { reads: [{ read: "r1", floor: 1, outcome: "stale", ...record }] });

const reasons: Readonly<Record<string, Reason | null>> = {
  "two leaders": electionSafety.why(historyOf([], { leaders: [["n1", "n2"]] })),
  "a leader changes its log": leaderAppendOnly.why(
    bareStep(committing, { log: leaderOf(3, { log: [1] }).log }),
  ),
  "another past": logMatching.why(viewOf(entries([1, 3])).log, viewOf(entries([2, 3])).log),
  "another entry": leaderCompleteness.why(viewOf(b, { leadsTerm: 2 }), historyOf(a)),
  "no entry": leaderCompleteness.why(viewOf([], { leadsTerm: 2 }), historyOf(a)),
  "applied apart": stateMachineSafety.why(viewOf(b, { commitIndex: 1 }), historyOf(a)),
  "not stored": committedEntriesAreDurable.why(viewOf([]), historyOf(a)),
  "two changes": oneChangeAtATime.why(viewOf(members(both, both)), historyOf([])),
  "a snapshot of nothing": snapshotsAreCommitted.why(compacted(1), historyOf([])),
  "a snapshot of another entry": snapshotsAreCommitted.why(compacted(2), historyOf(a)),
  "a snapshot with other members": snapshotsAreCommitted.why(compacted(1, both), historyOf(a)),
  "a stale read": readsAreLinearizable.why(reading({ index: 0 })),
  "two answers": readsAreLinearizable.why(reading({ outcome: "answered twice" })),
};

describe("a violation", () => {
  it("is reported in a sentence with its steps", () => {
    const lines = Object.entries(reasons).map(([name, reason]) => {
      return `${name}: ${reason && witnessOf(reason, [["n2"], ["n3"]], run).sentence}`;
    });
    expect(lines.join("\n")).toMatchInlineSnapshot(`
      "two leaders: n1 was elected leader of term 1 in step 2, and so was n2.
      a leader changes its log: n2 leads term 1 and changes its own log: entry 1 was the no-op of term 1, and is now "c1" of term 1.
      another past: n2 and n3 both have an entry of term 3 at index 2, but at index 1 n2 has "c1" of term 1 and n3 has "c1" of term 2.
      another entry: n2 leads term 2 without "a" of term 1, which was committed at index 1 in step 3 by n1, leader of term 1. It has "b" of term 2 there.
      no entry: n2 leads term 2 without "a" of term 1, which was committed at index 1 in step 3 by n1, leader of term 1. It has nothing there.
      applied apart: n2 applies "b" of term 2 at index 1, where "a" of term 1 was committed in step 3 by n1, leader of term 1.
      not stored: Entry 1, "a" of term 1, was committed in step 3 by n1, leader of term 1, but is not on the disk of n2: no majority has stored it.
      two changes: n2 has a second change of members, {n1 n2 n4 | n1 n2 n3} at index 2, while {n1 n2 n4 | n1 n2 n3} at index 1 is not committed.
      a snapshot of nothing: n2 has a snapshot up to index 1, which nobody has committed.
      a snapshot of another entry: The snapshot of n2 ends with an entry of term 2 at index 1, where one of term 1 was committed in step 3 by n1, leader of term 1.
      a snapshot with other members: The snapshot of n2 up to index 1 has the members {n1 n2 n4 | n1 n2 n3}, but there they were {n1 n2 n3}.
      a stale read: n2 answers read r1 from its log up to entry 0. But entry 1 was committed in step 3 by n1, leader of term 1, before a client asked in step 4.
      two answers: n2 answers read r1 again. It was answered or rejected in step 4 by n1, leader of term 1."
    `);
  });

  it("names servers, indexes and steps as data", () => {
    const reason = leaderCompleteness.why(viewOf(b, { leadsTerm: 2 }), historyOf(a)) ?? [];
    expect(witnessOf(reason, [["n2"]], run)).toMatchObject({
      servers: ["n1", "n2"],
      indexes: [1],
      steps: [3, 5],
    });
  });

  it("is reported without steps where there is no run", () => {
    const reason = electionSafety.why(historyOf([], { leaders: [["n1", "n2"]] })) ?? [];
    expect(witnessOf(reason, [])).toEqual({
      sentence: "n1 was elected leader of term 1, and so was n2.",
      servers: ["n1", "n2"],
      indexes: [],
      steps: [],
    });
  });

  it("names its server even where the rule has no words", () => {
    const rule = invariant("pair", "planted", "It always fails.", () => false);
    const { log } = viewOf(a);
    expect(witnessOf(rule.why(log, log) ?? [], [["n1"], ["n2"]]).sentence).toBe(
      "n1 breaks this rule.",
    );
  });

  it("lists as many servers as it is about", () => {
    const sentence = (...names: readonly string[]): string =>
      witnessOf([SERVER, " lack it, unlike ", OTHER], [names, ["n9"]]).sentence;
    expect(sentence("n1", "n2", "n3")).toBe("n1, n2 and n3 lack it, unlike n9.");
    expect(sentence()).toBe("nobody lack it, unlike n9.");
  });
});
