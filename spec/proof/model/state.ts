/** The kinds of the model, and words about it. `t`, `u`, `v` and `w` are terms. */
import type { ServerId } from "../../../kernel/index.ts";
import { all } from "../../statement/logic.ts";
import { isSame } from "../../statement/primitives.ts";
import type { Voters } from "../../statement/voters.ts";
import { define, isQuorumOf, type Model, predicate, record } from "../tactics.ts";
import type { View } from "./core.ts";
import { shares } from "./facts.ts";

export const SERVERS = record("Servers", { has: ["Name", "Bool"] });

const DECISION = { quorum: SERVERS, index: "Int" };

const VIEW = {
  term: "Int",
  hasVoted: "Bool",
  vote: "Name",
  last: "Int",
  lastTerm: "Int",
  commit: "Int",
  promise: "Name",
  upTo: "Int",
  upToTerm: "Int",
};

export const MODEL = record("Model", {
  last: ["Int", "Int"],
  entry: ["Int Int", "Entry"],
  hasLeader: ["Int", "Bool"],
  isCommitted: ["Int Int", "Bool"],
  requested: ["Name Int Int Int", "Bool"],
  voted: ["Name Int Name", "Bool"],
  stored: ["Name Int", "Int"],
  termOnDisk: ["Name", "Int"],
  hasLed: ["Name Int", "Bool"],
  committed: ["Int", "Entry"],
  lastCommitted: "Int",
  view: ["Name Int", VIEW],
  done: ["Name", "Int"],
  now: ["Name", "Int"],
  role: ["Name", "Name"],
  leader: ["Int", "Name"],
  election: ["Int", DECISION],
  hasCommit: ["Int Int", "Bool"],
  commit: ["Int Int", DECISION],
  reach: ["Int", "Int"],
  basis: ["Int Int", "Int"],
});

const viewWith = define(
  record("View", VIEW),
  "Int Bool Name Int Int Int Name Int Int",
  (term, hasVoted, vote, last, lastTerm, commit, promise, upTo, upToTerm) =>
    ({ term, hasVoted, vote, last, lastTerm, commit, promise, upTo, upToTerm }) as View,
);

/** The same view, in the form that a lemma can take. */
export const numbered = (b: View): View =>
  viewWith(b.term, b.hasVoted, b.vote, b.last, b.lastTerm, b.commit, b.promise, b.upTo, b.upToTerm);

export const Quorum = predicate({
  takes: "Entry Servers",
  body: (it, q) => isQuorumOf(it.config, q.has),
});

export const diskOf = (g: Model, id: ServerId): View => g.view(id, g.done(id));

export const isPending = (g: Model, id: ServerId, k: number): boolean =>
  g.done(id) <= k && k <= g.now(id);

export const isBefore = (t: number, i: number, u: number, j: number): boolean =>
  t < u || (t === u && i < j);

export const votersOfCommit = (g: Model, t: number, n: number): Voters =>
  g.entry(t, g.commit(t, n).index).config;

export const lastCommitTerm = (g: Model): number => g.committed(g.lastCommitted).term;

/** Two leaders have the same entries up to `n`. */
export const agree = (g: Model, t: number, u: number, n: number): boolean =>
  n <= g.last(t) && n <= g.last(u) && all(0, n + 1, (i) => isSame(g.entry(t, i), g.entry(u, i)));

/** The leader of `t` has the committed entries up to `n`. */
export const hasCommitted = (g: Model, t: number, n: number): boolean =>
  n <= g.last(t) &&
  n <= g.lastCommitted &&
  all(0, n + 1, (i) => isSame(g.entry(t, i), g.committed(i)));

export const sameLog = (a: View, b: View): boolean =>
  a.last === b.last && a.lastTerm === b.lastTerm;

/** A server changes its log only to that of its leader, and cuts no log that has the entry. */
function mayTake(g: Model, a: View, b: View): boolean {
  const i = b.upTo - 1;
  const endsThere = b.last === b.upTo && b.lastTerm === g.entry(b.term, i).term;
  const isSent = g.hasLeader(b.term) && 0 <= i && i <= g.last(b.term);
  return isSent && (shares(g, a, b.term, i) ? sameLog(a, b) : endsThere);
}

const mayGrant = (g: Model, a: View, b: View): boolean =>
  b.hasVoted &&
  g.requested(b.vote, b.term, b.upTo - 1, b.upToTerm) &&
  !isBefore(b.upToTerm, b.upTo, a.lastTerm, a.last);

/** The view `b` may follow `a` in the queue of `id`. */
export const isMove = (g: Model, id: ServerId, a: View, b: View): boolean =>
  a.term <= b.term &&
  (a.term < b.term || !a.hasVoted || (b.hasVoted && b.vote === a.vote)) &&
  (b.promise !== "ask" || (a.term < b.term && b.hasVoted && b.vote === id)) &&
  (b.promise !== "grant" || mayGrant(g, a, b)) &&
  (b.promise === "take" ? mayTake(g, a, b) : sameLog(a, b));
