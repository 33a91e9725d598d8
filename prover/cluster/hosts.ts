/** The cases for what is no step of this kernel: starts, writes, and the steps of others. */
import { areVoters, isLinked, pastOf, sameView, wasReached } from "../../spec/cluster/link.ts";
import { changesAreSerial } from "../../spec/cluster/live-quorum.ts";
import {
  changesNameTheirVoters,
  staysOrChanges,
  votersFollowChanges,
} from "../../spec/cluster/members.ts";
import {
  hasEnded,
  isPromised,
  isTrue,
  mayHappen,
  sendsTheTruth,
} from "../../spec/cluster/messages.ts";
import { plainView } from "../../spec/cluster/moves.ts";
import { changesFollowCommits } from "../../spec/cluster/newcomers.ts";
import { effectRules } from "../../spec/contract/effects.ts";
import { invariant } from "../../spec/contract/invariant.ts";
import { writeRules } from "../../spec/contract/rules.ts";
import { bootstrapped, holds, written } from "../../spec/contract/storage.ts";
import { by, type Formula, named, sentence } from "../argument/argument.ts";
import { nameOf, restated, that } from "../argument/formulas.ts";
import { assumed, BEFORE, BY_STEP, DEFINITION, earlier, proved, RUN } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import {
  add,
  and,
  eq,
  FALSE,
  implies,
  le,
  lt,
  ONE,
  str,
  type Term,
  within,
  ZERO,
} from "../smt/terms.ts";
import type { Rec } from "../symbolic/values.ts";
import { agreement, anyLaterCore, GROWS, grown } from "./growth.ts";
import { recallServer } from "./hints.ts";
import { showLaterWrites, showNoLeases, showRestart } from "./leases.ts";
import type { LinkCase } from "./link.ts";
import { anyEarlierState, anyServer, anyStart, anyStep } from "./premises.ts";
import { takeOwnMove } from "./queues.ts";
import { anyCore, anyView, founding } from "./states.ts";
import { takeStep } from "./steps.ts";
import { any, anyEvent, anyInt, eventShapes, listOf, partOf } from "./values.ts";

const start: LinkCase = {
  title: "the cluster begins",
  explore(link) {
    const { id } = link;
    const disk = any(shapes.durable, "disk");
    const members = any(shapes.configuration, "members");
    const now = link.cluster("g");
    const t = anyInt("t");
    const instances = { Server: [id], Term: [ZERO, t], Nat: [ZERO] };
    link.given(link.definition("HostInit", { now, instances }), DEFINITION);
    link.recall(["FoundingStays"], { now, instances });
    link.given(that(bootstrapped, members, disk), proved(), assumed("founders"));
    link.given(that(areVoters, founding(), members), assumed("founders"));
    const { n } = anyStart(link, now.core, disk);
    const atFirst = { baseOf: RUN };
    for (const at of ["now", "done"] as const)
      link.show(that(sameView, now.view(id, at), n.view("n")), atFirst);
    link.show(sentence("it has the first role", eq(now.role(id), n.role)), atFirst);
    const isIdle = eq(now.position("done", id), now.position("now", id));
    link.show(sentence("no write is pending", isIdle), atFirst);
    link.show(that(isLinked, now.core, n.state), atFirst);
    link.show(that(holds, disk, n.state), atFirst);
    showNoLeases(link, now, n.state);
    link.where(sentence("t is a term", le(ZERO, t)), () => {
      link.show(that(votersFollowChanges, now.core, t), atFirst);
      link.show(that(changesAreSerial, now.core, t, anyInt("i"), anyInt("j")), atFirst);
      link.show(that(changesFollowCommits, now.core, now.core, t, anyInt("i")), atFirst);
    });
  },
};

const crash: LinkCase = {
  title: "a server crashes",
  explore(link) {
    const now = link.cluster("g");
    const next = link.cluster("h");
    const from = takeOwnMove(link, { lemma: "ServersCanCrash", does: "crash", now, next });
    link.show(sentence("it is a follower", eq(next.role(link.id), str("follower"))), { from });
  },
};

const restart: LinkCase = {
  title: "a server recovers",
  explore(link) {
    // The state whose write is on the disk.
    const s = anyEarlierState(link, anyCore("g"), "s", link.id);
    const disk = any(shapes.durable, "disk");
    link.given(that(holds, disk, s.state), BEFORE, assumed("writes"));
    const { n, effects } = anyStart(link, s.core, disk);
    link.given(restated(sameView), BEFORE, assumed("names"));
    const now = link.cluster("g", s.core, { at: "now", view: s.view("g"), role: str("follower") });
    takeStep(link, now, link.record(plainView, n.state), n.role);
    link.show(that(isLinked, s.core, n.state));
    link.show(that(holds, disk, n.state));
    showRestart(link, s, disk, n, effects);
  },
};

const writeEnds: LinkCase = {
  title: "a write ends",
  explore(link) {
    const now = link.cluster("g");
    const next = link.cluster("h");
    const isPending = lt(now.position("done", link.id), now.position("now", link.id));
    link.given(sentence("the write is the oldest of the queue", isPending), assumed("order"));
    takeOwnMove(link, { lemma: "WritesCanEnd", does: "pop", now, next });
    showLaterWrites(link, now);
  },
};

const diskFollows: LinkCase = {
  title: "the disk holds the state whose write has ended",
  explore(link) {
    const s = anyServer(link);
    const { n, step } = anyStep(link, s, anyEvent(), shapes.role);
    const disk = any(shapes.durable, "disk");
    const result = any(shapes.durable, "result");
    const write = any(shapes.effects.persist, "write");
    link.given(that(holds, disk, s.state), BEFORE);
    link.show(that(holds, disk, n.state), {
      from: [by(that(writeRules, step, null), BY_STEP)],
      inParts: "without a write",
    });
    link.given(that(writeRules, step, write), BY_STEP);
    // The kernel's case is about a disk and a write without a gap.
    const hasNoGap = (of: Rec, first: Term): Term => {
      const { length, at } = listOf(of.raw("entries"));
      const k = anyInt("k");
      return implies(within(ZERO, k, length), eq(link.field(at(k), "index"), add(first, k)));
    };
    const first = add(link.field(disk, "snapshot", "lastIndex"), ONE);
    link.show(sentence("the disk has no gap", hasNoGap(disk, first)));
    link.show(sentence("the write has no gap", hasNoGap(write, link.field(write, "replaceFrom"))));
    link.given(that(written, s.state, n.state, disk, write, result), proved(), assumed("writes"));
    link.show(that(holds, result, n.state), { inParts: "after durableAfter" });
    link.show(sentence("there is no second write", FALSE), {
      from: [by(that(effectRules, step, write), BY_STEP)],
    });
    // When the write has ended, the disk of the modules has the view of that state.
    link.given(restated(sameView), BEFORE);
    const later = link.cluster("h", anyCore("h"), { at: "done", view: n.view("h") });
    link.recall(["DisksKnow"], { now: later });
    link.show(that(hasEnded, later.core, link.id, write));
  },
};

const promises: LinkCase = {
  title: "a message that waited for its write is true",
  explore(link) {
    const view = named("b", anyView("b"));
    const position = anyInt("position");
    const now = link.cluster("g", anyCore("g"), { at: position, view });
    const isOver = and(le(ZERO, position), le(position, now.position("done", link.id)));
    link.given(sentence("the write of the view b has ended", isOver), assumed("order"));
    link.recall(["EndedWritesKeepTheirPromise"], { now, instances: { Nat: [position] } });
    for (const [kind, shape] of Object.entries(shapes.messages)) {
      const m = any(shape, "m");
      link.show(that(isTrue, now.core, m), {
        from: [by(that(isPromised, link.id, view, m), earlier(nameOf(sendsTheTruth)))],
        inParts: kind,
      });
    }
  },
};

const grows: LinkCase = {
  title: "the core only grows",
  explore(link) {
    const now = link.cluster("g");
    const next = link.cluster("h");
    const { clauses, instances } = agreement(link, next.core, grown(now.core, next.core), now.core);
    link.recall(["CoreGrows", "CommittedOnlyGrows"], { now, next, instances });
    link.show({ file: null, name: GROWS, clauses });
  },
};

const othersAct: LinkCase = {
  title: "what is true stays true when the core grows",
  explore(link) {
    const { id, config } = link;
    const { core: g, state: s } = anyServer(link);
    const h = anyLaterCore(link, g);
    link.show(that(isLinked, h, s));
    link.show(that(invariant, config, s, link.record(pastOf, h, id)));
    const stays = (inParts: string, of: (core: Rec) => Formula): unknown =>
      link.show(of(h), { when: of(g), inParts });
    stays("wasReached", (core) => that(wasReached, core, id, s));
    for (const [kind, shape] of eventShapes()) {
      const event = any(shape, "event");
      stays(kind, (core) => that(mayHappen, core, id, event));
    }
    const t = anyInt("t");
    const isSame = eq(partOf(g, "last", t), partOf(h, "last", t));
    link.where(sentence("the log of the leader of t stays", isSame), () => {
      stays("votersFollow changes", (core) => that(changesNameTheirVoters, core, t));
      stays("serial", (core) => that(changesAreSerial, core, t, anyInt("i"), anyInt("j")));
      stays("votersFollow others", (core) =>
        that(staysOrChanges, core, t, anyInt("i"), anyInt("j")),
      );
    });
  },
};

const reached: LinkCase = {
  title: "a memory has only what the cluster has committed",
  explore(link) {
    const s = anyServer(link);
    const now = s.inMemory("g");
    recallServer(link, now, s);
    link.recall(["LeadersAreAtTheirEnd", "MemoriesCommitOneSequence"], { now });
    link.show(that(wasReached, s.core, link.id, s.state));
  },
};

export const HOST_CASES: readonly LinkCase[] = [
  reached,
  start,
  crash,
  restart,
  writeEnds,
  diskFollows,
  promises,
  grows,
  othersAct,
];
