/** Every state invariant holds of states that the kernel makes, and can fail. */
import { describe, expect, it } from "vitest";
import type { Peer, State } from "../../kernel/index.ts";
import { append } from "../../kernel/vector.ts";
import type { ServerView } from "../../spec/properties/property.ts";
import { stateInvariants } from "../../spec/properties/state-invariants.ts";
import {
  acknowledgedBy,
  candidateOf,
  cluster,
  configurationEntry,
  entries,
  leaderOf,
  leaderRoleOf,
  noOp,
  server,
} from "../kernel/build.ts";
import { reasonsOf, viewOf } from "./build.ts";

const leader = leaderOf(3, { log: [1] });
const stored = { currentTerm: leader.currentTerm, votedFor: "n1" };
const candidate = candidateOf(3);
const twoEntries = server({ log: [1, 2] });
const falling = { ...twoEntries.log, entries: append(twoEntries.log.entries, noOp(3, 1)) };

function withPeer(change: Partial<Peer>): State {
  const role = leaderRoleOf(leader);
  return {
    ...leader,
    role: { ...role, peers: role.peers.map((peer) => ({ ...peer, ...change })) },
  };
}

const good: readonly (readonly [string, ServerView])[] = [
  ["a new server", viewOf(server())],
  ["a server that is down", viewOf(null)],
  ["a candidate", viewOf(candidate, { currentTerm: 1, votedFor: "n1" })],
  ["a leader", viewOf(leader, stored)],
  [
    "a leader that committed",
    viewOf(acknowledgedBy(leader, ["n2", "n3"]), {
      ...stored,
      entries: [...entries([1]), noOp(2, 2)],
    }),
  ],
  [
    "a server with a configuration",
    viewOf(server({ log: [configurationEntry(1, 1, cluster(3))] })),
  ],
];

const one = { lastIndex: 1, chars: 1 };
const two = { lastIndex: 2, chars: 1 };
const name = { origin: "n1", read: "r1" };
const leased = { round: null, waiting: [], lease: true };
const unserved = { round: null, waiting: [name], lease: false };
const committing = acknowledgedBy(leader, ["n2", "n3"]);
const bad: readonly (readonly [string, ServerView])[] = [
  ...[
    ["n1", "n1"],
    ["n2", "n1"],
  ].map((votesGranted) => {
    const role = { kind: "candidate", votesGranted } as const;
    return ["Every Answer Counts Once", viewOf({ ...candidate, role })] as const;
  }),
  [
    "Commits What A Quorum Stored",
    viewOf({ ...acknowledgedBy(leader, ["n2", "n3"]), commitIndex: 1 }, stored),
  ],
  ["Commit Within Log", viewOf({ ...twoEntries, commitIndex: 3 })],
  ["Terms Grow Along Log", viewOf({ ...twoEntries, currentTerm: 1 })],
  ["Terms Grow Along Log", viewOf({ ...twoEntries, log: { ...twoEntries.log, baseTerm: 2 } })],
  ["Terms Grow Along Log", viewOf({ ...twoEntries, log: falling })],
  [
    "Latest Configuration In Force",
    viewOf({
      ...twoEntries,
      configurations: [...twoEntries.configurations].concat(
        server({ log: [1, configurationEntry(2, 2, cluster(3))] }).configurations.slice(1),
      ),
    }),
  ],
  [
    "Latest Configuration In Force",
    viewOf({
      ...server({ log: [configurationEntry(1, 1, cluster(1))] }),
      configurations: server().configurations,
    }),
  ],
  ["Campaigns For Itself", viewOf({ ...candidate, votedFor: "n2" })],
  ["Campaigns For Itself", viewOf({ ...leader, votedFor: null })],
  [
    "Only Voters Campaign",
    viewOf({ ...candidate, role: { kind: "candidate", votesGranted: ["n9"] } }),
  ],
  ["Leader Knows Itself", viewOf({ ...leader, leaderId: "n2" })],
  ["Leader Knows Itself", viewOf({ ...server(), leaderId: "n1" })],
  ["Peers Are Sound", viewOf(withPeer({ matchIndex: 2, nextIndex: 2 }))],
  ["Peers Are Sound", viewOf(withPeer({ nextIndex: 9 }))],
  ["Peers Are Sound", viewOf(withPeer({ inFlight: [one, two] }))],
  ["Peers Are Sound", viewOf(withPeer({ mode: "replicate", inFlight: [two, one] }))],
  [
    "A Leader Tracks Every Peer",
    viewOf({ ...leader, role: { ...leaderRoleOf(leader), peers: [] } }),
  ],
  [
    "Counts What Is Durable",
    viewOf({ ...leader, role: { ...leaderRoleOf(leader), durableIndex: 2 } }, stored),
  ],
  [
    "Uncommitted Commands Are Counted",
    viewOf({ ...leader, role: { ...leaderRoleOf(leader), uncommittedChars: 0 } }),
  ],
  [
    "A Lease Needs A Leader That Stays",
    viewOf({ ...leader, role: { ...leaderRoleOf(leader), sentTimeoutNow: true, reads: leased } }),
  ],
  [
    "A Lease Needs A Leader That Stays",
    viewOf({ ...leader, role: { ...leaderRoleOf(leader), transferTo: "n2", reads: leased } }),
  ],
  [
    "Reads Wait For A Reason",
    viewOf({ ...committing, role: { ...leaderRoleOf(committing), reads: unserved } }),
  ],
  ["Durable State Lags", viewOf(server(), { currentTerm: 1 })],
  ["Durable State Lags", viewOf({ ...server(), votedFor: "n2" }, { votedFor: "n3" })],
];

function violatedBy(view: ServerView): readonly string[] {
  const broken = stateInvariants.filter((it) => it.over === "server" && !it.holds(view));
  return broken.map(({ name }) => name);
}

describe("state invariants", () => {
  it.each(good)("all hold of %s", (_, view) => {
    expect(violatedBy(view)).toEqual([]);
  });

  it.each(bad)("%s can fail", (name, view) => {
    expect(violatedBy(view)).toContain(name);
  });

  it("a violation says why, with its values", () => {
    expect(reasonsOf(stateInvariants, bad)).toMatchInlineSnapshot(`
      "
      Every Answer Counts Once
        n1 counts n1 and n1.
        n1 counts n2 and n1.
      Commits What A Quorum Stored
        n1 knows that a quorum has stored index 2 of its term, but has committed only up to 1.
      Commit Within Log
        n1 commits up to index 3, but its log ends at 2.
      Terms Grow Along Log
        n1 is in term 1, but its last entry is of term 2.
        n1 has an entry of term 2 at index 0, and one of the earlier term 1 after it.
        n1 has an entry of term 2 at index 2, and one of the earlier term 1 after it.
      Latest Configuration In Force
        The log of n1 has configurations at no index, but it uses those at 2.
        The log of n1 has configurations at 1, but it uses those at no index.
      Campaigns For Itself
        n1 is candidate of term 1, but its vote went to n2.
        n1 is leader of term 2, but its vote went to nobody.
      Only Voters Campaign
        n1 counts the vote of n9, no voter.
      Leader Knows Itself
        n1 is leader, but takes n2 for the leader.
        n1 is follower, but takes n1 for the leader.
      Peers Are Sound
        n1 has nextIndex 2 for n2, whose matchIndex is 2, in a log that ends at 2.
        n1 has nextIndex 9 for n2, whose matchIndex is 0, in a log that ends at 2.
        n1 has 2 AppendEntries in flight to n2; the limit is 1.
        n1 has AppendEntries in flight to n2 that end at 2, 1, after matchIndex 0: they must rise.
      A Leader Tracks Every Peer
        n1 leads n2 and n3, but tracks nobody.
      Counts What Is Durable
        n1 counts itself for index 2, but its disk has nothing.
      Uncommitted Commands Are Counted
        n1 has 2 uncommitted characters and counts 0.
      A Lease Needs A Leader That Stays
        n1 has a lease, or is about to get one, although it asked another server to take over.
        n1 has a lease, or is about to get one, although it asked n2 to take over.
      Reads Wait For A Reason
        Read r1 waits at n1, although no round is running.
      Durable State Lags
        n1 is in term 0 with its vote for nobody, but its disk has term 1 and a vote for nobody.
        n1 is in term 0 with its vote for n2, but its disk has term 0 and a vote for n3.
      "
    `);
  });

  it("can each fail", () => {
    const shown = new Set(bad.map(([name]) => name));
    expect(stateInvariants.map(({ name }) => name).filter((name) => !shown.has(name))).toEqual([]);
  });
});
