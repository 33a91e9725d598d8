/**
 * For each duty that the proof does not need, a bug of the kernel that only this duty refutes.
 * If somebody weakens the duty so that it allows the bug, `planted-bugs.ci.test.ts` fails.
 */
import type { Patch } from "../../../model-checker/raft/catalog/bugs/bug.ts";

type Bugs = Readonly<Record<string, Patch>>;

const OF_STARTS: Bugs = {
  waitsOnlyForItsPromise: {
    name: "restarted-server-waits-an-hour",
    find: '[timerEffect("election", leasePromise)]',
    replace: '[timerEffect("election", leasePromise ?? 3_600_000)]',
  },
  blocksNobodyYet: {
    name: "restarted-learner-campaigns",
    find: "    ...promiseOf(durable),",
    replace: "    ...promiseOf(durable), blocksCandidate: true,",
  },
  limitsAreTheCallers: {
    name: "no-command-fits-by-default",
    find: "maxCommandChars: 1 << 20,",
    replace: "maxCommandChars: 1 >> 20,",
  },
  defencesAreTheCallers: {
    name: "pre-vote-is-off-by-default",
    find: "preVote: true,",
    replace: "preVote: false,",
  },
};

const OF_REPLICATION: Bugs = {
  changeIsAccepted: {
    name: "change-needs-a-command-after-the-last-change",
    find: 'if (index > state.commitIndex) return "change-in-progress";',
    replace: 'if (index >= state.commitIndex) return "change-in-progress";',
  },
  windowFlows: {
    name: "acknowledged-message-stays-in-flight",
    find: "it.lastIndex > matchIndex",
    replace: "it.lastIndex >= matchIndex",
  },
  charsAreCounted: {
    name: "committed-commands-count-as-uncommitted",
    find: "leader.uncommittedChars - charsOfAll(entries)",
    replace: "leader.uncommittedChars",
  },
  messageHasACause: {
    name: "each-heartbeat-response-gets-a-heartbeat",
    find: "  acknowledgeReads(t, message.from,",
    replace: "  sendHeartbeats(t, message.from); acknowledgeReads(t, message.from,",
  },
  batchKeepsItsLimit: {
    name: "message-has-one-entry-too-many",
    find: "from + maxEntriesPerMessage - 1",
    replace: "from + maxEntriesPerMessage",
  },
  batchKeepsItsChars: {
    name: "only-the-last-entry-counts-for-the-size-of-a-message",
    find: "chars += charsOf(entry);",
    replace: "chars = charsOf(entry);",
  },
  refusalRedirects: {
    name: "refusal-names-no-leader",
    find: "read: null, leaderId, ...about",
    replace: "read: null, leaderId: null, ...about",
  },
  lossWasReported: {
    name: "peer-that-got-a-snapshot-counts-as-unreachable",
    find: 'setPeer(t, { ...peer, mode: "probe" });',
    replace: 'setPeer(t, { ...peer, mode: "probe", isUnreachable: true });',
  },
  logIsCompacted: {
    name: "snapshot-at-the-commit-index-is-ignored",
    find: "!Number.isSafeInteger(index) || index > commitIndex",
    replace: "!Number.isSafeInteger(index) || index >= commitIndex",
  },
  appendsForACause: {
    name: "idle-leader-fills-its-log",
    find: "  sendHeartbeats(t);\n  resetTimer(",
    replace: '  sendHeartbeats(t); appendAsLeader(t, { kind: "no-op" }); resetTimer(',
  },
};

const OF_ELECTIONS: Bugs = {
  staleLeaderYields: {
    name: "leader-ignores-a-later-term-in-a-heartbeat-response",
    find: "  observeTerm(t, message);",
    replace: `const isLater = message.term > t.state.currentTerm;
      if (isLater && message.kind === "heartbeat-response") return;
      observeTerm(t, message);`,
  },
  staleLeaderIsTold: {
    name: "stale-heartbeat-gets-no-response",
    find: "} else if (isFromLeader(message)) {",
    replace: '} else if (message.kind === "append-entries-request") {',
  },
  lonelyLeaderYields: {
    name: "check-quorum-counts-silent-peers",
    find: "leader.peers.filter((peer) => peer.silentFor === 0)",
    replace: "leader.peers",
  },
  voteRestartsTimer: {
    name: "voter-gives-its-candidate-no-time",
    find: 'update(t, { votedFor: message.from });\n    resetTimer(t, "election");',
    replace: "update(t, { votedFor: message.from });",
  },
  requestTeachesTerm: {
    name: "voter-ignores-the-term-of-a-shorter-log",
    find: "  if (!refusesVotes(t) || message.leadershipTransfer) return false;",
    replace: `const isShort = !isLogUpToDate(t.state.log, message.lastLogIndex, message.lastLogTerm);
      if (isShort && mayCampaign(t.state, t.config.id)) return true;
      if (!refusesVotes(t) || message.leadershipTransfer) return false;`,
  },
  preVoteWasAskedFor: {
    name: "pre-vote-goes-to-any-log",
    find: "isLogUpToDate(log, message.lastLogIndex, message.lastLogTerm) &&\n    !defendsLeader",
    replace: "!defendsLeader",
  },
  followerWaits: {
    name: "learner-campaigns-at-its-timeout",
    find: "  sendPreVoteRequests(t);\n  resetTimer(",
    replace: "if (t.config.preVote) return campaign(t); sendPreVoteRequests(t); resetTimer(",
  },
  onlyABlockerJoinsIn: {
    name: "learner-that-lags-campaigns",
    find: "  if (lastLogTerm >= lastTerm(log)) return;",
    replace: "",
  },
  leaderBlocksNobody: {
    name: "blocker-that-wins-stays-a-blocker",
    find: "  t.state = withoutBlockedCandidate(t.state);\n  update(t, {",
    replace: "  update(t, {",
  },
  leaderEndsBlocking: {
    name: "blocker-that-follows-stays-a-blocker",
    find: "  t.state = withoutBlockedCandidate(t.state);\n  if (promise",
    replace: "  if (promise",
  },
  leaderIsKept: {
    name: "follower-forgets-its-leader-at-the-minimum-timeout",
    find: "else t.state = { ...withoutPromise(t.state), leaderContact: false };",
    replace: `else {
      becomeFollower(t, null);
      t.state = { ...withoutPromise(t.state), leaderContact: false };
    }`,
  },
  timeoutForgetsLeader: {
    name: "learner-never-forgets-its-leader",
    find: "  becomeFollower(t, null);\n  const isLearner",
    replace: `if (!configurationOf(t.state).learners.includes(t.config.id)) becomeFollower(t, null);
      const isLearner`,
  },
};

const OF_TRANSFERS: Bugs = {
  transferBegins: {
    name: "transfer-to-a-laggard-is-refused",
    find: '  return leader.transferTo === null ? null : "transferring";',
    replace: `if (peerOf(t, to)?.matchIndex !== lastIndex(t.state.log)) return "not-caught-up";
      return leader.transferTo === null ? null : "transferring";`,
  },
  transferGetsAFullTimeout: {
    name: "transfer-gets-only-the-rest-of-a-timeout",
    find: '  endLease(t);\n  resetTimer(t, "election");',
    replace: "  endLease(t);",
  },
  transferStopsProposals: {
    name: "target-must-chase-new-commands",
    find: 'if (leader.transferTo !== null) return reject(t, request, "transferring");',
    replace: "",
  },
  transferGoesOn: {
    name: "one-lost-message-ends-a-transfer",
    find: '  if (peer.mode === "snapshot") return ignore(t, "awaits-snapshot", id);',
    replace: `const isTarget = leaderRole(t.state)?.transferTo === id;
      if (isTarget && !isRemoved(t.state, t.config.id)) giveUpTransfer(t);
      if (peer.mode === "snapshot") return ignore(t, "awaits-snapshot", id);`,
  },
  transferEnds: {
    name: "only-a-removed-leader-gives-up-a-transfer",
    find: "if (leader.transferTo !== null) giveUpTransfer(t);",
    replace:
      "if (leader.transferTo !== null && isRemoved(t.state, t.config.id)) giveUpTransfer(t);",
  },
  failedTransferIsReported: {
    name: "transfer-times-out-in-silence",
    find: 'reject(t, "transfer-leadership", "timed-out");',
    replace: "",
  },
  targetIsTold: {
    name: "lost-timeout-now-is-not-sent-again",
    find: "  else sendTimeoutNow(t, message.from);",
    replace: "",
  },
  onlyAReadyTargetIsTold: {
    name: "target-campaigns-with-a-short-log",
    find: "if (peerOf(t, to)?.matchIndex !== lastIndex(t.state.log)) return;",
    replace: "",
  },
  targetCampaigns: {
    name: "target-does-not-say-that-it-was-chosen",
    find: "startElection(t, true);",
    replace: "startElection(t);",
  },
  removedLeaderHandsOver: {
    name: "removed-leader-does-not-hand-over",
    find: "if (transferTo === null || !isVoter(configuration, transferTo)) beginTransfer(t, from);",
    replace: "",
  },
  removedLeaderYields: {
    name: "removed-leader-stays-after-a-failed-transfer",
    find: "if (isRemoved(t.state, t.config.id)) return becomeFollower(t, null);",
    replace: "",
  },
};

const OF_LEADERS_READS: Bugs = {
  readsWaitForARound: {
    name: "first-commit-begins-no-round",
    find: "  continueMembershipChange(t, from);\n  serveReads(t);",
    replace: "  continueMembershipChange(t, from);",
  },
  promiseIsItsTimeout: {
    name: "leader-without-leases-asks-for-a-promise",
    find: '    if (givesLease) resetTimer(t, "lease");\n    sendHeartbeats(t);',
    replace: `if (givesLease) resetTimer(t, "lease");
      sendHeartbeats(t, undefined, context[0].origin === t.config.id);`,
    also: [
      { find: "only?: ServerId): void {", replace: "only?: ServerId, asks = false): void {" },
      { find: "reads.round?.givesLease ? with", replace: "asks || reads.round?.givesLease ? with" },
    ],
  },
  readIsTaken: {
    name: "forwarded-read-is-ignored-during-a-round",
    find: "if (hasTooMany(t, leader.reads, name))",
    replace: "if (leader.reads.round !== null || hasTooMany(t, leader.reads, name))",
  },
  refusedReadIsRejected: {
    name: "one-read-too-many-gets-no-answer",
    find: 'if (hasTooMany(t, role.reads, name)) return reject(t, "read", "overloaded", { read });',
    replace: "if (hasTooMany(t, role.reads, name)) return;",
  },
  readIsKept: {
    name: "election-timeout-drops-the-waiting-reads",
    find: "  updateLeader(t, { peers: peers.map((peer) => withNewRound(t.state, peer)) });",
    replace: `updateLeader(t, { peers: peers.map((peer) => withNewRound(t.state, peer)) });
      updateLeader(t, { reads: { ...leader.reads, waiting: [] } });`,
  },
  readIsNotDropped: {
    name: "leader-takes-a-read-and-rejects-it",
    find: "    return acceptRead(t, role.reads, name);",
    replace: 'reject(t, "read", "overloaded", { read }); return acceptRead(t, role.reads, name);',
  },
  lostReadIsRejected: {
    name: "deposed-leader-leaves-its-readers-waiting",
    find: 'if (origin === t.config.id) reject(t, "read", "leader-lost", { read });',
    replace: "",
  },
  answerMakesRoom: {
    name: "answered-round-starts-over",
    find: "  updateLeader(t, { reads: { ...reads, round: null, lease: round.givesLease } });",
    replace: `const startsOver = reads.waiting.length === 0 && !isQuorumOf(t.state, [t.config.id]);
      const next = startsOver ? { ...round, acknowledgedBy: [] } : null;
      updateLeader(t, { reads: { ...reads, round: next, lease: !startsOver && round.givesLease } });`,
  },
  roundIsKept: {
    name: "each-heartbeat-forgets-the-responses",
    find: "export function onHeartbeatTimeout(t: Transition): void {",
    replace: `export function onHeartbeatTimeout(t: Transition): void {
      const { reads } = asLeader(t, "only a leader sends heartbeats");
      const round = reads.round === null ? null : { ...reads.round, acknowledgedBy: [] };
      updateLeader(t, { reads: { ...reads, round } });`,
  },
  responseIsCounted: {
    name: "response-of-a-laggard-confirms-no-read",
    find: "  acknowledgeReads(t, message.from,",
    replace: "  if (peer.matchIndex === lastIndex(t.state.log)) acknowledgeReads(t, message.from,",
  },
  quorumEndsRound: {
    name: "round-does-not-count-the-leader",
    find: "[t.config.id, ...round.acknowledgedBy]",
    replace: "round.acknowledgedBy",
  },
};

const OF_FOLLOWERS_READS: Bugs = {
  readIsHeld: {
    name: "follower-without-a-leader-leaves-its-readers-waiting",
    find: 'for (const read of role.reads) reject(t, "read", "leader-lost", { read });',
    replace: "",
  },
  readWaitsForItsLeader: {
    name: "repeated-read-cancels-the-first",
    find: '  if (role.reads.includes(read)) return reject(t, "read", "repeated", { read });',
    replace: `update(t, { role: { ...role, reads: role.reads.filter((it) => it !== read) } });
      if (role.reads.includes(read)) return reject(t, "read", "repeated", { read });`,
  },
  rejectionHasAReason: {
    name: "follower-holds-only-one-read",
    find: "role.reads.length >= mostPending(t.config)",
    replace: "role.reads.length >= 1",
  },
  readIsForwardedAgain: {
    name: "lost-read-is-not-forwarded-again",
    find: "for (const read of reads) forward(t, leaderId, read);",
    replace: "",
  },
  responseEndsRead: {
    name: "follower-keeps-an-answered-read",
    find: "update(t, { role: { ...role, reads: role.reads.filter((other) => other !== read) } });",
    replace: "",
  },
  onlyReadsTakeRoom: {
    name: "read-takes-more-room-at-each-try",
    find: "for (const read of reads) forward(t, leaderId, read);",
    replace: `for (const read of reads) forward(t, leaderId, read);
      update(t, { role: { kind: "follower", reads: [...reads, reads[0]] } });`,
  },
};

/** By the name of the duty. */
export const PLANTED_BUGS: Bugs = {
  ...OF_STARTS,
  ...OF_REPLICATION,
  ...OF_ELECTIONS,
  ...OF_TRANSFERS,
  ...OF_LEADERS_READS,
  ...OF_FOLLOWERS_READS,
};
