/** Every step invariant holds of steps that the kernel takes, and can fail. */
import { describe, expect, it } from "vitest";
import type { Event, Message, State } from "../../kernel/index.ts";
import type { KernelStep } from "../../spec/properties/property.ts";
import { stepInvariants } from "../../spec/properties/step-invariants.ts";
import {
  acknowledgedBy,
  candidateOf,
  cluster,
  electionTimeout,
  heartbeatTimeout,
  leaderOf,
  leaderRoleOf,
  message,
  minimumElectionTimeout,
  oneOfEach,
  propose,
  server,
} from "../kernel/build.ts";
import { bareStep, reasonsOf, receiptOf, sending, stepOf, tampered } from "./build.ts";

const follower = server({ log: [1, 2], leaderId: "n2", leaderContact: true });
const alone = server({ log: [1, 2] });
const leader = leaderOf(3, { log: [1, 2] });
const ready = acknowledgedBy(leader, ["n2", "n3"]);
const handingOver = stepOf(ready, { kind: "transfer-leadership", to: "n2" }).after;
const longer = leaderOf(3, { log: [1, 2, 2, 2] });
const change = { kind: "propose-configuration", voters: ["n1"], learners: [] } as const;
const preCandidate = stepOf(alone, electionTimeout).after;
const states = [
  server(),
  follower,
  alone,
  leader,
  ready,
  handingOver,
  candidateOf(3),
  preCandidate,
];
const events: readonly Event[] = [
  electionTimeout,
  heartbeatTimeout,
  minimumElectionTimeout,
  propose("x"),
  change,
  { kind: "read", read: "r1" },
  { kind: "transfer-leadership", to: "n2" },
  { kind: "campaign" },
  { kind: "snapshot-taken", lastIndex: 2 },
  { kind: "peer-unreachable", peer: "n2" },
  { kind: "lease-timeout" },
];

/** Real kernel steps in these states, for messages of several terms and for timeouts. */
const good: readonly KernelStep[] = states.flatMap((state) =>
  [{}, { preVote: false, checkQuorum: false }].flatMap((options) => [
    ...events.map((event) => stepOf(state, event, options)),
    ...oneOfEach.flatMap((it) =>
      [0, 1, 2, 3, 9].map((term) => receiptOf(state, { ...it, term } as Message, options)),
    ),
  ]),
);

const request = message("request-vote-request", { term: 9, lastLogIndex: 9, lastLogTerm: 8 });
const poll = message("pre-vote-request", { term: 9, lastLogIndex: 9, lastLogTerm: 8 });
const yes = { from: "n1", to: "n2", term: 9, voteGranted: true } as const;
const vote = sending({ kind: "request-vote-response", ...yes });
const preVote = sending({ kind: "pre-vote-response", ...yes });
const append = message("append-entries-request", { term: 2, prevLogIndex: 2, prevLogTerm: 2 });

function leading(change: Partial<ReturnType<typeof leaderRoleOf>["peers"][number]>): State {
  const role = leaderRoleOf(leader);
  const peers = role.peers.map((peer) => ({ ...peer, ...change }));
  return { ...leader, role: { ...role, peers } };
}

const rejection = message("append-entries-rejected", {
  term: leader.currentTerm,
  prevLogIndex: 1,
  conflictIndex: 1,
});

/** Of entry 1, while the leader's first message asked about entry 2. */
const stale = { ...rejection, prevLogIndex: 1 };

const bad: readonly (readonly [string, KernelStep])[] = [
  ["Applies What It Commits", bareStep(alone, { commitIndex: 1 })],
  ["A Stale Rejection Changes Nothing", tampered(receiptOf(leader, stale), {}, [sending(append)])],
  [
    "A Stale Rejection Changes Nothing",
    tampered(receiptOf(leader, stale), leading({ nextIndex: 4 })),
  ],
  [
    "A Stale Acknowledgement Changes Nothing",
    tampered(
      receiptOf(
        leader,
        message("append-entries-accepted", { term: leader.currentTerm, matchIndex: 0 }),
      ),
      leading({ nextIndex: 4 }),
    ),
  ],
  ["Monotonic Term", bareStep(follower, { currentTerm: 1 })],
  ["Monotonic Commit", bareStep({ ...follower, commitIndex: 2 }, { commitIndex: 1 })],
  [
    "Monotonic Commit",
    bareStep({ ...follower, commitIndex: 2 }, { log: server({ log: [1, 1] }).log }),
  ],
  ["One Vote Per Term", bareStep({ ...alone, votedFor: "n2" }, { votedFor: "n3" })],
  ["One Vote Per Term", bareStep({ ...alone, votedFor: "n2" }, { votedFor: null })],
  ["Higher Terms Are Adopted", tampered(receiptOf(alone, request), { currentTerm: 2 })],
  ["Changes Are Persisted First", bareStep(alone, { votedFor: "n2" })],
  ["Changes Are Persisted First", bareStep(alone, { log: server({ log: [1, 1] }).log })],
  [
    "Changes Are Persisted First",
    tampered(receiptOf(alone, request), {}, [...receiptOf(alone, request).effects].reverse()),
  ],
  [
    "Promises Wait For The Disk",
    tampered(receiptOf(alone, request), {}, [{ ...vote, early: true }]),
  ],
  ["Only Promises Wait For The Disk", tampered(receiptOf(alone, poll), {}, [sending(poll)])],
  ["Pre-Vote Promises Nothing", tampered(receiptOf(alone, poll), { votedFor: "n2" })],
  [
    "Pre-Vote Promises Nothing",
    tampered(receiptOf(alone, poll), {}, [{ kind: "reset-timer", timer: "election" }]),
  ],
  ["No Pre-Vote Under A Leader", tampered(receiptOf(follower, poll), {}, [preVote])],
  ["No Vote Under A Leader", tampered(receiptOf(follower, request), {}, [vote])],
  [
    "Pre-Vote Grants Can Be Counted",
    tampered(receiptOf(alone, poll), {}, [sending({ ...preVote.message, term: 2 } as Message)]),
  ],
  [
    "Votes Follow The Election Restriction",
    tampered(receiptOf(alone, { ...request, lastLogTerm: 1 }), {}, [vote]),
  ],
  [
    "Votes Follow The Election Restriction",
    tampered(receiptOf(alone, { ...request, lastLogTerm: 2, lastLogIndex: 1 }), {}, [vote]),
  ],
  ["Votes Follow The Election Restriction", tampered(receiptOf(alone, request), {}, [])],
  [
    "A Campaign Starts Without A Leader",
    tampered(stepOf(follower, electionTimeout), { leaderContact: true }),
  ],
  [
    "A Campaign Starts With No Votes",
    tampered(stepOf(alone, electionTimeout), {
      role: { kind: "pre-candidate", votesGranted: ["n1", "n2"] },
    }),
  ],
  [
    "A Campaign Starts With No Votes",
    tampered(stepOf(alone, electionTimeout), { role: { kind: "candidate", votesGranted: ["n2"] } }),
  ],
  [
    "Elections Start By Timeout Or Pre-Vote",
    bareStep(alone, { currentTerm: 3, role: { kind: "candidate", votesGranted: [] } }),
  ],
  [
    "No Proposal While Handing Over",
    tampered(stepOf(handingOver, propose("x")), { log: longer.log }),
  ],
  [
    "Only A Full Log Takes Over",
    tampered(stepOf(leader, heartbeatTimeout), {}, [
      sending(message("timeout-now-request", { from: "n1", to: "n2" })),
    ]),
  ],
  ["Changes Start In A Committed Term", tampered(stepOf(leader, change), { log: longer.log })],
  [
    "Reads Wait For A Commit In The Term",
    tampered(stepOf(leader, { kind: "read", read: "r1" }), {}, [
      { kind: "read-ready", read: "r1", index: 0 },
    ]),
  ],
  [
    "Every Read Is Answered Or Rejected",
    tampered(stepOf(leader, { kind: "read", read: "r1" }), { role: leader.role }),
  ],
  ["A Current Leader Is Followed", tampered(receiptOf(alone, append), { leaderId: null })],
  ["Only A Rejection Moves Back", bareStep(leading({ matchIndex: 1 }), leading({}))],
  ["Only A Rejection Moves Back", bareStep(leader, leading({ nextIndex: 1 }))],
  [
    "Only A Rejection Moves Back",
    tampered(receiptOf(leader, rejection), leading({ nextIndex: 1 })),
  ],
  [
    "A Rejection Skips A Conflicting Term",
    tampered(receiptOf(alone, append), {}, [
      sending({ ...rejection, from: "n1", to: "n2", prevLogIndex: 5, conflictIndex: 5 }),
    ]),
  ],
  [
    "A Rejection Skips A Conflicting Term",
    tampered(receiptOf(alone, append), {}, [
      sending({ ...rejection, from: "n1", to: "n2", prevLogIndex: 1, conflictIndex: 2 }),
    ]),
  ],
  [
    "A Rejection Leads To Where The Logs May Agree",
    tampered(receiptOf(leader, { ...rejection, prevLogIndex: 2 }), leading({ nextIndex: 3 })),
  ],
];

function violatedBy(step: KernelStep): readonly string[] {
  const broken = stepInvariants.filter((it) => it.over === "step" && !it.holds(step));
  return broken.map(({ name }) => name);
}

describe("step invariants", () => {
  it("all hold of what the kernel does", () => {
    expect(good.length).toBeGreaterThan(500);
    for (const step of good) expect(violatedBy(step), JSON.stringify(step.event)).toEqual([]);
  });

  it("do not walk through the indexes that a snapshot stands for", () => {
    const snapshot = { lastIndex: 2 ** 50, lastTerm: 1, configuration: cluster(3) };
    const far = leaderOf(3, { snapshot });
    const step = receiptOf(far, { ...rejection, term: far.currentTerm, prevLogIndex: 2 ** 50 });
    expect(step.effects).toMatchObject([{ kind: "send-snapshot" }]);
    expect(violatedBy(step)).toEqual([]);
  });

  it.each(bad)("%s can fail", (name, step) => {
    expect(violatedBy(step)).toContain(name);
  });

  it("a violation says why, with its values", () => {
    expect(reasonsOf(stepInvariants, bad)).toMatchInlineSnapshot(`
      "
      Applies What It Commits
        n1 commits index 1 and applies nothing.
      A Stale Rejection Changes Nothing
        n1 reacts to a stale rejection: n2 lacked entry 1, but its matchIndex is 0 and its nextIndex 3.
        n1 reacts to a stale rejection: n2 lacked entry 1, but its matchIndex is 0 and its nextIndex 3.
      A Stale Acknowledgement Changes Nothing
        n1 reacts to a stale acknowledgement of index 0 by n2, which has 0.
      Monotonic Term
        n1 goes back from term 2 to 1.
      Monotonic Commit
        n1 goes back from commit index 2 to 1.
        n1 changes entry 2, which it has committed.
      One Vote Per Term
        n1 changes its vote in term 2: it voted for n2, and now for n3.
        n1 changes its vote in term 2: it voted for n2, and now for nobody.
      Higher Terms Are Adopted
        n1 hears of term 9 and stays in term 2.
      Changes Are Persisted First
        n1 changes its term, vote or log, but does not write all of that first.
        n1 changes its term, vote or log, but does not write all of that first.
        n1 changes its term, vote or log, but does not write all of that first.
      Promises Wait For The Disk
        n1 sends a promise to n2 before it is on the disk: request-vote-response of term 9.
      Only Promises Wait For The Disk
        n1 sends n1 a message only after it wrote to its disk: pre-vote-request.
      Pre-Vote Promises Nothing
        n1 does more than answer the pre-vote of n2.
        n1 does more than answer the pre-vote of n2.
      No Pre-Vote Under A Leader
        n1 grants n2 a pre-vote although it hears n2.
      No Vote Under A Leader
        n1 votes for n2 in term 9 although it hears n2.
      Pre-Vote Grants Can Be Counted
        n1 grants the pre-vote of n2 in term 2 instead of 9.
      Votes Follow The Election Restriction
        n1 grants n2 its vote. The log of n1 ends with index 2 of term 2, that of n2 with index 9 of term 1.
        n1 grants n2 its vote. The log of n1 ends with index 2 of term 2, that of n2 with index 1 of term 2.
        n1 refuses n2 its vote. The log of n1 ends with index 2 of term 2, that of n2 with index 9 of term 8.
      A Campaign Starts Without A Leader
        n1 campaigns, but still follows a leader.
      A Campaign Starts With No Votes
        n1 starts as pre-candidate with the votes of n1 and n2.
        n1 starts as candidate with the votes of n2.
      Elections Start By Timeout Or Pre-Vote
        n1 starts a campaign in term 3 with no reason to.
      No Proposal While Handing Over
        n1 appends entry 5 while it hands over to n2.
      Only A Full Log Takes Over
        n1 tells n2 to campaign, but n2 has only 0 of 3 entries.
      Changes Start In A Committed Term
        n1 starts a change of members before it has committed an entry of its term 3.
      Reads Wait For A Commit In The Term
        n1 answers a read before it has committed an entry of its term 3.
      Every Read Is Answered Or Rejected
        n1 forgets read r1.
      A Current Leader Is Followed
        n1 hears n2, leader of term 2, but is follower and follows nobody.
      Only A Rejection Moves Back
        n1 lowers the matchIndex of n2 from 1 to 0.
        n1 lowers the nextIndex of n2 from 3 to 1 without a rejection.
        n1 lowers the nextIndex of n2 from 3 to 1 without a rejection.
      A Rejection Skips A Conflicting Term
        n1 rejects what follows index 5 because of term 0 from index 5 on; it should name term 0 and index 3.
        n1 rejects what follows index 1 because of term 0 from index 2 on; it should name term 1 and index 1.
      A Rejection Leads To Where The Logs May Agree
        n1 continues with n2 at index 3 instead of 1.
      "
    `);
  });

  it("can each fail", () => {
    const shown = new Set(bad.map(([name]) => name));
    expect(stepInvariants.map(({ name }) => name).filter((name) => !shown.has(name))).toEqual([]);
  });
});
