/** Every invariant of membership holds of what the kernel does, and can fail. */
import { describe, expect, it } from "vitest";
import type { Configuration, Entry, Event, Peer, State } from "../../kernel/index.ts";
import { membershipInvariants } from "../../spec/index.ts";
import type { KernelStep, ServerView } from "../../spec/properties/property.ts";
import {
  acknowledgedBy,
  allPersisted,
  arrival,
  candidateOf,
  cluster,
  configurationEntry,
  electionTimeout,
  joint,
  leaderOf,
  leaderRoleOf,
  message,
  server,
} from "../kernel/build.ts";
import { bareStep, reasonsOf, sending, stepOf, tampered, viewOf } from "./build.ts";

const n123 = ["n1", "n2", "n3"];
const n23 = ["n2", "n3"];
const change = (voters: readonly string[], learners: readonly string[] = []): Event => ({
  kind: "propose-configuration",
  voters,
  learners,
});
const ready = acknowledgedBy(leaderOf(3), n23);
const removing = stepOf(ready, change(n23));
const left = acknowledgedBy(removing.after, n23);
const lastAck = message("append-entries-accepted", { from: "n3", matchIndex: 3 });
const almostGone = acknowledgedBy(left, ["n2"]);
const gone = stepOf(almostGone, arrival(lastAck));
const learning = acknowledgedBy(leaderOf(cluster(2, { learners: ["n3"] })), ["n2", "n3"]);
const behind = acknowledgedBy(stepOf(learning, { kind: "propose", command: "x" }).after, ["n2"]);
const vote = arrival(message("request-vote-response", { from: "n2" }));
const candidate = candidateOf(3);
const notMember = message("pre-vote-response", {
  from: "n1",
  to: "n2",
  voteGranted: false,
  removedAt: 1,
});

/** A log of these configurations, from index 1 on. */
function logOf(...configurations: readonly Configuration[]): readonly Entry[] {
  return configurations.map((it, i) => configurationEntry(i + 1, 1, it));
}

const both = joint(n123, n23);
const after = { ...both, outgoingVoters: [] };

function leading(state: State, change: Partial<State>): ServerView {
  return viewOf({
    ...leaderOf(3),
    ...change,
    log: state.log,
    configurations: state.configurations,
  });
}

function heard(isHeard: boolean): State {
  const role = leaderRoleOf(ready);
  const peers = role.peers.map((peer): Peer => ({ ...peer, silentFor: isHeard ? 0 : 2 }));
  return { ...ready, role: { ...role, peers } };
}

const goodViews: readonly (readonly [string, ServerView])[] = [
  ["a server that is down", viewOf(null)],
  ["a leader", viewOf(ready)],
  ["a leader whose change is open", viewOf(removing.after)],
  ["a leader that left the old members", viewOf(left)],
  ["a leader that was removed", viewOf(gone.after)],
  ["a leader that found a change", viewOf(leaderOf(3, { log: logOf(both), commitIndex: 1 }))],
  ["a leader that found its end", viewOf(leaderOf(3, { log: logOf(both, after) }))],
  ["a server that knew nobody", viewOf(server({ bootstrap: cluster(0), log: logOf(both, after) }))],
];

const badViews: readonly (readonly [string, ServerView])[] = [
  ["Voters Change By Joint Consensus", viewOf(server({ log: logOf(after) }))],
  ["Voters Change By Joint Consensus", viewOf(server({ log: logOf(joint(["n9"], n23)) }))],
  ["Voters Change By Joint Consensus", viewOf(server({ log: logOf(both, cluster(3)) }))],
  ["Voters Change By Joint Consensus", viewOf(server({ log: logOf(both, both) }))],
  [
    "The Log Decides Who Is A Member",
    viewOf({
      ...server({ log: logOf(both) }),
      configurations: server({ log: logOf(after) }).configurations,
    }),
  ],
  [
    "A Joint Configuration Is Left Once Committed",
    leading(server({ log: logOf(both) }), { commitIndex: 1 }),
  ],
  [
    "A Joint Configuration Is Left Once Committed",
    leading(server({ log: logOf(both, after) }), { commitIndex: 0 }),
  ],
  [
    "Enough Votes Win",
    viewOf({ ...candidate, role: { kind: "candidate", votesGranted: ["n1", "n2"] } }),
  ],
  ["A Removed Leader Hands Over", viewOf({ ...almostGone, commitIndex: 3 })],
];

const goodSteps: readonly (readonly [string, KernelStep])[] = [
  ["a change", removing],
  ["the removal of the leader", gone],
  ["an election", stepOf(candidate, vote)],
  ["an election of one", stepOf(candidateOf(1), allPersisted(candidateOf(1)))],
  ["a quorum check", stepOf(heard(true), electionTimeout)],
  ["a quorum check that fails", stepOf(heard(false), electionTimeout)],
  ["a quorum check that is off", stepOf(heard(false), electionTimeout, { checkQuorum: false })],
  ["a promotion", stepOf(learning, change(n123))],
  ["a promotion that is refused", stepOf(behind, change(n123))],
  ["a later term", stepOf(ready, arrival(message("heartbeat-request", { term: 9 })))],
];

const follower = { role: { kind: "follower", reads: [] }, leaderId: null } as const;
const promoted = server({ log: logOf(joint(["n1", "n2"], n123)) }).configurations;

const badSteps: readonly (readonly [string, KernelStep])[] = [
  ["A Leader Leads Until Its Removal Is Committed", bareStep(ready, follower)],
  ["A Leader Leads Until Its Removal Is Committed", bareStep(left, follower)],
  ["A Majority Of Each Half Elects", tampered(stepOf(candidate, allPersisted(candidate)), ready)],
  [
    "A Majority Of Each Half Elects",
    tampered(stepOf(candidateOf(both), vote), { role: leaderRoleOf(ready) }),
  ],
  [
    "A Majority Of Each Half Keeps A Leader",
    tampered(stepOf(heard(false), electionTimeout), ready),
  ],
  [
    "A Majority Of Each Half Keeps A Leader",
    tampered(stepOf(heard(true), electionTimeout), follower),
  ],
  [
    "A Removed Leader Leaves In Time",
    tampered(stepOf(gone.after, electionTimeout), { role: gone.after.role }),
  ],
  [
    "A Leader Counts Silence",
    tampered(stepOf(heard(true), electionTimeout), { role: heard(true).role }),
  ],
  [
    "A Change Needs Servers That Answer",
    tampered(stepOf(heard(false), change(["n1", "n2"])), removing.after),
  ],
  ["A Change Is Refused For A Reason", tampered(removing, ready)],
  [
    "A Removed Server Is Told",
    tampered(stepOf(ready, arrival(message("pre-vote-request"))), {}, [sending(notMember)]),
  ],
  [
    "Every Candidate Is Answered",
    tampered(stepOf(candidate, arrival(message("pre-vote-request"))), {}, []),
  ],
  ...[
    tampered(stepOf(server(), arrival(message("heartbeat-request"))), { blocksCandidate: true }),
    tampered(stepOf(server(), electionTimeout), { blocksCandidate: true }),
    tampered(stepOf(server({ log: [1] }), arrival(message("pre-vote-request"))), {
      blocksCandidate: true,
    }),
  ].map((step) => ["A Non-Voter Campaigns Only For A Blocked Candidate", step] as const),
  [
    "A Removed Server Learns It",
    tampered(stepOf(candidate, arrival({ ...notMember, from: "n2", to: "n1" })), {}, []),
  ],
  [
    "Only Caught-Up Learners Are Promoted",
    tampered(stepOf(behind, change(n123)), {
      configurations: [...behind.configurations, ...promoted],
    }),
  ],
];

function violatedBy(view: ServerView): readonly string[] {
  const broken = membershipInvariants.filter((it) => it.over === "server" && !it.holds(view));
  return broken.map(({ name }) => name);
}

function violatedIn(step: KernelStep): readonly string[] {
  const broken = membershipInvariants.filter((it) => it.over === "step" && !it.holds(step));
  return broken.map(({ name }) => name);
}

describe("invariants of membership", () => {
  it.each(goodViews)("all hold of %s", (_, view) => {
    expect(violatedBy(view)).toEqual([]);
  });

  it.each(goodSteps)("all hold of %s", (_, step) => {
    expect(violatedIn(step)).toEqual([]);
  });

  it.each(badViews)("%s can fail", (name, view) => {
    expect(violatedBy(view)).toContain(name);
  });

  it.each(badSteps)("%s can fail", (name, step) => {
    expect(violatedIn(step)).toContain(name);
  });

  it("a violation says why, with its values", () => {
    expect(reasonsOf(membershipInvariants, [...badViews, ...badSteps])).toMatchInlineSnapshot(`
      "
      Voters Change By Joint Consensus
        n1 has the members {n2 n3} at index 1 right after {n1 n2 n3}.
        n1 has the members {n2 n3 | n9} at index 1 right after {n1 n2 n3}.
        n1 has the members {n1 n2 n3} at index 2 right after {n2 n3 | n1 n2 n3}.
        n1 has the members {n2 n3 | n1 n2 n3} at index 2 right after {n2 n3 | n1 n2 n3}.
      The Log Decides Who Is A Member
        n1 uses the members {n2 n3} of index 1, but its log says {n2 n3 | n1 n2 n3}.
      A Joint Configuration Is Left Once Committed
        n1 has committed the joint configuration at index 1, and stays in it.
        n1 leaves the joint configuration at index 1, but has committed only up to 0.
      Enough Votes Win
        n1 is still candidate with the votes of n1 and n2.
      A Removed Leader Hands Over
        n1 leads on although the members at index 3, which are committed, are {n2 n3}.
      A Leader Leads Until Its Removal Is Committed
        n1 stops leading term 1 with no reason to.
        n1 stops leading term 1 with no reason to.
      A Majority Of Each Half Elects
        n1 wins term 1 with the votes of n1 and n1; the voters are {n1 n2 n3}.
        n1 wins term 1 with the votes of n1 and n2; the voters are {n2 n3 | n1 n2 n3}.
      A Majority Of Each Half Keeps A Leader
        n1 heard nobody since its last check and leads on; the voters are {n1 n2 n3}.
        n1 heard n2 and n3 since its last check and steps down; the voters are {n1 n2 n3}.
      A Removed Leader Leaves In Time
        n1 was removed, and leads on after an election timeout.
      A Leader Counts Silence
        n1 counts 0 election timeouts since n2 answered, but there were 0 before this step.
      A Change Needs Servers That Answer
        n1 starts a change to the voters n1 and n2, but only n1 have answered lately.
      A Change Is Refused For A Reason
        n1 refuses to change the voters to n2 and n3 without a reason.
      A Removed Server Is Told
        n1 tells n2 that it was removed at 1; the members committed at 0 are {n1 n2 n3}.
      Every Candidate Is Answered
        n1 does not answer n2, which asks for its vote in term 1.
      A Non-Voter Campaigns Only For A Blocked Candidate
        n1 knows a leader, but still blocks a candidate.
        n1 blocks a candidate, but nobody asks for its vote.
        n1 will campaign in the place of n2, whose log ends with index 0 of term 0.
      A Removed Server Learns It
        n1 is told that it was removed at 1, knows the members of 0, and does not tell its host.
      Only Caught-Up Learners Are Promoted
        n1 makes n3 a voter, but n3 has only 1 of 2 committed entries.
      "
    `);
  });

  it("can each fail", () => {
    const shown = new Set([...badViews, ...badSteps].map(([name]) => name));
    const names = membershipInvariants.map(({ name }) => name);
    expect(names.filter((name) => !shown.has(name))).toEqual([]);
  });
});
