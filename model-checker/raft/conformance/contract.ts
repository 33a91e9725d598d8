/**
 * The interface of the conformance check. It is apart from the implementation, which needs the TLA+
 * parser and is loaded on demand.
 */
import { type Bounds, meets } from "../model/bounds.ts";
import type { ServerStep } from "../model/step-process.ts";

export { CONFORMANCE } from "../model/evaluate.ts";

/** A transition that is no step of the specification. */
export interface ConformanceViolation {
  /** The name of the action that was tried. */
  readonly action: string;
  /** The event and its server. */
  readonly event: string;
  /** The text and location of the conjunct that is false; null if no action applies. */
  readonly falsePart: string | null;
  /** The server's variables in TLA+: `name = value`, or `name: before -> after`. */
  readonly abstraction: readonly string[];
  /** The messages it sent, in TLA+. */
  readonly sent: readonly string[];
}

/** Counts of checked server steps. The completion of a write is a step of its own. */
export interface ConformanceFigures {
  readonly transitions: number;
  readonly conforming: number;
  /** The conforming steps that changed no specified variable. */
  readonly stutters: number;
  readonly actionsExercised: readonly string[];
  readonly actionsNeverExercised: readonly string[];
}

/** Checks steps one by one, and counts. */
export interface Conformance {
  /** null where the specification allows the step. `take` gets each action taken. */
  check(step: ServerStep, take?: (action: string) => void): ConformanceViolation | null;
  readonly figures: ConformanceFigures;
}

/** The first of `steps` that the specification does not allow, or null. */
export function firstNonconformance(
  conformance: Conformance | null,
  steps: readonly ServerStep[],
): ConformanceViolation | null {
  for (const step of steps) {
    const violation = conformance?.check(step) ?? null;
    if (violation !== null) return violation;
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
// A follower must be behind the snapshot, and the leader must know it.
const hasSnapshots = (bounds: Bounds): boolean =>
  bounds.snapshots > 0 &&
  hasPeers(bounds) &&
  (bounds.servers + bounds.learners > 2 || hasRivals(bounds));

/** The bounds that an action needs to be reachable. Actions not listed need none. */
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

/** The name of the `sometimes` property that an action is taken. */
export function actionProperty(action: string): string {
  return `action ${action} of tla/Raft.tla`;
}

/** Whether a run within `bounds` that is exhausted should have taken the action. */
export function isExercisable(action: string, bounds: Bounds): boolean {
  return NEEDS[action]?.(bounds) ?? true;
}

/** A violation in a few lines: the event, the false conjunct, and the changed variables. */
export function nonconformanceLines(violation: ConformanceViolation): readonly string[] {
  const { action, event, falsePart, abstraction, sent } = violation;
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
