/**
 * Small scopes with the settings of our servers, in which several features are at work at once. A
 * test derives from the kernel's source which pairs of features meet, and demands a scope for each.
 */
import type { Bounds } from "../../model/bounds.ts";
import { N1_LEADS, type Scope } from "./scope.ts";
import { EARLY_COMMIT, N3_LAGS, server } from "./server.ts";

/**
 * A batch of two commands has three characters. So the batch fits the limit alone, but after
 * another command only its first half fits.
 */
const flow = { commands: 2, proposals: 2, uncommitted: 3, chars: 1, disconnections: 1 } as const;
const FLOW_WITNESSES = ["batch taken", "proposal refused as overloaded", "pipeline broken"];
const FALSE_ACKNOWLEDGEMENT = "disconnection-acknowledges-entries";

const immediateWrites = { storage: "synchronous" } as const;

/** Two servers keep the states few. */
const leases: Bounds = { ...server, servers: 2, leaseReads: true, proposals: 0 };

/** With leases, a server that starts gives no vote until its minimum timeout. */
const READY = ["minimum-timeout n2", ...N1_LEADS];

/** A heartbeat tells n2 what is committed, and both servers compact their logs. */
const COMPACTED = [...READY, "heartbeat n1", "stabilize", "snapshot n1", "snapshot n2"];

/** The leader becomes a learner, by joint consensus, and then hands over. */
const demotion = { log: 3, changes: ["n2+n1!"] } as const;

export const serverPairScopes: readonly Scope[] = [
  {
    name: "server-flow",
    about: "the settings of our servers: a batch meets limits on size, and a connection breaks",
    bounds: { ...server, ...flow, reads: 0, log: 3 },
    prefix: N1_LEADS,
    witnesses: FLOW_WITNESSES,
    canaries: [FALSE_ACKNOWLEDGEMENT],
  },
  {
    name: "server-heartbeat",
    about: "the settings of our servers, with leases and immediate writes: periodic heartbeats",
    // With late writes the states have no end: while a follower stores its promise, each further
    // heartbeat adds a response to the queue behind that write.
    bounds: { ...leases, ...immediateWrites, heartbeats: true, proposals: 1, reads: 2 },
    prefix: READY,
    witnesses: ["read answered under a lease", "read confirmed by a round", "lease ran out"],
    canaries: ["read-at-old-index"],
  },
  {
    name: "server-heartbeat-election",
    about:
      "the settings of our servers, with leases and immediate writes: heartbeats, a new leader",
    bounds: { ...leases, ...immediateWrites, heartbeats: true, servers: 3, terms: 2 },
    prefix: ["minimum-timeout n3", ...READY, "read n1 r1", "stabilize"],
    witnesses: ["read answered under a lease", "read confirmed by a round", "stale leader"],
    canaries: ["heartbeat-extends-lease"],
  },
  {
    name: "server-lease-removal",
    about: "the settings of our servers, with leases and immediate writes: a leader removes itself",
    bounds: { ...leases, ...immediateWrites, terms: 2, log: 4, reads: 2, changes: ["n2!"] },
    prefix: READY,
    witnesses: ["read answered under a lease", "membership changes meet leases", "stale leader"],
    canaries: ["removed-leader-keeps-lease"],
  },
  {
    name: "server-members-snapshot",
    about: "the settings of our servers: a snapshot during a change of members",
    bounds: { ...server, reads: 0, log: 3, proposals: 0, snapshots: 1, changes: ["n2,n3!"] },
    prefix: N1_LEADS,
    witnesses: ["snapshot of a joint configuration", "members changed"],
    canaries: ["compaction-drops-too-much"],
  },
  {
    name: "server-flow-members",
    about: "the settings of our servers: batches and limits while the leader becomes a learner",
    bounds: { ...server, ...flow, ...demotion, servers: 2, reads: 0, log: 5 },
    prefix: N1_LEADS,
    witnesses: [...FLOW_WITNESSES, "command committed during a change", "learners meet transfers"],
    canaries: [FALSE_ACKNOWLEDGEMENT],
  },
  {
    name: "server-flow-lease",
    about: "the settings of our servers, with leases: batches and limits, a read and a transfer",
    bounds: { ...leases, ...flow, log: 3, transfers: 1 },
    prefix: READY,
    witnesses: [...FLOW_WITNESSES, "reads meet leases", "proposal refused during a transfer"],
    canaries: [FALSE_ACKNOWLEDGEMENT, EARLY_COMMIT],
  },
  {
    name: "server-flow-snapshot",
    about: "the settings of our servers, with immediate writes: batches, limits and a snapshot",
    bounds: { ...server, ...flow, ...immediateWrites, servers: 2, learners: 1, reads: 0, log: 4 },
    prefix: [...N1_LEADS, ...N3_LAGS, "snapshot n1", "heartbeat n1", "drop n1 n2 heartbeat"],
    witnesses: [...FLOW_WITNESSES, "snapshot installed"],
    canaries: [FALSE_ACKNOWLEDGEMENT],
  },
  {
    name: "server-read-limit",
    about: "the settings of our servers, with leases: too many reads, a demotion and a transfer",
    bounds: { ...leases, ...demotion, reads: 2, pending: 1, transfers: 1 },
    prefix: COMPACTED,
    witnesses: ["snapshots meet leases", "learners meet leases", "reads meet transfers"],
    canaries: [EARLY_COMMIT],
  },
  {
    name: "server-campaign",
    about: "the settings of our servers, with leases: a campaign on request during a demotion",
    bounds: { ...leases, ...demotion, terms: 2, campaigns: 1 },
    prefix: COMPACTED,
    witnesses: ["campaign on request", "campaign refused", "membership changes meet reads"],
    canaries: [EARLY_COMMIT],
  },
  {
    name: "server-restart",
    about: "the settings of our servers, with leases: a crash and a read during a demotion",
    bounds: { ...leases, ...demotion, crashes: 1 },
    prefix: COMPACTED,
    witnesses: ["leases meet crashes", "membership changes meet crashes", "transfers meet crashes"],
    canaries: [EARLY_COMMIT],
  },
];
