/** The features of the kernel: the words of its types that belong to each, and when it is at work. */
import {
  baseIndex,
  configurationOf,
  type Effect,
  type KernelConfig,
  lastIndex,
  latestConfiguration,
  type State,
} from "../../../../../../kernel/index.ts";
import { isWindowFull } from "../../../../../../kernel/peers.ts";
import { reliesOnLease } from "../../../../../../spec/index.ts";

/** For each type of the kernel, some of its fields and string literals, with spaces between. */
export type Words = Readonly<Record<string, string>>;

/** A call of the kernel, with the server's state either before it or after it. */
export interface Moment {
  readonly config: KernelConfig;
  /** The kind of the event or of its message, or `recover` for a crash or a restart. */
  readonly input: string;
  readonly state: State;
  readonly effects: readonly Effect[];
  /** Whether a write of an earlier step was still under way. */
  readonly isWriting: boolean;
  /** How many connections have broken in the run so far. */
  readonly disconnections: number;
}

interface Feature {
  readonly words: Words;
  /** It is not enough that a setting is on: a limit must be reached, and a read must be pending. */
  readonly isAtWork: (moment: Moment) => boolean;
}

const peersOf = ({ role }: State) => (role.kind === "leader" ? role.peers : []);
const isOverloaded = ({ effects }: Moment) =>
  effects.some((it) => it.kind === "reject" && it.reason === "overloaded");
const sends = ({ effects }: Moment, kind: string) =>
  effects.some((it) => it.kind === "send" && it.message.kind === kind);

/** Another reason to reject a proposal may come before the limit. */
function isRejectedAtLimit({ config, state: { role }, effects }: Moment) {
  const isFull = role.kind === "leader" && role.uncommittedChars >= config.maxUncommittedChars;
  return isFull && effects.some(({ kind }) => kind === "reject");
}

function hasReads({ role }: State) {
  if (role.kind === "leader") return role.reads.round !== null || role.reads.waiting.length > 0;
  return role.kind === "follower" && role.reads.length > 0;
}

export const FEATURES: Readonly<Record<string, Feature>> = {
  PreVote: {
    words: {
      KernelConfig: "preVote",
      CandidateRole: '"pre-candidate"',
      PreVoteRequest: '"pre-vote-request"',
      PreVoteResponse: '"pre-vote-response"',
    },
    isAtWork: ({ input, state }) =>
      input === "pre-vote-request" || state.role.kind === "pre-candidate",
  },
  CheckQuorum: {
    words: { KernelConfig: "checkQuorum" },
    // A leader counts who has answered, or a server that hears a leader is asked to depose it.
    isAtWork: ({ config, input, state }) =>
      config.checkQuorum &&
      (state.role.kind === "leader"
        ? input === "election-timeout" || input.endsWith("vote-request")
        : state.leaderContact && input.endsWith("vote-request")),
  },
  "campaigns on request": {
    words: { Event: '"campaign"' },
    isAtWork: ({ input, state }) => input === "campaign" && state.role.kind.endsWith("candidate"),
  },
  "periodic heartbeats": {
    words: { Event: '"heartbeat-timeout"' },
    isAtWork: (it) => it.input === "heartbeat-timeout" && sends(it, "heartbeat-request"),
  },
  batches: {
    words: { Event: '"propose-batch" commands' },
    isAtWork: ({ input, state }) => input === "propose-batch" && state.role.kind === "leader",
  },
  "limits on proposals": {
    words: { KernelConfig: "maxCommandChars maxUncommittedChars" },
    isAtWork: (it) =>
      ["propose", "propose-batch"].includes(it.input) &&
      (isOverloaded(it) || isRejectedAtLimit(it)),
  },
  "flow control": {
    words: { KernelConfig: "maxEntriesPerMessage maxCharsPerMessage maxInFlight maxCharsInFlight" },
    isAtWork: ({ config, state }) =>
      peersOf(state).some(
        (it) =>
          it.mode === "replicate" &&
          it.nextIndex <= lastIndex(state.log) &&
          isWindowFull(config, it),
      ),
  },
  "broken connections": {
    words: { Event: '"peer-unreachable"', Peer: "isUnreachable" },
    // A failed snapshot marks a peer as unreachable too.
    isAtWork: ({ state, disconnections }) =>
      disconnections > 0 && peersOf(state).some((it) => it.isUnreachable),
  },
  "late writes": {
    words: { Event: '"persisted"', LeaderRole: "durableIndex" },
    isAtWork: ({ isWriting }) => isWriting,
  },
  // The function `recover` stands for this feature.
  crashes: { words: {}, isAtWork: ({ input }) => input === "recover" },
  snapshots: {
    words: {
      Event: '"snapshot-taken" "snapshot-sent" "snapshot-failed"',
      InstallSnapshotRequest: '"install-snapshot-request" snapshot',
      Durable: "snapshot",
      Log: "baseTerm",
      Peer: '"snapshot"',
    },
    isAtWork: ({ state }) => baseIndex(state.log) > 0,
  },
  "membership changes": {
    words: {
      Event: '"propose-configuration" force',
      State: "configurations blocksCandidate",
      Configuration: "outgoingVoters",
      Payload: '"configuration"',
      Refusal: "removedAt",
    },
    isAtWork: ({ state }) => latestConfiguration(state).index > state.commitIndex,
  },
  learners: {
    words: { Event: "learners", Configuration: "learners", Peer: "roundEnd" },
    isAtWork: ({ state }) => configurationOf(state).learners.length > 0,
  },
  reads: {
    words: {
      Event: '"read"',
      Role: "reads",
      LeaderRole: "reads",
      LeaderReads: "round waiting",
      ReadRound: "context reads acknowledgedBy",
      ReadName: "origin",
      HeartbeatRequest: "context",
      HeartbeatResponse: "context",
      ReadIndexRequest: '"read-index-request"',
      ReadIndexResponse: '"read-index-response"',
    },
    isAtWork: (it) => hasReads(it.state) || sends(it, "read-index-response"),
  },
  "the limit on reads": {
    words: { KernelConfig: "maxPendingReads" },
    isAtWork: (it) =>
      (it.input === "read" && isOverloaded(it)) ||
      it.effects.some((effect) => effect.kind === "ignored" && effect.reason === "too-many-reads"),
  },
  "pair reads": {
    words: { KernelConfig: "pairReads" },
    // An answer under a lease comes without a heartbeat.
    isAtWork: (it) =>
      it.config.pairReads === true &&
      it.input === "read-index-request" &&
      sends(it, "read-index-response") &&
      sends(it, "heartbeat-request"),
  },
  leases: {
    words: {
      KernelConfig: "leaseReads minimumElectionTimeout",
      Event: '"lease-timeout"',
      State: "leasePromise",
      Durable: "leasePromise",
      LeaderRole: "sentTimeoutNow",
      LeaderReads: "lease",
      ReadRound: "givesLease",
    },
    isAtWork: ({ state }) => reliesOnLease(state.role) || state.leasePromise !== undefined,
  },
  transfers: {
    words: {
      Event: '"transfer-leadership"',
      LeaderRole: "transferTo",
      RequestVoteRequest: "leadershipTransfer",
      TimeoutNowRequest: '"timeout-now-request"',
    },
    isAtWork: ({ input, state: { role } }) =>
      role.kind === "leader"
        ? role.transferTo !== null
        : input === "timeout-now-request" && role.kind === "candidate",
  },
};

/**
 * Elections and replication, which every scope has, and what the kernel keeps count of whatever its
 * settings are. Names such as `index`, which many types share, stand here too.
 */
export const BASIC_RAFT: Words = {
  KernelConfig: "id",
  Event:
    '"message" message "election-timeout" "minimum-election-timeout" "propose" command ' +
    "voters read to lastIndex peer currentTerm lastTerm",
  State: "currentTerm votedFor log commitIndex leaderId leaderContact role",
  Durable: "currentTerm votedFor entries",
  ServerId: 'brand "ServerId"',
  LogIndex: 'brand "LogIndex"',
  SnapshotTransfer: "peer term lastIndex",
  Term: 'brand "Term"',
  Log: "entries",
  Role: '"follower"',
  Snapshot: "lastIndex lastTerm configuration",
  Entry: "index term payload",
  PreVoteRequest: "lastLogIndex lastLogTerm",
  PreVoteResponse: "voteGranted",
  RequestVoteRequest: '"request-vote-request" lastLogIndex lastLogTerm',
  RequestVoteResponse: '"request-vote-response" voteGranted',
  AppendEntriesRequest: '"append-entries-request" prevLogIndex prevLogTerm entries leaderCommit',
  AppendEntriesAccepted: '"append-entries-accepted" matchIndex',
  AppendEntriesRejected: '"append-entries-rejected" prevLogIndex conflictTerm conflictIndex',
  HeartbeatRequest: '"heartbeat-request" leaderCommit',
  HeartbeatResponse: '"heartbeat-response"',
  ReadIndexRequest: "read",
  ReadIndexResponse: "read index",
  Vector: "start length shift root tail",
  ConfigurationAt: "index configuration",
  CandidateRole: '"candidate" votesGranted',
  LeaderRole: '"leader" peers uncommittedChars',
  Configuration: "voters",
  Payload: '"no-op" "command" command configuration',
  Envelope: "from to term",
  ReadName: "read",
  Peer: 'id matchIndex nextIndex mode "probe" "replicate" inFlight silentFor',
  InFlight: "lastIndex chars",
  ReadRound: "index",
};
