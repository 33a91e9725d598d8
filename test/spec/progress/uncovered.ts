/** Why no clause of the statement of progress is false of a bug. */

/** No claim is about what these bugs break. The reason ends "No statement covers it: …". */
export const OUT_OF_SCOPE: Readonly<Record<string, readonly string[]>> = {
  "it is about reads": [
    "smaller-quorum-releases-no-reads",
    "deposed-leader-drops-reads",
    "follower-drops-reads",
    "follower-waits-for-old-leader",
    "read-forwarded-once",
    "next-round-never-starts",
    "first-commit-releases-no-reads",
  ],
  "it is about handovers": [
    "transfer-never-given-up",
    "propose-during-transfer",
    "change-members-during-transfer",
    "transfer-target-asks-for-pre-votes",
    "transfer-target-does-not-say-so",
    "voters-refuse-transfer-target",
    "transfer-before-log-is-complete",
    "transfer-target-never-told",
    "transfer-target-told-once",
    "learner-obeys-transfer",
    "a transfer is given up only if its target has answered",
  ],
  "no claim says that a leader of the past, or one without a quorum, goes away": [
    "stale-leader-not-told",
    "stale-leader-refuses-pre-votes",
    "quorum-check-forgets-nobody",
    "one-answer-counts-for-all",
    "quorum-check-counts-learners",
    "quorum-check-by-either-half",
  ],
  "no claim says which changes of members a leader accepts, or that it completes one": [
    "second-change-never-allowed",
    "new-leader-stays-joint",
    "promote-lagging-learner",
    "learner-must-have-everything",
    "round-never-ends",
    "change-needs-nobody",
    "change-counts-on-lost-peer",
    "lost-peer-stays-lost",
  ],
  "no claim is about a leader that is no voter": [
    "removed-leader-never-leaves",
    "removed-leader-keeps-leading",
  ],
  "the claims say which servers must campaign, and not which must not": [
    "asked-learner-always-campaigns",
    "removed-server-campaigns",
  ],
  "`quorumCommits` leaves out entries with a change of members after them": [
    "commit-waits-for-removed-voters",
  ],
  "no claim is about what a removed server is told": ["removal-told-too-early"],
  "no claim is about which snapshots a server takes": ["snapshot-without-configuration"],
};

/** These bugs stop a server before they can stall it. Each has a scenario in which it throws. */
export const THROWING: Readonly<Record<string, string>> = {
  "campaign-keeps-leader-contact": "the leader dies",
  "compacted-entries-rejected": "acknowledgements are lost, and the follower compacts",
  "previous-entry-is-compacted": "a follower lacks only the snapshot's last entry",
  "restart-forgets-snapshot": "a command follows a restart from a snapshot",
  "installed-snapshot-not-committed": "a follower needs a snapshot",
};

/**
 * With these bugs a follower rejects entries that fit its log. Each rejection still takes the
 * leader at least one entry back, until it sends the first entry or a snapshot. `roundsToGain`
 * allows for that. Each has a scenario in which the leader goes back all the way.
 */
export const SLOW: Readonly<Record<string, string>> = {
  "wrong-previous-term": "each entry has a term of its own",
};
