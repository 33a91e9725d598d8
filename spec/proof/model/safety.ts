/** Leader Completeness and Election Safety follow from the invariant of one state of the model. */
import type { ServerId } from "../../../kernel/index.ts";
import {
  byNearness,
  define,
  fold,
  inBoth,
  isNear,
  type Lemma,
  lemma,
  type Model,
  predicate,
  unfold,
} from "../tactics.ts";
import type { CoreEntry } from "./core.ts";
import { isPlace, leaderHas, memoryOf } from "./facts.ts";
import {
  Candidates,
  Changes,
  Commits,
  Elected,
  knowEntry,
  knowModel,
  knowRole,
  Lawful,
  Leaders,
  Logs,
  Orderly,
  Origins,
  Reach,
  Requests,
  Sequence,
  Survives,
  Votes,
} from "./invariant.ts";
import {
  agree,
  hasCommitted,
  isBefore,
  lastCommitTerm,
  Quorum,
  SERVERS,
  votersOfCommit,
} from "./state.ts";
import type { Servers } from "./types.ts";

/** Leader Completeness, for the leaders up to `last`. */
export const Complete = predicate({
  takes: "Model Int",
  all: "Int Int Int",
  body: (g, last, t, n, u) =>
    !(g.hasCommit(t, n) && t < u && u <= last && g.hasLeader(u)) || leaderHas(g, u, t, n),
});

/** Up to the term `last`, no configuration near that of the entry (v, k) committed a later one. */
export const Unpassed = predicate({
  takes: "Model Int Int Int",
  all: "Int Int",
  body: (g, v, k, last, t, n) =>
    !(g.hasCommit(t, n) && t <= last && isBefore(v, k, t, n)) ||
    !isNear(g.entry(v, k).config, votersOfCommit(g, t, n)),
});

/** A server in both sets, if they are quorums of entries with near voters. */
export function shared(a: CoreEntry, p: Servers, b: CoreEntry, q: Servers): ServerId {
  if (Quorum(a, p)) unfold(Quorum, a, p);
  if (Quorum(b, q)) unfold(Quorum, b, q);
  byNearness(a.config, b.config);
  return inBoth(a.config, p.has, b.config, q.has);
}

/** The same, where the second set is the quorum that committed (t, n). */
export function witnessOf(g: Model, t: number, n: number, it: CoreEntry, q: Servers): ServerId {
  const { index, quorum } = g.commit(t, n);
  const p = shared(it, q, g.entry(t, index), quorum);
  unfold(Commits, g, t, n, p);
  return p;
}

export const leaderIsUnpassed = lemma({
  takes: "Model Int Int",
  given: (g, u, last) => Orderly(g) && g.hasLeader(u) && Complete(g, last) && u - 1 <= last,
  shows: (g, u) => Unpassed(g, g.entry(u, g.election(u).index).term, g.election(u).index, u - 1),
  proof(g, u, last) {
    const { index, quorum } = g.election(u);
    const base = g.entry(u, index);
    unfold(Orderly, g);
    knowEntry(g, u, index);
    fold(Unpassed, g, base.term, index, u - 1, (t, n) => {
      if (!g.hasCommit(t, n)) return;
      fold(Survives, g, t, n, u - 1, (w) => unfold(Complete, g, last, t, n, w));
      unfold(Elected, g, witnessOf(g, t, n, base, quorum), t, n, u);
      knowEntry(g, u, n);
      knowEntry(g, base.term, n);
    });
  },
});

/** All entries after an unpassed one have a configuration near its own. */
export const staysNear: Lemma<"Model Int Int Int Int Int Int", ""> = lemma({
  takes: "Model Int Int Int Int Int Int",
  rank: (_g, _v, k, _t, j) => k + j,
  given: (g, v, k, t, j, upTo, last) => ({
    state: Orderly(g) && Complete(g, last) && Unpassed(g, v, k, upTo) && upTo <= last,
    places: isPlace(g, v, k) && isPlace(g, t, j) && !isBefore(t, j, v, k) && t <= upTo,
  }),
  shows: (g, v, k, t, j) => isNear(g.entry(v, k).config, g.entry(t, j).config),
  proof(g, v, k, t, j, upTo, last) {
    const { term, config } = g.entry(t, j - 1);
    byNearness(g.entry(v, k).config, config);
    if (v === t && k === j) return;
    unfold(Orderly, g);
    knowEntry(g, v, k);
    knowEntry(g, t, j);
    knowEntry(g, t, j - 1);
    if (isBefore(term, j - 1, v, k)) {
      leaderIsUnpassed(g, t, last);
      staysNear(g, term, j - 1, v, k, t - 1, last);
    } else {
      staysNear(g, v, k, term, j - 1, upTo, last);
      unfold(Changes, g, t, j, k);
      unfold(Unpassed, g, v, k, upTo, t, g.basis(t, j));
    }
  },
});

export const isComplete: Lemma<"Model Int", ""> = lemma({
  takes: "Model Int",
  rank: (_g, last) => last,
  given: (g) => Orderly(g),
  shows: (g, last) => Complete(g, last),
  proof: (g, last) =>
    fold(Complete, g, last, (t, n, u) => {
      if (!(g.hasCommit(t, n) && t < u && u <= last && g.hasLeader(u))) return;
      const k = g.election(u).index;
      const v = g.entry(u, k).term;
      unfold(Orderly, g);
      knowEntry(g, u, k);
      unfold(Commits, g, t, n, "");
      isComplete(g, u - 1);
      if (isBefore(v, k, t, n)) {
        leaderIsUnpassed(g, u, u - 1);
        staysNear(g, v, k, t, g.commit(t, n).index, u - 1, u - 1);
        unfold(Unpassed, g, v, k, u - 1, t, n);
      }
      unfold(Complete, g, u - 1, t, n, v);
      knowEntry(g, t, n);
      knowEntry(g, v, n);
      knowEntry(g, v, k);
    }),
});

export const commitsAgree = lemma({
  takes: "Model Int Int Int",
  given: (g) => Orderly(g),
  shows: (g, t, n, u) => !(g.hasCommit(t, n) && t <= u && g.hasLeader(u)) || agree(g, t, u, n),
  proof(g, t, n, u) {
    unfold(Orderly, g);
    isComplete(g, u);
    unfold(Complete, g, u, t, n, u);
    unfold(Commits, g, t, n, "");
    unfold(Origins, g, u, n);
  },
});

export const leaderIsComplete = lemma({
  takes: "Model Int",
  given: (g) => Lawful(g),
  shows: (g, t) => !g.hasLeader(t) || hasCommitted(g, t, g.reach(t)),
  proof(g, t) {
    const n = g.reach(t);
    knowModel(g);
    unfold(Reach, g, t, t, n);
    unfold(Sequence, g);
    unfold(Logs, g, t, 0);
    unfold(Origins, g, lastCommitTerm(g), n);
    commitsAgree(g, g.committed(n).term, n, t);
  },
});

export const lastEntryOf = (g: Model, id: ServerId): CoreEntry =>
  g.entry(memoryOf(g, id).lastTerm, memoryOf(g, id).last - 1);

export const AllVoted = predicate({
  takes: "Model Name Servers",
  all: "Name",
  body: (g, id, q, p) => !q.has(p) || g.voted(p, memoryOf(g, id).term, id),
});

export const hasWon = (g: Model, id: ServerId, q: Servers): boolean =>
  g.role(id) === "candidate" && Quorum(lastEntryOf(g, id), q) && AllVoted(g, id, q);

const votersFor = define(SERVERS, "Model Name Int", (g, id, t) => ({
  has: (p) => g.voted(p, t, id),
}));

/** Shows that the voters of `id` in its term `t` are a quorum, and returns them. */
export function countVotes(g: Model, id: ServerId, t: number): Servers {
  const q = votersFor(g, id, t);
  fold(Quorum, lastEntryOf(g, id), q);
  fold(AllVoted, g, id, q);
  return q;
}

export const hasOneWinner = lemma({
  takes: "Model Name Servers",
  given: (g, id, q) => Lawful(g) && hasWon(g, id, q),
  shows: (g, id) => !g.hasLeader(memoryOf(g, id).term) && g.termOnDisk(id) === memoryOf(g, id).term,
  proof(g, id, q) {
    const { term: u, lastTerm: v, last } = memoryOf(g, id);
    const k = last - 1;
    const own = g.entry(v, k);
    knowModel(g);
    knowRole(g, id);
    const member = shared(own, q, own, q);
    unfold(AllVoted, g, id, q, member);
    unfold(Votes, g, member, u, id, id);
    if (!g.hasLeader(u)) return;

    isComplete(g, u);
    unfold(Requests, g, id, u, k, v, k, v);
    fold(Unpassed, g, v, k, u - 1, (t, n) => {
      if (!g.hasCommit(t, n)) return;
      const p = witnessOf(g, t, n, own, q);
      fold(Survives, g, t, n, u, (w) => unfold(Complete, g, u, t, n, w));
      unfold(AllVoted, g, id, q, p);
      unfold(Candidates, g, p, t, n, id, u, k, v);
      knowEntry(g, v, n);
    });
    const { index, quorum } = g.election(u);
    const other = g.entry(u, index);
    knowEntry(g, u, index);
    leaderIsUnpassed(g, u, u);
    if (isBefore(v, k, other.term, index)) staysNear(g, v, k, other.term, index, u - 1, u);
    else staysNear(g, other.term, index, v, k, u - 1, u);
    const voter = shared(own, q, other, quorum);
    unfold(AllVoted, g, id, q, voter);
    unfold(Leaders, g, u, voter);
    unfold(Votes, g, voter, u, id, g.leader(u));
  },
});
