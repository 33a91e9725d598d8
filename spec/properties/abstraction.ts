/**
 * The refinement mapping to `tla/Raft.tla`: from the kernel's state, its disk, and the effects that
 * wait for the disk to the variables of the specification. It omits nextIndex, flow-control
 * windows, conflict hints, and which peers were heard.
 *
 * Plain data: a `Map` is a function, an array a sequence, a `Set` a set, an object a record, and
 * null is `Nil`. Messages and entries in it are the kernel's, abstracted in the same way.
 */
import {
  type Configuration,
  type Durable,
  durableAfter,
  type Entry,
  type LeaderRole,
  type Log,
  leaseRequestOf,
  type Message,
  type PersistEffect,
  type ReadName,
  type ReadRound,
  type Role,
  roundOf,
  type SendEffect,
  type ServerId,
  type Snapshot,
  type State,
} from "../../kernel/index.ts";
import { entriesOf, spanOf } from "./logs.ts";
import { once } from "./memoise.ts";

/** A server as its host sees it. `stream` is empty or starts with the write in progress. */
export interface HostView {
  readonly id: ServerId;
  /** null while the server is down. */
  readonly state: State | null;
  readonly durable: Durable;
  readonly stream: readonly (PersistEffect | SendEffect)[];
}

/** Anything that `tla/Raft.tla` can hold. */
export type Abstract =
  | number
  | string
  | boolean
  | null
  | readonly Abstract[]
  | ReadonlySet<Abstract>
  | ReadonlyMap<string, Abstract>
  | { readonly [field: string]: Abstract };

/** The value of each variable of `tla/Raft.tla` that is a function on Server, at one server. */
export interface AbstractServer {
  readonly currentTerm: Abstract;
  readonly role: Abstract;
  readonly votedFor: Abstract;
  readonly log: Abstract;
  readonly commitIndex: Abstract;
  readonly votesGranted: Abstract;
  readonly matchIndex: Abstract;
  readonly transferTo: Abstract;
  /**
   * The kernel's `sentTimeoutNow`: the leader uses leases and has sent a TimeoutNow in this term,
   * so it takes no more leases.
   */
  readonly yielded: Abstract;
  readonly leaderContact: Abstract;
  readonly blocksCandidate: Abstract;
  /** The pending ReadIndex requests, and the lease. */
  readonly reading: Abstract;
  readonly durable: Abstract;
  readonly pending: Abstract;
}

/** The variables of one server; `servers` is the constant Server. */
export function abstractServer(
  { id, state, durable, stream }: HostView,
  servers: readonly ServerId[],
): AbstractServer {
  const disk = abstractDurable(durable);
  if (state === null) {
    return {
      currentTerm: disk.currentTerm,
      votedFor: disk.votedFor,
      log: disk.log,
      role: "down",
      commitIndex: durable.snapshot.lastIndex,
      votesGranted: nobody,
      matchIndex: noMatch(servers),
      transferTo: null,
      yielded: false,
      leaderContact: false,
      blocksCandidate: false,
      reading: nothingRead,
      durable: disk,
      pending: [],
    };
  }
  const { role } = state;
  return {
    currentTerm: state.currentTerm,
    role: role.kind,
    votedFor: state.votedFor,
    log: { base: abstractSnapshot(spanOf(state).base), entries: abstractEntries(state.log) },
    commitIndex: state.commitIndex,
    votesGranted: "votesGranted" in role ? new Set(role.votesGranted) : nobody,
    matchIndex: role.kind === "leader" ? matchOf(id, role, servers) : noMatch(servers),
    transferTo: role.kind === "leader" ? role.transferTo : null,
    yielded: role.kind === "leader" && role.sentTimeoutNow,
    leaderContact: state.leaderContact,
    blocksCandidate: state.blocksCandidate === true,
    reading: readingOf(role),
    durable: disk,
    pending: pendingWrites(durable, stream),
  };
}

const nobody: ReadonlySet<ServerId> = Object.freeze(new Set<ServerId>());
const noMatch = once((servers: readonly ServerId[]) => new Map(servers.map((id) => [id, 0])));
const nothingRead = Object.freeze({ forwarded: nobody, waiting: [], round: null, lease: false });

/** The reads to be answered. The order in which a follower asked for its own is left out. */
function readingOf(role: Role): Abstract {
  if (role.kind === "leader") return abstractReads(role.reads);
  if (role.kind !== "follower" || role.reads.length === 0) return nothingRead;
  return { ...nothingRead, forwarded: new Set(role.reads) };
}

const abstractReads = once(({ round, waiting, lease }: LeaderRole["reads"]) => ({
  ...nothingRead,
  waiting: abstractNames(waiting),
  round: round === null ? null : abstractRound(round),
  lease,
}));

function abstractRound(round: ReadRound): Abstract {
  const { context, index, reads, acknowledgedBy, givesLease } = round;
  return {
    context: abstractNames(context),
    index,
    reads: abstractNames(reads),
    acknowledgedBy: new Set(acknowledgedBy),
    isFresh: givesLease,
  };
}

/** Names of reads, in order. */
export function abstractNames(names: readonly ReadName[]): Abstract {
  return names.map(({ origin, read }) => ({ origin, read }));
}

/** The leader's matchIndex for each peer, and its own durable index. Nothing for non-members. */
function matchOf(
  self: ServerId,
  { peers, durableIndex }: LeaderRole,
  servers: readonly ServerId[],
): Abstract {
  const known = new Map(peers.map(({ id, matchIndex }) => [id, matchIndex]));
  known.set(self, durableIndex);
  return new Map(servers.map((id) => [id, known.get(id) ?? 0]));
}

/** The writes in progress: what will be durable after each, and the messages that wait for it. */
function pendingWrites(durable: Durable, stream: HostView["stream"]): Abstract {
  const writes: Abstract[] = [];
  let stored = durable;
  let messages = new Set<Abstract>();
  for (const effect of stream) {
    if (effect.kind === "send") {
      messages.add(abstractMessage(effect.message));
      continue;
    }
    stored = replacesAll(effect) ? effect : durableAfter(stored, effect);
    messages = new Set();
    writes.push({ ...abstractDurable(stored), messages });
  }
  return writes;
}

/** Whether a write leaves nothing of what was stored before. */
function replacesAll(write: PersistEffect): write is PersistEffect & Durable {
  return write.snapshot !== null && write.replaceFrom === write.snapshot.lastIndex + 1;
}

const abstractDurable = once(
  ({ currentTerm, votedFor, snapshot, entries, leasePromise }: Durable) => ({
    currentTerm,
    votedFor,
    promised: leasePromise !== undefined,
    log: { base: abstractSnapshot(snapshot), entries: entries.map(abstractEntry) },
  }),
);

const abstractEntries = once((log: Log) => entriesOf(log).map(abstractEntry));

function abstractSnapshot({ lastIndex, lastTerm, configuration }: Snapshot): Abstract {
  return { lastIndex, lastTerm, configuration: abstractConfiguration(configuration) };
}

/** An entry; its index is its place in the log. */
const abstractEntry = once(({ term, payload }: Entry) => {
  switch (payload.kind) {
    case "no-op":
      return { term, kind: payload.kind };
    case "command":
      return { term, kind: payload.kind, command: payload.command };
    case "configuration":
      return {
        term,
        kind: payload.kind,
        configuration: abstractConfiguration(payload.configuration),
      };
  }
});

const abstractConfiguration = once(({ voters, outgoingVoters, learners }: Configuration) => ({
  voters: new Set(voters),
  outgoingVoters: new Set(outgoingVoters),
  learners: new Set(learners),
}));

/** A message without its optimisations: conflict hints and removal notices. */
export function abstractMessage(message: Message): Abstract {
  switch (message.kind) {
    case "append-entries-request":
      return { ...message, entries: message.entries.map(abstractEntry) };
    case "append-entries-rejected": {
      const { kind, from, to, term, prevLogIndex } = message;
      return { kind, from, to, term, prevLogIndex };
    }
    case "heartbeat-request": {
      const context = abstractNames(roundOf(message.from, message.context));
      return { ...message, context, lease: leaseRequestOf(message) !== null };
    }
    case "heartbeat-response":
      return { ...message, context: abstractNames(roundOf(message.to, message.context)) };
    case "pre-vote-response":
    case "request-vote-response": {
      const { kind, from, to, term, voteGranted } = message;
      return { kind, from, to, term, voteGranted };
    }
    case "install-snapshot-request":
      return { ...message, snapshot: abstractSnapshot(message.snapshot) };
    default:
      return { ...message };
  }
}
