/** Bugs in persistence and recovery (thesis §3.8). */
import type { Bug } from "./bug.ts";

export const durability: readonly Bug[] = [
  {
    name: "vote-written-before-term",
    about: "vote and term are written separately, the vote first: a crash between loses the vote",
    find: `[persist, ...t.effects] };`,
    replace: `[{ ...persist, currentTerm: state.currentTerm }, persist, ...t.effects] };`,
    harms: "safety",
    within: "two terms",
    breaks: "Changes Are Persisted First",
    source: "hashicorp/raft#661; sofa-jraft#1241",
  },
  {
    name: "term-written-before-vote",
    about:
      "term and vote are written separately, the term first: a crash between keeps an old vote",
    find: `[persist, ...t.effects] };`,
    replace: `[{ ...persist, votedFor: state.votedFor }, persist, ...t.effects] };`,
    harms: "design",
    within: "two terms",
    breaks: "Changes Are Persisted First",
    source: "braft MixedMetaStorage",
  },
  {
    name: "commit-before-durable",
    about: "a leader counts an entry as stored on its own disk before it is",
    find: `id === config.id ? leader.durableIndex`,
    replace: `id === config.id ? lastIndex(state.log)`,
    harms: "safety",
    within: "late writes of proposals",
    breaks: "Durability",
    source: "openraft a9f696a9; etcd#14370",
  },
  {
    name: "acknowledge-before-durable",
    about: "a follower acknowledges entries before it has stored them",
    find: `  commitUpTo(t, Math.min(leaderCommit, matchIndex));
  send(t,`,
    replace: `  commitUpTo(t, Math.min(leaderCommit, matchIndex));
  sendEarly(t,`,
    harms: "safety",
    within: "two terms",
    breaks: "Promises Wait For The Disk",
    source: "openraft ee460f37",
  },
  {
    name: "one-write-counts-for-all",
    about: "when one write completes, the leader takes all writes for complete",
    find: `update(t, { role: { ...leader, durableIndex: event.lastIndex } });`,
    replace: `update(t, { role: { ...leader, durableIndex: lastIndex(t.state.log) } });`,
    harms: "safety",
    within: "late writes of proposals",
    breaks: "Counts What Is Durable",
    source: "openraft 2af491fb",
  },
  {
    name: "restart-as-leader",
    about: "a leader that restarts goes on leading its term",
    find: `    ...promiseOf(durable),
`,
    replace: `    ...promiseOf(durable),
    ...(votedFor === config.id && entries.at(-1)?.term === currentTerm && {
      leaderId: votedFor,
      leaderContact: false,
      role: {
        kind: "leader",
        durableIndex: snapshot.lastIndex + entries.length,
        uncommittedChars: 0, transferTo: null, sentTimeoutNow: false,
        reads: { round: null, waiting: [], lease: null },
        peers: otherVoters(snapshot.configuration, votedFor).map((id) => {
          const nextIndex = snapshot.lastIndex + entries.length + 1;
          return { id, matchIndex: 0, nextIndex, mode: "probe", inFlight: [], active: false };
        }),
      },
    }),
`,
    harms: "safety",
    within: "late writes of proposals",
    breaks: "Needed Timers Run",
    source: "KAFKA-10527",
  },
  {
    name: "log-not-written",
    about: "a step that changes only the log writes nothing",
    find: `sameVote && sameLog &&`,
    replace: `sameVote &&`,
    harms: "safety",
    within: "two terms",
    breaks: "Changes Are Persisted First",
  },
  {
    name: "answer-heartbeat-before-durable",
    about: "a follower answers a heartbeat before it has stored the new term or its promise",
    find: `  send(t, { kind: "heartbeat-response", ...envelope(t, from), context });`,
    replace: `  sendEarly(t, { kind: "heartbeat-response", ...envelope(t, from), context });`,
    harms: "safety",
    within: "heartbeats",
    breaks: "Conformance To The Specification",
  },
  {
    name: "answer-overtakes-term",
    about: "the answer to a heartbeat waits for the write of a promise, but not of a term",
    find: `  send(t, { kind: "heartbeat-response", ...envelope(t, from), context });`,
    replace: `  const response = { kind: "heartbeat-response", ...envelope(t, from), context };
  if (t.state.leasePromise === promised) sendEarly(t, response);
  else send(t, response);`,
    also: [
      {
        find: `  if (!hearLeader(t, message.from, leaseRequestOf(message))) return;`,
        replace: `  const promised = t.state.leasePromise;
  if (!hearLeader(t, message.from, leaseRequestOf(message))) return;`,
      },
    ],
    harms: "safety",
    within: "heartbeats",
    breaks: "Conformance To The Specification",
  },
  {
    name: "heartbeat-acknowledges-entries",
    about: "the answer to a heartbeat acknowledges entries, although it may overtake their write",
    find: `  send(t, { kind: "heartbeat-response", ...envelope(t, from), context });`,
    replace: `  // A log that ends in the leader's term is a prefix of the leader's log.
  const { log, currentTerm } = t.state;
  const has = { origin: t.config.id, read: \`has \${lastIndex(log)}\` };
  const longer = lastTerm(log) === currentTerm ? [...context, has] : context;
  send(t, { kind: "heartbeat-response", ...envelope(t, from), context: longer });`,
    also: [
      {
        find: `  acknowledgeReads(t, message.from, roundOf(t.config.id, message.context));`,
        replace: `  const last = message.context.at(-1)?.read ?? "";
  const [, has] = /^has (\\d{1,16})$/.exec(last) ?? [];
  const context = has === undefined ? message.context : message.context.slice(0, -1);
  acknowledgeReads(t, message.from, roundOf(t.config.id, context));
  const matchIndex = has === undefined ? 0 : Number(has);
  if (matchIndex > peer.matchIndex) {
    const { from, to, term } = message;
    const accepted = { kind: "append-entries-accepted", from, to, term, matchIndex };
    return handleAppendEntriesAccepted(t, accepted);
  }`,
      },
    ],
    harms: "safety",
    within: "heartbeats",
    breaks: "Conformance To The Specification",
  },
  {
    name: "count-only-last-write",
    about: "a leader counts its own entries only when nothing was appended since",
    find: `  const isOwnTerm = event.lastTerm === currentTerm;`,
    replace: `  const isAll = event.lastIndex === lastIndex(t.state.log);
  const isOwnTerm = isAll && event.lastTerm === currentTerm;`,
    harms: "liveness",
    within: "late writes of proposals",
    breaks: "Conformance To The Specification",
  },
  {
    name: "restart-arms-no-election-timer",
    about: "a server that restarts does not start its election timer, so it may never campaign",
    find: `const effects: Effect[] = [timerEffect("election", leasePromise)];`,
    replace: `const effects: Effect[] = [];`,
    harms: "liveness",
    within: "late writes",
    breaks: "Needed Timers Run",
    unspecified: "when a timer is started",
  },
  {
    name: "disk-keeps-truncated-tail",
    about: "a write overwrites entries on disk, but leaves those behind them",
    find: "[...kept, ...entries]",
    replace: `[
    ...kept, ...entries, ...stored.entries.filter(({ index }) => index > write.lastIndex),
  ]`,
    harms: "safety",
    within: "a lost proposal",
    breaks: "Kernel Invariants",
  },
];
