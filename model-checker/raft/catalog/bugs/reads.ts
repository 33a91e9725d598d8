/** Bugs in linearizable reads (thesis §6.4). */
import type { Bug } from "./bug.ts";

export const reads: readonly Bug[] = [
  {
    name: "read-without-quorum",
    about: "a leader answers a read without asking anybody",
    find: `  if (!isQuorumOf(t.state, [t.config.id, ...round.acknowledgedBy])) return;`,
    replace: "",
    harms: "safety",
    within: "reads",
    breaks: "Reads Are Confirmed By A Quorum",
    source: "d-engine#383; Xraft-KV#1",
  },
  {
    name: "follower-reads-alone",
    about: "a follower answers a read by itself",
    find: `  if (role.reads.length === 0) resetTimer(t, "heartbeat");
  update(t, { role: { ...role, reads: [...role.reads, read] } });
  forward(t, leaderId, read);`,
    replace: `  t.effects.push({ kind: "read-ready", read, index: t.state.commitIndex });`,
    harms: "safety",
    within: "reads",
    breaks: "A Read Waits For Its Index",
    unspecified: "what a client is told",
  },
  {
    name: "read-quorum-too-small",
    about: "a read is confirmed by one server less than a majority",
    find: `  if (!isQuorumOf(t.state, [t.config.id, ...round.acknowledgedBy])) return;`,
    replace: `  const silent = leaderRole(t.state)?.peers.find(
    ({ id }) => !round.acknowledgedBy.includes(id),
  );
  const spare = silent === undefined ? [] : [silent.id];
  if (!isQuorumOf(t.state, [t.config.id, ...spare, ...round.acknowledgedBy])) return;`,
    harms: "safety",
    within: "reads",
    breaks: "Reads Are Confirmed By A Quorum",
    source: "openraft d60f1e85",
  },
  {
    name: "read-quorum-counts-learners",
    about: "learners count when a read is confirmed",
    find: `  if (!isQuorumOf(t.state, [t.config.id, ...round.acknowledgedBy])) return;`,
    replace: `  const peers = leaderRole(t.state)?.peers.length ?? 0;
  if ((round.acknowledgedBy.length + 1) * 2 <= peers + 1) return;`,
    harms: "safety",
    within: "reads of a learner",
    breaks: "Reads Are Confirmed By A Quorum",
    source: "CCF#7375; hashicorp/raft 6e41709",
  },
  {
    name: "read-quorum-of-new-voters",
    about: "a majority of the new voters alone confirms a read",
    find: `  if (!isQuorumOf(t.state, [t.config.id, ...round.acknowledgedBy])) return;`,
    replace: `  const { voters } = configurationOf(t.state);
  if (!isMajority(voters, [t.config.id, ...round.acknowledgedBy])) return;`,
    harms: "safety",
    within: "reads and one member less",
    breaks: "Reads Are Confirmed By A Quorum",
    source: "CCF#7375; MicroRaft c768342",
  },
  {
    name: "read-before-commit-in-term",
    about: "a leader answers reads before it has committed an entry of its term",
    find: `reads.waiting.length === 0 || !hasCommittedInTerm(t.state)) return;`,
    replace: `reads.waiting.length === 0) return;`,
    harms: "safety",
    within: "reads of a learner",
    breaks: "Reads Wait For A Commit In The Term",
    source: "etcd#7331; tikv#6340; redisraft#18",
  },
  {
    name: "pair-read-of-stale-term",
    about: "a deposed leader still answers a read that was forwarded in its term",
    find: `  if (ignoreStaleTerm(t, message)) return;`,
    replace: `  const isLate = message.term < t.state.currentTerm;
  if (isLate && message.kind === "read-index-request" && t.config.pairReads) {
    const reply = { ...message, from: message.to, to: message.from, index: t.state.commitIndex };
    return sendEarly(t, { ...reply, kind: "read-index-response" });
  }
  if (ignoreStaleTerm(t, message)) return;`,
    harms: "safety",
    within: "pair reads",
    breaks: "A Stale Message Changes Nothing",
  },
  {
    name: "pair-read-before-commit-in-term",
    about: "a leader answers a follower's read at once, before it has committed in its term",
    find: `hasCommittedInTerm(state) && isQuorumOf`,
    replace: `isQuorumOf`,
    harms: "safety",
    within: "pair reads",
    breaks: "Reads Wait For A Commit In The Term",
  },
  {
    name: "pair-read-of-new-voters",
    about: "in joint consensus, leader and follower need only be a majority of the new voters",
    find: `isQuorumOf(state, [config.id, from])`,
    replace: `isMajority(configurationOf(state).voters, [config.id, from])`,
    harms: "safety",
    within: "pair reads and a promotion",
    breaks: "Reads Are Confirmed By A Quorum",
  },
  {
    name: "pair-read-at-match-index",
    about: "a pair read is answered at an index that the follower has, so that it need not wait",
    find: `  answer(t, name, t.state.commitIndex);`,
    replace: `  const stored = leader.peers.find(({ id }) => id === message.from)?.matchIndex ?? 0;
  answer(t, name, Math.min(t.state.commitIndex, stored));`,
    harms: "safety",
    within: "pair reads of three",
    breaks: "Reads Are Linearizable",
  },
  {
    name: "any-round-confirms-reads",
    about: "an answer to any round of heartbeats confirms the current reads",
    find: `  if (reads.round === null || !isSameContext(reads.round.context, context)) return;`,
    replace: `  if (reads.round === null) return;`,
    harms: "safety",
    within: "reads",
    breaks: "Reads Are Confirmed By A Quorum",
  },
  {
    name: "earlier-heartbeat-confirms-reads",
    about: "an answer to a heartbeat that was sent before a read confirms it",
    find: `  if (reads.round === null || !isSameContext(reads.round.context, context)) return;`,
    replace: `  if (reads.round === null) return;
  if (context.length > 0 && !isSameContext(reads.round.context, context)) return;`,
    harms: "safety",
    within: "reads",
    breaks: "Reads Are Confirmed By A Quorum",
  },
  {
    name: "read-joins-running-round",
    about: "a new read joins a round that is already running",
    find: `  updateLeader(t, { reads: { ...reads, waiting: [...reads.waiting, name] } });`,
    replace: `  if (reads.round !== null) {
    const round = { ...reads.round, reads: [...reads.round.reads, name] };
    return updateLeader(t, { reads: { ...reads, round } });
  }
  updateLeader(t, { reads: { ...reads, waiting: [...reads.waiting, name] } });`,
    harms: "safety",
    within: "reads",
    breaks: "A Round Is Told From Others",
  },
  {
    name: "round-named-by-first-read",
    about: "a round has the name of its first read, although a follower may send that read again",
    find: `  return own === undefined ? reads : [own];`,
    replace: `  return reads.slice(0, 1);`,
    harms: "safety",
    within: "reads",
    breaks: "A Round Is Told From Others",
  },
  {
    name: "read-at-old-index",
    about: "a read is answered without the latest committed entry",
    find: `  const { commitIndex: index } = t.state;`,
    replace: `  const index = Math.max(0, t.state.commitIndex - 1);`,
    harms: "safety",
    within: "reads",
    breaks: "Reads Are Linearizable",
  },
  {
    name: "follower-reads-at-own-index",
    about: "a follower answers at its own commit index, not at the one that its leader named",
    find: `"read-ready", read, index });
}
`,
    replace: `"read-ready", read, index: t.state.commitIndex });
}
`,
    harms: "safety",
    within: "reads",
    breaks: "A Read Waits For Its Index",
    unspecified: "what a client is told",
  },
  {
    name: "smaller-quorum-releases-no-reads",
    about: "a leader does not answer reads that a smaller quorum has confirmed",
    find: `    endLease(t);
    confirmReads(t);`,
    replace: `    endLease(t);`,
    harms: "liveness",
    within: "reads and one member less",
    breaks: "Confirmed Reads Are Answered",
    source: "raft-rs#363, #169",
  },
  {
    name: "deposed-leader-drops-reads",
    about: "a leader that steps down drops its reads without an answer",
    find: `      if (origin === t.config.id) reject(t, "read", "leader-lost", { read });
`,
    replace: "",
    harms: "liveness",
    within: "reads of a learner",
    breaks: "Every Read Is Answered Or Rejected",
    unspecified: "what a client is told",
    source: "etcd#9893",
  },
  {
    name: "follower-drops-reads",
    about: "a follower that gets a new leader drops its reads without an answer",
    find: `    for (const read of role.reads) reject(t, "read", "leader-lost", { read });
`,
    replace: "",
    harms: "liveness",
    within: "reads",
    breaks: "Every Read Is Answered Or Rejected",
    unspecified: "what a client is told",
  },
  {
    name: "follower-waits-for-old-leader",
    about: "a follower keeps waiting for the answer of a leader that no longer leads",
    find: `  update(t, { role: { kind: "follower", reads: [] }, leaderId });
  abandonReads(t, role);`,
    replace: `  const reads = role.kind === "follower" ? role.reads : [];
  update(t, { role: { kind: "follower", reads }, leaderId });
  if (role.kind !== "follower") abandonReads(t, role);`,
    harms: "liveness",
    within: "reads",
    breaks: "Kernel Invariants",
  },
  {
    name: "read-forwarded-once",
    about: "a follower forwards a read only once, so a lost message loses the read",
    find: `  for (const read of reads) forward(t, leaderId, read);
`,
    replace: "",
    harms: "liveness",
    within: "reads",
    breaks: "A Read Is Taken To The Leader",
    unspecified: "when a server sends what it may",
  },
  {
    name: "read-forwarded-needlessly",
    about: "a follower forwards all its reads again with every heartbeat of its leader",
    find: `  const context = roundOf(from, message.context);`,
    replace: `  const context = roundOf(from, message.context);
  forwardReadsAgain(t);`,
    harms: "design",
    within: "reads",
    breaks: "A Read Is Taken To The Leader",
    unspecified: "when a server sends what it may",
  },
  {
    name: "follower-holds-too-many-reads",
    about: "a follower takes reads without a limit while its leader does not answer",
    find: `if (role.reads.length >= mostPending(t.config)) {`,
    replace: `if (false) {`,
    harms: "design",
    within: "more reads than may be pending",
    breaks: "Reads Are Taken Within Limits",
    unspecified: "how much is taken",
  },
  {
    name: "next-round-never-starts",
    about: "reads that wait for the next round wait for ever",
    find: `  for (const name of round.reads) answer(t, name, round.index);
  serveReads(t);`,
    replace: `  for (const name of round.reads) answer(t, name, round.index);`,
    harms: "liveness",
    within: "reads",
    breaks: "Reads Wait For A Reason",
  },
  {
    name: "first-commit-releases-no-reads",
    about: "reads that wait for the first commit of a term wait for ever",
    find: `  continueMembershipChange(t, from);
  serveReads(t);`,
    replace: `  continueMembershipChange(t, from);`,
    harms: "liveness",
    within: "reads",
    breaks: "Reads Wait For A Reason",
  },
  {
    name: "one-answer-confirms-read",
    about: "the answer of one voter confirms a read, however many voters there are",
    find: "  if (!isQuorumOf(t.state, [t.config.id, ...round.acknowledgedBy])) return;",
    replace: `  const members = configurationOf(t.state);
  const isHeard = round.acknowledgedBy.some((id) => isVoter(members, id));
  if (!isHeard && !isQuorumOf(t.state, [t.config.id])) return;`,
    harms: "safety",
    within: "a read of four",
    breaks: "Reads Are Confirmed By A Quorum",
  },
];
