/**
 * The kernel's types as shapes. The compiler checks that each shape covers its type, and the proof
 * checks that the kernel returns nothing else. So no state or message escapes the proof.
 */
import type {
  AppendEntriesRequest,
  Configuration,
  ConfigurationAt,
  Durable,
  Effect,
  Entry,
  Event,
  InFlight,
  KernelConfig,
  LeaderReads,
  Log,
  Message,
  Payload,
  Peer,
  ReadName,
  ReadRound,
  Role,
  Snapshot,
  SnapshotTransfer,
  State,
  Vector,
} from "../../kernel/index.ts";
import type { Watch } from "../../spec/progress/terms.ts";
import { add, and, app, bool, every, FALSE, len, num, ONE, type Term, ZERO } from "../smt/terms.ts";
import {
  anyVariant,
  array,
  boolean,
  type Fields,
  integer,
  limit,
  literal,
  names,
  nullable,
  omissible,
  oneOf,
  open,
  optional,
  record,
  type Shape,
  text,
  variants,
} from "../symbolic/shapes.ts";
import { Arr, CONTENT, NOTHING, Rec, same, type Value } from "../symbolic/values.ts";
import { contentOf, vectorOf } from "./vector.ts";

export const configuration = record<Configuration>({
  voters: names,
  outgoingVoters: names,
  learners: names,
});
export const payload = anyVariant(
  variants<Payload>({ "no-op": {}, command: { command: text }, configuration: { configuration } }),
);
const entry = record<Entry>({ index: integer, term: integer, payload });
const snapshot = record<Snapshot>({ lastIndex: integer, lastTerm: integer, configuration });
const read = record<ReadName>({ origin: text, read: text });
const reads = array(read);
export const watch = record<Watch>({ peer: text, read, index: integer, up: names });

/**
 * An arbitrary entry whose index is computed from its position. With a quantified fact about the
 * indexes instead, the solver's instantiation would not terminate.
 */
function entryAfter(
  previous: Term,
  name: string,
  position: Term,
  outer: readonly Term[] = [],
): Value {
  const any = entry.any(name, [...outer, position]) as Rec;
  return new Rec(any.keys, (key) =>
    key === "index" ? add(previous, position, ONE) : any.raw(key),
  );
}

/** Whether each entry has the index that follows from its position, after the index `previous`. */
export function hasNoGap({ length, at }: Arr, previous: Term): Term {
  return every(ZERO, length, (k) => same((at(k) as Rec).raw("index"), add(previous, k, ONE)));
}

/**
 * The records of `shape` whose `entries` have no gap after the index at the path `previous`. Those
 * with a gap have cases of their own.
 */
function withoutGap(shape: Shape, ...previous: readonly string[]): Shape {
  const indexIn = (it: Value): Term =>
    previous.reduce((of, key) => (of as Rec).raw(key), it) as Term;
  return {
    any(name, positions) {
      const any = shape.any(name, positions) as Rec;
      const entryAt = (k: Term): Value =>
        entryAfter(indexIn(any), `${name}.entries[]`, k, positions);
      const entries = (): Arr => new Arr((any.raw("entries") as Arr).length, entryAt);
      return new Rec(any.keys, (key) => (key === "entries" ? entries() : any.raw(key)));
    },
    fits(value) {
      const fits = shape.fits(value);
      if (fits === FALSE) return FALSE;
      return and(fits, hasNoGap((value as Rec).raw("entries") as Arr, indexIn(value)));
    },
  };
}

/** The entries of a log. The entry at position `k` has the index `k + 1`. */
const vector: Shape<Vector<Entry>> = {
  any: (name, outer) =>
    vectorOf(app(`${name}.start`, "Int", outer), app(`${name}.length`, "Int", outer), (k) =>
      entryAfter(ZERO, `${name}[]`, k, outer),
    ),
  fits(value) {
    if (!(value instanceof Rec) || !value.keys.includes(CONTENT)) return FALSE;
    const { start, length, at } = contentOf(value);
    const isAt = (k: Term, it: Value): Term =>
      it instanceof Rec ? same(it.raw("index"), add(k, ONE)) : bool(it === NOTHING);
    return every(start, length, (k) => and(entry.fits(at(k)), isAt(k, at(k))));
  },
};

export const peers = array(
  record<Peer>({
    id: text,
    matchIndex: integer,
    nextIndex: integer,
    mode: oneOf(literal("probe"), literal("replicate"), literal("snapshot")),
    inFlight: array(record<InFlight>({ lastIndex: integer, chars: integer })),
    silentFor: oneOf(literal(0), literal(1), literal(2)),
    isUnreachable: optional(literal(true)),
    roundEnd: optional(integer),
  }),
);
const round = record<ReadRound>({
  context: reads,
  index: integer,
  reads,
  acknowledgedBy: names,
  givesLease: boolean,
});

export const roles = variants<Role>({
  follower: { reads: names },
  "pre-candidate": { votesGranted: names },
  candidate: { votesGranted: names },
  leader: {
    durableIndex: integer,
    peers,
    uncommittedChars: integer,
    transferTo: nullable(text),
    sentTimeoutNow: boolean,
    reads: record<LeaderReads>({ round: nullable(round), waiting: reads, lease: boolean }),
  },
});

export function stateWith(role: Shape<Role>): Shape<State> {
  return record<State>({
    currentTerm: integer,
    votedFor: nullable(text),
    log: record<Log>({ baseTerm: integer, entries: vector }),
    commitIndex: integer,
    configurations: array(record<ConfigurationAt>({ index: integer, configuration })),
    leaderId: nullable(text),
    leaderContact: boolean,
    role,
    leasePromise: optional(integer),
    blocksCandidate: optional(literal(true)),
  });
}

export const role = anyVariant(roles);
export const state = stateWith(role);

const settings: Fields<KernelConfig> = {
  id: text,
  preVote: boolean,
  checkQuorum: boolean,
  maxEntriesPerMessage: limit,
  maxCharsPerMessage: limit,
  maxInFlight: limit,
  maxCharsInFlight: limit,
  maxCommandChars: limit,
  maxUncommittedChars: limit,
  // A host may omit this setting, and `recover` allows that.
  maxPendingReads: omissible(limit),
  leaseReads: boolean,
  pairReads: omissible(boolean),
  minimumElectionTimeout: omissible(integer),
};

export const config = open(record<KernelConfig>(settings));
/** The options of `kernelConfig`. */
export const options = open(
  record<never>(
    Object.fromEntries(
      Object.entries<Shape>(settings).map(([key, it]) => [key, omissible(it)]),
    ) as never,
  ),
);

const stored = { currentTerm: integer, votedFor: nullable(text), leasePromise: optional(integer) };
export const durable = record<Durable>({ ...stored, snapshot, entries: array(entry) });
export const durableWithoutGap = withoutGap(durable, "snapshot", "lastIndex");

export const envelope = { from: text, to: text, term: integer };
const endOfLog = { ...envelope, lastLogIndex: integer, lastLogTerm: integer };
const vote = { ...envelope, voteGranted: boolean, removedAt: optional(integer) };
const appendEntries: Fields<Omit<AppendEntriesRequest, "kind">> = {
  ...envelope,
  prevLogIndex: integer,
  prevLogTerm: integer,
  leaderCommit: integer,
  entries: array(entry),
};

export const messages = variants<Message>({
  "request-vote-request": { ...endOfLog, leadershipTransfer: boolean },
  "request-vote-response": vote,
  "pre-vote-request": endOfLog,
  "pre-vote-response": vote,
  "append-entries-request": appendEntries,
  "append-entries-accepted": { ...envelope, matchIndex: integer },
  "append-entries-rejected": {
    ...envelope,
    prevLogIndex: integer,
    conflictTerm: integer,
    conflictIndex: integer,
  },
  "heartbeat-request": { ...envelope, leaderCommit: integer, context: reads },
  "heartbeat-response": { ...envelope, context: reads },
  "install-snapshot-request": { ...envelope, snapshot },
  "timeout-now-request": envelope,
  "read-index-request": { ...envelope, read: text },
  "read-index-response": { ...envelope, read: text, index: integer },
});
const message = anyVariant(messages);

export const requestWithoutGap = withoutGap(messages["append-entries-request"], "prevLogIndex");

const report = { peer: text, term: integer, lastIndex: integer };
export const transfer = record<SnapshotTransfer>(report);

export const events = variants<Event>({
  message: { message },
  persisted: { currentTerm: integer, lastIndex: integer, lastTerm: integer },
  "election-timeout": {},
  "heartbeat-timeout": {},
  "minimum-election-timeout": {},
  "lease-timeout": {},
  campaign: {},
  propose: { command: text },
  "propose-batch": { commands: names },
  "propose-configuration": { voters: names, learners: names, force: omissible(boolean) },
  read: { read: text },
  "transfer-leadership": { to: text },
  "snapshot-taken": { lastIndex: integer },
  "snapshot-sent": report,
  "snapshot-failed": report,
  "peer-unreachable": { peer: text },
});

export const effects = variants<Effect>({
  persist: {
    ...stored,
    snapshot: nullable(snapshot),
    replaceFrom: integer,
    entries: array(entry),
    lastIndex: integer,
    lastTerm: integer,
  },
  send: { message, early: boolean },
  apply: { entries: array(entry) },
  "reset-timer": { timer: text, atLeast: optional(integer) },
  "send-snapshot": { message: messages["install-snapshot-request"] },
  "install-snapshot": { snapshot },
  "read-ready": { read: text, index: integer },
  reject: {
    request: text,
    reason: text,
    read: nullable(text),
    leaderId: nullable(text),
    silent: optional(names),
  },
  removed: { index: integer },
  ignored: { reason: text, detail: text },
});

export const effect = anyVariant(effects);
export const effectList = array(effect);

/**
 * An arbitrary write whose entries have consecutive indexes from `replaceFrom` on. This shape only
 * makes inputs, so `fits` accepts nothing.
 */
export const writeWithoutGap: Shape = {
  any(name, positions) {
    const any = effects.persist.any(name, positions) as Rec;
    const previous = add(any.raw("replaceFrom") as Term, num(-1));
    const entries = new Arr(len(app(`${name}.entries`, "Names")), (k) =>
      entryAfter(previous, `${name}.entries[]`, k),
    );
    return new Rec(any.keys, (key) => (key === "entries" ? entries : any.raw(key)));
  },
  fits: () => FALSE,
};
