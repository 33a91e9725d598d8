/**
 * Draws messages that a correct peer may send, for all that their receiver knows: of every kind, of
 * an earlier, the same or a later term, with values at the edges of the receiver's state.
 */
import {
  baseIndex,
  type Configuration,
  configurationAt,
  type Entry,
  entriesBetween,
  type LogIndex,
  lastIndex,
  lastTerm,
  type Message,
  type ReadName,
  type ServerId,
  type State,
  type Term,
  termAt,
} from "../../../../kernel/index.ts";
import { messageKinds } from "../../../../spec/properties/stale-messages.ts";
import type { Draw } from "./draw.ts";
import { type Place, readName } from "./local-events.ts";
import { DURATIONS, NAMES } from "./setup.ts";

/** A message under construction, and its receiver. */
interface Drawing {
  readonly state: State;
  readonly from: ServerId;
  readonly to: ServerId;
  readonly term: Term;
  readonly draw: Draw;
}

type Body<K> = Omit<Extract<Message, { kind: K }>, "kind" | "from" | "to" | "term">;

const OF_LEADERS: readonly Message["kind"][] = [
  "append-entries-request",
  "heartbeat-request",
  "install-snapshot-request",
  "timeout-now-request",
  "read-index-response",
];

/** The kinds that a server waits for in each role. Half of all messages are of these. */
const AWAITED: Readonly<Record<State["role"]["kind"], readonly Message["kind"][]>> = {
  follower: ["append-entries-request", "request-vote-request", ...OF_LEADERS],
  "pre-candidate": ["pre-vote-response"],
  candidate: ["request-vote-response"],
  leader: [
    "append-entries-accepted",
    "append-entries-accepted",
    "append-entries-rejected",
    "heartbeat-response",
    "read-index-request",
  ],
};

export function peerMessage({ server: { id: to, state }, names }: Place, draw: Draw): Message {
  const { currentTerm, leaderId, role } = state;
  const isAwaited = draw.oneIn(2);
  const kind = draw.of(isAwaited ? AWAITED[role.kind] : messageKinds);
  const ahead = draw.of(isAwaited ? [-1, 0, 0, 0, 0, 0, 1, 1] : [-3, -1, -1, 0, 0, 1, 4]);
  let term = Math.max(1, currentTerm + ahead);
  const others = names.filter((id) => id !== to);
  const stranger = NAMES.find((id) => !names.includes(id)) as ServerId;
  let from = others.length === 0 || draw.oneIn(12) ? stranger : draw.of(others);
  // A term has one leader.
  if (OF_LEADERS.includes(kind) && term === currentTerm && leaderId !== null) {
    if (leaderId === to) term += 1;
    else from = leaderId;
  }
  return { kind, from, to, term, ...BODIES[kind]({ state, from, to, term, draw }) } as Message;
}

const BODIES: { readonly [K in Message["kind"]]: (drawing: Drawing) => Body<K> } = {
  "pre-vote-request": endOfLog,
  "pre-vote-response": vote,
  "request-vote-request": (it) => ({ ...endOfLog(it), leadershipTransfer: it.draw.oneIn(3) }),
  "request-vote-response": vote,
  "append-entries-request": appendEntries,
  "append-entries-accepted": (it) => ({ matchIndex: indexAtPeer(it, 0) }),
  "append-entries-rejected": rejection,
  "heartbeat-request": heartbeat,
  "heartbeat-response": (it) => ({ context: repeatedContext(it) }),
  "install-snapshot-request": snapshot,
  "timeout-now-request": () => ({}),
  "read-index-request": ({ draw }) => ({ read: readName(draw.below(9)) }),
  "read-index-response": (it) => {
    const { role } = it.state;
    const pending = role.kind === "follower" ? role.reads : [];
    return { read: it.draw.of([...pending, ...pending, "r"]), index: index(it, 1, 3) };
  },
};

/** An index from `least` on, at most `beyond` after the log, usually at an edge of the log. */
function index({ state, draw }: Drawing, least: LogIndex, beyond: number): LogIndex {
  const { log, commitIndex, configurations } = state;
  const last = lastIndex(log);
  const edges = [
    commitIndex,
    last,
    last,
    last - (last % 32),
    ...configurations.map((it) => it.index),
  ];
  return draw.near(edges, Math.max(least, baseIndex(log) - 3), Math.max(least, last + beyond));
}

/** The term of the receiver's entry at `at`. For one that it has compacted, a possible term. */
function ownTerm({ log }: State, at: LogIndex): Term | null {
  if (at === 0) return 0;
  return at > lastIndex(log) ? null : termAt(log, Math.max(at, baseIndex(log)));
}

/** The term of the sender's entry at `at`. It has all that the receiver has committed. */
function sendersTerm({ state, term, draw }: Drawing, at: LogIndex): Term {
  const own = ownTerm(state, at);
  if (own !== null && (at <= state.commitIndex || !draw.oneIn(4))) return Math.min(own, term);
  const least = Math.min(term, Math.max(1, ownTerm(state, state.commitIndex) ?? 1));
  return draw.near([lastTerm(state.log)], least, term);
}

function endOfLog(drawing: Drawing): Body<"pre-vote-request"> {
  const { state, term, draw } = drawing;
  const lastLogTerm = draw.near([lastTerm(state.log)], 0, term - 1);
  return { lastLogIndex: lastLogTerm === 0 ? 0 : index(drawing, 1, 40), lastLogTerm };
}

function vote(drawing: Drawing): Body<"pre-vote-response"> {
  if (!drawing.draw.oneIn(3)) return { voteGranted: true };
  return { voteGranted: false, ...(drawing.draw.oneIn(2) && { removedAt: index(drawing, 1, 2) }) };
}

/** Entries that the receiver has, then perhaps new ones, which may conflict with its others. */
function appendEntries(drawing: Drawing): Body<"append-entries-request"> {
  const { state, term, draw } = drawing;
  const prevLogIndex = index(drawing, 0, 2);
  const prevLogTerm = sendersTerm(drawing, prevLogIndex);
  const length = draw.of([0, 1, 1, 2, 3, 5, 40, 70]);
  const sharedUpTo = Math.max(state.commitIndex, prevLogIndex + draw.below(length + 1));
  let isShared = prevLogTerm === ownTerm(state, prevLogIndex);
  const entries = Array.from({ length }, (_, position): Entry => {
    const at = prevLogIndex + 1 + position;
    const own = ownTerm(state, at);
    // By Log Matching, entries with one index and term are the same.
    isShared &&= own !== null && own <= term && (at <= sharedUpTo || own === term);
    if (!isShared) return { index: at, term, payload: { kind: "command", command: `m${at % 5}` } };
    const [held] = at > baseIndex(state.log) ? entriesBetween(state.log, at, at) : [];
    return held ?? { index: at, term: own as Term, payload: { kind: "no-op" } };
  });
  const last = prevLogIndex + length;
  const leaderCommit = draw.near([state.commitIndex, prevLogIndex, last], 0, last + 3);
  return { prevLogIndex, prevLogTerm, entries, leaderCommit };
}

/** An index of the receiver's log, from `least` on, near those that it keeps of the sender. */
function indexAtPeer(drawing: Drawing, least: LogIndex): LogIndex {
  const { state, from, draw } = drawing;
  const peer = state.role.kind === "leader" && state.role.peers.find(({ id }) => id === from);
  if (!peer || draw.oneIn(3)) return index(drawing, least, 0);
  const edges = [peer.matchIndex, peer.nextIndex - 1, ...peer.inFlight.map((it) => it.lastIndex)];
  return draw.near(edges, least, lastIndex(state.log));
}

/** The sender's log is too short, or has entries of a term that the receiver lacks there. */
function rejection(drawing: Drawing): Body<"append-entries-rejected"> {
  const { state, draw } = drawing;
  const prevLogIndex = indexAtPeer(drawing, 1);
  const conflictIndex = Math.max(1, prevLogIndex - draw.of([0, 0, 1, 2, 40]));
  const other = ownTerm(state, conflictIndex) ?? 0;
  const isHeld = conflictIndex > baseIndex(state.log) && other !== ownTerm(state, prevLogIndex);
  return { prevLogIndex, conflictIndex, conflictTerm: isHeld ? other : 0 };
}

function heartbeat(drawing: Drawing): Body<"heartbeat-request"> {
  const { from, to, draw } = drawing;
  const nameAt = (origin: ServerId): ReadName => ({ origin, read: readName(draw.below(9)) });
  const promise = { origin: from, read: `lease ${draw.of([0, ...DURATIONS])}` };
  const forwarded = [nameAt(to), { origin: to, read: "lease 150" }];
  const contexts = [
    [],
    [nameAt(from)],
    forwarded,
    [nameAt(from), promise],
    [nameAt(from), promise],
  ];
  return { leaderCommit: index(drawing, 0, 0), context: draw.of(contexts) };
}

/** The context of the running round, or one that is nearly the same. */
function repeatedContext({ state: { role }, from, to, draw }: Drawing): readonly ReadName[] {
  const context = (role.kind === "leader" && role.reads.round?.context) || [];
  const [first = { origin: to, read: "r" }, ...rest] = context;
  return draw.of([
    context,
    context,
    context,
    rest,
    context.slice(0, -1),
    context.toReversed(),
    [...context, { origin: from, read: "r0" }],
    [{ ...first, origin: first.origin === to ? from : to }, ...rest],
    [{ ...first, read: `${first.read}0` }, ...rest],
    [...context.slice(0, -1), { origin: from, read: "r0" }],
  ]);
}

function snapshot(drawing: Drawing): Body<"install-snapshot-request"> {
  const { state, from, to, draw } = drawing;
  const last = index(drawing, 1, draw.of([2, 2, 40, 2000]));
  const term = sendersTerm(drawing, last);
  const known = configurationAt(state.configurations, Math.max(last, baseIndex(state.log)));
  const isKnown = term === ownTerm(state, last) && known.configuration.voters.length > 0;
  const others: readonly Configuration[] = [
    { voters: [from, to].sort(), outgoingVoters: [], learners: [] },
    { voters: [from], outgoingVoters: [to], learners: [] },
    { voters: [from], outgoingVoters: [], learners: [to] },
    { voters: [from], outgoingVoters: [], learners: [] },
  ];
  const configuration = isKnown ? known.configuration : draw.of(others);
  return { snapshot: { lastIndex: last, lastTerm: term, configuration } };
}
