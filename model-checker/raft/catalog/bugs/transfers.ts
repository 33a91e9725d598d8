/** Bugs in leadership transfer (thesis §3.10). */
import type { Bug } from "./bug.ts";

export const transfers: readonly Bug[] = [
  {
    name: "transfer-never-given-up",
    about: "a leader never gives up a transfer that takes too long",
    find: `    if (leader.transferTo !== null) giveUpTransfer(t);
`,
    replace: "",
    harms: "liveness",
    within: "transfers",
    breaks: "A Transfer Ends In Time",
    unspecified: "what a client is told",
    source: "hashicorp/raft f2fdbd6 (#493)",
  },
  {
    name: "propose-during-transfer",
    about: "a leader accepts proposals while it hands over",
    find: `  if (leader.transferTo !== null) return reject(t, request, "transferring");
`,
    replace: "",
    harms: "liveness",
    within: "transfers and proposals",
    breaks: "No Proposal While Handing Over",
    source: "hashicorp/raft 62eaa1c (#581)",
  },
  {
    name: "change-members-during-transfer",
    about: "a leader changes members while it hands over",
    find: `  if (leader.transferTo !== null) return "transferring";
`,
    replace: "",
    harms: "liveness",
    within: "transfers and a learner",
    breaks: "No Proposal While Handing Over",
    source: "hashicorp/raft 62eaa1c (#581)",
  },
  {
    name: "transfer-target-asks-for-pre-votes",
    about: "the target of a transfer asks for pre-votes, which are refused",
    find: `  startElection(t, true);`,
    replace: `  startPreVote(t);`,
    harms: "liveness",
    within: "transfers",
    breaks: "A Leader's Wish Is Obeyed",
    source: "canonical/raft 14d32e1, ac53ca3; dragonboat 1c7ebd3",
  },
  {
    name: "transfer-target-does-not-say-so",
    about: "the target of a transfer does not say that its leader chose it, so it is refused",
    find: `  startElection(t, true);`,
    replace: `  startElection(t, false);`,
    harms: "liveness",
    within: "transfers",
    breaks: "A Leader's Wish Is Obeyed",
    source: "dragonboat 1c7ebd3",
  },
  {
    name: "voters-refuse-transfer-target",
    about: "servers that hear the leader refuse their vote to the target that it chose",
    find: `!refusesVotes(t) || message.leadershipTransfer) return false;`,
    replace: `!refusesVotes(t)) return false;`,
    harms: "liveness",
    within: "transfers",
    breaks: "Conformance To The Specification",
    source: "canonical/raft ac53ca3",
  },
  {
    name: "every-campaign-claims-a-transfer",
    about: "every candidate claims that the leader chose it",
    find: `      leadershipTransfer,
`,
    replace: `      leadershipTransfer: true,
`,
    harms: "safety",
    within: "transfers",
    breaks: "A Leader's Wish Is Obeyed",
  },
  {
    name: "transfer-before-log-is-complete",
    about: "a leader hands over before the target has its whole log",
    find: `  if (peerOf(t, to)?.matchIndex !== lastIndex(t.state.log)) return;`,
    replace: "",
    harms: "liveness",
    within: "transfers",
    breaks: "Only A Full Log Takes Over",
  },
  {
    name: "transfer-target-never-told",
    about: "a leader does not tell a target that first had to catch up",
    find: `  sendTimeoutNow(t, from);
`,
    replace: "",
    harms: "liveness",
    within: "transfers",
    breaks: "A Full Log Is Told",
    unspecified: "when a server sends what it may",
  },
  {
    name: "transfer-target-told-once",
    about: "a leader sends TimeoutNow only once, and the message may be lost",
    find: `  else sendTimeoutNow(t, message.from);
`,
    replace: "",
    harms: "liveness",
    within: "transfers",
    breaks: "A Full Log Is Told",
    unspecified: "when a server sends what it may",
  },
  {
    name: "learner-obeys-transfer",
    about: "a learner obeys TimeoutNow and campaigns",
    find: `  if (!isVoter(configurationOf(t.state), t.config.id)) return ignore(t, "not-a-voter");
`,
    replace: "",
    harms: "liveness",
    within: "transfers and a learner",
    breaks: "Only Voters Campaign",
  },
  {
    name: "deposed-leader-rejects-proposals",
    about: "a leader that steps down rejects proposals that may still be committed",
    find: `  if (role.kind === "leader") resetTimer(t, "election");`,
    replace: `  if (role.kind === "leader") {
    resetTimer(t, "election");
    reject(t, "propose", "not-leader");
  }`,
    harms: "safety",
    outOfReach:
      "The harm is a client that is told of a failure although its command commits. The model " +
      "records no answers to proposals.",
    within: "transfers",
    breaks: "What Is Rejected Is Not Taken",
    unspecified: "what a client is told",
    source: "redisraft#23",
  },
  {
    name: "transfer-skips-log-check",
    about: "the target of a transfer gets votes whatever its log is",
    find: `message.from) &&
    isLogUpToDate(log, message.lastLogIndex, message.lastLogTerm);`,
    replace: `message.from) &&
    (message.leadershipTransfer || isLogUpToDate(log, message.lastLogIndex, message.lastLogTerm));`,
    harms: "safety",
    within: "a transfer and a late proposal",
    breaks: "Votes Follow The Election Restriction",
  },
];
