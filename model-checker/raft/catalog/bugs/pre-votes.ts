/** Bugs in PreVote and CheckQuorum, which prevent disruptions (thesis §9.6, §6.2). */
import { FAIR_PROGRESS } from "../../../../spec/index.ts";
import type { Bug } from "./bug.ts";

export const preVotes: readonly Bug[] = [
  {
    name: "pre-vote-clears-vote",
    about: "a server that starts a pre-vote forgets its vote",
    find: `  becomeCandidate(t, { kind: "pre-candidate", votesGranted: [config.id] });`,
    replace: `  becomeCandidate(t, { kind: "pre-candidate", votesGranted: [config.id] });
  update(t, { votedFor: null });`,
    harms: "safety",
    within: "pre-votes",
    breaks: "One Vote Per Term",
    source: "canonical/raft 9c70d96, fixed by 98d8f51",
  },
  {
    name: "pre-vote-counts-as-vote",
    about: "a candidate counts a late pre-vote as a vote",
    find: `      return handlePreVoteResponse(t, message);`,
    replace: `      if (t.state.role.kind === "candidate" && message.term === t.state.currentTerm)
        return handleRequestVoteResponse(t, { ...message, kind: "request-vote-response" });
      return handlePreVoteResponse(t, message);`,
    harms: "safety",
    within: "pre-votes",
    breaks: "A Majority Of Each Half Elects",
    source: "canonical/raft 0ed4553",
  },
  {
    name: "count-old-pre-votes",
    about: "a pre-candidate counts pre-votes from an earlier campaign",
    find: `if (message.term < campaign) return`,
    replace: `if (message.term < 0) return`,
    harms: "liveness",
    within: "pre-votes",
    breaks: "Elections Start By Timeout Or Pre-Vote",
    source: "cockroach#123297",
  },
  {
    name: "keep-votes-of-last-campaign",
    about: "a new pre-vote starts with the votes of the last campaign",
    find: `{ kind: "pre-candidate", votesGranted: [config.id] }`,
    replace: `{ kind: "pre-candidate", votesGranted:
      withServer("votesGranted" in t.state.role ? t.state.role.votesGranted : [], config.id) }`,
    harms: "liveness",
    within: "five servers, pre-votes",
    breaks: "A Campaign Starts With No Votes",
    source: "etcd#8346; raft-rs#83",
  },
  {
    name: "pre-vote-granted-in-old-term",
    about: "a granted pre-vote carries the voter's lower term, so the candidate ignores it",
    find: `const term = voteGranted ? message.term : currentTerm;`,
    replace: `const term = currentTerm;`,
    harms: "liveness",
    within: "pre-votes",
    breaks: "Pre-Vote Grants Can Be Counted",
    source: "etcd#8243; canonical/raft da1ee05; raft-rs#30",
  },
  {
    name: "ignore-term-of-refused-pre-vote",
    about: "a pre-candidate ignores the higher term of a refusal",
    find: `return !(message.kind === "pre-vote-response" && message.voteGranted);`,
    replace: `return message.kind !== "pre-vote-response";`,
    harms: "liveness",
    within: "pre-votes",
    breaks: "Higher Terms Are Adopted",
    source: "openraft#1796; canonical/raft#279",
  },
  {
    name: "campaign-keeps-leader-contact",
    about: "a server that campaigns still counts as hearing the old leader",
    find: `  update(t, { leaderContact: false });
  resetTimer(t, "election");
  if (t.config.preVote)`,
    replace: `  resetTimer(t, "election");
  if (t.config.preVote)`,
    harms: "liveness",
    within: "pre-votes",
    breaks: "Kernel Invariants",
    source: "raft-rs#84",
  },
  {
    name: "pre-candidate-keeps-leader",
    about: "a pre-candidate still takes the old leader for its leader",
    find: `  becomeCandidate(t, { kind: "pre-candidate", votesGranted: [config.id] });`,
    replace: `  const { leaderId } = t.state;
  becomeCandidate(t, { kind: "pre-candidate", votesGranted: [config.id] });
  update(t, { leaderId });`,
    harms: "design",
    within: "pre-votes",
    breaks: "Kernel Invariants",
    unspecified: "whom a server takes for its leader",
    source: "raft-rs#84",
  },
  {
    name: "pre-vote-counts-as-leader-contact",
    about: "a server that grants a pre-vote counts that as hearing a leader",
    find: `  const term = voteGranted ? message.term : currentTerm;`,
    replace: `  const term = voteGranted ? message.term : currentTerm;
  if (voteGranted) update(t, { leaderContact: true });`,
    harms: "liveness",
    within: "pre-votes",
    breaks: "Pre-Vote Promises Nothing",
    source: "hashicorp/raft#605, #609",
  },
  {
    name: "pre-vote-blocks-vote",
    about: "a server that grants a pre-vote refuses the vote that follows, as if it heard a leader",
    find: `  const term = voteGranted ? message.term : currentTerm;`,
    replace: `  const term = voteGranted ? message.term : currentTerm;
  if (voteGranted) {
    update(t, { leaderContact: true });
    resetTimer(t, "minimum-election");
  }`,
    harms: "liveness",
    within: "pre-votes and quorum checks",
    breaks: FAIR_PROGRESS,
    source: "hashicorp/raft#605, #609",
  },
  {
    name: "late-pre-vote-starts-election",
    about: "a pre-vote that arrives after the election starts another campaign",
    find: `if (role.kind !== "pre-candidate") return ignore(t, "not-campaigning", "no pre-vote`,
    replace: `if (role.kind === "follower") return ignore(t, "not-campaigning", "no pre-vote`,
    also: [
      {
        find: `const campaign = currentTerm + 1;`,
        replace: `const campaign = Math.max(message.term, currentTerm);`,
      },
      {
        find: `withServer(role.votesGranted, message.from);`,
        replace: `withServer(role.votesGranted ?? [t.config.id], message.from);`,
      },
    ],
    harms: "liveness",
    within: "pre-votes",
    breaks: "Elections Start By Timeout Or Pre-Vote",
    source: "openraft 511f33c7, 4490c678",
  },
  {
    name: "leader-grants-pre-vote",
    about: "a leader grants pre-votes to others",
    find: `return t.state.role.kind === "leader" || t.state.leaderContact;`,
    replace: `return t.state.leaderContact;`,
    harms: "liveness",
    within: "pre-votes",
    breaks: "No Pre-Vote Under A Leader",
    source: "DaosRaft#70",
  },
  {
    name: "stale-leader-refuses-pre-votes",
    about: "without CheckQuorum, a stale leader refuses the pre-votes of later terms for ever",
    find: `return isSenderAhead ? refusesVotes(t) : hasLeader(t);`,
    replace: `return hasLeader(t);`,
    harms: "liveness",
    within: "pre-votes of three terms",
    breaks: "Conformance To The Specification",
  },
  {
    name: "pre-candidate-refuses-vote",
    about: "a pre-candidate refuses its vote, although it has not voted",
    find: `    (votedFor === null || votedFor === message.from) &&`,
    replace: `    t.state.role.kind !== "pre-candidate" &&
    (votedFor === null || votedFor === message.from) &&`,
    harms: "liveness",
    within: "pre-votes",
    breaks: "Conformance To The Specification",
  },
  {
    name: "ask-only-pre-voters",
    about: "a candidate asks for votes only where it got a pre-vote",
    find: `  becomeCandidate(t, { kind: "candidate", votesGranted: [] });`,
    replace: `  const { role } = t.state;
  const asked = role.kind === "pre-candidate" ? role.votesGranted : null;
  becomeCandidate(t, { kind: "candidate", votesGranted: [] });`,
    also: [
      {
        find: `config.id)) {
    send(t, {`,
        replace: `config.id)) {
    if (asked !== null && !asked.includes(to)) continue;
    send(t, {`,
      },
    ],
    harms: "design",
    within: "pre-votes",
    breaks: "Every Other Voter Is Asked",
  },
  {
    name: "heartbeats-do-not-renew-contact",
    about: "a follower counts only the first message of its leader as contact",
    find: `    update(t, { leaderContact: true });`,
    replace: `    if (known !== null) return true;
    update(t, { leaderContact: true });`,
    harms: "safety",
    within: "quorum checks",
    breaks: "Timers Start When They Must",
    unspecified: "when a timer is started",
  },
  {
    name: "higher-term-ends-leader-contact",
    about: "a server that sees a higher term forgets that it hears a leader",
    find: `update(t, { currentTerm: message.term, votedFor: null });`,
    replace: `update(t, { currentTerm: message.term, votedFor: null, leaderContact: false });`,
    harms: "safety",
    within: "pre-votes",
    breaks: "Conformance To The Specification",
  },
  {
    name: "quorum-check-forgets-nobody",
    about: "a leader counts every peer that ever answered, not only since the last check",
    find: `silentFor: peer.silentFor === 0 ? 1 : 2`,
    replace: `silentFor: peer.silentFor`,
    harms: "liveness",
    within: "quorum checks",
    breaks: "A Leader Counts Silence",
    unspecified: "who was heard by a quorum check",
  },
  {
    name: "quorum-check-forgives-silence",
    about: "a leader stays although no quorum answered since its last quorum check",
    find: `leader.peers.filter((peer) => peer.silentFor === 0)`,
    replace: `leader.peers.filter((peer) => peer.silentFor < 2)`,
    harms: "design",
    within: "a change and quorum checks",
    breaks: "A Majority Of Each Half Keeps A Leader",
    unspecified: "who was heard by a quorum check",
  },
  {
    name: "one-answer-counts-for-all",
    about: "one answer keeps a leader in office: it counts as an answer of every peer",
    find: `  setPeer(t, heard);`,
    replace: `  for (const it of leaderRole(t.state)!.peers) setPeer(t, { ...it, silentFor: 0 });`,
    harms: "liveness",
    within: "quorum checks of five",
    breaks: "A Leader Counts Silence",
    unspecified: "who was heard by a quorum check",
  },
];
