/** The effects of the model's actions. Their guards are in `model-steps.ts`. */
import type { ServerId } from "../../../kernel/index.ts";
import { define, type Model } from "../tactics.ts";
import type { CoreEntry, HostRole, View } from "./core.ts";
import { memoryOf } from "./facts.ts";
import { MODEL } from "./state.ts";

const FIRST_VIEW: View = {
  term: 0,
  hasVoted: false,
  vote: "",
  last: 1,
  lastTerm: 0,
  commit: 1,
  promise: "none",
  upTo: 0,
  upToTerm: 0,
};

/** `rest` supplies the fields that mean nothing yet. */
export const firstModel = define(MODEL, "Model Entry", (rest, founding) => ({
  ...rest,
  last: (t) => (t === 0 ? 0 : -1),
  entry: () => founding,
  hasLeader: () => false,
  isCommitted: (_t, i) => i <= 0,
  requested: () => false,
  voted: () => false,
  stored: () => 0,
  termOnDisk: () => 0,
  hasLed: () => false,
  committed: () => founding,
  lastCommitted: 0,
  view: () => FIRST_VIEW,
  done: () => 0,
  now: () => 0,
  role: () => "follower",
  hasCommit: () => false,
  reach: () => 0,
}));

/** The memory of `id` becomes `b`, and a write of `b` joins its queue. */
const withView = (g: Model, id: ServerId, b: View, role: HostRole): Model => ({
  ...g,
  view: (p, k) => (p === id && k === g.now(id) + 1 ? b : g.view(p, k)),
  now: (p) => (p === id ? g.now(id) + 1 : g.now(p)),
  role: (p) => (p === id ? role : g.role(p)),
});

export const afterMove = define(MODEL, "Model Name View Name", (g, id, b, role) =>
  withView(g, id, { ...b }, role as HostRole),
);

export const afterCrash = define(MODEL, "Model Name", (g, id) => ({
  ...g,
  now: (p) => (p === id ? g.done(id) : g.now(p)),
  role: (p) => (p === id ? "follower" : g.role(p)),
}));

/** The oldest write ends. Only now does the model record what its view promised. */
export const afterWrite = define(MODEL, "Model Name", (g, id) => {
  const b = g.view(id, g.done(id) + 1);
  const does = (promise: View["promise"], p: ServerId, t: number): boolean =>
    b.promise === promise && p === id && t === b.term;
  return {
    ...g,
    done: (p) => (p === id ? g.done(id) + 1 : g.done(p)),
    termOnDisk: (p) => (p === id ? b.term : g.termOnDisk(p)),
    requested: (p, t, i, u) =>
      g.requested(p, t, i, u) || (does("ask", p, t) && i === b.last - 1 && u === b.lastTerm),
    voted: (p, t, c) =>
      g.voted(p, t, c) || ((does("ask", p, t) || does("grant", p, t)) && c === b.vote),
    stored: (p, t) => (does("take", p, t) ? Math.max(g.stored(p, t), b.upTo - 1) : g.stored(p, t)),
  };
});

export const longerView = (a: View): View => ({
  ...a,
  last: a.last + 1,
  lastTerm: a.term,
  promise: "take",
  upTo: a.last + 1,
});

export const committedView = (a: View, n: number): View => ({
  ...a,
  commit: n + 1,
  promise: "none",
});

/** A leader acts at once, before its disk knows. */
function withEntry(g: Model, id: ServerId, it: CoreEntry): Model {
  const a = memoryOf(g, id);
  const isNew = (t: number, i: number): boolean => t === a.term && i === a.last;
  return {
    ...withView(g, id, longerView(a), "leader"),
    last: (t) => (t === a.term ? a.last : g.last(t)),
    entry: (t, i) => (isNew(t, i) ? it : g.entry(t, i)),
    basis: (t, i) => (isNew(t, i) ? g.reach(t) : g.basis(t, i)),
  };
}

export const afterAppend = define(MODEL, "Model Name Entry", withEntry);

export const afterElection = define(MODEL, "Model Name Entry Servers", (g, id, it, quorum) => {
  const { term, last, lastTerm } = memoryOf(g, id);
  const entry: Model["entry"] = (t, i) => (t === term ? g.entry(lastTerm, i) : g.entry(t, i));
  return {
    ...withEntry({ ...g, entry }, id, it),
    hasLeader: (t) => t === term || g.hasLeader(t),
    hasLed: (p, t) => (p === id && t === term) || g.hasLed(p, t),
    leader: (t) => (t === term ? id : g.leader(t)),
    election: (t) => (t === term ? { quorum, index: last - 1 } : g.election(t)),
  };
});

export const afterCommit = define(MODEL, "Model Name Int Servers", (g, id, n, quorum) => {
  const a = memoryOf(g, id);
  return {
    ...withView(g, id, committedView(a, n), "leader"),
    hasCommit: (t, i) => (t === a.term && i === n) || g.hasCommit(t, i),
    commit: (t, i) => (t === a.term && i === n ? { quorum, index: a.last - 1 } : g.commit(t, i)),
    isCommitted: (t, i) => (a.term <= t && i <= n) || g.isCommitted(t, i),
    reach: (t) => (a.term <= t ? Math.max(g.reach(t), n) : g.reach(t)),
    committed: (i) => (i <= g.lastCommitted ? g.committed(i) : g.entry(a.term, i)),
    lastCommitted: Math.max(g.lastCommitted, n),
  };
});
