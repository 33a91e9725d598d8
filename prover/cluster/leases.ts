/** The cases for `spec/cluster/leases.ts`. */
import {
  areLeasesLinked,
  askedBy,
  hasItsPromise,
  heldAtStart,
  heldBy,
  isTrueOfLeases,
  keepsTime,
  mayHappenToLeases,
  promiseIn,
  roundsAfter,
  sendsTheTruthOfLeases,
  timesOut,
} from "../../spec/cluster/leases.ts";
import { sameView } from "../../spec/cluster/link.ts";
import { effectRules } from "../../spec/contract/effects.ts";
import { settings } from "../../spec/contract/invariant.ts";
import {
  hasGivenUp,
  isBound,
  leaseEffectRules,
  leaseRules,
  recoveredPromise,
} from "../../spec/contract/leases.ts";
import { hasLease, readEffectRules, readRules } from "../../spec/contract/reads.ts";
import { bootstrapped, holds } from "../../spec/contract/storage.ts";
import { by, named, type Sentence, sentence } from "../argument/argument.ts";
import { nameOf, restated, that } from "../argument/formulas.ts";
import { assumed, BEFORE, BY_STEP, DEFINITION, earlier, proved, RUN } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import {
  add,
  and,
  app,
  eq,
  FALSE,
  implies,
  le,
  max,
  not,
  ONE,
  or,
  type Term,
  ZERO,
} from "../smt/terms.ts";
import { type Callable, type Rec, rec } from "../symbolic/values.ts";
import { recallLease, recallPromises } from "./hints.ts";
import { linkedLeaderStep } from "./leading.ts";
import type { Link, LinkCase } from "./link.ts";
import { anyEarlierState, anyServer, anyStart, anyStep, Server } from "./premises.ts";
import { anyCore, type Cluster, wasLatest } from "./states.ts";
import { Fn } from "./tla-values.ts";
import { any, anyEvent, anyInt, NO_LEADER, partOf, partsOf, sendings, unknown } from "./values.ts";

/** The variables of leases, and the rounds. */
type Both = readonly [Rec, Rec];

function anyRounds(): Rec {
  const stageOf: Callable = (name) => unknown("stageOf", "Str")(...partsOf(name));
  return named("rounds", rec({ stageOf, isTiming: unknown("isTiming", "Bool") }));
}

/** What the cases of reads take from here. */
export function leaseIsExclusive(link: Link, n: Server): Sentence {
  const isExclusive = implies(link.term(hasLease, n.state), wasLatest(n.term));
  return sentence("a lease rules out later commits", isExclusive);
}

/** All that held before still holds. Of this server's views, those up to `kept` remain. */
function showKept(link: Link, g: Both, h: Both, kept: Term): void {
  const [k, later] = [anyInt("position"), anyInt("later")];
  const remains = (id: Term): Sentence =>
    sentence("its view remains", and(le(k, later), or(not(eq(id, link.id)), le(k, kept))));
  for (const [kind, shape] of Object.entries(shapes.messages)) {
    const m = any(shape, "m");
    const stays = { when: that(isTrueOfLeases, ...g, m, k), inParts: `${kind} stays true` };
    link.where(remains(link.field(m, "from")), () =>
      link.show(that(isTrueOfLeases, ...h, m, later), stays),
    );
  }
  const [other, state] = [any(shapes.config, "other"), any(shapes.state, "o")];
  const id = link.field(other, "id");
  link.where(remains(id), () => {
    const when = that(hasItsPromise, g[0], id, k, state);
    link.show(that(hasItsPromise, h[0], id, k, state), { when });
  });
  link.where(sentence("it is another server", not(eq(id, link.id))), () => {
    new Server(link, anyCore("g"), state, id).givenLinked(other);
    link.given(that(areLeasesLinked, ...g, other, state), BEFORE, assumed("names"));
    link.show(that(areLeasesLinked, ...h, other, state));
  });
}

const STARTED = { lease: "Bool", election: "Int", minimum: "Int" } as const;

/** A step that begins in `g` with the memory at `from`. `act` takes the action of leases. */
function showStep(link: Link, step: Rec, g: Cluster, from: Term, act: Act): Cluster {
  const { id, config } = link;
  const [s, event, n] = ["s", "event", "n"].map((key) => step.raw(key));
  const fields = Object.entries(STARTED).map(([key, sort]) => [key, app(key, sort)]);
  const started = named("started", rec(Object.fromEntries(fields)));
  const before = [g.leases(), anyRounds()] as const;
  const wasTrue = earlier(nameOf(sendsTheTruthOfLeases), nameOf(isTrueOfLeases));
  const ofHosts = [assumed("messages"), assumed("order"), assumed("reads")];
  link.given(that(settings, config), proved());
  link.given(that(areLeasesLinked, ...before, config, s), BEFORE);
  link.given(that(hasItsPromise, before[0], id, from, s), BEFORE);
  link.given(that(mayHappenToLeases, ...before, id, event), wasTrue, ...ofHosts);
  link.given(that(keepsTime, ...before, config, event), assumed("timers"), assumed("drift"));
  link.given(that(readRules, step), BY_STEP);
  link.given(that(leaseRules, step, started), BY_STEP);
  const [h, to] = act(started);
  const after = [h.leases(), link.record(roundsAfter, before[1], step, started)] as const;
  link.show(that(areLeasesLinked, ...after, config, n));
  link.show(that(hasItsPromise, after[0], id, to, n));
  for (const [kind, effect] of sendings()) {
    const allowing = [
      by(that(effectRules, step, effect), BY_STEP),
      by(that(readEffectRules, step, effect), BY_STEP),
      by(that(leaseEffectRules, step, started, effect), BY_STEP),
    ];
    const sends = { from: allowing, inParts: `sends ${kind}` };
    link.show(that(sendsTheTruthOfLeases, ...after, to, effect), sends);
  }
  showKept(link, before, after, from);
  return h;
}

/** Gives the next cluster, and the position of the memory in it. */
type Act = (started: Rec) => readonly [Cluster, Term];

const ofOthers: LinkCase = {
  title: "any other step keeps leases",
  explore(link) {
    const { id } = link;
    const s = anyServer(link);
    const { n, step } = anyStep(link, s, anyEvent(), NO_LEADER);
    const g = s.inMemory("g");
    const now = g.position("now", id);
    recallPromises(link, g, now);
    showStep(link, step, g, now, (started) => {
      const timers = [link.term(heldBy, started), link.term(timesOut, step)];
      return [follow(link, g, n, timers), add(now, ONE)];
    });
  },
};

function follow(link: Link, g: Cluster, n: Server, timers: readonly Term[]): Cluster {
  const promise = [link.term(promiseIn, n.state), link.term(isBound, n.state)];
  return link.perform("Follow", [n.view("n"), ...promise, ...timers], g);
}

const ofLeader: LinkCase = {
  title: "a leader's step keeps leases",
  explore(link) {
    const { id, config } = link;
    const { n, step, now: first } = linkedLeaderStep(link);
    // Its moves have changed no variable of leases, and no `done`.
    const g = n.inMemory("h", proved("a leader's step"));
    const [from, to] = [first.position("now", id), g.position("now", id)];
    const pushes = { file: null, name: "LeadersCanAppend changes nothing else" };
    link.given(
      sentence("its queue has only grown", and(le(ZERO, to), le(from, to))),
      proved("", pushes),
    );
    recallPromises(link, first, to);
    const h = showStep(link, step, g, from, (started) => {
      const asks = link.term(askedBy, config);
      const givesUp = link.term(hasGivenUp, config, n.state);
      return [link.perform("Hold", [started.raw("lease"), asks, givesUp], g), to];
    });
    recallLease(link, h);
    link.show(leaseIsExclusive(link, n));
  },
};

const restart: LinkCase = {
  title: "a restart keeps leases",
  explore(link) {
    const { id, config } = link;
    // The state whose write is on the disk.
    const s = anyEarlierState(link, anyCore("g"), "s", id);
    const disk = any(shapes.durable, "disk");
    link.given(that(holds, disk, s.state), BEFORE, assumed("writes"));
    link.given(restated(sameView), BEFORE);
    const g = link.cluster("g", s.core, { at: "done", view: s.view("g") });
    const [done, rounds] = [g.position("done", id), anyRounds()];
    link.given(that(hasItsPromise, g.leases(), id, done, s.state), BEFORE);
    const { n, effects } = anyStart(link, s.core, disk);
    link.given(that(recoveredPromise, disk, n.state, effects), proved());
    const start = [link.term(isBound, n.state), link.term(heldAtStart, n.state, effects)];
    // After the `Crash`, the memory is at `done`. `Follow` reads no other server's position.
    const crashed = link.perform("Recover", start, g).with("now", new Fn("Server", () => done));
    const h = follow(link, crashed, n, [ZERO, FALSE]).leases();
    link.show(that(areLeasesLinked, h, rounds, config, n.state));
    link.show(that(hasItsPromise, h, id, add(done, ONE), n.state));
    showKept(link, [g.leases(), rounds], [h, rounds], done);
  },
};

const others: LinkCase = {
  title: "there are no leases at first, and the end of a write keeps them",
  explore(link) {
    const { id, config } = link;
    const now = link.cluster("g");
    const [g, rounds, state] = [now.leases(), anyRounds(), anyServer(link).state];
    const done: Callable = (p) => max(partOf(g, "done", p), unknown("h.done", "Int")(p));
    link.show(that(areLeasesLinked, g.with("done", done), rounds, config, state), {
      when: that(areLeasesLinked, g, rounds, config, state),
    });
    const instances = { Server: [id], Nat: [ZERO] };
    link.given(link.definition("NoLeases", { now, instances }), DEFINITION);
    const disk = any(shapes.durable, "disk");
    link.given(that(bootstrapped, any(shapes.configuration, "members"), disk), proved());
    const { n } = anyStart(link, now.core, disk);
    link.show(that(areLeasesLinked, g, rounds, config, n.state), { baseOf: RUN });
    link.show(that(hasItsPromise, g, id, ZERO, n.state), { baseOf: RUN });
  },
};

export const LEASE_CASES: readonly LinkCase[] = [ofLeader, ofOthers, restart, others];
