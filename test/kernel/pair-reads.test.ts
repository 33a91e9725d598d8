import { expect, it } from "vitest";
import { kernelConfig, type State, step } from "../../kernel/index.ts";
import { acknowledgedBy, arrival, happens, leaderOf, message, sent } from "./build.ts";

const leader = acknowledgedBy(leaderOf(3), ["n2", "n3"]);

/** What n1 sends when n2 forwards a read. */
function answerOf(state: State, fields: object = {}, pairReads = true) {
  const request = message("read-index-request", { from: "n2", read: "r", ...fields });
  return sent(step(kernelConfig("n1", { pairReads }), state, arrival(request)));
}

it("a leader of three answers a follower at once, and tells it of the commit (§6.4)", () => {
  expect(answerOf(leader)).toMatchObject([
    { kind: "heartbeat-request", to: "n2", leaderCommit: 1 },
    { kind: "read-index-response", to: "n2", read: "r", index: 1 },
  ]);
});

const change = {
  kind: "propose-configuration",
  voters: ["n1", "n3"],
  learners: [],
  force: true,
} as const;

it.each([
  ["without the setting", () => answerOf(leader, {}, false)],
  ["among five voters", () => answerOf(acknowledgedBy(leaderOf(5), ["n2", "n3"]))],
  ["for a server that is no voter", () => answerOf(leader, { from: "n4" })],
  [
    "for a voter of only one half of a joint configuration",
    () => answerOf(happens(leader, change).state),
  ],
])("a round begins %s", (_, answer) => {
  expect(new Set(answer().map(({ kind }) => kind))).toEqual(new Set(["heartbeat-request"]));
});

it("a leader that has not committed in its term lets the read wait", () => {
  expect(answerOf(leaderOf(3))).toEqual([]);
});

it("a request of a later term gets no answer", () => {
  expect(answerOf(leader, { term: leader.currentTerm + 1 })).toEqual([]);
});
