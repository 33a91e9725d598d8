/** Every invariant of messages holds of what correct servers send each other, and can fail. */
import { describe, expect, it } from "vitest";
import { step } from "../../kernel/index.ts";
import { messageInvariants } from "../../spec/properties/message-invariants.ts";
import type { KernelStep } from "../../spec/properties/property.ts";
import {
  acknowledgedBy,
  cluster,
  electionTimeout,
  entries,
  leaderOf,
  message,
  server,
} from "../kernel/build.ts";
import { reasonsOf, receiptOf, sending, stepOf, tampered } from "./build.ts";

const follower = server({ log: [1, 2], leaderId: "n2", leaderContact: true });
const leader = acknowledgedBy(leaderOf(3, { log: [1, 2] }), ["n2", "n3"]);
const term = leader.currentTerm;

const append = message("append-entries-request", {
  term: 2,
  prevLogIndex: 2,
  prevLogTerm: 2,
  entries: entries([2], 3),
  leaderCommit: 9,
});
const question = message("append-entries-request", {
  term: 2,
  prevLogIndex: 1,
  prevLogTerm: 1,
  leaderCommit: 2,
});
const heartbeat = message("heartbeat-request", { term: 2, leaderCommit: 1 });
const snapshot = message("install-snapshot-request", {
  term: 2,
  snapshot: { lastIndex: 5, lastTerm: 2, configuration: cluster(3) },
});
const known = message("install-snapshot-request", {
  term: 2,
  snapshot: { lastIndex: 1, lastTerm: 1, configuration: cluster(3) },
});

const good: readonly (readonly [string, KernelStep])[] = [
  ["an append", receiptOf(follower, append)],
  ["a question", receiptOf(follower, question)],
  ["a heartbeat", receiptOf(follower, heartbeat)],
  ["a snapshot", receiptOf(follower, snapshot)],
  ["a snapshot of what is committed", receiptOf({ ...follower, commitIndex: 2 }, known)],
  ["a rejection", receiptOf(follower, { ...append, prevLogIndex: 9, entries: [] })],
  ["an acknowledgement", receiptOf(leader, message("append-entries-accepted", { term }))],
  ["a quorum check", stepOf(leader, electionTimeout)],
  ["a quorum check that is off", stepOf(leader, electionTimeout, { checkQuorum: false })],
];

function acknowledging(matchIndex: number): readonly KernelStep["effects"][number][] {
  return [sending(message("append-entries-accepted", { from: "n1", to: "n2", matchIndex }))];
}

const beyond = message("heartbeat-request", { term: 2, leaderCommit: 9 });
const otherLeader = message("heartbeat-request", { term });
const forged = message("append-entries-accepted", { term, matchIndex: 99 });
const overwriting = { ...append, prevLogIndex: 1, prevLogTerm: 1, entries: entries([2], 2) };
const committed = server({ log: [1, 1], currentTerm: 2, commitIndex: 2 });

const bad: readonly (readonly [string, string, KernelStep])[] = [
  ["Nothing Impossible Arrives", "a commit of what was never sent", receiptOf(follower, beyond)],
  ["Nothing Impossible Arrives", "a second leader", receiptOf(leader, otherLeader)],
  ["Nothing Impossible Arrives", "a forged acknowledgement", receiptOf(leader, forged)],
  [
    "Nothing Impossible Arrives",
    "a message of another",
    receiptOf(leader, { ...forged, to: "n3" }),
  ],
  ["Nothing Impossible Arrives", "no message", receiptOf(leader, { ...forged, matchIndex: -1 })],
  ["Nothing Impossible Arrives", "other entries", receiptOf(committed, overwriting)],
  [
    "A Follower Commits What Its Leader Vouched For",
    "the end of its own log",
    tampered(receiptOf(follower, question), { commitIndex: 2 }),
  ],
  [
    "A Follower Commits What Its Leader Vouched For",
    "more than a heartbeat says",
    tampered(receiptOf(follower, heartbeat), { commitIndex: 2 }),
  ],
  [
    "A Follower Commits What Its Leader Vouched For",
    "more than the snapshot",
    tampered(receiptOf(follower, snapshot), { commitIndex: 6 }),
  ],
  [
    "A Follower Commits What Its Leader Vouched For",
    "by itself",
    tampered(stepOf(follower, electionTimeout), { commitIndex: 1 }),
  ],
  [
    "An Acknowledgement Vouches For Its Message",
    "the end of its own log",
    tampered(receiptOf(follower, question), {}, acknowledging(2)),
  ],
  [
    "An Acknowledgement Vouches For Its Message",
    "more than the snapshot",
    tampered(receiptOf(follower, snapshot), {}, acknowledging(6)),
  ],
  [
    "An Acknowledgement Vouches For Its Message",
    "unasked",
    tampered(receiptOf(follower, heartbeat), {}, acknowledging(0)),
  ],
];

function violatedBy(it: KernelStep): readonly string[] {
  const broken = messageInvariants.filter((rule) => rule.over === "step" && !rule.holds(it));
  return broken.map(({ name }) => name);
}

describe("invariants of messages", () => {
  it.each(good)("all hold of %s", (_, it) => {
    expect(violatedBy(it)).toEqual([]);
    expect(step(it.config, it.before, it.event).state).toEqual(it.after);
  });

  it.each(bad)("%s can fail: %s", (name, _, it) => {
    expect(violatedBy(it)).toContain(name);
  });

  it("a violation says why, with its values", () => {
    expect(
      reasonsOf(
        messageInvariants,
        bad.map(([name, , step]) => [name, step]),
      ),
    ).toMatchInlineSnapshot(`
      "
      Nothing Impossible Arrives
        n1 is sent what no correct server sends: heartbeat-request of term 2 from n2 (impossible-commit).
        n1 is sent what no correct server sends: heartbeat-request of term 3 from n2 (second-leader-of-term).
        n1 is sent what no correct server sends: append-entries-accepted of term 3 from n2 (impossible-acknowledgement).
        n1 is sent what no correct server sends: append-entries-accepted of term 3 from n2 (not-addressed-here).
        n1 is sent what no correct server sends: append-entries-accepted of term 3 from n2 (malformed).
        n1 is sent what no correct server sends: append-entries-request of term 2 from n2 (conflicts-with-committed).
      A Follower Commits What Its Leader Vouched For
        n1 commits up to index 2, but may only up to 1.
        n1 commits up to index 2, but may only up to 1.
        n1 commits up to index 6, but may only up to 5.
        n1 commits up to index 1, but may only up to 0.
      An Acknowledgement Vouches For Its Message
        n1 acknowledges index 2 to n2, but may acknowledge 1.
        n1 acknowledges index 6 to n2, but may acknowledge 5.
        n1 acknowledges index 0 to n2, but may acknowledge nothing.
      "
    `);
  });

  it("can each fail", () => {
    const shown = new Set(bad.map(([name]) => name));
    expect(messageInvariants.map(({ name }) => name).filter((it) => !shown.has(it))).toEqual([]);
  });
});
