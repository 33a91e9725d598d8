import { expect, it } from "vitest";
import * as kernel from "../../../kernel/index.ts";
import { type ContractCall, judgeCall } from "../../../spec/index.ts";
import { plainState } from "../../../spec/properties/calls.ts";

const config = kernel.kernelConfig("n1", { preVote: false });
const members = { voters: ["n1", "n2", "n3"], outgoingVoters: [], learners: [] };
const snapshot = { lastIndex: 4, lastTerm: 1, configuration: members };
const entries = [{ index: 5, term: 2, payload: { kind: "no-op" } }] as const;
const disk = { currentTerm: 2, votedFor: null, snapshot, entries };
const before = kernel.recover(config, disk).state;
const event = { kind: "election-timeout" } as const;
const { state: after, effects } = kernel.step(config, before, event);
const [state, next, write] = [
  plainState(before),
  plainState(after),
  effects[0] as kernel.PersistEffect,
];
const message = {
  kind: "install-snapshot-request",
  from: "n1",
  to: "n2",
  term: 2,
  snapshot,
} as const;

const forgetful: typeof kernel.step = (...args) => ({ ...kernel.step(...args), effects: [] });

it.each<[ContractCall, unknown, string]>([
  [{ name: "step", config, state, event }, forgetful, "changesAreWrittenFirst"],
  [{ name: "recover", config, disk }, () => ({ state: before, effects: [] }), "loadsItsSnapshot"],
  [{ name: "durableAfter", state, next, disk, write }, () => disk, "diskFollowsTheServer"],
  [{ name: "initialDurable", argument: members }, () => disk, "beginsEmpty"],
  [{ name: "transferOf", argument: message }, () => ({ peer: "n1" }), "namesItsTransfer"],
])("call %# keeps the contract, and a wrong function breaks it", (call, wrong, clause) => {
  expect(judgeCall(kernel, call)).toMatchObject({ unmet: [], broken: [] });
  expect(judgeCall({ ...kernel, [call.name]: wrong }, call).broken).toEqual([clause]);
});

// No step makes such a write, so no condition of the proof would miss this. But `host/` does.
it("a merged write, with both a snapshot and entries, must not lose its entries", () => {
  const merged = {
    ...disk,
    snapshot: { ...snapshot, lastIndex: 5, lastTerm: 2 },
    entries: [{ ...entries[0], index: 6 }],
  };
  const call = {
    name: "durableAfter",
    state,
    next: plainState(kernel.recover(config, merged).state),
    disk,
    write: { ...merged, kind: "persist", replaceFrom: 6, lastIndex: 6, lastTerm: 2 },
  } as const;
  expect(judgeCall(kernel, call)).toMatchObject({ unmet: [], broken: [] });
  const losing = { ...kernel, durableAfter: () => ({ ...merged, entries: [] }) };
  expect(judgeCall(losing, call).broken).toEqual(["diskFollowsTheServer"]);
});

it("only recover may throw", () => {
  const refuse = () => {
    throw new Error("no");
  };
  const subject = { ...kernel, step: refuse, recover: refuse };
  expect(judgeCall(subject, { name: "recover", config, disk }).broken).toEqual([]);
  expect(judgeCall(subject, { name: "step", config, state, event }).broken).toEqual([
    "it throws Error: no",
  ]);
});

it("a state outside the invariant breaks nothing", () => {
  const call = { name: "step", config, state: { ...state, commitIndex: 9 }, event } as const;
  expect(judgeCall(kernel, call)).toEqual({ unmet: ["commitIsInLog"], broken: [] });
});
