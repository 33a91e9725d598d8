/** The cases for a step that ends as a leader. It is several steps of the hosts: see `moves.ts`. */
import { isLinked, sameView } from "../../spec/cluster/link.ts";
import {
  changesNameTheirVoters,
  staysOrChanges,
  votersFollowChanges,
} from "../../spec/cluster/members.ts";
import {
  appendedAt,
  changesVoters,
  commitBefore,
  coreAt,
  plainView,
  viewAt,
} from "../../spec/cluster/moves.ts";
import {
  by,
  conjunction,
  type Formula,
  type Premise,
  type Sentence,
  sentence,
} from "../argument/argument.ts";
import { restated, that } from "../argument/formulas.ts";
import { ABOVE, BEFORE, DEFINITION, proved } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import {
  add,
  and,
  eq,
  forAllNames,
  implies,
  le,
  lt,
  max,
  min,
  not,
  ONE,
  str,
  type Term,
  ZERO,
} from "../smt/terms.ts";
import { type Callable, type Rec, rec, type Value } from "../symbolic/values.ts";
import { agreement } from "./growth.ts";
import { recallRequest, recallServer } from "./hints.ts";
import type { Link, LinkCase } from "./link.ts";
import { anyServer, anyStep, givenEvent, Server } from "./premises.ts";
import { takeMove } from "./queues.ts";
import { anyView, type Cluster } from "./states.ts";
import { showMessages } from "./steps.ts";
import type { Instances } from "./tla-reader.ts";
import { any, anyEvent, anyInt, anyName, partOf, recordOf } from "./values.ts";

export interface Leading {
  readonly link: Link;
  readonly s: Server;
  /** With the core after the step. */
  readonly n: Server;
  readonly step: Rec;
  readonly now: Cluster;
}

const stageOf = (last: Term, commit: Term): Rec => rec({ last, commit });

/** `indexes` are hints: see `recallServer`. */
function leaderStep(link: Link, ...indexes: readonly Value[]): Leading {
  const s = anyServer(link);
  const { n, step } = anyStep(link, s, anyEvent(), shapes.roles.leader);
  const now = s.inMemory("g");
  recallServer(link, now, s, { indexes: [n.commit, add(s.last, ONE), n.base, ...indexes] });
  const stored = (id: Term): Term => partOf(s.core, "stored", id, s.term);
  const wasSent = (id: Term): Term => le(stored(id), max(ZERO, partOf(s.core, "last", s.term)));
  const anybody = anyName("anybody");
  const instances = { Server: [anybody], Term: [s.term], Index: [stored(anybody)] };
  link.recall(["StoredEntriesWereSent"], { now, instances });
  const { name } = link.show(
    sentence("nobody has stored more than the leader sent", wasSent(anybody)),
  );
  link.given(sentence(name, forAllNames(wasSent)), ABOVE);
  s.givenVoters();
  s.givenInForce(n.base);
  const core = link.record(coreAt, s.core, s.state, n.state, stageOf(n.last, n.commit));
  return { link, s, n: new Server(link, core, n.state), step, now };
}

/** The same, with all that `keepsTheLink` shows. */
export function linkedLeaderStep(link: Link): Leading {
  const leading = leaderStep(link);
  const { n } = leading;
  link.given(that(isLinked, n.core, n.state), proved(keepsTheLink.title));
  link.given(restated(votersFollowChanges), proved(keepsTheLink.title));
  n.givenInForce();
  return leading;
}

const keepsTheLink: LinkCase = {
  title: "a leader's step keeps the link",
  explore(link) {
    const { s, n, step, now } = leaderStep(link, anyInt("out.leaderCommit"));
    link.given(link.show(that(isLinked, n.core, n.state)), ABOVE);
    // For any leader's log and any two indexes, from one instance of the same before the step.
    const t = anyInt("t");
    const i = anyInt("i");
    const j = anyInt("j");
    const parts = (core: Rec, term: Term, to: Term): readonly Formula[] => [
      that(changesNameTheirVoters, core, term),
      that(staysOrChanges, core, term, i, to),
    ];
    const before = (term: Term, to: Term): readonly Premise[] =>
      parts(s.core, term, to).map((it) =>
        by(restated(votersFollowChanges, conjunction(link.evaluate(it))), BEFORE),
      );
    const after = (term: Term): Sentence =>
      restated(votersFollowChanges, and(...parts(n.core, term, j).map((it) => link.goal(it))));
    const ofOwn = before(s.lastTerm, min(j, s.last));
    link.show(after(s.term), { from: ofOwn, inParts: "votersFollow in its term" });
    const when = sentence("t is another term", not(eq(t, s.term)));
    const ofOther = before(t, j);
    link.show(after(t), { from: ofOther, when, inParts: "votersFollow in others" });
    // A leader could vote only for itself, and its own request names an earlier log.
    givenEvent(link, s.core, recordOf(step.raw("event")));
    recallRequest(link, now, any(shapes.messages["request-vote-request"], "event.message"));
    showMessages(link, step, n.core, link.record(plainView, n.state));
  },
};

/** The cluster at a stage of the step. */
function clusterAt({ link, s, n }: Leading, stage: Rec): Cluster {
  const view = link.record(viewAt, s.state, stage, anyView("stage.view"));
  const known = { at: "now", view, role: str("leader") } as const;
  return link.cluster("stage", link.record(coreAt, s.core, s.state, n.state, stage), known);
}

/** Shows that `next` is the cluster at `stage`, from what `move` says of it. */
function showArrival(
  leading: Leading,
  name: string,
  next: Cluster,
  stage: Rec,
  move: (instances: Instances) => readonly Premise[],
): void {
  const { link } = leading;
  const wanted = clusterAt(leading, stage);
  const { clauses, instances } = agreement(link, next.core, wanted.core);
  const from = move(instances);
  const isThere = and(
    link.goal(that(sameView, next.view(link.id, "now"), wanted.view(link.id, "now"))),
    eq(next.role(link.id), str("leader")),
  );
  const words = `${name} leads to the stage`;
  for (const [label, it] of [...clauses, ["view", isThere] as const])
    link.show(sentence(words, it, `${words}: ${label}`), { from });
}

/** Shows that the action of a lemma takes the cluster from `now` to `stage`. */
function walk(leading: Leading, lemma: string, args: Value[], now: Cluster, stage: Rec): void {
  const { link } = leading;
  const next = link.cluster("h");
  showArrival(leading, lemma, next, stage, (instances) =>
    takeMove(link, { lemma, args, does: "push", now, next, instances }),
  );
}

/** The arguments of `Elect`: the voters, and the first entry. */
export function electionOf({ link, s, n }: Leading): Value[] {
  const haveVoted: Callable = (id) => partOf(s.core, "voted", id, s.term, link.id);
  const first = link.record(appendedAt, s.core, s.state, n.state, add(s.last, ONE));
  return [haveVoted, first.raw("value")];
}

const begins: LinkCase = {
  title: "a leader's step begins and ends at a stage",
  explore(link) {
    const leading = linkedLeaderStep(link);
    const { s, n, now } = leading;
    const before = link.term(commitBefore, s.core, s.state, n.state);
    const next = add(s.last, ONE);
    const isNew = sentence("the step elects", not(s.leads));
    const isOrdered = and(le(s.commit, before), le(before, n.commit), le(s.last, n.last));
    link.show(sentence("the stages are in order", isOrdered));
    link.show(sentence("a change comes alone", and(s.leads, eq(n.last, next))), {
      when: that(changesVoters, s.core, s.state, n.state),
    });
    const appendsFirst = and(lt(s.last, n.last), eq(before, s.commit));
    link.show(sentence("a new leader appends", appendsFirst), { when: isNew });
    link.where(sentence("it led before", s.leads), () =>
      showArrival(leading, "no move", now, stageOf(s.last, s.commit), () => []),
    );
    link.where(isNew, () =>
      walk(leading, "CandidatesCanLead", electionOf(leading), now, stageOf(next, s.commit)),
    );
    const end = clusterAt(leading, stageOf(n.last, n.commit)).view(link.id, "now");
    link.show(that(sameView, end, n.view("n")));
  },
};

const appends: LinkCase = {
  title: "a leader's step appends",
  explore(link) {
    const leading = linkedLeaderStep(link);
    const { s, n } = leading;
    const before = link.term(commitBefore, s.core, s.state, n.state);
    const end = anyInt("last");
    const changes = link.term(changesVoters, s.core, s.state, n.state);
    const isStage = and(le(s.last, end), lt(end, n.last), implies(not(s.leads), lt(s.last, end)));
    const words = "the stage is any after the election at which an entry is still to come";
    link.given(sentence(words, isStage), DEFINITION);
    const now = clusterAt(leading, stageOf(end, before));
    const next = stageOf(add(end, ONE), before);
    const added = link.record(appendedAt, s.core, s.state, n.state, add(end, ONE));
    link.where(sentence("the voters stay", not(changes)), () =>
      walk(leading, "LeadersCanAppend", [added.raw("value")], now, next),
    );
    link.where(sentence("the voters change", changes), () =>
      walk(leading, "LeadersCanChange", [added.raw("value"), added.raw("config")], now, next),
    );
  },
};

const commits: LinkCase = {
  title: "a leader's step commits",
  explore(link) {
    const leading = linkedLeaderStep(link);
    const { s, n } = leading;
    const before = link.term(commitBefore, s.core, s.state, n.state);
    const commit = (words: string, end: Term, from: Term, to: Term): void => {
      const now = clusterAt(leading, stageOf(end, from));
      const haveStored: Callable = (id) => le(to, partOf(s.core, "stored", id, s.term));
      link.where(sentence(words, lt(from, to)), () =>
        walk(leading, "LeadersCanCommit", [to, haveStored], now, stageOf(end, to)),
      );
    };
    commit("it commits before it appends", s.last, s.commit, before);
    commit("it commits afterwards", n.last, before, n.commit);
  },
};

export const LEADER_CASES: readonly LinkCase[] = [keepsTheLink, begins, appends, commits];
