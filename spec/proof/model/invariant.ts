/**
 * The invariant of the model. It mostly records what each action checked. Leader Completeness is no
 * part of it, but follows by induction on terms, in `model-safety.ts`.
 */
import type { ServerId } from "../../../kernel/index.ts";
import type { Clauses } from "../../contract/terms.ts";
import { isSame } from "../../statement/primitives.ts";
import { isNear, type Model, predicate, unfold } from "../tactics.ts";
import type { View } from "./core.ts";
import {
  hasNoEntries,
  isPlace,
  leaderHas,
  memoryOf,
  shares,
  storedWasSent,
  viewHas,
} from "./facts.ts";
import {
  agree,
  diskOf,
  hasCommitted,
  isMove,
  isPending,
  lastCommitTerm,
  Quorum,
  sameLog,
  votersOfCommit,
} from "./state.ts";

/** Each leader after `t`, up to `last`, has the entry of `t` at `i`. */
export const Survives = predicate({
  takes: "Model Int Int Int",
  all: "Int",
  body: (g, t, i, last, w) => !(t < w && w <= last && g.hasLeader(w)) || leaderHas(g, w, t, i),
});

/** A server votes once in a term, and its disk remembers the vote. */
export const Votes = predicate({
  takes: "Model",
  all: "Name Int Name Name",
  body(g, p, t, a, b) {
    const { term, hasVoted, vote } = diskOf(g, p);
    if (!g.voted(p, t, a)) return true;
    const isOnDisk = t < term || (t === term && hasVoted && vote === a);
    return isOnDisk && t <= g.termOnDisk(a) && (a === b || !g.voted(p, t, b));
  },
});

/** A candidate names one last entry for a term. */
export const Requests = predicate({
  takes: "Model",
  all: "Name Int Int Int Int Int",
  body: (g, c, t, i, u, j, v) =>
    !g.requested(c, t, i, u) ||
    (t <= g.termOnDisk(c) &&
      u < t &&
      isPlace(g, u, i) &&
      (!g.requested(c, t, j, v) || (i === j && u === v))),
});

/** Up to each entry, a log is that of the leader who made the entry. */
export const Origins = predicate({
  takes: "Model",
  all: "Int Int",
  body(g, t, i) {
    const { term } = g.entry(t, i);
    return i < 0 || i > g.last(t) || (0 <= term && term <= t && agree(g, t, term, i));
  },
});

/** A leader's log is the one with which it was elected, and then entries of its own. */
export const Logs = predicate({
  takes: "Model",
  all: "Int Int",
  body(g, t, i) {
    const { index, quorum } = g.election(t);
    const base = g.entry(t, index);
    return {
      founding: g.entry(0, 0).term === 0 && (g.last(t) < 0 || isSame(g.entry(t, 0), g.entry(0, 0))),
      size: g.hasLeader(t) ? 1 <= t && 0 <= index && index < g.last(t) : hasNoEntries(g, t),
      own: !g.hasLeader(t) || isPlace(g, t, i) === (index < i && i <= g.last(t)),
      quorum:
        !g.hasLeader(t) || (Quorum(base, quorum) && g.entry(t, index + 1).config === base.config),
    };
  },
});

export const Leaders = predicate({
  takes: "Model",
  all: "Int Name",
  body: (g, t, p) => ({
    one: g.hasLed(p, t) === (g.hasLeader(t) && g.leader(t) === p),
    term: !g.hasLed(p, t) || t <= g.termOnDisk(p),
    votes: !(g.hasLeader(t) && g.election(t).quorum.has(p)) || g.voted(p, t, g.leader(t)),
  }),
});

/** `p` acknowledged an entry of `t`, and no leader up to `last` lacks it. */
const isOwed = (g: Model, p: ServerId, t: number, i: number, last: number): boolean =>
  1 <= i && i <= g.stored(p, t) && isPlace(g, t, i) && Survives(g, t, i, last);

/** The view `b` still has what `p` acknowledged. */
export const keepsStored = (g: Model, p: ServerId, b: View, t: number, i: number): Clauses => ({
  inTerm: i < 1 || i > g.stored(p, t) || t !== b.term || shares(g, b, t, i),
  later: !isOwed(g, p, t, i, b.term) || viewHas(g, b, t, i),
});

export const Stored = predicate({
  takes: "Model",
  all: "Name Int Int",
  body: (g, p, t, i) => ({
    sent: storedWasSent(g, p, t),
    ...keepsStored(g, p, diskOf(g, p), t, i),
  }),
});

/** A candidate has each entry that one of its voters owes. */
export const Candidates = predicate({
  takes: "Model",
  all: "Name Int Int Name Int Int Int",
  body: (g, p, t, i, c, u, k, v) =>
    !(isOwed(g, p, t, i, u) && t < u && g.voted(p, u, c) && g.requested(c, u, k, v)) ||
    (i <= k && leaderHas(g, v, t, i)),
});

/** So has a leader. */
export const Elected = predicate({
  takes: "Model",
  all: "Name Int Int Int",
  body: (g, p, t, i, u) =>
    !(isOwed(g, p, t, i, u - 1) && t < u && g.hasLeader(u) && g.election(u).quorum.has(p)) ||
    leaderHas(g, u, t, i),
});

/** A leader commits an entry of its own, which a quorum has stored. */
export const Commits = predicate({
  takes: "Model",
  all: "Int Int Name",
  body(g, t, n, p) {
    if (!g.hasCommit(t, n)) return {};
    const { index, quorum } = g.commit(t, n);
    return {
      own: g.hasLeader(t) && 1 <= n && isPlace(g, t, n) && n <= index && isPlace(g, t, index),
      quorum: Quorum(g.entry(t, index), quorum) && (!quorum.has(p) || n <= g.stored(p, t)),
    };
  },
});

/** The voters change to near ones, after the old ones have committed in the same term. */
export const Changes = predicate({
  takes: "Model",
  all: "Int Int Int",
  body(g, t, j, i) {
    const old = g.entry(t, j - 1).config;
    const { config } = g.entry(t, j);
    if (j <= 0 || !isPlace(g, t, j) || config === old) return true;
    const n = g.basis(t, j);
    const isSteady = i < n || j <= i || g.entry(t, i).config === old;
    return isNear(old, config) && g.hasCommit(t, n) && votersOfCommit(g, t, n) === old && isSteady;
  },
});

/** All that Leader Completeness rests on. */
export const Orderly = predicate({
  takes: "Model",
  body: (g) =>
    Votes(g) &&
    Requests(g) &&
    Origins(g) &&
    Logs(g) &&
    Leaders(g) &&
    Stored(g) &&
    Candidates(g) &&
    Elected(g) &&
    Commits(g) &&
    Changes(g),
});

/** The committed entries are those of the leader who committed the last of them. */
export const Sequence = predicate({
  takes: "Model",
  body: (g) =>
    hasCommitted(g, lastCommitTerm(g), g.lastCommitted) &&
    0 <= g.lastCommitted &&
    isSame(g.committed(0), g.entry(0, 0)) &&
    (g.lastCommitted === 0 || g.hasCommit(lastCommitTerm(g), g.lastCommitted)),
});

export const Reach = predicate({
  takes: "Model",
  all: "Int Int Int",
  body(g, t, u, n) {
    const { term } = g.committed(g.reach(t));
    return {
      range: 0 <= g.reach(t) && g.reach(t) <= g.lastCommitted,
      isACommit: g.reach(t) === 0 || (term <= t && g.hasCommit(term, g.reach(t))),
      isHighest: !g.hasCommit(t, n) || n <= g.reach(t),
      grows: u < t || g.reach(t) <= g.reach(u),
      isCommitted: g.isCommitted(t, n) === n <= g.reach(t),
    };
  },
});

export const Disks = predicate({
  takes: "Model",
  all: "Name",
  body(g, p) {
    const { term, last, lastTerm } = diskOf(g, p);
    return {
      queue: 0 <= g.done(p) && g.done(p) <= g.now(p),
      term: g.termOnDisk(p) === term,
      ownTermIsStored: term < 1 || lastTerm !== term || last - 1 <= g.stored(p, term),
    };
  },
});

/** Each view names an entry that exists, and follows from the view before it. */
export const Views = predicate({
  takes: "Model",
  all: "Name Int",
  body(g, p, k) {
    if (!isPending(g, p, k)) return {};
    const b = g.view(p, k);
    return {
      place: isPlace(g, b.lastTerm, b.last - 1),
      terms: 0 <= b.lastTerm && b.lastTerm <= b.term && b.term <= memoryOf(g, p).term,
      move: k === g.done(p) || isMove(g, p, g.view(p, k - 1), b),
      commit: 1 <= b.commit && b.commit <= b.last && b.commit - 1 <= g.reach(b.term),
    };
  },
});

/** Each view has what it calls committed. */
export const Prefixes = predicate({
  takes: "Model",
  all: "Name Int",
  body: (g, p, k) =>
    !isPending(g, p, k) || hasCommitted(g, g.view(p, k).lastTerm, g.view(p, k).commit - 1),
});

/** The messages that waited for a write are true when they leave. */
export const Promises = predicate({
  takes: "Model",
  all: "Name Int",
  body(g, p, k) {
    if (k > g.done(p)) return {};
    const b = g.view(p, k);
    return {
      ask: b.promise !== "ask" || g.requested(p, b.term, b.last - 1, b.lastTerm),
      grant: b.promise !== "grant" || g.voted(p, b.term, b.vote),
      take: b.promise !== "take" || b.upTo - 1 <= g.stored(p, b.term),
    };
  },
});

/** A candidate keeps the log that it asks with. Its request is queued, or has left. */
export const Campaigns = predicate({
  takes: "Model",
  all: "Name Int",
  body(g, p, k) {
    if (g.role(p) !== "candidate") return {};
    const { term, last, lastTerm } = memoryOf(g, p);
    const b = g.view(p, k);
    const isInTerm = isPending(g, p, k) && b.term === term;
    const hasAsked = g.requested(p, term, last - 1, lastTerm) && g.voted(p, term, p);
    const willAsk = b.promise === "ask" || g.view(p, k - 1).term === term;
    return {
      isNew: !g.hasLed(p, term),
      log: !isInTerm || sameLog(b, memoryOf(g, p)),
      asks: !isInTerm || (k === g.done(p) ? hasAsked : willAsk),
    };
  },
});

/** A leader's memory has the whole log of its term, and all of its commits. */
export const Reigns = predicate({
  takes: "Model",
  all: "Name Int",
  body(g, p, n) {
    if (g.role(p) !== "leader") return {};
    const { term, last, lastTerm, commit } = memoryOf(g, p);
    return {
      log: g.hasLed(p, term) && lastTerm === term && last - 1 === g.last(term),
      commits: !g.hasCommit(term, n) || n < commit,
    };
  },
});

/** The whole invariant. */
export const Lawful = predicate({
  takes: "Model",
  body: (g) =>
    Orderly(g) &&
    Sequence(g) &&
    Reach(g) &&
    Disks(g) &&
    Views(g) &&
    Prefixes(g) &&
    Promises(g) &&
    Campaigns(g) &&
    Reigns(g),
});

export function knowModel(g: Model): void {
  unfold(Lawful, g);
  unfold(Orderly, g);
}

export function knowEntry(g: Model, t: number, i: number): void {
  unfold(Origins, g, t, i);
  unfold(Logs, g, t, i);
}

export function knowQueue(g: Model, p: ServerId): void {
  unfold(Disks, g, p);
  unfold(Views, g, p, g.done(p));
  unfold(Views, g, p, g.now(p));
}

export function knowRole(g: Model, p: ServerId): void {
  const { term } = memoryOf(g, p);
  knowQueue(g, p);
  unfold(Campaigns, g, p, g.done(p));
  unfold(Reigns, g, p, g.reach(term));
  unfold(Leaders, g, term, p);
  unfold(Logs, g, term, g.last(term));
}

/** Learns why a move from `a` to `b` keeps the entry `i` of the leader's log. */
export function knowMove(g: Model, a: View, b: View, i: number): void {
  unfold(Origins, g, a.lastTerm, i);
  unfold(Origins, g, b.term, i);
  unfold(Origins, g, a.lastTerm, b.upTo - 1);
  unfold(Origins, g, b.term, b.upTo - 1);
}
