/** The statement of the theorem is false where it should be. No proof can show that. */
import { expect, it } from "vitest";
import { type Entry, initialDurable, kernelConfig, recover } from "../../kernel/index.ts";
import { application, reading, safety, stepSafety } from "../../spec/cluster/theorem.ts";
import { plainState, stateFrom } from "../../spec/contract/calls.ts";
import { falseIn } from "../../spec/contract/evaluate.ts";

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

it("a read's index covers what was committed", () => {
  const broken = (index: number) =>
    falseIn(reading("a", { origin: "a", read: "r" }, 5, { kind: "read-ready", read: "r", index }));
  expect([broken(5), broken(4)]).toEqual([[], ["readsAreLinearizable"]]);
});
