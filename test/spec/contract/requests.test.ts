/** Each clause about requests is false of a step that breaks it. */
import { expect, it } from "vitest";
import type { Effect, Event, RejectEffect, State, StepResult } from "../../../kernel/index.ts";
import * as kernel from "../../../kernel/index.ts";
import { brokenClauses, leastPast } from "../../../spec/contract/evaluate.ts";

const config = kernel.kernelConfig("n1", { preVote: false });
const members = { voters: ["n1", "n2"], outgoingVoters: [], learners: [] };
const follower = kernel.recover(config, kernel.initialDurable(members)).state;
const inward = { from: "n2", to: "n1", term: 1 };
const outward = { from: "n1", to: "n2", term: 1 };
const election: readonly Event[] = [
  { kind: "campaign" },
  { kind: "persisted", currentTerm: 1, lastIndex: 0, lastTerm: 0 },
  { kind: "message", message: { kind: "request-vote-response", ...inward, voteGranted: true } },
  { kind: "persisted", currentTerm: 1, lastIndex: 1, lastTerm: 1 },
  { kind: "message", message: { kind: "append-entries-accepted", ...inward, matchIndex: 1 } },
];
const leader = election.reduce((s, event) => kernel.step(config, s, event).state, follower);

const tick: Event = { kind: "lease-timeout" };
const change = { kind: "propose-configuration", voters: ["n2", "n1"], learners: ["n3"] } as const;
const transfer: Event = { kind: "transfer-leadership", to: "n2" };
const taken = { kind: "snapshot-taken", lastIndex: 0 } as const;
const snapshot = { lastIndex: 1, lastTerm: 1, configuration: members };

/** The real step for `event`, with further effects. */
function stepOf(event: Event, ...more: readonly Effect[]): StepResult<State> {
  const { state, effects } = kernel.step(config, leader, event);
  return { state, effects: [...effects, ...more] };
}

function reject(request: kernel.Request, more: Partial<RejectEffect> = {}): Effect {
  return { kind: "reject", request, reason: "overloaded", read: null, leaderId: null, ...more };
}

const send = (message: kernel.Message): Effect => ({ kind: "send", message, early: false });

it.each<[string, Event, StepResult<State>]>([
  ["rejectsOnce", change, stepOf(tick, reject(change.kind), reject(change.kind))],
  ["rejectedChangesNothing", change, stepOf(change, reject(change.kind))],
  ["rejectedChangesNothing", transfer, stepOf(transfer, reject(transfer.kind))],
  ["acceptedIsAppended", { kind: "propose-batch", commands: [] }, stepOf(tick)],
  ["acceptedTransferBegins", { ...transfer, to: "n3" }, stepOf(transfer)],
  ["acceptedCampaignBegins", { kind: "campaign" }, stepOf(tick)],
  ["changeIsTheProposed", change, stepOf({ ...change, learners: ["n4"] })],
  ["changeIsTheProposed", { ...change, voters: ["n1", "n4"] }, stepOf(change)],
  ["compactsAtTheSnapshot", taken, stepOf({ ...taken, lastIndex: 1 })],
  ["otherChangeLeavesTheJoint", tick, stepOf(change)],
  [
    "leaderIdIsTrue",
    tick,
    { state: { ...leader, role: follower.role, leaderId: "n2" }, effects: [] },
  ],
  ["refusesOnlyANewRequest", tick, stepOf(tick, reject(change.kind))],
  ["refusesOnlyANewRequest", tick, stepOf(tick, reject(transfer.kind, { reason: "timed-out" }))],
  ["rejectNamesItsRead", { kind: "read", read: "a" }, stepOf(tick, reject("read", { read: "b" }))],
  ["rejectNamesTheLeader", change, stepOf(tick, reject(change.kind, { leaderId: "n2" }))],
  [
    "timeoutNowGoesToTheTarget",
    tick,
    stepOf(tick, send({ kind: "timeout-now-request", ...outward })),
  ],
  [
    "snapshotGoesWithItsBytes",
    { ...taken, lastIndex: 1 },
    stepOf(
      { ...taken, lastIndex: 1 },
      send({ kind: "install-snapshot-request", ...outward, snapshot }),
    ),
  ],
  ["removalWasReported", tick, stepOf(tick, { kind: "removed", index: 1 })],
])("%s", (clause, event, wrong) => {
  const past = leastPast(config, leader, event);
  const brokenBy = ({ state: n, effects }: StepResult<State>) =>
    brokenClauses({ config, s: leader, event, n, past }, effects);
  expect(brokenBy(stepOf(event))).toEqual([]);
  expect(brokenBy(wrong)).toEqual([clause]);
});
