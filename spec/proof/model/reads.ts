/** What the model `g` says about a read that was asked when the model was `f`. */

import { Grows, precedes } from "../cluster/predicates.ts";
import {
  define,
  fold,
  isQuorumOf,
  type Lemma,
  lemma,
  type Model,
  predicate,
  unfold,
} from "../tactics.ts";
import { isPlace, memoryOf } from "./facts.ts";
import {
  Commits,
  Disks,
  knowEntry,
  knowModel,
  knowRole,
  Lawful,
  Leaders,
  Logs,
  Reach,
  Sequence,
  Votes,
} from "./invariant.ts";
import {
  isComplete,
  lastEntryOf,
  leaderIsComplete,
  leaderIsUnpassed,
  shared,
  staysNear,
} from "./safety.ts";
import { lastCommitTerm, Quorum, SERVERS } from "./state.ts";

/** No leader up to `t` has committed beyond `i`. */
export const coversUpTo = (f: Model, t: number, i: number): boolean => f.reach(t) <= i;

/** No leader after `t` has committed more than those up to `t`. */
export const isLatest = (f: Model, t: number): boolean => f.lastCommitted <= f.reach(t);

/** Learns that `isLatest`, unless the last commit is by a leader after `t`. */
export function knowLastCommit(f: Model, t: number): void {
  knowModel(f);
  unfold(Sequence, f);
  unfold(Commits, f, lastCommitTerm(f), f.lastCommitted, "");
  unfold(Reach, f, lastCommitTerm(f), t, f.lastCommitted);
  unfold(Reach, f, t, t, 0);
}

/** No member of `q` has voted in a term after `t`, up to `last`. */
export const NoVotes = predicate({
  takes: "Model Servers Int Int",
  all: "Name Int Name",
  body: (f, q, t, last, p, u, c) => !q.has(p) || u <= t || last < u || !f.voted(p, u, c),
});

/** The first leader after `id` needed a vote from each quorum of `id`. */
export const hasNoSuccessor: Lemma<"Model Model Name Servers Int Int", ""> = lemma({
  takes: "Model Model Name Servers Int Int",
  rank: (_f, _g, _id, _q, _last, u) => u,
  given: (f, g, id, q, last, u) => ({
    leads: precedes(f, g) && Lawful(g) && g.role(id) === "leader" && u <= last,
    quorum: Quorum(lastEntryOf(g, id), q) && NoVotes(f, q, memoryOf(g, id).term, last),
  }),
  shows: (f, g, id, _q, _last, u) => u <= memoryOf(g, id).term || !f.hasLeader(u),
  proof(f, g, id, q, last, u) {
    const t = memoryOf(g, id).term;
    if (u <= t || !f.hasLeader(u)) return;
    const { index, quorum } = f.election(u);
    const base = f.entry(u, index);
    knowModel(f);
    knowModel(g);
    knowRole(g, id);
    knowEntry(f, u, index);
    unfold(Logs, f, base.term, index);
    hasNoSuccessor(f, g, id, q, last, base.term);
    unfold(Grows, f, g, "", "", u, 0, 0);
    knowEntry(g, u, index);
    isComplete(g, u);
    leaderIsUnpassed(g, u, u);
    staysNear(g, base.term, index, t, g.last(t), u - 1, u);
    const p = shared(base, quorum, lastEntryOf(g, id), q);
    unfold(Leaders, f, u, p);
    unfold(NoVotes, f, q, t, last, p, u, f.leader(u));
  },
});

const notBeyond = define(SERVERS, "Model Int", (f, t) => ({ has: (p) => f.termOnDisk(p) <= t }));

const isConfirmed = (f: Model, g: Model, id: string, t: number): boolean =>
  isQuorumOf(lastEntryOf(g, id).config, notBeyond(f, t).has) && g.role(id) === "leader";

/** The argument for ReadIndex, for a server in the term `t` and an index `i`. */
export const readIsCovered = lemma({
  takes: "Model Model Name Int Int",
  given: (f, g) => precedes(f, g) && Lawful(g),
  shows(f, g, id, t, i) {
    const { term, commit } = memoryOf(g, id);
    const isOwn = g.role(id) === "leader" && isPlace(g, term, i) && commit - 1 <= i;
    return {
      term: f.termOnDisk(id) <= term,
      covers: !isOwn || coversUpTo(f, term, i),
      latest: !isConfirmed(f, g, id, t) || t !== term || isLatest(f, t),
    };
  },
  proof(f, g, id, t, i) {
    const { term } = memoryOf(g, id);
    knowModel(g);
    knowRole(g, id);
    unfold(Grows, f, g, id, "", term, 0, 0);
    leaderIsComplete(g, term);
    unfold(Reach, g, term, term, 0);
    unfold(Logs, g, term, i);
    unfold(Logs, g, term, g.reach(term));
    if (!isConfirmed(f, g, id, t) || t !== term) return;
    const q = notBeyond(f, t);
    knowLastCommit(f, t);
    fold(Quorum, lastEntryOf(g, id), q);
    fold(NoVotes, f, q, t, lastCommitTerm(f), (p, u, c) => {
      unfold(Disks, f, p);
      unfold(Votes, f, p, u, c, c);
    });
    hasNoSuccessor(f, g, id, q, lastCommitTerm(f), lastCommitTerm(f));
  },
});
