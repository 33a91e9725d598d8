/** Edits that stop a cluster by making a premise of progress false. None gets the theorem. */
import { afterAll, expect, it } from "vitest";
import { kernelOf } from "../../prover/raft/sources.ts";
import { caseNamed, close, edited, prover } from "./chain.ts";
import type { Edit } from "./host-edits.ts";

afterAll(close);

it.each<Edit>([
  [
    "each winner hands over",
    "persisted to candidate",
    "winnerServes",
    "kernel/election.ts",
    "transferTo: null,",
    "transferTo: configurationOf(t.state).voters.find((id) => id !== t.config.id) ?? null,",
  ],
  [
    "a winner checks its quorum before anybody can answer",
    "persisted to candidate",
    "winnerGetsAFullTimeout",
    "kernel/election.ts",
    'resetTimer(t, "election");\n  resetTimer(t, "heartbeat");',
    'resetTimer(t, "heartbeat");',
  ],
  [
    "a learner that has led campaigns again",
    "persisted to candidate",
    "leaderBlocksNobody",
    "kernel/election.ts",
    "t.state = withoutBlockedCandidate(t.state);",
    "",
  ],
  [
    "a server spends its vote when it learns of a term",
    "heartbeat-response to follower (newer term)",
    "voteIsNotWasted",
    "kernel/term.ts",
    "votedFor: null",
    "votedFor: message.from",
  ],
  [
    "a follower forgets its leader at each write",
    "persisted to follower",
    "leaderIsKept",
    "kernel/durability.ts",
    "  const isOwnTerm =",
    'if (role.kind === "follower" && role.reads.length === 0) update(t, { leaderId: null });\nconst isOwnTerm =',
  ],
  [
    "answered reads fill a follower",
    "read-index-response to follower",
    "responseEndsRead",
    "kernel/reads.ts",
    "role.reads.filter((other) => other !== read)",
    "role.reads",
  ],
  [
    "the log is never compacted",
    "snapshot-taken to candidate",
    "logIsCompacted",
    "kernel/snapshot.ts",
    "if (index <= baseIndex(log))",
    "if (index <= commitIndex)",
  ],
  [
    "no command fits the default limit",
    "kernelConfig",
    "limitsAreTheCallers",
    "kernel/settings.ts",
    "maxCommandChars: 1 << 20",
    "maxCommandChars: 0",
  ],
  [
    "the default timeout is a day",
    "host: makes its settings",
    "isDefaultTiming",
    "host/settings.ts",
    "electionTimeout: 400",
    "electionTimeout: 86_400_000",
  ],
  [
    "a hint about any server ends the contact with the leader",
    "host: takes hint",
    "timeoutsAreDue",
    "host/early-election.ts",
    "!hint.isUp && hint.peer === state.leaderId",
    "!hint.isUp",
  ],
  [
    "each response to a heartbeat is answered",
    "heartbeat-response to follower",
    "messageHasACause",
    "kernel/leader.ts",
    "  const peer = answeringPeer(t, message.from);",
    `const back = { from: message.to, to: message.from, term: message.term, context: [] };
    t.effects.push({ kind: "send", early: true, message: { kind: "heartbeat-response", ...back } });
    const peer = answeringPeer(t, message.from);`,
  ],
  [
    "a batch ignores its limit",
    "heartbeat-response to leader",
    "batchKeepsItsLimit",
    "kernel/replication.ts",
    "from + maxEntriesPerMessage - 1",
    "from + maxEntriesPerMessage",
  ],
  [
    "a learner's won pre-vote starts its next campaign",
    "host: takes event",
    "turnsEnd",
    "host/early-election.ts",
    '!turns.hasTimedOut || state.role.kind !== "follower" || ',
    "",
  ],
  [
    "a learner tries again at once after each refusal",
    "host: takes event",
    "turnsEnd",
    "host/early-election.ts",
    "!turns.hasTimedOut || ",
    "",
  ],
])("refuted: %s", async (name, title, clause, file, find, replace) => {
  const sources = edited(file, find, replace);
  const load = () => kernelOf(sources, name);
  const { refutation } = await caseNamed(title).decide({ ...prover, sources, load });
  expect(refutation?.broken).toContain(clause);
});
