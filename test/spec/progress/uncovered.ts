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

/** These touch what a claim is about, but the search has found no run with a false clause. */
export const NO_RUN_FOUND: readonly string[] = [
  "campaign-keeps-leader-contact",
  "repeated-entries-not-answered",
  "wrong-previous-term",
  "disconnection-moves-back-too-far",
  "compacted-entries-rejected",
  "previous-entry-is-compacted",
  "restart-forgets-snapshot",
  "installed-snapshot-not-committed",
];
