/** The first model has the invariant, and each action keeps it. A `given` is an action's guard. */
import type { ServerId } from "../../../kernel/index.ts";
import { all } from "../../statement/logic.ts";
import { isSame } from "../../statement/primitives.ts";
import { Grows, isView, Kept, NO_TERM, SameLogs } from "../cluster/predicates.ts";
import { define, fold, have, isNear, lemma, type Model, predicate, unfold } from "../tactics.ts";
import {
  afterAppend,
  afterCommit,
  afterCrash,
  afterElection,
  afterMove,
  afterWrite,
  committedView,
  firstModel,
  longerView,
} from "./actions.ts";
import type { CoreEntry, View } from "./core.ts";
import { isPlace, memoryOf, shares, votersIn } from "./facts.ts";
import { keepOrder, keepRest, keptBefore } from "./frame.ts";
import {
  Campaigns,
  Candidates,
  Changes,
  Commits,
  Disks,
  Elected,
  knowEntry,
  knowModel,
  knowMove,
  knowQueue,
  knowRole,
  Lawful,
  Leaders,
  Logs,
  Orderly,
  Origins,
  Prefixes,
  Promises,
  Reach,
  Reigns,
  Requests,
  Sequence,
  Stored,
  Survives,
  Views,
  Votes,
} from "./invariant.ts";
import {
  AllVoted,
  commitsAgree,
  hasOneWinner,
  hasWon,
  lastEntryOf,
  leaderIsComplete,
} from "./safety.ts";
import { diskOf, hasCommitted, isMove, lastCommitTerm, Quorum, SERVERS, sameLog } from "./state.ts";

export const modelBegins = lemma({
  takes: "Model Entry",
  given: (_rest, founding) => founding.term === 0,
  shows: (rest, founding) => Lawful(firstModel(rest, founding)),
  proof(rest, founding) {
    const g = firstModel(rest, founding);
    fold(Votes, g);
    fold(Requests, g);
    fold(Origins, g);
    fold(Logs, g);
    fold(Leaders, g);
    fold(Stored, g);
    fold(Candidates, g);
    fold(Elected, g);
    fold(Commits, g);
    fold(Changes, g);
    fold(Orderly, g);
    fold(Sequence, g);
    fold(Reach, g);
    fold(Disks, g);
    fold(Views, g);
    fold(Prefixes, g);
    fold(Promises, g);
    fold(Campaigns, g);
    fold(Reigns, g);
    fold(Lawful, g);
  },
});

const acts = (g: Model, h: Model, id: ServerId, to: number): boolean =>
  Lawful(h) && Grows(g, h) && Kept(g, h, id, to);

/** The action adds the view `b` to the queue of `id`. */
const pushes = (g: Model, h: Model, id: ServerId, b: View, role: string): boolean =>
  acts(g, h, id, g.now(id)) &&
  h.done(id) === g.done(id) &&
  h.now(id) === g.now(id) + 1 &&
  h.role(id) === role &&
  isView(memoryOf(h, id), b);

/** A step that does not end as a leader. The commit index may fall, as it does at a restart. */
export const modelMoves = lemma({
  takes: "Model Name View Name",
  gives: "Model",
  given(g, id, b, role) {
    const a = memoryOf(g, id);
    const i = b.commit - 1;
    const mayRise = g.hasLeader(b.term) && g.isCommitted(b.term, i) && shares(g, b, b.term, i);
    const goesOn = g.role(id) === "candidate" && a.term === b.term && sameLog(a, b);
    return {
      move: Lawful(g) && isMove(g, id, a, b),
      commit: 0 <= i && (b.commit <= a.commit || mayRise),
      role: role !== "leader" && (role !== "candidate" || b.promise === "ask" || goesOn),
    };
  },
  shows: (g, id, b, role, h) => pushes(g, h, id, b, role) && SameLogs(g, h, NO_TERM),
  proof(g, id, b, role) {
    const a = memoryOf(g, id);
    const h = afterMove(g, id, b, role);
    const i = b.commit - 1;
    knowModel(g);
    knowQueue(g, id);
    keepOrder(g, h, id, {});
    unfold(Reach, g, a.term, b.term, i);
    unfold(Reach, g, b.term, b.term, i);
    unfold(Prefixes, g, id, g.now(id));
    unfold(Origins, g, b.lastTerm, i);
    leaderIsComplete(g, b.term);
    knowMove(g, a, b, i);
    have(() => i < b.last && hasCommitted(g, b.lastTerm, i));
    keepRest(g, h, id, g.now(id));
    fold(SameLogs, g, h, NO_TERM);
    return h;
  },
});

export const modelCrashes = lemma({
  takes: "Model Name",
  gives: "Model",
  given: (g) => Lawful(g),
  shows: (g, id, h) => ({
    model: acts(g, h, id, g.done(id)) && SameLogs(g, h, NO_TERM),
    queue: h.done(id) === g.done(id) && h.now(id) === g.done(id),
    memory: isView(memoryOf(h, id), diskOf(g, id)),
  }),
  proof(g, id) {
    const h = afterCrash(g, id);
    knowModel(g);
    knowQueue(g, id);
    keepOrder(g, h, id, {});
    keepRest(g, h, id, g.done(id));
    fold(SameLogs, g, h, NO_TERM);
    return h;
  },
});

export const modelWrites = lemma({
  takes: "Model Name",
  gives: "Model",
  given: (g, id) => Lawful(g) && g.done(id) < g.now(id),
  shows: (g, id, h) => ({
    model: acts(g, h, id, g.now(id)) && SameLogs(g, h, NO_TERM),
    queue: h.done(id) === g.done(id) + 1 && h.now(id) === g.now(id) && h.role(id) === g.role(id),
  }),
  proof(g, id) {
    const h = afterWrite(g, id);
    const a = diskOf(g, id);
    const b = g.view(id, g.done(id) + 1);
    const knowRequest = (k: number, v: number): void =>
      unfold(Requests, g, b.vote, b.term, b.upTo - 1, b.upToTerm, k, v);
    knowModel(g);
    knowRole(g, id);
    unfold(Views, g, id, g.done(id) + 1);
    knowRequest(0, 0);
    keepOrder(g, h, id, {
      disk(t, i) {
        if (Survives(h, t, i, b.term)) unfold(Survives, h, t, i, b.term, b.term);
        knowMove(g, a, b, i);
      },
      vote(t, i, u, v, k) {
        if (Survives(g, t, i, u)) unfold(Survives, g, t, i, u, v);
        knowRequest(k, v);
        keptBefore(g, h, t, i, u, a.term);
        knowEntry(g, a.lastTerm, i);
        unfold(Logs, g, v, i);
        unfold(Logs, g, v, k);
      },
    });
    keepRest(g, h, id, g.now(id));
    fold(SameLogs, g, h, NO_TERM);
    return h;
  },
});

/** In `h`, the log of the term of `id` is that of its memory in `g`, and then `it`. */
function appends(g: Model, h: Model, id: ServerId, it: CoreEntry): boolean {
  const a = memoryOf(g, id);
  return (
    pushes(g, h, id, longerView(a), "leader") &&
    SameLogs(g, h, a.term) &&
    h.last(a.term) === a.last &&
    isSame(h.entry(a.term, a.last), it) &&
    all(0, a.last, (i) => isSame(h.entry(a.term, i), g.entry(a.lastTerm, i)))
  );
}

export const modelElects = lemma({
  takes: "Model Name Entry Servers",
  gives: "Model",
  given: (g, id, it, q) => ({
    hasWon: Lawful(g) && hasWon(g, id, q),
    entry: it.term === memoryOf(g, id).term && it.config === lastEntryOf(g, id).config,
  }),
  shows: (g, id, it, _q, h) => appends(g, h, id, it),
  proof(g, id, it, q) {
    const { term, last, lastTerm } = memoryOf(g, id);
    const h = afterElection(g, id, it, q);
    knowModel(g);
    knowRole(g, id);
    hasOneWinner(g, id, q);
    unfold(Requests, g, id, term, last - 1, lastTerm, 0, 0);
    keepOrder(g, h, id, { member: (p) => unfold(AllVoted, g, id, q, p) });
    keepRest(g, h, id, g.now(id));
    fold(SameLogs, g, h, term);
    return h;
  },
});

/** To change the voters, a leader must have committed an entry of its term with the old ones. */
export const modelAppends = lemma({
  takes: "Model Name Entry",
  gives: "Model",
  given(g, id, it) {
    const a = memoryOf(g, id);
    const old = votersIn(g, a);
    const stays = it.config === old;
    return {
      leads: Lawful(g) && g.role(id) === "leader" && it.term === a.term,
      isNear: stays || isNear(old, it.config),
      ownCommit: stays || isPlace(g, a.term, a.commit - 1),
      steadyVoters: stays || all(a.commit - 1, a.last, (i) => g.entry(a.term, i).config === old),
    };
  },
  shows: (g, id, it, h) => appends(g, h, id, it),
  proof(g, id, it) {
    const { term, commit } = memoryOf(g, id);
    const h = afterAppend(g, id, it);
    knowModel(g);
    knowRole(g, id);
    leaderIsComplete(g, term);
    unfold(Reach, g, term, term, 0);
    unfold(Logs, g, term, commit - 1);
    unfold(Logs, g, term, g.reach(term));
    unfold(Commits, g, term, g.reach(term), "");
    keepOrder(g, h, id, {});
    keepRest(g, h, id, g.now(id));
    fold(SameLogs, g, h, term);
    return h;
  },
});

export const holdersOf = define(SERVERS, "Model Int Int", (g, t, n) => ({
  has: (p) => n <= g.stored(p, t),
}));

export const AllStored = predicate({
  takes: "Model Servers Int Int",
  all: "Name",
  body: (g, q, t, n, p) => !q.has(p) || n <= g.stored(p, t),
});

export const modelCommits = lemma({
  takes: "Model Name Int Servers",
  gives: "Model",
  given: (g, id, n, q) => ({
    leads: Lawful(g) && g.role(id) === "leader",
    isOwn: isPlace(g, memoryOf(g, id).term, n) && memoryOf(g, id).commit <= n,
    quorum: Quorum(lastEntryOf(g, id), q) && AllStored(g, q, memoryOf(g, id).term, n),
  }),
  shows: (g, id, n, _q, h) =>
    pushes(g, h, id, committedView(memoryOf(g, id), n), "leader") && SameLogs(g, h, NO_TERM),
  proof(g, id, n, q) {
    const { term } = memoryOf(g, id);
    const h = afterCommit(g, id, n, q);
    knowModel(g);
    knowRole(g, id);
    unfold(Reigns, g, id, n);
    keepOrder(g, h, id, { member: (p) => unfold(AllStored, g, q, term, n, p) });
    unfold(Sequence, g);
    unfold(Commits, g, lastCommitTerm(g), g.lastCommitted, "");
    commitsAgree(g, lastCommitTerm(g), g.lastCommitted, term);
    commitsAgree(h, term, n, lastCommitTerm(g));
    have(() => hasCommitted(g, term, Math.min(n, g.lastCommitted)));
    keepRest(g, h, id, g.now(id));
    fold(SameLogs, g, h, NO_TERM);
    return h;
  },
});
