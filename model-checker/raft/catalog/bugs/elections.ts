/** Bugs in terms, votes and elections (thesis §3.3, §3.4). */
import type { Bug } from "./bug.ts";

export const elections: readonly Bug[] = [
  {
    name: "vote-before-durable",
    about: "a server sends its vote before it has stored it",
    find: `send(t, { kind: "request-vote-response", ...envelope(`,
    replace: `sendEarly(t, { kind: "request-vote-response", ...envelope(`,
    harms: "safety",
    within: "two terms",
    breaks: "Promises Wait For The Disk",
    source: "hashicorp/raft 901ac15; PySyncObj#202",
  },
  {
    name: "own-vote-before-durable",
    about: "a candidate counts its own vote before it has stored it",
    find: `becomeCandidate(t, { kind: "candidate", votesGranted: [] });`,
    replace: `becomeCandidate(t, { kind: "candidate", votesGranted: [config.id] });`,
    harms: "design",
    within: "two terms",
    breaks: "A Campaign Starts With No Votes",
    source: "sofa-jraft electSelf",
  },
  {
    name: "vote-twice",
    about: "a server votes twice in a term",
    find: `    (votedFor === null || votedFor === message.from) &&
`,
    replace: "",
    // A candidate may vote for its rival, too. It must go on, or nobody sees two leaders.
    also: [
      {
        find: `  assert(leaderId !== null && leaderId === votedFor, "a leader voted for itself");
`,
        replace: "",
      },
    ],
    harms: "safety",
    within: "two terms",
    breaks: "One Vote Per Term",
  },
  {
    name: "vote-for-outdated-log",
    about: "a server votes for a candidate whose log is less up to date",
    find: `    (votedFor === null || votedFor === message.from) &&
    isLogUpToDate(log, message.lastLogIndex, message.lastLogTerm);`,
    replace: `    votedFor === null || votedFor === message.from;`,
    harms: "safety",
    within: "two terms",
    breaks: "Votes Follow The Election Restriction",
  },
  {
    name: "new-term-keeps-vote",
    about: "in a new term a server keeps the vote of the old one",
    find: `update(t, { currentTerm: message.term, votedFor: null });`,
    replace: `update(t, { currentTerm: message.term });`,
    harms: "liveness",
    within: "two terms",
    breaks: "Votes Follow The Election Restriction",
  },
  {
    name: "count-old-votes",
    about: "a candidate counts votes from an earlier term",
    find: `if (message.term >= t.state.currentTerm ||`,
    replace: `if (message.kind === "request-vote-response") return false;
  if (message.term >= t.state.currentTerm ||`,
    harms: "safety",
    within: "pre-votes",
    breaks: "A Stale Message Changes Nothing",
    source: "xraft#33; little-raft#44",
  },
  {
    name: "count-votes-twice",
    about: "a candidate counts replies, not voters: a repeated reply counts twice",
    find: `  const votesGranted = withServer(role.votesGranted, voter);
  update(t, { role: { kind: "candidate", votesGranted } });
  if (isQuorumOf(t.state, votesGranted)) becomeLeader(t);`,
    replace: `  const votesGranted = [...role.votesGranted, voter];
  update(t, { role: { kind: "candidate", votesGranted } });
  if (votesGranted.length * 2 > configurationOf(t.state).voters.length) becomeLeader(t);`,
    harms: "safety",
    within: "five servers",
    breaks: "A Majority Of Each Half Elects",
    source: "xraft#27; coyote-samples#8; liferaft",
  },
  {
    name: "quorum-too-small",
    about: "one server less than a majority is enough",
    find: `return present * 2 > voters.length || voters.length === 0;`,
    replace: `return present * 2 >= voters.length - 1 || voters.length === 0;`,
    harms: "safety",
    within: "a duplicate",
    breaks: "A Majority Of Each Half Elects",
    source: "openraft d60f1e85, there for reads",
  },
  {
    name: "log-must-be-longer-too",
    about: "a log with a later last term must also be at least as long to win a vote",
    find: `return term > ownTerm || (term === ownTerm && index >= lastIndex(log));`,
    replace: `return term >= ownTerm && index >= lastIndex(log);`,
    harms: "liveness",
    within: "three terms",
    breaks: "Votes Follow The Election Restriction",
    source: "openraft a48a3282",
  },
  {
    name: "term-goes-back",
    about: "a server takes over the term of a stale AppendEntries, although it is lower",
    find: `  ignore(t, "stale-term", \`\${message.kind} of term \${message.term}\`);`,
    replace: `  if (message.kind === "append-entries-request") {
    update(t, { currentTerm: message.term, votedFor: null });
    return false;
  }
  ignore(t, "stale-term", \`\${message.kind} of term \${message.term}\`);`,
    harms: "safety",
    within: "two terms",
    breaks: "Monotonic Term",
    source: "NATS#5671, #5684; WRaft#118",
  },
  {
    name: "leader-ignores-higher-term",
    about: "a leader that learns of a higher term goes on leading",
    find: `  becomeFollower(t, null);
  update(t,`,
    replace: `  if (t.state.role.kind !== "leader") becomeFollower(t, null);
  update(t,`,
    harms: "safety",
    within: "two terms",
    breaks: "Kernel Invariants",
  },
  {
    name: "candidate-ignores-leader",
    about: "a candidate ignores the leader of its own term",
    find: `  if (known !== null && known !== leaderId) {`,
    replace: `  if (t.state.role.kind === "candidate") return false;
  if (known !== null && known !== leaderId) {`,
    harms: "liveness",
    within: "two terms",
    breaks: "A Current Leader Is Followed",
    source: "etcd TestCandidateFallback; nebula#1769",
  },
  {
    name: "new-leader-appends-nothing",
    about: "a new leader appends no entry of its own term",
    find: `  appendAsLeader(t, { kind: "no-op" });
`,
    replace: "",
    harms: "liveness",
    within: "a proposal",
    breaks: "Progress",
  },
  {
    name: "refuse-repeated-vote-request",
    about: "a server refuses a repeated RequestVote of the candidate that it voted for",
    find: `    (votedFor === null || votedFor === message.from) &&`,
    replace: `    votedFor === null &&`,
    harms: "design",
    within: "a duplicate",
    breaks: "Conformance To The Specification",
  },
  {
    name: "stale-candidate-not-told",
    about: "a stale candidate is refused in its own term, so it does not learn of the later one",
    find: `    answerCandidate(t, message.from, false);
  } else if`,
    replace: `    const { term } = message;
    send(t, { kind: "request-vote-response", ...reply, term, voteGranted: false });
  } else if`,
    harms: "liveness",
    within: "two terms",
    breaks: "A Stale Message Changes Nothing",
  },
  {
    name: "stale-leader-not-told",
    about: "a stale leader gets no answer, so a server in a later term never follows again",
    find: `    send(t, { kind: "heartbeat-response", ...reply, context: [] });
`,
    replace: ``,
    harms: "liveness",
    within: "quorum checks, no pre-votes",
    breaks: "Progress",
  },
  {
    name: "tell-term-before-durable",
    about: "a stale leader is told of a term that is not stored yet",
    find: `send(t, { kind: "heartbeat-response", ...reply,`,
    replace: `sendEarly(t, { kind: "heartbeat-response", ...reply,`,
    harms: "design",
    within: "late writes",
    breaks: "Conformance To The Specification",
  },
  {
    name: "following-counts-as-vote",
    about: "a follower records its leader as the candidate that it voted for",
    find: `  becomeFollower(t, leaderId);`,
    replace: `  becomeFollower(t, leaderId);
  update(t, { votedFor: t.state.votedFor ?? leaderId });`,
    harms: "design",
    within: "two terms",
    breaks: "Conformance To The Specification",
  },
  {
    name: "new-leader-arms-no-heartbeat",
    about: "a new leader does not start its heartbeat timer",
    find: `  resetTimer(t, "election");
  resetTimer(t, "heartbeat");
  appendAsLeader(`,
    replace: `  resetTimer(t, "election");
  appendAsLeader(`,
    harms: "liveness",
    within: "heartbeats",
    breaks: "Timers Start When They Must",
    unspecified: "when a timer is started",
  },
  {
    name: "heartbeat-is-not-armed-again",
    about: "a leader sends heartbeats once and does not start the timer again",
    find: `  sendHeartbeats(t);
  resetTimer(t, "heartbeat");`,
    replace: `  sendHeartbeats(t);`,
    harms: "liveness",
    within: "heartbeats",
    breaks: "Timers Start When They Must",
    unspecified: "when a timer is started",
  },
  {
    name: "candidate-keeps-votes",
    about: "a candidate takes the votes of one term along into its next campaign",
    find: '{ kind: "candidate", votesGranted: [] }',
    replace: `{
    kind: "candidate",
    votesGranted: t.state.role.kind === "candidate" ? t.state.role.votesGranted : [],
  }`,
    harms: "safety",
    within: "a lost proposal",
    breaks: "A Campaign Starts With No Votes",
  },
];
