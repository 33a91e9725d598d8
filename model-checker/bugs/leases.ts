/** Bugs in reads under a lease (thesis §6.4.1). */
import type { Bug } from "./bug.ts";

export const leases: readonly Bug[] = [
  {
    name: "lease-without-check-quorum",
    about: "a leader uses leases although no follower is bound by them",
    find: `  return leaseReads && checkQuorum;`,
    replace: `  return leaseReads;`,
    harms: "safety",
    within: "leases without quorum checks",
    breaks: "Reads Are Linearizable",
    source: "etcd 926a44a; raft-rs#141",
  },
  {
    name: "lease-during-transfer",
    about: "a leader keeps its lease while it hands over",
    find: `  updateLeader(t, { transferTo: to });
  endLease(t);`,
    replace: `  updateLeader(t, { transferTo: to });`,
    harms: "safety",
    within: "leases and a transfer",
    breaks: "Kernel Invariants",
    source: "openraft#1747; tikv#4680",
  },
  {
    name: "lease-after-transfer-given-up",
    about:
      "after a failed transfer a leader uses leases again, although TimeoutNow may still arrive",
    find: `sentTimeoutNow: usesLeases(t.config)`,
    replace: `sentTimeoutNow: false`,
    harms: "safety",
    within: "leases and a transfer",
    breaks: "A Told Target Costs The Term's Leases",
    source: "tikv#4680",
  },
  {
    name: "lease-starts-late",
    about: "the lease starts when the round is confirmed, not when it began",
    find: `    if (givesLease) resetTimer(t, "lease");
`,
    replace: "",
    also: [
      {
        find: `  for (const name of round.reads) answer(t, name, round.index);`,
        replace: `  if (round.givesLease) resetTimer(t, "lease");
  for (const name of round.reads) answer(t, name, round.index);`,
      },
    ],
    harms: "safety",
    within: "leases",
    breaks: "A Lease Starts With Its Round",
    unspecified: "when a timer is started",
  },
  {
    name: "lease-from-slow-round",
    about: "a round that took longer than a lease still gives one",
    find: `  const round = reads.round === null ? null : { ...reads.round, givesLease: false };`,
    replace: `  const { round } = reads;`,
    harms: "safety",
    within: "leases",
    breaks: "A Lease Ends In Time",
  },
  {
    name: "lease-never-ends",
    about: "a lease does not end with its timer",
    find: `  updateLeader(t, { reads: { ...reads, round, lease: false } });`,
    replace: `  updateLeader(t, { reads: { ...reads, round } });`,
    harms: "safety",
    within: "leases",
    breaks: "A Lease Ends In Time",
  },
  {
    name: "lease-from-reads-of-others",
    about: "a round for reads of followers gives a lease, although late answers can confirm it",
    find: `return isUnique &&`,
    replace: `return (isUnique || context.length > 0) &&`,
    harms: "safety",
    within: "leases",
    breaks: "A Round Is Told From Others",
  },
  {
    name: "restart-forgets-promise",
    about: "a follower that restarts forgets that it promised its leader not to vote",
    find: `leaderContact: usesLeases(config),`,
    replace: `leaderContact: false,`,
    harms: "safety",
    within: "leases and a crash",
    breaks: "Reads Are Linearizable",
  },
  {
    name: "lease-outlives-membership",
    about: "a leader keeps its lease when the members change",
    find: `    endLease(t);
`,
    replace: "",
    harms: "design",
    within: "leases and one member less",
    breaks: "A Lease Ends In Time",
  },
  {
    name: "campaign-despite-leader",
    about: "a server campaigns on request although it hears a leader",
    find: `  if (t.state.leaderContact) return reject(t, "campaign", "leader-contact");
`,
    replace: "",
    harms: "safety",
    within: "transfers and proposals",
    breaks: "No Campaign On Request Under A Leader",
    unspecified: "whether a campaign is by timeout or on request",
  },
  {
    name: "lease-begins-during-transfer",
    about: "a leader gains a lease while the target of its transfer catches up",
    find: " && transferTo === null && !sentTimeoutNow",
    replace: " && !sentTimeoutNow",
    harms: "safety",
    within: "a lease and a lagging target",
    breaks: "A Lease Needs A Leader That Stays",
  },
];
