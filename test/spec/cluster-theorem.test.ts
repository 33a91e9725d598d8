/** The statement of the theorem is false where it should be. No proof can show that. */
import { expect, it } from "vitest";
import { type Entry, initialDurable, kernelConfig, recover } from "../../kernel/index.ts";
import { falseIn } from "../../spec/contract/evaluate.ts";
import * as requests from "../../spec/contract/host/kernel-facts.ts";
import type { Clauses } from "../../spec/contract/terms.ts";
import type { History } from "../../spec/proof/model/core.ts";
import { plainState, stateFrom } from "../../spec/properties/calls.ts";
import * as entries from "../../spec/statement/entries.ts";
import * as notices from "../../spec/statement/notices.ts";
import { application, safety, stepSafety } from "../../spec/statement/safety.ts";

const members = { voters: ["a", "b", "c"], outgoingVoters: [], learners: [] };
const first = plainState(recover(kernelConfig("a"), initialDurable(members)).state);

/** `log` has a word for each entry: its term, and its command. */
function state(role: string, currentTerm: number, commitIndex: number, log: string) {
  const items = (log.match(/\S+/g) ?? []).map(([term, command], at) => {
    return { index: at + 1, term: Number(term), payload: { kind: "command", command } };
  });
  const rest = { currentTerm, commitIndex, role: { kind: role } };
  return stateFrom({
    ...first,
    ...rest,
    log: { baseTerm: 0, entries: { start: 0, items } },
  } as never);
}

it.each([
  [[], state("leader", 1, 1, "1x 1y"), state("leader", 2, 2, "1x 2z")],
  [["electionSafety"], state("leader", 1, 0, "1x"), state("leader", 1, 0, "1x")],
  [["logMatching"], state("follower", 3, 0, "1x 3z"), state("follower", 3, 0, "2y 3z")],
  [["logMatching"], state("follower", 1, 0, "1x"), state("follower", 1, 0, "1y")],
  [["leaderCompleteness"], state("leader", 1, 2, "1x 1y"), state("leader", 2, 1, "1x 2z")],
  [["leaderCompleteness"], state("leader", 1, 3, "1x 1y 1y"), state("leader", 2, 1, "1x 2z")],
  [["stateMachineSafety"], state("follower", 2, 1, "1x"), state("follower", 2, 1, "2y")],
])("two states break %j", (broken, a, b) => {
  expect(falseIn(safety({ id: "a", state: a }, { id: "b", state: b }))).toEqual(broken);
});

it("a leader may append, and may not replace or drop", () => {
  const after = (log: string) =>
    falseIn(stepSafety(state("leader", 1, 0, "1x"), state("leader", 1, 0, log)));
  expect(["1x 1y", "1y", ""].map((log) => after(log).length)).toEqual([0, 1, 1]);
});

it("entries are applied once, in order, and only if they are committed", () => {
  const n = state("follower", 1, 2, "1x 1y 1z");
  const [x, y, z] = plainState(n).log.entries.items as [Entry, Entry, Entry];
  const broken = (...entries: Entry[]) =>
    falseIn(application(n, 1, { kind: "apply", entries })).length;
  const other = { ...y, payload: x.payload };
  expect([broken(y), broken(x, y), broken(z), broken(y, z), broken(other)]).toEqual([
    0, 1, 1, 1, 1,
  ]);
});

it("a snapshot is the server's own, and takes the state machine forward", () => {
  const plain = plainState(state("follower", 1, 2, ""));
  const n = stateFrom({ ...plain, log: { baseTerm: 1, entries: { start: 2, items: [] } } });
  const broken = (applied: number, lastIndex: number) => {
    const snapshot = { lastIndex, lastTerm: 1, configuration: members };
    return falseIn(application(n, applied, { kind: "install-snapshot", snapshot })).length;
  };
  expect([broken(1, 2), broken(2, 2), broken(1, 3)]).toEqual([0, 1, 1]);
});

const entriesOf = (log: string) => plainState(state("follower", 9, 0, log)).log.entries.items;
const leader = (log: string) => state("leader", 2, 0, log);

/** Only "a" has led, in term 2. */
function history(entries: readonly Entry[]): History {
  return {
    hasLed: (id, term) => id === "a" && term === 2,
    lastCommitted: entries.length,
    committed(index) {
      const { term, payload } = entries[index - 1] as Entry;
      return { term, value: payload, config: "" };
    },
  };
}

function change(index: number, voters: string, learners = ""): Entry {
  const configuration = { voters: [...voters], outgoingVoters: [], learners: [...learners] };
  return { index, term: 2, payload: { kind: "configuration", configuration } };
}

const withLog = (start: number, ...items: Entry[]) =>
  stateFrom({
    ...plainState(state("leader", 2, 2, "")),
    log: { baseTerm: 0, entries: { start, items } },
  });

/** `holds` of the first input, and of no other. */
function onlyOfFirst<T>(holds: (input: T) => boolean | Clauses, ...inputs: T[]): void {
  const results = inputs
    .map(holds)
    .map((it) => (typeof it === "boolean" ? it : falseIn(it).length === 0));
  expect(results).toEqual(inputs.map((_, at) => at === 0));
}

const g = history(entriesOf("1x 2y 2z"));
const refusal = {
  kind: "reject",
  request: "propose",
  reason: "not-leader",
  read: null,
  leaderId: null,
} as const;

it("only the committed sequence reaches a state machine", () => {
  const [x, y, z, beyond] = entriesOf("1x 2y 2z 2w") as [Entry, Entry, Entry, Entry];
  const applies = (entries: Entry[]) => requests.givesCommitted(g, { kind: "apply", entries });
  onlyOfFirst(applies, [y, z], [x, z], [z, beyond], [{ ...y, payload: x.payload }], []);
  const installs = (lastIndex: number) => {
    const snapshot = { lastIndex, lastTerm: 2, configuration: members };
    return requests.givesCommitted(g, { kind: "install-snapshot", snapshot });
  };
  onlyOfFirst(installs, 2, 0, 1, 4);
  onlyOfFirst((log) => requests.committedTerms(history(entriesOf(log))), "1x 2y", "2x 1y");
});

it("only a leader's new entry counts as appended", () => {
  const s = leader("1x");
  const n = leader("1x 2y");
  const follower = state("follower", 2, 0, "1x 2y");
  onlyOfFirst((it) => entries.appendsAt(s, it, 2, 2), n, s, follower);
});

it("a proposal is appended as it is, or rejected", () => {
  const s = leader("");
  const batch = { kind: "propose-batch", commands: ["x", "y"] } as const;
  const taken = (log: string) => requests.requesting(s, batch, leader(log), false);
  onlyOfFirst(taken, "2x 2y", "", "2x", "2y 2x", "1x 2y", "2x 2y 2y");
  onlyOfFirst((log) => requests.requesting(s, batch, leader(log), true), "", "2x 2y");
  const proposal = { kind: "propose-configuration", voters: ["a", "b"], learners: [] } as const;
  const changed = (it: Entry) => requests.requesting(s, proposal, withLog(0, it), false);
  onlyOfFirst(changed, change(1, "ba"), change(1, "a"), change(1, "ab", "c"));
  const stated = (it: Entry) => entries.appendsProposedChanges(s, proposal, withLog(0, it));
  onlyOfFirst(stated, change(1, "ba"), change(1, "a"), change(1, "ab", "c"));
  const unasked = (it: Entry) =>
    requests.appendsWhatWasAsked(s, { kind: "campaign" }, withLog(0, it));
  const noOp = { index: 1, term: 2, payload: { kind: "no-op" } } as const;
  onlyOfFirst(unasked, noOp, change(1, "abc"), ...entriesOf("2x"));
});

it("a refusal and a state name only a server that has led", () => {
  const s = leader("");
  onlyOfFirst((leaderId) => notices.namesTrueLeader(g, s, s, { ...refusal, leaderId }), "a", "b");
  onlyOfFirst((leaderId) => notices.knowsTrueLeader(g, { ...s, leaderId }), "a", "b");
});

it("a server is removed only where the committed members lack it", () => {
  const log = [...entriesOf("2x"), change(2, "ab", "c"), change(3, "ab"), change(4, "abc")];
  const disk = { ...initialDurable(members), currentTerm: 2, entries: log };
  const other = { ...recover(kernelConfig("a"), disk).state, commitIndex: 4 };
  const isChange = (index: number) => index >= 2 && index <= 4;
  const isTrue = (index: number) =>
    notices.isRemovalTrue(isChange, "c", other, { kind: "removed", index });
  onlyOfFirst(isTrue, 3, 0, 1, 2, 4, 5);
  const isCurrent = (index: number) =>
    notices.isRemovalCurrent(5, other, { kind: "removed", index });
  onlyOfFirst(isCurrent, 4, 0, 3, 6);
});
