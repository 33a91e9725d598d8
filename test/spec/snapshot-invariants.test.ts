/** The invariants on snapshots, limits and responses hold for the kernel, and can be violated. */
import { describe, expect, it } from "vitest";
import type { Effect, Event, Message, Snapshot, State } from "../../kernel/index.ts";
import type { Always, KernelStep, ServerView } from "../../spec/index.ts";
import { flowInvariants } from "../../spec/properties/flow-invariants.ts";
import { snapshotInvariants } from "../../spec/properties/snapshot-invariants.ts";
import {
  acknowledgedBy,
  after,
  arrival,
  cluster,
  entries,
  heartbeatTimeout,
  leaderOf,
  leaderRoleOf,
  message,
  noOp,
  oneOfEach,
  propose,
  server,
} from "../kernel/build.ts";
import { bareStep, reasonsOf, receiptOf, sending, stepOf, tampered, viewOf } from "./build.ts";

const invariants = [...snapshotInvariants, ...flowInvariants];

function taken(lastIndex: number): Event {
  return { kind: "snapshot-taken", lastIndex };
}

function snapshot(lastIndex: number, lastTerm: number, size = 3): Snapshot {
  return { lastIndex, lastTerm, configuration: cluster(size) };
}

function install(it: Snapshot, term = 2): Message {
  return message("install-snapshot-request", { term, snapshot: it });
}

function append(prevLogIndex: number, prevLogTerm: number, terms: readonly number[]): Message {
  const added = entries(terms, prevLogIndex + 1);
  return message("append-entries-request", { term: 2, prevLogIndex, prevLogTerm, entries: added });
}

const follower = server({ log: [1, 1, 2, 2], commitIndex: 3, leaderId: "n2" });
const compacted = after(follower, [taken(2)]);
const other = server({ log: [1, 1, 1, 1], currentTerm: 2, commitIndex: 3, leaderId: "n2" });
const leader = acknowledgedBy(leaderOf(3, { log: [1, 1] }), ["n2"]);
const purged = after(leader, [taken(3)]);
const cut = after(leader, [propose("a"), taken(2)]);
const heard = message("heartbeat-response", { from: "n3", term: 2 });
const lacks = message("append-entries-rejected", { from: "n3", term: 2, prevLogIndex: 2 });
const transfers = receiptOf(cut, lacks);

const transfer = { peer: "n3", term: 2, lastIndex: 2 };
const states = [server(), follower, compacted, other, leader, purged, cut, transfers.after];
const events: readonly Event[] = [
  taken(1),
  taken(2),
  taken(3),
  propose("a"),
  heartbeatTimeout,
  { kind: "snapshot-sent", ...transfer },
  { kind: "snapshot-failed", ...transfer },
  { kind: "peer-unreachable", peer: "n2" },
  ...[
    install(snapshot(2, 1)),
    install(snapshot(3, 2)),
    install(snapshot(3, 1)),
    install(snapshot(9, 2)),
    append(0, 0, [1, 1]),
    append(2, 1, [2, 2, 2]),
    append(2, 2, [2]),
    append(6, 2, []),
    message("append-entries-accepted", { from: "n3", term: 2, matchIndex: 2 }),
    heard,
    lacks,
    ...oneOfEach,
  ].map(arrival),
];
const limits = { maxUncommittedChars: 1, maxCommandChars: 1, maxEntriesPerMessage: 1 };
const good = states.flatMap((state) =>
  events.flatMap((event) => [stepOf(state, event), stepOf(state, event, limits)]),
);

const compaction = stepOf(follower, taken(2));
const installed = receiptOf(server({ log: [1, 1], currentTerm: 2 }), install(snapshot(4, 2)));
const longer = receiptOf(installed.after, append(4, 2, [2])).after;
const known = receiptOf(server({ log: [1, 1, 2, 2], currentTerm: 2 }), install(snapshot(3, 2)));
const nothingNew = receiptOf(follower, install(snapshot(3, 2)));
const served = receiptOf(purged, heard);
const accepted = receiptOf(follower, append(4, 2, [2]));
const repeated = receiptOf(follower, append(0, 0, [1, 1]));
const rejected = receiptOf(follower, append(6, 2, []));

function without(step: KernelStep, kind: Effect["kind"]): KernelStep {
  return tampered(
    step,
    {},
    step.effects.filter((effect) => effect.kind !== kind),
  );
}

/** The step with its write changed. */
function writing(step: KernelStep, change: Partial<Extract<Effect, { kind: "persist" }>>) {
  const effects = step.effects.map((effect) =>
    effect.kind === "persist" ? { ...effect, ...change } : effect,
  );
  return tampered(step, {}, effects);
}

/** The step with its answer changed. */
function answering(step: KernelStep, change: Partial<Message>): KernelStep {
  const effects = step.effects.map((effect) =>
    effect.kind === "send"
      ? sending({ ...effect.message, ...change } as Message, effect.early)
      : effect,
  );
  return tampered(step, {}, effects);
}

function also(step: KernelStep, effect: Effect): KernelStep {
  return tampered(step, {}, [...step.effects, effect]);
}

function sendSnapshot(it: Snapshot, to = "n3"): Effect {
  const request = { kind: "install-snapshot-request", from: "n1", to, term: 2 } as const;
  return { kind: "send-snapshot", message: { ...request, snapshot: it } };
}

const apply: Effect = { kind: "apply", entries: [noOp(4, 2)] };
const wide = message("append-entries-request", { term: 2, entries: entries([1, 1]) });
const taking = stepOf(leader, propose("ab"), { maxCommandChars: 2 });

const bad: readonly (readonly [string, KernelStep])[] = [
  ["A Write Tells All That Changed", without(compaction, "persist")],
  ["A Write Tells All That Changed", writing(compaction, { snapshot: null })],
  ["A Write Tells All That Changed", writing(compaction, { snapshot: snapshot(2, 1, 5) })],
  ["A Write Tells All That Changed", writing(compaction, { snapshot: snapshot(2, 2) })],
  ["A Write Tells All That Changed", writing(accepted, { entries: [] })],
  ["A Write Tells All That Changed", tampered(accepted, { log: follower.log })],
  ["Compaction Keeps What Follows", tampered(compaction, { log: purged.log })],
  ["Compaction Keeps What Follows", tampered(compaction, { log: after(other, [taken(2)]).log })],
  ["Compaction Keeps What Follows", tampered(compaction, { commitIndex: 4 })],
  ["A Snapshot Replaces Or Is Known", tampered(installed, { log: longer.log })],
  ["A Snapshot Replaces Or Is Known", tampered(known, { log: compacted.log })],
  [
    "A Snapshot Replaces Or Is Known",
    also(known, { kind: "install-snapshot", snapshot: snapshot(3, 2) }),
  ],
  [
    "A Snapshot Replaces Or Is Known",
    also(bareStep(follower, {}), { kind: "install-snapshot", snapshot: snapshot(3, 2) }),
  ],
  ["A Snapshot Replaces Or Is Known", bareStep(follower, { log: compacted.log })],
  ["A Snapshot Is Installed Or Entries Are Applied", also(installed, apply)],
  [
    "A Snapshot Is Installed Or Entries Are Applied",
    also(installed, { kind: "install-snapshot", snapshot: snapshot(4, 2) }),
  ],
  ["A Snapshot Is Acknowledged", without(installed, "send")],
  ["A Snapshot Is Acknowledged", without(nothingNew, "send")],
  ["A Snapshot Is Acknowledged", answering(installed, { matchIndex: 3 })],
  ["A Snapshot Is Acknowledged", answering(installed, { matchIndex: 5 })],
  ["A Snapshot Is Acknowledged", answering(installed, { kind: "heartbeat-response" })],
  [
    "A Leader Sends Its Own Snapshot",
    also(without(transfers, "send-snapshot"), sendSnapshot(snapshot(1, 1))),
  ],
  ["A Leader Sends Its Own Snapshot", also(transfers, sendSnapshot(snapshot(2, 1), "n2"))],
  [
    "A Leader Sends Its Own Snapshot",
    also(stepOf(transfers.after, heartbeatTimeout), sendSnapshot(snapshot(2, 1))),
  ],
  ["A Peer That Lags Is Served", without(served, "send-snapshot")],
  ["A Peer That Lags Is Served", without(receiptOf(leader, heard), "send")],
  ["Proposals Are Taken Within Limits", tampered(taking, { log: leader.log })],
  [
    "Proposals Are Taken Within Limits",
    { ...taking, config: { ...taking.config, maxCommandChars: 1 } },
  ],
  [
    "Proposals Are Taken Within Limits",
    {
      ...stepOf(taking.after, propose("c")),
      config: { ...taking.config, maxUncommittedChars: 2 },
    },
  ],
  [
    "Messages Are As Full As They May Be",
    also(stepOf(leader, heartbeatTimeout, { maxEntriesPerMessage: 1 }), sending(wide)),
  ],
  [
    "Messages Are As Full As They May Be",
    also(stepOf(leader, heartbeatTimeout, { maxCharsPerMessage: 3 }), sending(wide)),
  ],
  [
    "A Broken Connection Loses What Was In Flight",
    tampered(stepOf(cut, { kind: "peer-unreachable", peer: "n2" }), { role: cut.role }),
  ],
  [
    "A Retry Frees Only The Room It Needs",
    tampered(
      stepOf(cut, {
        kind: "message",
        message: {
          kind: "heartbeat-response",
          from: "n2",
          to: "n1",
          term: cut.currentTerm,
          context: [],
        },
      }),
      { role: leader.role },
    ),
  ],
  [
    "A Batch Is Taken Whole And In Order",
    {
      ...stepOf(leader, { kind: "propose-batch", commands: ["b", "a"] }),
      event: { kind: "propose-batch", commands: ["a", "b"] },
    },
  ],
  [
    "What Is Sent Is In Flight",
    also(stepOf(leader, heartbeatTimeout), sending({ ...wide, to: "n2" })),
  ],
  ["Every AppendEntries Is Answered", without(accepted, "send")],
  ["Every AppendEntries Is Answered", without(repeated, "send")],
  ["Every AppendEntries Is Answered", answering(repeated, { matchIndex: 3 })],
  ["Every AppendEntries Is Answered", answering(accepted, { to: "n3" })],
  ["Every AppendEntries Is Answered", answering(rejected, { prevLogIndex: 5 })],
  [
    "Every AppendEntries Is Answered",
    also(without(rejected, "send"), sending(message("append-entries-accepted", { to: "n2" }))),
  ],
  [
    "A Pipeline Sends Nothing Twice",
    also(
      receiptOf(leader, message("append-entries-accepted", { from: "n2", term: 2, matchIndex: 3 })),
      sending(message("append-entries-request", { to: "n2", entries: entries([1]) })),
    ),
  ],
];

const overSteps = invariants.filter((it): it is OverStep => it.over === "step");
type OverStep = Extract<Always, { over: "step" }>;

describe("invariants of steps", () => {
  it.each(overSteps.map((it) => [it.name, it] as const))(
    "%s: holds of what the kernel does",
    (_, { holds }) => {
      expect(good.filter((step) => !holds(step))).toEqual([]);
    },
  );

  it.each(bad)("%s: can fail (%#)", (name, step) => {
    expect(overSteps.find((it) => it.name === name)?.holds(step)).toBe(false);
  });

  it("a violation says why, with its values", () => {
    expect(reasonsOf(invariants, [...bad, ...badStates])).toMatchInlineSnapshot(`
      "
      A Write Tells All That Changed
        After this step the log of n1 is a snapshot up to 2 and [2 2], but its writes give [1 1 2 2].
        After this step the log of n1 is a snapshot up to 2 and [2 2], but its writes give [1 1 2 2].
        After this step the log of n1 is a snapshot up to 2 and [2 2], but its writes give a snapshot up to 2 and [2 2].
        After this step the log of n1 is a snapshot up to 2 and [2 2], but its writes give a snapshot up to 2 and [2 2].
        After this step the log of n1 is [1 1 2 2 2], but its writes give [1 1 2 2].
        After this step the log of n1 is [1 1 2 2], but its writes give [1 1 2 2 2].
      Compaction Keeps What Follows
        n1 takes a snapshot up to index 2, and its log becomes a snapshot up to 2 and [] instead of a snapshot up to 2 and [2].
        n1 takes a snapshot up to index 2, and its log becomes a snapshot up to 2 and [1 1] instead of a snapshot up to 2 and [2 2].
        n1 takes a snapshot up to index 2, and its log becomes a snapshot up to 2 and [2 2] instead of a snapshot up to 2 and [2 2].
      A Snapshot Replaces Or Is Known
        n1 installs the snapshot of n2 up to index 4, and its log becomes a snapshot up to 4 and [2]; it was [1 1].
        n1 does not install the snapshot of n2 up to index 3, and its log becomes [2 2]; it was [1 1 2 2].
        n1 installs the snapshot of n2 up to index 3, and its log becomes [1 1 2 2]; it was [1 1 2 2].
        n1 replaces the beginning of its log, but received no snapshot.
        n1 replaces the beginning of its log, but received no snapshot.
      A Snapshot Is Installed Or Entries Are Applied
        n1 installs a snapshot and gives its state machine more in the same step.
        n1 installs a snapshot and gives its state machine more in the same step.
      A Snapshot Is Acknowledged
        n1 must acknowledge the snapshot of n2 up to index 4, but answers nothing.
        n1 must acknowledge the snapshot of n2 up to index 3, but answers nothing.
        n1 must acknowledge the snapshot of n2 up to index 4, but answers n2 by append-entries-accepted up to index 3.
        n1 must acknowledge the snapshot of n2 up to index 4, but answers n2 by append-entries-accepted up to index 5.
        n1 must acknowledge the snapshot of n2 up to index 4, but answers n2 by heartbeat-response up to index 4.
      A Leader Sends Its Own Snapshot
        n1 sends n3 a snapshot up to index 1. Its log begins after index 2, and n3 has 0.
        n1 sends n2 a snapshot up to index 2. Its log begins after index 2, and n2 has 3.
        n1 sends n3 a snapshot up to index 2. Its log begins after index 2, and n3 has 0.
      A Peer That Lags Is Served
        n1 sends n3 nothing, although n3 has only 0 of 3 entries.
        n1 sends n3 nothing, although n3 has only 0 of 3 entries.
      Proposals Are Taken Within Limits
        n1 refuses a command of 2 characters with 0 uncommitted; the limits are 2 and 67108864.
        n1 takes a command of 2 characters with 0 uncommitted; the limits are 1 and 67108864.
        n1 takes a command of 1 characters with 2 uncommitted; the limits are 2 and 2.
      Messages Are As Full As They May Be
        n1 sends n1 2 entries with 4 characters of a log that ends at 3; the limits are 1 and 1048576.
        n1 sends n1 2 entries with 4 characters of a log that ends at 3; the limits are 64 and 3.
      A Broken Connection Loses What Was In Flight
        n1 lost the connection to n2 and must go on at index 4.
      A Retry Frees Only The Room It Needs
        n1 forgets that entries up to index 4 are in flight to n2.
      A Batch Is Taken Whole And In Order
        n1 is asked for a b, and appends b a.
      What Is Sent Is In Flight
        n1 sends n2 4 characters up to index 2, and does not count them as in flight.
      Every AppendEntries Is Answered
        n1 must accept what n2 sent to follow index 4, but answers nothing.
        n1 must accept what n2 sent to follow index 0, but answers nothing.
        n1 must accept what n2 sent to follow index 0, but answers n2 by append-entries-accepted up to index 3.
        n1 must accept what n2 sent to follow index 4, but answers n3 by append-entries-accepted up to index 5.
        n1 must reject what n2 sent to follow index 6, but answers n2 by append-entries-rejected.
        n1 must reject what n2 sent to follow index 6, but answers n2 by append-entries-accepted up to index 0.
      A Pipeline Sends Nothing Twice
        n1 sends n2 entries again that are still in flight.
      A Transfer Brings What Is Missing
        n1 waits for n3 to get a snapshot up to index 2. n3 has 2 entries, and the log of n1 begins after 2.
        n1 waits for n3 to get a snapshot up to index 3. n3 has 0 entries, and the log of n1 begins after 2.
      The Network Holds No More Than The Window
        n1 has 3 AppendEntries under way to n3: more than its window allows.
      The Window Is Kept And Used
        n1 sent n3 more although what was in flight had reached a limit.
        n1 does not send n3 the entry at 1, although it may.
      "
    `);
  });

  it("each can", () => {
    const failing = new Set(bad.map(([name]) => name));
    expect(overSteps.map(({ name }) => name).filter((name) => !failing.has(name))).toEqual([]);
  });
});

type Peer = ReturnType<typeof leaderRoleOf>["peers"][number];

/** The leader in `state`, which knows this of n3. */
function knowing(state: State, change: Partial<Peer>): ServerView {
  const role = leaderRoleOf(state);
  const peers = role.peers.map((peer) => (peer.id === "n3" ? { ...peer, ...change } : peer));
  return viewOf({ ...state, role: { ...role, peers } }, {}, { maxCharsInFlight: 2 });
}

const flights = [1, 1, 1].map((chars, i) => ({ lastIndex: i + 1, chars }));

const badStates: readonly (readonly [string, ServerView])[] = [
  ["A Transfer Brings What Is Missing", knowing(transfers.after, { matchIndex: 2 })],
  ["A Transfer Brings What Is Missing", knowing(transfers.after, { nextIndex: 4 })],
  [
    "The Network Holds No More Than The Window",
    {
      ...viewOf(leader),
      host: { ...viewOf(leader).host, inFlight: flights.map((it) => ({ peer: "n3", ...it })) },
    },
  ],
  ["The Window Is Kept And Used", knowing(leader, { inFlight: flights })],
  ["The Window Is Kept And Used", knowing(leader, { mode: "replicate", nextIndex: 1 })],
];

describe("invariants of servers", () => {
  const overServers = invariants.filter((it) => it.over === "server");

  it.each(overServers.map((it) => [it.name, it] as const))(
    "%s: holds of states that the kernel makes",
    (_, { holds }) => {
      const views = [...good.map((step) => viewOf(step.after)), viewOf(null)];
      expect(views.filter((view) => !holds(view))).toEqual([]);
      expect(holds(knowing(leader, { mode: "replicate", inFlight: flights.slice(0, 2) }))).toBe(
        true,
      );
    },
  );

  it.each(badStates)("%s: can fail (%#)", (name, view) => {
    expect(overServers.find((it) => it.name === name)?.holds(view)).toBe(false);
  });

  it("each can", () => {
    const failing = new Set(badStates.map(([name]) => name));
    expect(overServers.map(({ name }) => name).filter((name) => !failing.has(name))).toEqual([]);
  });
});
