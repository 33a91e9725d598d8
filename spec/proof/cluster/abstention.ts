/**
 * A server that has promised the leader of term `t` votes in no later term, unless a leader has
 * invited a successor. `w` is the first term from `t` on whose leader may have done so, or 0.
 */

import type { ServerId } from "../../../kernel/index.ts";
import { leads } from "../../contract/terms.ts";
import { Disks, knowModel, Lawful, Leaders, Votes } from "../model/invariant.ts";
import { hasNoSuccessor, isLatest, knowLastCommit, NoVotes } from "../model/reads.ts";
import { lastEntryOf } from "../model/safety.ts";
import { diskOf, lastCommitTerm, Quorum, SERVERS } from "../model/state.ts";
import { define, fold, lemma, type Model, predicate, unfold } from "../tactics.ts";
import { growsAt, inForce, know } from "./growth.ts";
import { backs, Granted } from "./lease-steps.ts";
import { Grows, LatestInForce, precedes, ready } from "./predicates.ts";

export const isFreed = (w: number, term: number): boolean => 0 < w && w < term;

export const mayVote = (t: number, w: number, term: number): boolean =>
  term <= t || isFreed(w, term);

export const Abstains = predicate({
  takes: "Model Name Int Int",
  all: "Int Name",
  body: (g, p, t, w, u, candidate) => u < 0 || !g.voted(p, u, candidate) || mayVote(t, w, u),
});

/** `v` is `w` in the later state `h`. */
function goesOn(g: Model, h: Model, p: ServerId, t: number, w: number, v: number): boolean {
  const { term, hasVoted } = diskOf(h, p);
  const skipsNoTerm = h.done(p) === g.done(p) + 1 || term === diskOf(g, p).term;
  const isHarmless = h.done(p) === g.done(p) || (skipsNoTerm && (!hasVoted || mayVote(t, v, term)));
  return term <= t || (Abstains(g, p, t, w) && (w <= 0 || (0 < v && v <= w)) && isHarmless);
}

export const abstains = lemma({
  takes: "Model Model Name Int Int Int",
  given: (g, h) => precedes(g, h) && Lawful(h),
  shows: (g, h, p, t, w, v) => !goesOn(g, h, p, t, w, v) || Abstains(h, p, t, v),
  proof: (g, h, p, t, w, v) => {
    if (!goesOn(g, h, p, t, w, v)) return;
    fold(Abstains, h, p, t, v, (u, candidate) => {
      knowModel(g);
      knowModel(h);
      unfold(Disks, g, p);
      unfold(Disks, h, p);
      unfold(Votes, h, p, u, candidate, candidate);
      unfold(Grows, g, h, p, candidate, u, 0, 0);
      if (Abstains(g, p, t, w)) unfold(Abstains, g, p, t, w, u, candidate);
    });
  },
});

/** The leader abstains, and so does each server that backs its lease. */
export const AllAbstain = predicate({
  takes: "Model Config State Event Int Int",
  all: "Name Int Name",
  body: (g, c, s, e, t, w, p, u, candidate) =>
    !g.voted(p, u, candidate) || mayVote(t, w, u) || (p !== c.id && !backs(c, s, e, p)),
});

const backersOf = define(SERVERS, "Config State Event", (c, s, e) => ({
  has: (p) => p === c.id || backs(c, s, e, p),
}));

export const leaseIsExclusive = lemma({
  takes: "Model Model Config State Event State Int Name",
  given: (f, h, c, s, e, n, w, inviter) => ({
    leads: precedes(f, h) && ready(h, c, n) && leads(n),
    quorum: Granted(c, s, e, n) && AllAbstain(h, c, s, e, n.currentTerm, w),
    invitation: w === 0 || (n.currentTerm < w && h.hasLed(inviter, w)),
  }),
  shows: (f, _h, _c, _s, _e, n) => isLatest(f, n.currentTerm),
  proof: (f, h, c, s, e, n, w, inviter) => {
    const t = n.currentTerm;
    know(h, c, n);
    inForce(h, c, n);
    unfold(LatestInForce, h, n);
    unfold(Granted, c, s, e, n);
    const backers = backersOf(c, s, e);
    const later = w === 0 ? lastCommitTerm(f) : w;
    fold(Quorum, lastEntryOf(h, c.id), backers);
    fold(NoVotes, h, backers, t, later, (p, u, candidate) =>
      unfold(AllAbstain, h, c, s, e, t, w, p, u, candidate),
    );
    fold(Grows, h, h);
    hasNoSuccessor(h, h, c.id, backers, later, later);
    knowLastCommit(f, t);
    growsAt(f, h, later);
    knowModel(h);
    unfold(Leaders, h, w, inviter);
  },
});
