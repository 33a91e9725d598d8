/** The host record, and the invariants that relate it to the server's state. */
import { describe, expect, it } from "vitest";
import type { Event, Message, State, Timer } from "../../kernel/index.ts";
import { hostAfter, type KernelStep, type ServerView } from "../../spec/index.ts";
import { hostInvariants } from "../../spec/properties/host-invariants.ts";
import {
  acknowledgedBy,
  after,
  arrival,
  cluster,
  electionTimeout,
  heartbeatTimeout,
  leaderOf,
  message,
  minimumElectionTimeout,
  receive,
  server,
} from "../kernel/build.ts";
import { reasonsOf, receiptOf, stepOf, tampered, viewOf } from "./build.ts";

const leader = leaderOf(3);
const follower = server({ currentTerm: 1 });
const compacted = after(acknowledgedBy(leaderOf(3, { log: [1, 1] }), ["n3"]), [
  { kind: "snapshot-taken", lastIndex: 3 },
]);
const rejection = message("append-entries-rejected", { term: 2, prevLogIndex: 2 });
const learner = server({ bootstrap: { ...cluster(0), voters: ["n2"], learners: ["n1"] } });
const sending = receive(compacted, rejection).state;
const open = { peer: "n2", term: 2, lastIndex: 3 };
const report = { kind: "snapshot-sent", ...open } as const;

const vote = message("request-vote-request", { term: 2 });
const events: readonly Event[] = [
  electionTimeout,
  heartbeatTimeout,
  minimumElectionTimeout,
  { kind: "campaign" },
  { kind: "transfer-leadership", to: "n2" },
  ...[message("heartbeat-request"), message("timeout-now-request"), vote].map(arrival),
];
const good: readonly KernelStep[] = [leader, sending, follower, learner].flatMap((state) =>
  events.map((event) => stepOf(state, event)),
);

/** The step with other timers started. */
function starting(step: KernelStep, timers: readonly Timer[]): KernelStep {
  const others = step.effects.filter(({ kind }) => kind !== "reset-timer");
  return {
    ...step,
    effects: [...others, ...timers.map((timer) => ({ kind: "reset-timer", timer }) as const)],
  };
}

function waitingFor(state: State, timers: readonly Timer[]): ServerView {
  const view = viewOf(state);
  return { ...view, host: { ...view.host, timers } };
}

const must = "Timers Start When They Must";
const bad: readonly (readonly [string, KernelStep | ServerView])[] = [
  ["Needed Timers Run", waitingFor(leader, ["election"])],
  ["Needed Timers Run", waitingFor(follower, [])],
  ...[0, -1].map((applied) => {
    const view = viewOf(compacted);
    const name = "The State Machine Has What Is Committed";
    return [name, { ...view, host: { ...view.host, applied } }] as const;
  }),
  [
    "Awaited Snapshots Are Under Way",
    { ...viewOf(sending), host: { ...viewOf(sending).host, transfers: [] } },
  ],
  ["A Late Report Changes Nothing", tampered(stepOf(compacted, report), { leaderId: null })],
  [must, starting(stepOf(follower, arrival(message("heartbeat-request"))), [])],
  [must, starting(stepOf(follower, arrival(message("heartbeat-request"))), ["election"])],
  [must, starting(stepOf(follower, arrival(vote)), [])],
  [must, starting(stepOf(leader, heartbeatTimeout), [])],
  [must, starting(stepOf(follower, minimumElectionTimeout), ["election"])],
];

function violatedBy(view: KernelStep | ServerView): readonly string[] {
  const isBroken = (it: (typeof hostInvariants)[number]): boolean =>
    (it.over === "step" && "event" in view && !it.holds(view)) ||
    (it.over === "server" && "id" in view && !it.holds(view));
  return hostInvariants.filter(isBroken).map(({ name }) => name);
}

describe("invariants of a server beside its host", () => {
  it("all hold of what the kernel does", () => {
    for (const step of good) expect(violatedBy(step), JSON.stringify(step.event)).toEqual([]);
  });

  it.each(bad)("%s can fail", (name, view) => {
    expect(violatedBy(view)).toContain(name);
  });

  it("a violation says why, with its values", () => {
    expect(reasonsOf(hostInvariants, bad)).toMatchInlineSnapshot(`
      "
      Needed Timers Run
        n1 waits for its heartbeat timer, which does not run.
        n1 waits for its election timer, which does not run.
      The State Machine Has What Is Committed
        n1 has committed up to index 3, but its state machine has index 0.
        n1 has committed up to index 3, but its state machine has a snapshot without bytes.
      Awaited Snapshots Are Under Way
        n1 waits for its snapshot up to index 3 to reach n2, but nobody is sending it.
      A Late Report Changes Nothing
        n1 does not wait for its snapshot up to index 3 to reach n2, and reacts to the report on it.
      Timers Start When They Must
        n1 does not start its election timer again.
        n1 does not start its minimum-election timer again.
        n1 does not start its election timer again.
        n1 does not start its heartbeat timer again.
        n1 starts its election timer again without a reason.
      "
    `);
  });
});

describe("what a host knows", () => {
  const { term, ...about } = { term: leader.currentTerm, matchIndex: 1 };

  it("a timer that ran out does not run until it is started again", () => {
    const step = stepOf(leader, heartbeatTimeout);
    expect(hostAfter(step).timers).toEqual(["election", "heartbeat"]);
    expect(hostAfter(starting(step, [])).timers).toEqual(["election"]);
  });

  it("a peer is heard by an answer of this term, and by nothing else", () => {
    const heardBy = (it: Message): readonly string[] =>
      hostAfter(stepOf(leader, arrival(it))).heard;
    expect(heardBy(message("append-entries-accepted", { term, ...about }))).toEqual(["n2"]);
    expect(heardBy(message("heartbeat-response", { term }))).toEqual(["n2"]);
    expect(heardBy(message("heartbeat-response", { term: term - 1 }))).toEqual([]);
    expect(heardBy(message("request-vote-response", { term }))).toEqual([]);
    expect(heardBy(message("read-index-request", { term }))).toEqual([]);
  });

  it("a transfer is open until the host reports it, and a report is about one transfer", () => {
    expect(hostAfter(receiptOf(compacted, rejection)).transfers).toEqual([open]);
    expect(hostAfter(stepOf(sending, heartbeatTimeout)).transfers).toEqual([open]);
    expect(hostAfter(stepOf(sending, { ...report, lastIndex: 9 })).transfers).toEqual([open]);
    expect(hostAfter(stepOf(sending, report)).transfers).toEqual([]);
  });

  it("a quorum check begins with nobody heard", () => {
    const heard = acknowledgedBy(leader, ["n2", "n3"]);
    expect(stepOf(heard, electionTimeout).host.heard).toEqual(["n2", "n3"]);
    expect(hostAfter(stepOf(heard, electionTimeout)).heard).toEqual([]);
  });
});
