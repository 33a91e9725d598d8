/** What each action does to the model. The guards are the premises in `action-lemmas.ts`. */
import type { ServerId } from "../../../kernel/index.ts";
import { define, type Model } from "../tactics.ts";
import type { CoreEntry, HostRole, View } from "./core.ts";
import { MODEL } from "./definitions.ts";
import { memoryOf } from "./facts.ts";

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

/** The model before any action. `rest` supplies the fields that mean nothing yet. */
export const firstModel = define(MODEL, "Model Entry", (rest, founding) => ({
  ...rest,
  last: (term) => (term === 0 ? 0 : -1),
  entry: () => founding,
  hasLeader: () => false,
  isCommitted: (_term, index) => index <= 0,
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
  highestCommit: () => 0,
}));

/** The memory of `id` becomes `view`, and a write of `view` joins its queue. */
const withView = (model: Model, id: ServerId, view: View, role: HostRole): Model => ({
  ...model,
  view: (server, position) =>
    server === id && position === model.now(id) + 1 ? view : model.view(server, position),
  now: (server) => (server === id ? model.now(id) + 1 : model.now(server)),
  role: (server) => (server === id ? role : model.role(server)),
});

/** The server goes to a new view in memory, as a follower or a candidate. */
export const afterMove = define(MODEL, "Model Name View Name", (model, id, view, role) =>
  withView(model, id, { ...view }, role as HostRole),
);

/** The server loses each view that is not on its disk, and becomes a follower. */
export const afterCrash = define(MODEL, "Model Name", (model, id) => ({
  ...model,
  now: (server) => (server === id ? model.done(id) : model.now(server)),
  role: (server) => (server === id ? "follower" : model.role(server)),
}));

/** The oldest write ends. Only now does the model record what its view promised. */
export const afterWrite = define(MODEL, "Model Name", (model, id) => {
  const view = model.view(id, model.done(id) + 1);
  const does = (promise: View["promise"], server: ServerId, term: number): boolean =>
    view.promise === promise && server === id && term === view.term;
  return {
    ...model,
    done: (server) => (server === id ? model.done(id) + 1 : model.done(server)),
    termOnDisk: (server) => (server === id ? view.term : model.termOnDisk(server)),
    requested: (server, term, index, lastTerm) =>
      model.requested(server, term, index, lastTerm) ||
      (does("ask", server, term) && index === view.last - 1 && lastTerm === view.lastTerm),
    voted: (server, term, candidate) =>
      model.voted(server, term, candidate) ||
      ((does("ask", server, term) || does("grant", server, term)) && candidate === view.vote),
    stored: (server, term) =>
      does("take", server, term)
        ? Math.max(model.stored(server, term), view.upTo - 1)
        : model.stored(server, term),
  };
});

/** A leader's view after it has appended one entry. */
export const longerView = (memory: View): View => ({
  ...memory,
  last: memory.last + 1,
  lastTerm: memory.term,
  promise: "take",
  upTo: memory.last + 1,
});

/** A leader's view after it has committed up to `commitIndex`. */
export const committedView = (memory: View, commitIndex: number): View => ({
  ...memory,
  commit: commitIndex + 1,
  promise: "none",
});

/** A leader acts at once, before its disk knows. */
function withEntry(model: Model, id: ServerId, it: CoreEntry): Model {
  const memory = memoryOf(model, id);
  const isNew = (term: number, index: number): boolean =>
    term === memory.term && index === memory.last;
  return {
    ...withView(model, id, longerView(memory), "leader"),
    last: (term) => (term === memory.term ? memory.last : model.last(term)),
    entry: (term, index) => (isNew(term, index) ? it : model.entry(term, index)),
    commitAtAppend: (term, index) =>
      isNew(term, index) ? model.highestCommit(term) : model.commitAtAppend(term, index),
  };
}

/** The leader `id` appends the entry to the log of its term. */
export const afterAppend = define(MODEL, "Model Name Entry", withEntry);

/** The candidate's log, with one entry of its own added, becomes the log of its term. */
export const afterElection = define(MODEL, "Model Name Entry Servers", (model, id, it, quorum) => {
  const { term: ownTerm, last, lastTerm } = memoryOf(model, id);
  const entry: Model["entry"] = (term, index) =>
    term === ownTerm ? model.entry(lastTerm, index) : model.entry(term, index);
  return {
    ...withEntry({ ...model, entry }, id, it),
    hasLeader: (term) => term === ownTerm || model.hasLeader(term),
    hasLed: (server, term) => (server === id && term === ownTerm) || model.hasLed(server, term),
    leader: (term) => (term === ownTerm ? id : model.leader(term)),
    election: (term) => (term === ownTerm ? { quorum, index: last - 1 } : model.election(term)),
  };
});

/** The leader `id` commits up to `commitIndex`, which `quorum` has stored. */
export const afterCommit = define(
  MODEL,
  "Model Name Int Servers",
  (model, id, commitIndex, quorum) => {
    const memory = memoryOf(model, id);
    return {
      ...withView(model, id, committedView(memory, commitIndex), "leader"),
      hasCommit: (term, index) =>
        (term === memory.term && index === commitIndex) || model.hasCommit(term, index),
      commit: (term, index) =>
        term === memory.term && index === commitIndex
          ? { quorum, index: memory.last - 1 }
          : model.commit(term, index),
      isCommitted: (term, index) =>
        (memory.term <= term && index <= commitIndex) || model.isCommitted(term, index),
      highestCommit: (term) =>
        memory.term <= term
          ? Math.max(model.highestCommit(term), commitIndex)
          : model.highestCommit(term),
      committed: (index) =>
        index <= model.lastCommitted ? model.committed(index) : model.entry(memory.term, index),
      lastCommitted: Math.max(model.lastCommitted, commitIndex),
    };
  },
);
