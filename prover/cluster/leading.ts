/** The cases for a step that ends as a leader. It is several steps of the hosts: see `moves.ts`. */
import * as shapes from "../raft/shapes.ts";
import {
  add,
  and,
  eq,
  implies,
  le,
  lt,
  max,
  min,
  not,
  ONE,
  str,
  type Term,
  TRUE,
  ZERO,
} from "../smt/terms.ts";
import { oneOf } from "../symbolic/shapes.ts";
import { type Callable, type Rec, rec, type Value } from "../symbolic/values.ts";
import { agreement, partOf } from "./growth.ts";
import type { Link } from "./link.ts";
import { takeMove } from "./queues.ts";
import {
  anyInt,
  anyServer,
  anyStep,
  higher,
  type LinkCase,
  recallServer,
  Server,
} from "./stage.ts";
import { anyCore, anyView, type Cluster } from "./states.ts";
import { claimMessages, eventShapes, recallRequest } from "./steps.ts";

export const anyEvent = (): Value => oneOf(...eventShapes().map(([, it]) => it)).any("event", []);

export interface Leading {
  readonly s: Server;
  /** With the core after the step. */
  readonly n: Server;
  readonly step: Rec;
  readonly now: Cluster;
}

const stageOf = (last: Term, commit: Term): Rec => rec({ last, commit });

function coreAt(link: Link, { s, n }: Pick<Leading, "s" | "n">, stage: Rec): Rec {
  return link.value("cluster/moves.coreAt", s.core, s.state, n.state, stage) as Rec;
}

function leaderStep(link: Link, ...indexes: readonly Value[]): Leading {
  const s = anyServer(link);
  const { n, step } = anyStep(link, s, anyEvent(), shapes.roles.leader);
  const now = recallServer(link, s, [], [n.commit, higher(s.last), n.base, ...indexes]);
  const stored = (id: Term): Term => partOf(s.core, "stored", id, s.term);
  link.establishForAll(
    "nobody has stored more than the leader sent",
    (id) => le(stored(id), max(ZERO, partOf(s.core, "last", s.term))),
    (id) => {
      const instances = { Server: [id], Term: [s.term], Index: [higher(stored(id))] };
      link.recall("StoredEntriesWereSent", now, instances);
    },
  );
  s.assumeVoters();
  s.recallInForce(n.base);
  const core = coreAt(link, { s, n }, stageOf(n.last, n.commit));
  return { s, n: new Server(link, core, n.state), step, now };
}

/** The same, with all that the case "a leader's step keeps the link" shows. */
export function linkedLeaderStep(link: Link): Leading {
  const leading = leaderStep(link);
  link.assume("cluster/link.isLinked", leading.n.core, leading.n.state);
  leading.n.recallInForce();
  return leading;
}

const keepsTheLink: LinkCase = {
  title: "a leader's step keeps the link",
  explore(link) {
    const { s, n, step, now } = leaderStep(
      link,
      link.field(shapes.messages["heartbeat-request"].any("out", []), "leaderCommit"),
    );
    link.establish("cluster/link.isLinked", n.core, n.state);
    link.claim("cluster/theorem.stepSafety", s.state, n.state);
    // For any leader's log and any two indexes, from one instance of the same before the step.
    const [t, i, j] = ["t", "i", "j"].map(anyInt) as [Term, Term, Term];
    const both = (as: "goal" | "holds", core: Value, term: Term, to: Term): Term =>
      and(
        link[as]("cluster/members.changesNameTheirVoters", core, term),
        link[as]("cluster/members.staysOrChanges", core, term, i, to),
      );
    const ofOwn = both("holds", s.core, s.lastTerm, min(j, s.last));
    link.show("votersFollow in its term", both("goal", n.core, s.term, j), ofOwn);
    const ofOther = and(not(eq(t, s.term)), both("holds", s.core, t, j));
    link.show("votersFollow in others", both("goal", n.core, t, j), ofOther);
    // A leader could vote only for itself, and its own request names an earlier log.
    const event = step.raw("event");
    link.assume("cluster/messages.mayHappen", s.core, link.id, event);
    recallRequest(link, now, shapes.messages["request-vote-request"].any("event.message", []));
    claimMessages(link, step, n.core, link.value("cluster/moves.plainView", n.state));
  },
};

/** The walk of a leader through the stages of its step. */
class Walk {
  readonly #link: Link;
  readonly #leading: Leading;

  constructor(link: Link, leading: Leading) {
    [this.#link, this.#leading] = [link, leading];
  }

  at(stage: Rec): Cluster {
    const [link, { s }] = [this.#link, this.#leading];
    const view = link.value("cluster/moves.viewAt", s.state, stage, anyView("stage.view"));
    const known = { at: "now", view, role: str("leader") } as const;
    return link.cluster("stage", coreAt(link, this.#leading, stage), known);
  }

  /** Claims, given `effect`, that `next` is the cluster at `stage`. */
  arrives(
    name: string,
    next: Cluster,
    stage: Rec,
    effect: (it: ReturnType<typeof agreement>) => Term,
  ): void {
    const [link, wanted] = [this.#link, this.at(stage)];
    const agreed = agreement(link, next.core, wanted.core);
    const premise = effect(agreed);
    const views = [next, wanted].map((it) => it.view(link.id, "now"));
    const isThere = and(
      link.goal("cluster/link.sameView", ...views),
      eq(next.role(link.id) as Term, str("leader")),
    );
    for (const [label, holds] of [...agreed.clauses, ["view", isThere] as const])
      link.show(`${name} leads to the stage: ${label}`, holds, premise);
  }

  /** Where `when` holds, claims that the lemma `name` takes the cluster from `now` to `stage`. */
  take(when: Term, name: string, args: readonly Value[], now: Cluster, stage: Rec): void {
    const [link, next] = [this.#link, this.#link.cluster("h", anyCore("h"))];
    link.where(when, () =>
      this.arrives(name, next, stage, ({ instances }) =>
        takeMove(link, { lemma: name, args, does: "push", now, next, instances }),
      ),
    );
  }
}

function walkCase(
  title: string,
  walk: (it: Walk, link: Link, leading: Leading, before: Term) => void,
): LinkCase {
  return {
    title,
    explore(link) {
      const leading = linkedLeaderStep(link);
      const { s, n } = leading;
      const before = link.value("cluster/moves.commitBefore", s.core, s.state, n.state) as Term;
      walk(new Walk(link, leading), link, leading, before);
    },
  };
}

const changesOf = (link: Link, { s, n }: Leading): Term =>
  link.holds("cluster/moves.changesVoters", s.core, s.state, n.state);

const appendedAt = (link: Link, { s, n }: Leading, index: Term): Rec =>
  link.value("cluster/moves.appendedAt", s.core, s.state, n.state, index) as Rec;

function haveStored({ s }: Leading, index: Term): Callable {
  return (id) => le(index, partOf(s.core, "stored", id, s.term));
}

const begins = walkCase(
  "a leader's step begins and ends at a stage",
  (walk, link, leading, before) => {
    const { s, n, now } = leading;
    const next = add(s.last, ONE);
    const isOrdered = and(le(s.commit, before), le(before, n.commit), le(s.last, n.last));
    link.show("the stages are in order", isOrdered);
    link.show("a change comes alone", and(s.leads, eq(n.last, next)), changesOf(link, leading));
    link.show("a new leader appends", and(lt(s.last, n.last), eq(before, s.commit)), not(s.leads));
    link.where(s.leads, () => walk.arrives("no move", now, stageOf(s.last, s.commit), () => TRUE));
    const haveVoted: Callable = (id) => partOf(s.core, "voted", id, s.term, link.id);
    const value = appendedAt(link, leading, next).raw("value");
    walk.take(not(s.leads), "CandidatesCanLead", [haveVoted, value], now, stageOf(next, s.commit));
    const end = walk.at(stageOf(n.last, n.commit)).view(link.id, "now");
    link.claim("cluster/link.sameView", end, n.view("n"));
  },
);

const appends = walkCase("a leader's step appends", (walk, link, leading, before) => {
  const { s, n } = leading;
  // Any stage at which an entry is still to come, after the election if there is one.
  const [last, changes] = [anyInt("last"), changesOf(link, leading)];
  link.run.assume(and(le(s.last, last), lt(last, n.last), implies(not(s.leads), lt(s.last, last))));
  const [now, next] = [walk.at(stageOf(last, before)), stageOf(add(last, ONE), before)];
  const entry = appendedAt(link, leading, add(last, ONE));
  walk.take(not(changes), "LeadersCanAppend", [entry.raw("value")], now, next);
  walk.take(changes, "LeadersCanChange", [entry.raw("value"), entry.raw("config")], now, next);
});

const commits = walkCase("a leader's step commits", (walk, _, leading, before) => {
  const { s, n } = leading;
  for (const [last, from, to] of [
    [s.last, s.commit, before],
    [n.last, before, n.commit],
  ] as const) {
    const [now, next] = [walk.at(stageOf(last, from)), stageOf(last, to)];
    walk.take(lt(from, to), "LeadersCanCommit", [higher(to), haveStored(leading, to)], now, next);
  }
});

export const LEADER_CASES: readonly LinkCase[] = [keepsTheLink, begins, appends, commits];
