/** The theorem holds in spite of these seeded bugs. The prover's page says why. */
export const EXCUSED = [
  "promote-lagging-learner",
  "round-never-ends",
  "commit-waits-for-removed-voters",
  "change-needs-nobody",
  "change-counts-on-lost-peer",
];
