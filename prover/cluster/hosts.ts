/** The cases for what is no step of this kernel: starts, writes, and the steps of others. */
import * as shapes from "../raft/shapes.ts";
import {
  add,
  and,
  app,
  eq,
  implies,
  le,
  lt,
  not,
  ONE,
  or,
  str,
  type Term,
  within,
  ZERO,
} from "../smt/terms.ts";
import type { Arr, Rec, Value } from "../symbolic/values.ts";
import { agreement, grown, partOf } from "./growth.ts";
import { anyEvent } from "./leading.ts";
import type { Link } from "./link.ts";
import { takeOwnMove } from "./queues.ts";
import { anyInt, anyName, anyServer, anyStep, higher, type LinkCase, Server } from "./stage.ts";
import { anyCore, anyView, type Cluster, founding } from "./states.ts";
import { eventShapes, takeStep } from "./steps.ts";
import { Members } from "./tla-values.ts";

/** A server after `recover`, with what the kernel's proof shows of it. */
export function recovered(link: Link, core: Value, disk: Value): { n: Server; effects: Value } {
  const n = new Server(link, core, shapes.state.any("n", []));
  const effects = shapes.effectList.any("effects", []);
  link.assume("invariant.invariant", link.config, n.state, n.past);
  link.assume("storage.recovered", disk, n.state, effects);
  return { n, effects };
}

const start: LinkCase = {
  title: "the cluster begins",
  explore(link) {
    const [disk, members] = [
      shapes.durable.any("disk", []),
      shapes.configuration.any("members", []),
    ];
    const [now, t] = [link.cluster("g", anyCore("g")), anyInt("t")];
    const instances = { Server: [link.id], Term: [ZERO, t], Nat: [ZERO] };
    link.run.assume(link.read("HostInit", now, instances));
    link.recall("FoundingStays", now, instances);
    // What the theorem assumes of the first start of a server.
    link.assume("storage.bootstrapped", members, disk);
    link.assume("cluster/link.areVoters", founding(), members);
    const { n } = recovered(link, now.core, disk);
    for (const at of ["now", "done"] as const)
      link.claim("cluster/link.sameView", now.view(link.id, at), n.view("n"));
    link.show("it has the first role", eq(now.role(link.id) as Term, n.role));
    link.show(
      "no write is pending",
      eq(now.position("done", link.id), now.position("now", link.id)),
    );
    link.claim("cluster/link.isLinked", now.core, n.state);
    link.claim("storage.holds", disk, n.state);
    link.where(le(ZERO, t), () => link.claim("cluster/members.votersFollowChanges", now.core, t));
  },
};

const crash: LinkCase = {
  title: "a server crashes",
  explore(link) {
    const [now, next] = ["g", "h"].map((it) => link.cluster(it, anyCore(it))) as [Cluster, Cluster];
    const effect = takeOwnMove(link, { lemma: "ServersCanCrash", does: "crash", now, next });
    link.show("it is a follower", eq(next.role(link.id) as Term, str("follower")), effect);
  },
};

const restart: LinkCase = {
  title: "a server recovers",
  explore(link) {
    // The state whose write is on the disk. It may have had other settings.
    const before = (shapes.config.any("before", []) as Rec).with("id", link.id);
    const s = new Server(link, anyCore("g"), shapes.state.any("s", [])).assumeLinked(before);
    const disk = shapes.durable.any("disk", []);
    link.assume("storage.holds", disk, s.state);
    const { n } = recovered(link, s.core, disk);
    const now = link.cluster("g", s.core, { at: "now", view: s.view("g"), role: str("follower") });
    takeStep(link, now, link.value("cluster/moves.plainView", n.state), n.role);
    link.claim("cluster/link.isLinked", s.core, n.state);
    link.claim("storage.holds", disk, n.state);
  },
};

const writeEnds: LinkCase = {
  title: "a write ends",
  explore(link) {
    const [now, next] = ["g", "h"].map((it) => link.cluster(it, anyCore(it))) as [Cluster, Cluster];
    const [done, end] = [now.position("done", link.id), now.position("now", link.id)];
    link.run.assume(lt(done, end));
    takeOwnMove(link, { lemma: "WritesCanEnd", does: "pop", now, next });
  },
};

const diskFollows: LinkCase = {
  title: "the disk holds the state whose write has ended",
  explore(link) {
    const s = anyServer(link);
    const { n, step } = anyStep(link, s, anyEvent(), shapes.role);
    const [disk, result] = ["disk", "result"].map((it) => shapes.durable.any(it, []));
    const write = shapes.effects.persist.any("write", []);
    link.assume("storage.holds", disk, s.state);
    const holds = (it: Value): Term => link.goal("storage.holds", it, n.state);
    link.show("without a write", holds(disk), link.holds("rules.writeRules", step, null));
    link.assume("rules.writeRules", step, write);
    // The kernel's case is about a disk and a write without a gap.
    const hasNoGap = (entries: Value, first: Term): Term => {
      const [{ length, at }, k] = [entries as Arr, anyInt("k")];
      return implies(within(ZERO, k, length), eq(link.field(at(k), "index"), add(first, k)));
    };
    link.show(
      "the disk has no gap",
      hasNoGap(link.field(disk, "entries"), higher(link.field(disk, "snapshot", "lastIndex"))),
    );
    link.show(
      "the write has no gap",
      hasNoGap(link.field(write, "entries"), link.field(write, "replaceFrom")),
    );
    link.assume("storage.written", s.state, n.state, disk, write, result);
    link.show("after durableAfter", holds(result));
    link.show("there is no second write", not(link.holds("effects.effectRules", step, write)));
    // At any later time the disk of the modules has the view of that state.
    const later = link.cluster("h", anyCore("h"), { at: "done", view: n.view("h") });
    link.recall("DisksKnow", later, {});
    link.claim("cluster/messages.hasEnded", later.core, link.id, write);
  },
};

const promises: LinkCase = {
  title: "a message that waited for its write is true",
  explore(link) {
    const [view, position] = [anyView("b"), anyInt("position")];
    const now = link.cluster("g", anyCore("g"), { at: position, view });
    link.run.assume(and(le(ZERO, position), le(position, now.position("done", link.id))));
    link.recall("EndedWritesKeepTheirPromise", now, { Nat: [position] });
    for (const [kind, shape] of Object.entries(shapes.messages)) {
      const m = shape.any("m", []);
      const isPromised = link.holds("cluster/messages.isPromised", link.id, view, m);
      link.show(kind, link.goal("cluster/messages.isTrue", now.core, m), isPromised);
    }
  },
};

const grows: LinkCase = {
  title: "the core only grows",
  explore(link) {
    const [now, next] = ["g", "h"].map((it) => link.cluster(it, anyCore(it))) as [Cluster, Cluster];
    const { clauses, instances } = agreement(link, next.core, grown(now.core, next.core), now.core);
    link.recall("CoreGrows CommittedOnlyGrows", now, instances, next);
    for (const [label, holds] of clauses) link.run.require(holds, label);
  },
};

const othersAct: LinkCase = {
  title: "what is true stays true when the core grows",
  explore(link) {
    const s = anyServer(link);
    const [g, h] = [s.core as Rec, grown(s.core as Rec, anyCore("h"))];
    link.claim("cluster/link.isLinked", h, s.state);
    link.claim("invariant.invariant", link.config, s.state, new Server(link, h, s.state).past);
    const stays = (label: string, name: string, ...args: Value[]): void =>
      link.show(label, link.goal(name, h, ...args), link.holds(name, g, ...args));
    stays("wasReached", "cluster/link.wasReached", link.id, s.state);
    for (const [kind, shape] of eventShapes())
      stays(kind, "cluster/messages.mayHappen", link.id, shape.any("event", []));
    const [t, i, j] = ["t", "i", "j"].map(anyInt) as [Term, Term, Term];
    link.where(eq(partOf(g, "last", t), partOf(h, "last", t)), () => {
      stays("votersFollow changes", "cluster/members.changesNameTheirVoters", t);
      stays("votersFollow others", "cluster/members.staysOrChanges", t, i, j);
    });
  },
};

/** `stored` of the modules is a set. The highest index in it says as much. */
const storedIsANumber: LinkCase = {
  title: "what is stored is a number",
  explore(link) {
    const [id, t, i] = [anyName("p"), anyInt("t"), anyInt("i")];
    const cluster = link.cluster("g", anyCore("g"));
    const isIn = (...parts: Term[]): Term => app("isInStored", "Bool", parts);
    const set = new Members((it) => isIn(...(it as Term[])));
    const highest = higher(partOf(cluster.core, "stored", id, t));
    const instances = { Server: [id], Term: [t], Index: [i, highest] };
    link.recall("StoredEntriesWereSent StoredHasNoGaps", cluster.with("stored", set), instances);
    link.run.assume(and(le(ZERO, t), le(ZERO, i)));
    const isBounded = and(le(ONE, i), le(i, higher(partOf(cluster.core, "last", t))));
    link.show("there is a highest index", isBounded, isIn(id, t, i));
    const isHighest = and(
      or(eq(highest, ONE), isIn(id, t, highest)),
      implies(isIn(id, t, i), le(i, highest)),
    );
    link.show(
      "it tells the rest",
      eq(isIn(id, t, i), cluster.isStored(id, t, i)),
      and(isHighest, not(eq(i, ONE))),
    );
  },
};

export const HOST_CASES: readonly LinkCase[] = [
  ...[start, crash, restart, writeEnds, diskFollows, promises, grows, othersAct, storedIsANumber],
];
