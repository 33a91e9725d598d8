/** Each formula of `facts.ts` follows from the invariant of the model. */

import { all, first } from "../../statement/logic.ts";
import { ALL, define, fold, type Lemma, lemma, type Model, unfold, value } from "../tactics.ts";
import {
  commitsReachBack,
  committedArePlaces,
  committedIsALog,
  committedTermsGrow,
  currentLogIsComplete,
  foundingStays,
  isBehind,
  logComesFromLeaders,
  logsMatch,
  memoryOf,
  noQuorumIsBehind,
  oneLeader,
  serverKnows,
  storedWasSent,
  termsGrow,
  winnerIsFirst,
} from "./facts.ts";
import { keptBefore } from "./frame.ts";
import {
  keepsStored,
  knowEntry,
  knowModel,
  knowMove,
  knowQueue,
  knowRole,
  Lawful,
  Leaders,
  Logs,
  Origins,
  Prefixes,
  Reach,
  Requests,
  Sequence,
  Stored,
  Survives,
  Views,
} from "./invariant.ts";
import {
  Complete,
  commitsAgree,
  countVotes,
  hasOneWinner,
  isComplete,
  leaderIsComplete,
  shared,
  staysNear,
  Unpassed,
  witnessOf,
} from "./safety.ts";
import { isPending, lastCommitTerm, Quorum, SERVERS } from "./state.ts";

const given = (g: Model, ..._others: unknown[]): boolean => Lawful(g);

export const byFoundingStays = lemma({
  takes: "Model Int",
  given,
  shows: foundingStays,
  proof(g, t) {
    knowModel(g);
    unfold(Sequence, g);
    unfold(Logs, g, 0, 0);
    unfold(Logs, g, t, 0);
    unfold(Logs, g, lastCommitTerm(g), 0);
  },
});

export const byOneLeader = lemma({
  takes: "Model Name Name Int",
  given,
  shows: oneLeader,
  proof(g, p, q, t) {
    knowModel(g);
    unfold(Leaders, g, t, p);
    unfold(Leaders, g, t, q);
  },
});

export const byLogComesFromLeaders = lemma({
  takes: "Model Int",
  given,
  shows: logComesFromLeaders,
  proof(g, t) {
    knowModel(g);
    unfold(Origins, g, t, ALL);
  },
});

export const byLogsMatch = lemma({
  takes: "Model Int Int",
  given,
  shows: logsMatch,
  proof(g, t, u) {
    byLogComesFromLeaders(g, t);
    byLogComesFromLeaders(g, u);
  },
});

export const byTermsGrow = lemma({
  takes: "Model Int",
  given,
  shows: termsGrow,
  proof(g, t) {
    const falls = (i: number): boolean =>
      !all(0, i + 1, (j) => g.entry(t, j).term <= g.entry(t, i).term);
    const i = value(() => first(0, g.last(t) + 1, falls));
    knowModel(g);
    unfold(Origins, g, t, i);
    unfold(Origins, g, g.entry(t, i).term, ALL);
  },
});

export const byStoredWasSent = lemma({
  takes: "Model Name Int",
  given,
  shows: storedWasSent,
  proof(g, id, t) {
    knowModel(g);
    unfold(Stored, g, id, t, 0);
  },
});

export const byCommitsReachBack = lemma({
  takes: "Model Int Int Int",
  given,
  shows: commitsReachBack,
  proof(g, t, u, i) {
    knowModel(g);
    unfold(Reach, g, t, u, i);
    unfold(Reach, g, u, u, ALL);
  },
});

export const byCommittedIsALog = lemma({
  takes: "Model Int",
  given,
  shows: committedIsALog,
  proof(g, t) {
    knowModel(g);
    unfold(Sequence, g);
    byLogsMatch(g, t, lastCommitTerm(g));
  },
});

export const byCommittedTermsGrow = lemma({
  takes: "Model",
  given,
  shows: committedTermsGrow,
  proof(g) {
    knowModel(g);
    unfold(Sequence, g);
    byTermsGrow(g, lastCommitTerm(g));
  },
});

export const byCommittedArePlaces = lemma({
  takes: "Model",
  given,
  shows: committedArePlaces,
  proof(g) {
    knowModel(g);
    unfold(Sequence, g);
    byLogComesFromLeaders(g, lastCommitTerm(g));
  },
});

export const byCurrentLogIsComplete = lemma({
  takes: "Model Int Int",
  given,
  shows: currentLogIsComplete,
  proof(g, t, i) {
    knowModel(g);
    unfold(Sequence, g);
    byFoundingStays(g, t);
    commitsAgree(g, lastCommitTerm(g), g.lastCommitted, t);
    unfold(Logs, g, t, i);
    unfold(Logs, g, t, g.lastCommitted);
  },
});

/** An inner induction along the queue, from the disk to the view `k`. */
export const queueKeepsStored: Lemma<"Model Name Int Int Int", ""> = lemma({
  takes: "Model Name Int Int Int",
  rank: (g, id, k) => k - g.done(id),
  given: (g, id, k) => Lawful(g) && isPending(g, id, k),
  shows: (g, id, k, t, i) => ({
    term: g.termOnDisk(id) <= g.view(id, k).term,
    ...keepsStored(g, id, g.view(id, k), t, i),
  }),
  proof(g, id, k, t, i) {
    knowModel(g);
    knowQueue(g, id);
    unfold(Stored, g, id, t, i);
    if (k === g.done(id)) return;
    const a = g.view(id, k - 1);
    const b = g.view(id, k);
    queueKeepsStored(g, id, k - 1, t, i);
    unfold(Views, g, id, k);
    keptBefore(g, g, t, i, b.term, a.term);
    if (Survives(g, t, i, b.term)) unfold(Survives, g, t, i, b.term, b.term);
    knowMove(g, a, b, i);
  },
});

export const byServerKnows = lemma({
  takes: "Model Name Int",
  given,
  shows: serverKnows,
  proof(g, id, t) {
    const { term, commit } = memoryOf(g, id);
    knowModel(g);
    knowRole(g, id);
    unfold(Reach, g, term, t, commit - 1);
    unfold(Prefixes, g, id, g.now(id));
    leaderIsComplete(g, t);
    byStoredWasSent(g, id, term);
    queueKeepsStored(g, id, g.now(id), term, g.stored(id, term));
  },
});

export const byWinnerIsFirst = lemma({
  takes: "Model Name Members",
  given,
  shows: winnerIsFirst,
  proof(g, id, members) {
    if (value(() => winnerIsFirst(g, id, members))) return;
    const { term, last, lastTerm } = memoryOf(g, id);
    knowModel(g);
    knowRole(g, id);
    hasOneWinner(g, id, countVotes(g, id, term));
    unfold(Requests, g, id, term, last - 1, lastTerm, 0, 0);
  },
});

const thoseBehind = define(SERVERS, "Model", (g) => ({ has: (p) => isBehind(g, p) }));

/** The last commit may have counted later voters, but only near ones. */
export const byNoQuorumIsBehind = lemma({
  takes: "Model Members",
  given,
  shows: noQuorumIsBehind,
  proof(g, members) {
    if (value(() => noQuorumIsBehind(g, members))) return;
    const t = lastCommitTerm(g);
    const n = g.lastCommitted;
    const q = thoseBehind(g);
    knowModel(g);
    unfold(Sequence, g);
    byFoundingStays(g, 0);
    fold(Quorum, g.committed(n), q);
    if (n === 0) return knowQueue(g, shared(g.committed(n), q, g.committed(n), q));

    const p = witnessOf(g, t, n, g.committed(n), q);
    const { term, lastTerm } = memoryOf(g, p);
    const last = Math.max(t, term);
    isComplete(g, last);
    fold(Unpassed, g, t, n, t, (u, i) => unfold(Reach, g, u, u, i));
    staysNear(g, t, n, t, g.commit(t, n).index, t, last);
    fold(Survives, g, t, n, term, (w) => unfold(Complete, g, last, t, n, w));
    knowQueue(g, p);
    queueKeepsStored(g, p, g.now(p), t, n);
    knowEntry(g, lastTerm, n);
  },
});
