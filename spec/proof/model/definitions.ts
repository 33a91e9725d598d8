/** The kinds of the model, as the prover needs them, and definitions about logs and views. */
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
  highestCommit: ["Int", "Int"],
  commitAtAppend: ["Int Int", "Int"],
});

const viewWith = define(
  record("View", VIEW),
  "Int Bool Name Int Int Int Name Int Int",
  (term, hasVoted, vote, last, lastTerm, commit, promise, upTo, upToTerm) =>
    ({ term, hasVoted, vote, last, lastTerm, commit, promise, upTo, upToTerm }) as View,
);

/** The same view, in the form that a lemma can take as an argument. */
export const asArgument = (view: View): View =>
  viewWith(
    view.term,
    view.hasVoted,
    view.vote,
    view.last,
    view.lastTerm,
    view.commit,
    view.promise,
    view.upTo,
    view.upToTerm,
  );

/** The set is a quorum of the voters that are in force at this entry. */
export const Quorum = predicate({
  takes: "Entry Servers",
  body: (it, quorum) => isQuorumOf(it.config, quorum.has),
});

/** The view on the disk of `id`: the oldest in its queue. */
export const diskOf = (model: Model, id: ServerId): View => model.view(id, model.done(id));

/** Whether the position is in the queue of `id`, from its disk to its memory, both included. */
export const isPending = (model: Model, id: ServerId, position: number): boolean =>
  model.done(id) <= position && position <= model.now(id);

/** Orders entries by term and then by index, as Raft does to find the more up-to-date log. */
export const isBefore = (
  term: number,
  index: number,
  otherTerm: number,
  otherIndex: number,
): boolean => term < otherTerm || (term === otherTerm && index < otherIndex);

/** The voters whose quorum the leader of `term` counted when it committed `commitIndex`. */
export const votersOfCommit = (model: Model, term: number, commitIndex: number): Voters =>
  model.entry(term, model.commit(term, commitIndex).index).config;

/** The term of the last committed entry. */
export const lastCommitTerm = (model: Model): number => model.committed(model.lastCommitted).term;

/** Two leaders have the same entries up to `upTo`. */
export const agree = (model: Model, term: number, otherTerm: number, upTo: number): boolean =>
  upTo <= model.last(term) &&
  upTo <= model.last(otherTerm) &&
  all(0, upTo + 1, (index) => isSame(model.entry(term, index), model.entry(otherTerm, index)));

/** The leader of `term` has the committed entries up to `upTo`. */
export const hasCommitted = (model: Model, term: number, upTo: number): boolean =>
  upTo <= model.last(term) &&
  upTo <= model.lastCommitted &&
  all(0, upTo + 1, (index) => isSame(model.entry(term, index), model.committed(index)));

/** By Log Matching, the index and the term of the last entry determine a log. */
export const sameLog = (view: View, other: View): boolean =>
  view.last === other.last && view.lastTerm === other.lastTerm;

/**
 * The rule of AppendEntries. The server takes its leader's log up to `after.upTo`. If it already
 * has that entry, its log stays as it is. Otherwise its log now ends with that entry.
 */
function mayTake(model: Model, before: View, after: View): boolean {
  const index = after.upTo - 1;
  const endsThere =
    after.last === after.upTo && after.lastTerm === model.entry(after.term, index).term;
  const isSent = model.hasLeader(after.term) && 0 <= index && index <= model.last(after.term);
  return isSent && (shares(model, before, after.term, index) ? sameLog(before, after) : endsThere);
}

/** The election restriction: a vote goes to a request whose log is at least as up-to-date. */
const mayGrant = (model: Model, before: View, after: View): boolean =>
  after.hasVoted &&
  model.requested(after.vote, after.term, after.upTo - 1, after.upToTerm) &&
  !isBefore(after.upToTerm, after.upTo, before.lastTerm, before.last);

/**
 * Raft's rules for one server, which say when the view `after` may follow `before`. The term never
 * falls. A vote stays for the rest of its term. A candidate asks in a new term, and votes for
 * itself. Only AppendEntries, or a leader's own append, changes the log.
 */
export const isMove = (model: Model, id: ServerId, before: View, after: View): boolean =>
  before.term <= after.term &&
  (before.term < after.term ||
    !before.hasVoted ||
    (after.hasVoted && after.vote === before.vote)) &&
  (after.promise !== "ask" || (before.term < after.term && after.hasVoted && after.vote === id)) &&
  (after.promise !== "grant" || mayGrant(model, before, after)) &&
  (after.promise === "take" ? mayTake(model, before, after) : sameLog(before, after));
