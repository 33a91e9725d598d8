/** The cases for `spec/cluster/reads.ts`. They assume that no server sets `leaseReads`. */
import * as shapes from "../raft/shapes.ts";
import { and, eq, le, not, type Term } from "../smt/terms.ts";
import { oneOf } from "../symbolic/shapes.ts";
import { type Callable, type Rec, rec, type Value } from "../symbolic/values.ts";
import { partOf } from "./growth.ts";
import { recovered } from "./hosts.ts";
import { anyEvent, linkedLeaderStep } from "./leading.ts";
import type { Link } from "./link.ts";
import {
  anyInt,
  anyName,
  anyServer,
  anyStep,
  higher,
  type LinkCase,
  recallServer,
  type Server,
} from "./stage.ts";
import { anyCore, anyMoment, type Cluster, termOf, unknown } from "./states.ts";
import { sendings } from "./steps.ts";

const anyRead = (name: string): Rec =>
  rec({ origin: anyName(`${name}.origin`), read: anyName(`${name}.read`) });

function partsOf(name: Value): readonly Term[] {
  return ["origin", "read"].map((key) => termOf((name as Rec).raw?.(key)));
}

/** Any watch of which `isWatchRight` holds. */
function anyWatch(link: Link): Rec {
  const read = anyRead("watched");
  const wasAsked: Callable = (name) => unknown("wasAsked", "Bool")(...partsOf(name));
  const isEarly: Callable = (leader, name) =>
    and(
      unknown("isEarly", "Bool")(leader, ...partsOf(name)),
      wasAsked(name) as Term,
      not(link.holds("reads.sameRead", name, read)),
    );
  return rec({ read, moment: anyMoment(), wasAsked, isEarly });
}

/** What `RaftReads.tla` shows of a leader or another server, once the watched read is asked. */
function recallReads(link: Link, s: Server, now: Cluster, indexes: readonly Term[]): void {
  const wasNotBeyond: Callable = (id) => le(partOf(anyMoment(), "termOnDisk", id), s.term);
  const instances = { Quorum: [wasNotBeyond], Term: [s.term], Index: indexes.map(higher) };
  link.recall("AnswersShowTheTermThen AQuorumRulesOutLaterCommits", now, instances);
  link.recall("TheIndexCoversEarlierCommits ReadsAreFresh", now, instances);
}

function readStep(
  link: Link,
  s: Server,
  n: Server,
  step: Rec,
  states: readonly (readonly [Server, Cluster])[],
): void {
  const [{ id, config }, event, before] = [link, step.raw("event"), anyWatch(link)];
  link.run.assume(not(link.field(config, "leaseReads")));
  link.assume("cluster/reads.areReadsLinked", before, id, s.state);
  link.assume("cluster/reads.mayHappenToReads", before, id, event);
  link.assume("reads.readRules", step);
  const watch = link.value("cluster/reads.watchAfter", before, id, event, n.state) as Rec;
  const ready = shapes.effects["read-ready"].any("effect", []);
  const indexes = [
    link.field(ready, "index"),
    anyInt("out.index"),
    anyInt("n.role.reads.round.index"),
  ];
  link.where(link.holds("cluster/reads.hasBegun", watch), () => {
    for (const [server, cluster] of states) recallReads(link, server, cluster, indexes);
  });
  link.claim("cluster/reads.isWatchRight", watch, anyName("leader"), anyRead("name"));
  link.claim("cluster/reads.areReadsLinked", watch, id, n.state);
  const allows = (effect: Value): Term =>
    and(
      link.holds("effects.effectRules", step, effect),
      link.holds("reads.readEffectRules", step, effect),
    );
  for (const [kind, effect] of sendings())
    link.show(
      `sends ${kind}`,
      link.goal("cluster/reads.sendsTheTruthOfReads", watch, effect),
      allows(effect),
    );
  const committed = link.field(watch, "moment", "lastCommitted");
  const isFresh = link.goal("cluster/theorem.reading", id, watch.raw("read"), committed, ready);
  link.show("reading readsAreLinearizable", isFresh, allows(ready));
}

const ofLeader: LinkCase = {
  title: "a leader's step keeps reads fresh",
  explore(link) {
    const { s, n, step, now } = linkedLeaderStep(link);
    readStep(link, s, n, step, [
      [s, now],
      [n, n.inMemory("h")],
    ]);
  },
};

const ofOthers: LinkCase = {
  title: "any other step keeps reads fresh",
  explore(link) {
    const { leader: _, ...others } = shapes.roles;
    const s = anyServer(link);
    const { n, step } = anyStep(link, s, anyEvent(), oneOf(...Object.values(others)));
    s.recallInForce();
    readStep(link, s, n, step, [[s, recallServer(link, s, [], [])]]);
  },
};

const othersAct: LinkCase = {
  title: "what is true of reads stays true",
  explore(link) {
    const [before, other] = [anyWatch(link), anyName("other")];
    const [s, n, event] = [shapes.state.any("s", []), shapes.state.any("n", []), anyEvent()];
    const after = link.value("cluster/reads.watchAfter", before, other, event, n);
    link.assume("cluster/reads.mayHappenToReads", before, other, event);
    for (const [kind, shape] of Object.entries(shapes.messages)) {
      const [name, m] = ["cluster/reads.isTrueOfReads", shape.any("m", [])];
      link.show(kind, link.goal(name, after, m), link.holds(name, before, m));
    }
    link.run.assume(not(eq(other, link.id)));
    link.assume("cluster/reads.areReadsLinked", before, link.id, s);
    link.claim("cluster/reads.areReadsLinked", after, link.id, s);
  },
};

const begins: LinkCase = {
  title: "a server starts without reads, and a read notes what is committed",
  explore(link) {
    const { n } = recovered(link, anyCore("g"), shapes.durable.any("disk", []));
    link.claim("cluster/reads.areReadsLinked", anyWatch(link), link.id, n.state);
    const [now, next] = ["g", "h"].map((it) => link.cluster(it, anyCore(it))) as [Cluster, Cluster];
    const isNoted = eq(
      anyMoment().raw("lastCommitted") as Term,
      now.core.raw("lastCommitted") as Term,
    );
    link.show("Ask notes the last committed index", isNoted, link.read("Ask", now, {}, next));
  },
};

export const READ_CASES: readonly LinkCase[] = [ofLeader, ofOthers, othersAct, begins];
