/** Events from clients, operators, hosts and late messages that a scope's bounds exclude. */
import {
  baseIndex,
  lastIndex,
  lastTerm,
  type Message,
  type ReadName,
  type ServerId,
  type State,
} from "../../kernel/index.ts";
import { type Bounds, serverNames } from "../../model-checker/raft/model/bounds.ts";
import type { ServerEvent } from "../../model-checker/raft/model/process.ts";
import type { ServerStep } from "../../model-checker/raft/model/step-process.ts";
import { allTimers } from "../../spec/index.ts";

/** Of so many steps, one has all of this in its place. */
const STRIDE = 10;
/** The longest command that these servers take. */
const LONGEST = "unasked";

/** The steps, some of them with other events. */
export function withOutOfScopeEvents(
  steps: readonly ServerStep[],
  bounds: Bounds,
): readonly ServerStep[] {
  const names = serverNames(bounds);
  return steps.flatMap((step, at) => {
    const { before } = step;
    if (at % STRIDE > 0 || before.kind === "down") return [];
    const { id, state } = before;
    const others = names.filter((name) => name !== id);
    const config = { ...step.config, maxCommandChars: LONGEST.length };
    const events: readonly ServerEvent[] = [
      ...requests(names, state),
      ...reports(names, state),
      ...others.flatMap((from) => messages(from, id, state)).map(arrival),
    ];
    const down = { kind: "down", id, durable: before.durable } as const;
    return [
      { ...step, before: down, event: { kind: "restart" } },
      ...events.map((event) => ({ ...step, config, event })),
    ];
  });
}

function arrival(message: Message): ServerEvent {
  return { kind: "message", message };
}

/** Requests of clients and operators. */
function requests(names: readonly ServerId[], { log, commitIndex }: State): readonly ServerEvent[] {
  const [first = "", ...rest] = names;
  const changes = [
    { voters: rest, learners: [] },
    { voters: rest, learners: [], force: true },
    { voters: names, learners: [] },
    { voters: [first], learners: rest, force: true },
  ].filter(({ voters }) => voters.length > 0);
  const taken = [0, baseIndex(log), commitIndex, commitIndex + 1];
  return [
    { kind: "campaign" },
    { kind: "read", read: "unasked" },
    ...["", LONGEST, `${LONGEST}!`].map((command) => ({ kind: "propose", command }) as const),
    ...changes.map((change) => ({ kind: "propose-configuration", ...change }) as const),
    ...names.map((to) => ({ kind: "transfer-leadership", to }) as const),
    ...taken.map((lastIndex) => ({ kind: "snapshot-taken", lastIndex }) as const),
  ];
}

/** Host events. No host stops a timer, so a stale one may expire at any time. */
function reports(names: readonly ServerId[], { role, currentTerm }: State): readonly ServerEvent[] {
  const peers = role.kind === "leader" ? role.peers : [];
  const transfers = peers.flatMap(({ id: peer, nextIndex }) => [
    { peer, term: currentTerm, lastIndex: nextIndex - 1 },
    { peer, term: currentTerm, lastIndex: nextIndex },
    { peer, term: currentTerm - 1, lastIndex: nextIndex - 1 },
  ]);
  return [
    ...allTimers.map((timer) => ({ kind: `${timer}-timeout` }) as const),
    ...names.map((peer) => ({ kind: "peer-unreachable", peer }) as const),
    ...transfers.map((report) => ({ kind: "snapshot-sent", ...report }) as const),
    ...transfers.map((report) => ({ kind: "snapshot-failed", ...report }) as const),
  ];
}

/** Requests for a vote, what an earlier leader sent, and answers to an earlier round of reads. */
function messages(from: ServerId, to: ServerId, state: State): readonly Message[] {
  const { log, currentTerm: term, role } = state;
  const round = role.kind === "leader" ? role.reads.round : null;
  const ends = { from, to, term };
  const end = { lastLogIndex: lastIndex(log), lastLogTerm: lastTerm(log) };
  const stale = { from, to, term: term - 1 };
  const configuration = { voters: [from, to], outgoingVoters: [], learners: [] };
  const snapshot = { lastIndex: 1, lastTerm: 1, configuration };
  const previous = { prevLogIndex: 0, prevLogTerm: 0, leaderCommit: 0, entries: [] };
  const fromOldLeader: readonly Message[] = [
    { kind: "heartbeat-request", ...stale, leaderCommit: 0, context: [] },
    { kind: "append-entries-request", ...stale, ...previous },
    { kind: "install-snapshot-request", ...stale, snapshot },
    { kind: "timeout-now-request", ...stale },
  ];
  return [
    { kind: "pre-vote-request", from, to, term: term + 1, ...end },
    { kind: "request-vote-request", from, to, term: term + 1, ...end, leadershipTransfer: false },
    ...(term > 1 ? fromOldLeader : []),
    ...contextsLike(round?.context ?? []).map(
      (context): Message => ({ kind: "heartbeat-response", ...ends, context }),
    ),
  ];
}

/** Read contexts of other heartbeat rounds that differ only slightly from this one. */
function contextsLike(context: readonly ReadName[]): readonly (readonly ReadName[])[] {
  const [first, ...rest] = context;
  if (first === undefined) return [];
  const { origin, read } = first;
  return [
    [{ origin, read: "r0" }, ...rest],
    [{ origin: "n9", read }, ...rest],
    [...context, first],
  ];
}
