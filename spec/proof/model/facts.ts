/**
 * What holds of the model after each event of a run, for all further arguments. The induction on
 * paper uses it. In `fact-lemmas.ts`, `byOneLeader` proves `oneLeader`, and so on.
 */
import type { Configuration, LogIndex, ServerId, Term } from "../../../kernel/index.ts";
import { type Clauses, isQuorum } from "../../contract/terms.ts";
import { all } from "../../statement/logic.ts";
import { isSame } from "../../statement/primitives.ts";
import { type Voters, votersOf } from "../../statement/voters.ts";
import { commitIndexOf, commitOf } from "../cluster/link.ts";
import type { Core, History, Queues, View } from "./core.ts";

type Model = Core & History & Queues;

export const memoryOf = (g: Queues, id: ServerId): View => g.view(id, g.now(id));

export const votersIn = (g: Core, v: View): Voters => g.entry(v.lastTerm, v.last - 1).config;

/** The log of the leader of `u` has an entry of the term `t` at `i`. */
export const leaderHas = (g: Core, u: Term, t: Term, i: LogIndex): boolean =>
  0 <= i && i <= g.last(u) && g.entry(u, i).term === t;

export const isPlace = (g: Core, t: Term, i: LogIndex): boolean => leaderHas(g, t, t, i);

export const viewHas = (g: Core, v: View, t: Term, i: LogIndex): boolean =>
  i < v.last && leaderHas(g, v.lastTerm, t, i);

/** The log of `v` has the entry that the leader of `t` has at `i`. */
export const shares = (g: Core, v: View, t: Term, i: LogIndex): boolean =>
  i <= g.last(t) && viewHas(g, v, g.entry(t, i).term, i);

/** This holds of the first model only. */
export const hasNoEntries = (g: Core, t: Term): boolean => g.last(t) === (t === 0 ? 0 : -1);

export function foundingStays(g: Core & History, t: Term): Clauses {
  const founding = g.entry(0, 0);
  return {
    first: g.last(0) === 0 && founding.term === 0,
    inLogs: g.last(t) < 0 || isSame(g.entry(t, 0), founding),
    isCommitted: g.lastCommitted >= 0 && isSame(g.committed(0), founding),
    lastTerm: g.committed(g.lastCommitted).term >= 0,
  };
}

export const oneLeader = (g: History, p: ServerId, q: ServerId, t: Term): boolean =>
  !g.hasLed(p, t) || !g.hasLed(q, t) || p === q;

/** `holds`, for all `j <= i <= last`. */
const inPairs = (last: LogIndex, holds: (i: LogIndex, j: LogIndex) => boolean): boolean =>
  all(0, last + 1, (i) => all(0, i + 1, (j) => holds(i, j)));

export const logsMatch = (g: Core, t: Term, u: Term): boolean =>
  inPairs(
    g.last(t),
    (i, j) => !leaderHas(g, u, g.entry(t, i).term, i) || isSame(g.entry(t, j), g.entry(u, j)),
  );

export const logComesFromLeaders = (g: Core, u: Term): boolean =>
  inPairs(g.last(u), (i, j) => {
    const t = g.entry(u, i).term;
    return 0 <= t && t <= u && i <= g.last(t) && isSame(g.entry(u, j), g.entry(t, j));
  });

export const termsGrow = (g: Core, t: Term): boolean =>
  inPairs(g.last(t), (i, j) => g.entry(t, j).term <= g.entry(t, i).term);

export function storedWasSent(g: Core, id: ServerId, t: Term): boolean {
  const i = g.stored(id, t);
  return i === 0 || (0 < i && i <= g.last(t) && t <= g.termOnDisk(id));
}

export const commitsReachBack = (g: Core & History, t: Term, u: Term, i: LogIndex): boolean =>
  !g.isCommitted(t, i) ||
  (i <= g.lastCommitted && (u < t || all(0, i + 1, (j) => g.isCommitted(u, j))));

export const committedIsALog = (g: Core & History, t: Term): boolean =>
  inPairs(
    g.lastCommitted,
    (i, j) => !leaderHas(g, t, g.committed(i).term, i) || isSame(g.entry(t, j), g.committed(j)),
  );

export const committedTermsGrow = (g: History): boolean =>
  inPairs(g.lastCommitted, (i, j) => g.committed(j).term <= g.committed(i).term);

export const committedArePlaces = (g: Core & History): boolean =>
  all(
    0,
    g.lastCommitted + 1,
    (i) => g.committed(i).term >= 0 && isPlace(g, g.committed(i).term, i),
  );

/** Whether a log with this end is as up-to-date as the committed sequence. TLA+: IsCurrent. */
export const isCurrent = (g: Core & History, term: Term, index: LogIndex): boolean =>
  term > commitOf(g).term || (term === commitOf(g).term && index >= commitIndexOf(g));

export function currentLogIsComplete(g: Core & History, t: Term, i: LogIndex): boolean {
  const n = g.lastCommitted;
  if (!isPlace(g, t, i) || !isCurrent(g, t, i)) return true;
  return n <= i && isSame(g.entry(t, n), g.committed(n));
}

export function serverKnows(g: Model, id: ServerId, t: Term): Clauses {
  const v = memoryOf(g, id);
  const stored = g.stored(id, v.term);
  const hasItsTerm = g.hasLeader(v.term) && g.hasLed(id, v.term) && v.lastTerm === v.term;
  const hasAsked = g.termOnDisk(id) < v.term || g.voted(id, v.term, id);
  return {
    place: isPlace(g, v.lastTerm, v.last - 1),
    term: g.termOnDisk(id) <= v.term,
    commit: g.isCommitted(v.term, v.commit - 1),
    laterLeader: !g.hasLeader(t) || t < v.term || shares(g, v, t, v.commit - 1),
    stored: stored === 0 || shares(g, v, v.term, stored),
    leader: g.role(id) !== "leader" || (hasItsTerm && v.last - 1 === g.last(v.term)),
    candidate: g.role(id) !== "candidate" || (hasAsked && !g.hasLed(id, v.term)),
  };
}

/** The term of a candidate with a quorum of votes has no log yet. */
export function winnerIsFirst(g: Model, id: ServerId, members: Configuration): boolean {
  const v = memoryOf(g, id);
  const hasWon = isQuorum(members, (p) => g.voted(p, v.term, id));
  if (g.role(id) !== "candidate" || votersOf(members) !== votersIn(g, v)) return true;
  return !hasWon || g.last(v.term) < 0;
}

export const isBehind = (g: Model, id: ServerId): boolean =>
  !isCurrent(g, memoryOf(g, id).lastTerm, memoryOf(g, id).last - 1);

/** Each quorum of the last committed configuration has a server with all that is committed. */
export const noQuorumIsBehind = (g: Model, members: Configuration): boolean =>
  !isQuorum(members, (p) => isBehind(g, p)) ||
  votersOf(members) !== g.committed(g.lastCommitted).config;
