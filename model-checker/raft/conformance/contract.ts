/**
 * What a checker knows of the conformance check without loading it: reading the specification
 * needs packages that nothing else does.
 */
import { type Bounds, meets } from "../model/bounds.ts";
import type { ServerStep } from "../model/step-process.ts";

/** The name under which a transition that is no step of the specification is reported. */
export const CONFORMANCE = "Conformance To The Specification";

/** A transition that is no step of the specification. */
export interface ConformanceViolation {
  /** What the specification was asked: the name of an action. */
  readonly action: string;
  /** What happened to which server. */
  readonly event: string;
  /** Where the part of the action is that is false, and its text; null where no action applies. */
  readonly falsePart: string | null;
  /** The server's variables in TLA+: `name = value`, or `name: before -> after`. */
  readonly abstraction: readonly string[];
  /** The messages it sent, in TLA+. */
  readonly sent: readonly string[];
}

/** What was checked: steps of servers. A write that completes is a step of its own. */
export interface ConformanceFigures {
  readonly transitions: number;
  readonly conforming: number;
  /** Among the conforming: nothing that the specification knows of changed. */
  readonly stutters: number;
  readonly actionsExercised: readonly string[];
  readonly actionsNeverExercised: readonly string[];
}

/** Checks steps one by one, and counts. */
export interface Conformance {
  /** null where the specification allows the step. `take` hears of each action that it takes. */
  check(step: ServerStep, take?: (action: string) => void): ConformanceViolation | null;
  readonly figures: ConformanceFigures;
}

/** The first of `steps` that the specification does not allow, or null. */
export function firstNonconformance(
  conformance: Conformance | null,
  steps: readonly ServerStep[],
): ConformanceViolation | null {
  for (const step of steps) {
    const fault = conformance?.check(step) ?? null;
    if (fault !== null) return fault;
  }
  return null;
}

const hasPeers = ({ servers, learners }: Bounds): boolean => servers + learners > 1;
const hasPreVote = (bounds: Bounds): boolean => bounds.preVote && bounds.servers > 1;
const hasReads = (bounds: Bounds): boolean => bounds.reads > 0 && hasPeers(bounds);
const hasHeartbeats = (bounds: Bounds): boolean =>
  (bounds.heartbeats || bounds.reads > 0) && hasPeers(bounds);
const hasRivals = ({ servers, terms }: Bounds): boolean => servers > 1 && terms > 1;

const hasTransfers = ({ transfers, servers }: Bounds): boolean => transfers > 0 && servers > 1;
// Somebody must be behind the snapshot, and be known to be.
const hasSnapshots = (bounds: Bounds): boolean =>
  bounds.snapshots > 0 &&
  hasPeers(bounds) &&
  (bounds.servers + bounds.learners > 2 || hasRivals(bounds));

/** What must be true of bounds before an action can be taken; one not listed always can. */
const NEEDS: Readonly<Record<string, (bounds: Bounds) => boolean>> = {
  PreVoteTimeout: ({ preVote }) => preVote,
  Timeout: ({ preVote }) => !preVote,
  CheckQuorum: ({ checkQuorum, servers }) => checkQuorum && servers > 1,
  MinimumElectionTimeout: (bounds) => (bounds.preVote || bounds.checkQuorum) && hasPeers(bounds),
  ClientRequest: ({ proposals }) => proposals > 0,
  ClientBatch: ({ proposals, commands = 1, log }) => proposals > 0 && commands > 1 && log > 2,
  GiveUpReads: ({ reads, learners, joining }) => reads > 0 && learners + joining > 0,
  LeaseTimeout: ({ reads, leaseReads, checkQuorum }) => reads > 0 && leaseReads && checkQuorum,
  Read: ({ reads }) => reads > 0,
  ReadAtFollower: hasReads,
  SendReadIndexRequest: hasReads,
  HandleReadIndexRequest: hasReads,
  HandleReadIndexResponse: hasReads,
  ProposeConfiguration: ({ changes }) => changes.length > 0,
  TransferLeadership: hasTransfers,
  GiveUpTransfer: hasTransfers,
  SendTimeoutNow: hasTransfers,
  HandleTimeoutNowRequest: hasTransfers,
  // With PreVote, a removed server does not get as far as to ask for votes.
  RefuseRemoved: (bounds) =>
    !bounds.preVote &&
    meets(bounds, { servers: 2, terms: 2, log: 4, checkQuorum: true, changeThat: "removes" }),
  SnapshotTaken: ({ snapshots }) => snapshots > 0,
  SendInstallSnapshot: (bounds) => hasSnapshots(bounds),
  HandleInstallSnapshotRequest: (bounds) => hasSnapshots(bounds),
  Crash: ({ crashes }) => crashes > 0,
  Restart: ({ crashes }) => crashes > 0,
  SendPreVoteRequest: hasPreVote,
  HandlePreVoteRequest: hasPreVote,
  HandlePreVoteResponse: hasPreVote,
  SendAppendEntries: hasPeers,
  Heartbeat: hasHeartbeats,
  HandleHeartbeatRequest: hasHeartbeats,
  // Without heartbeats, this is how a stale leader is answered.
  HandleHeartbeatResponse: (bounds) => hasHeartbeats(bounds) || hasRivals(bounds),
  DropStaleMessage: hasRivals,
  HandleRequestVoteRequest: ({ servers }) => servers > 1,
  HandleRequestVoteResponse: ({ servers }) => servers > 1,
  HandleAppendEntriesRequest: hasPeers,
  HandleAppendEntriesAccepted: hasPeers,
  // A probe starts after the leader's log, which another server lacks after a second election: in
  // short logs because a message to it is still in flight, which leaves room for one more only.
  HandleAppendEntriesRejected: (bounds) =>
    hasRivals(bounds) && bounds.log > 1 && (bounds.messages > 2 || bounds.log > 2),
};

/** What must happen somewhere, for an action of the specification. */
export function actionProperty(action: string): string {
  return `action ${action} of tla/Raft.tla`;
}

/** Whether a run within `bounds` that is exhausted should have taken the action. */
export function isExercisable(action: string, bounds: Bounds): boolean {
  return NEEDS[action]?.(bounds) ?? true;
}

/** A fault in a few lines: what happened, what the specification says, what changed. */
export function nonconformanceLines(fault: ConformanceViolation): readonly string[] {
  const { action, event, falsePart, abstraction, sent } = fault;
  const said =
    falsePart === null
      ? `no action of tla/Raft.tla does this (tried: ${action})`
      : `this is no step of ${action}: false is ${falsePart}`;
  return [
    event,
    said,
    ...abstraction.map((variable) => `  ${variable}`),
    ...sent.map((message) => `  sends ${message}`),
  ];
}
