/** The cases for `spec/cluster/leases.ts`. */
import * as leases from "../../spec/cluster/leases.ts";
import { keepsTheDisk, onlyAppends, summaryOf } from "../../spec/cluster/overtaking.ts";
import { settings } from "../../spec/contract/invariant.ts";
import * as contract from "../../spec/contract/leases.ts";
import { hasLease, readRules } from "../../spec/contract/reads.ts";
import { writeRules } from "../../spec/contract/rules.ts";
import { heldBy, type Started } from "../../spec/contract/terms.ts";
import { by, named, type Sentence, sentence } from "../argument/argument.ts";
import { nameOf, that } from "../argument/formulas.ts";
import { assumed, BEFORE, BY_STEP, DEFINITION, earlier, proved, RUN } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { add, and, eq, FALSE, le, max, not, ONE, or, type Term, ZERO } from "../smt/terms.ts";
import { boolean, integer, record } from "../symbolic/shapes.ts";
import { type Callable, type Rec, rec, type Value } from "../symbolic/values.ts";
import { recallLease, recallPromises } from "./hints.ts";
import { linkedLeaderStep } from "./leading.ts";
import type { Link, LinkCase } from "./link.ts";
import { allowing, anyServer, anyStep, Server } from "./premises.ts";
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
  const isExclusive = or(not(link.term(hasLease, n.state)), wasLatest(n.term));
  return sentence("a lease rules out later commits", isExclusive);
}

/** All that held before still holds. Of this server's views, those up to `kept` remain. */
function showKept(link: Link, g: Both, h: Both, kept: Term): void {
  const [k, later] = [anyInt("position"), anyInt("later")];
  const remains = (id: Term): Sentence =>
    sentence("its view remains", and(le(k, later), or(not(eq(id, link.id)), le(k, kept))));
  for (const [kind, shape] of Object.entries(shapes.messages)) {
    const m = any(shape, "m");
    const stays = { when: that(leases.isTrueOfLeases, ...g, m, k), inParts: `${kind} stays true` };
    link.where(remains(link.field(m, "from")), () =>
      link.show(that(leases.isTrueOfLeases, ...h, m, later), stays),
    );
  }
  const [other, state] = [any(shapes.config, "other"), any(shapes.state, "o")];
  const id = link.field(other, "id");
  link.where(remains(id), () => {
    const when = that(leases.hasItsPromise, g[0], id, k, state);
    link.show(that(leases.hasItsPromise, h[0], id, k, state), { when });
  });
  link.where(sentence("it is another server", not(eq(id, link.id))), () => {
    new Server(link, anyCore("g"), state, id).givenLinked(other);
    link.given(that(leases.areLeasesLinked, ...g, other, state), BEFORE, assumed("names"));
    link.show(that(leases.areLeasesLinked, ...h, other, state));
  });
}

const STARTED = record<Started>({ lease: boolean, election: integer, minimum: integer });

/** A step that begins in `g` with the memory at `from`. `act` takes the action of leases. */
function showStep(link: Link, step: Rec, g: Cluster, from: Term, act: Act): Cluster {
  const { id, config } = link;
  const [s, n] = [step.raw("s"), step.raw("n")];
  const started = any(STARTED, "started");
  const before = [g.leases(), anyRounds()] as const;
  const wasTrue = earlier(nameOf(leases.sendsTheTruthOfLeases), nameOf(leases.isTrueOfLeases));
  const ofHosts = [assumed("messages"), assumed("order"), assumed("reads")];
  link.given(that(settings, config), proved());
  link.given(that(leases.areLeasesLinked, ...before, config, s), BEFORE);
  link.given(that(leases.hasItsPromise, before[0], id, from, s), BEFORE);
  link.given(that(leases.mayHappenToLeases, ...before, step), wasTrue, ...ofHosts);
  link.given(that(leases.keepsTime, ...before, step), assumed("timers"), assumed("drift"));
  link.given(that(readRules, step), BY_STEP);
  link.given(that(contract.leaseRules, step, started), BY_STEP);
  const [h, to] = act(started);
  const rounds = link.record(leases.roundsAfter, before[1], step, started.raw("lease"));
  const after = [h.leases(), rounds] as const;
  link.show(that(leases.areLeasesLinked, ...after, config, n));
  link.show(that(leases.hasItsPromise, after[0], id, to, n));
  for (const [kind, effect] of sendings()) {
    const own = by(that(contract.leaseEffectRules, step, started, effect), BY_STEP);
    const sends = { from: [...allowing(step, effect), own], inParts: `sends ${kind}` };
    link.show(that(leases.sendsTheTruthOfLeases, ...after, to, effect), sends);
  }
  showKept(link, before, after, from);
  showOvertaking(link, step, before[0], after[0]);
  return h;
}

/** An effect that overtakes the write of this step needs nothing of it. */
function showOvertaking(link: Link, step: Rec, g: Rec, h: Rec): void {
  const stays = that(leases.staysSettled, g, h, link.id);
  const hasNone = by(that(writeRules, step, null), BY_STEP);
  link.show(stays, { from: [hasNone], inParts: "without a write" });
  const write = any(shapes.effects.persist, "write");
  const from = [by(that(writeRules, step, write), BY_STEP)];
  const when = that(onlyAppends, link.record(summaryOf, step.raw("s")), write);
  link.show(stays, { from, when, inParts: "with a write that only appends" });
  link.show(that(keepsTheDisk, step.raw("s"), step.raw("n")), { from, when });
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
      const timers = [link.term(heldBy, started), link.term(leases.timesOut, step)];
      return [follow(link, g, n, timers), add(now, ONE)];
    });
  },
};

function follow(link: Link, g: Cluster, n: Server, timers: readonly Term[]): Cluster {
  const promise = [link.term(leases.promiseIn, n.state), link.term(contract.isBound, n.state)];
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
    const hasGrown = and(le(ZERO, to), le(from, to));
    link.given(sentence("its queue has only grown", hasGrown), proved("", pushes));
    recallPromises(link, first, to);
    const h = showStep(link, step, g, from, (started) => {
      const asks = link.term(leases.askedBy, config);
      const givesUp = link.term(contract.hasGivenUp, config, n.state);
      return [link.perform("Hold", [started.raw("lease"), asks, givesUp], g), to];
    });
    recallLease(link, h);
    link.show(leaseIsExclusive(link, n));
  },
};

export const LEASE_CASES: readonly LinkCase[] = [ofLeader, ofOthers];

/** For a `recover` from `disk`, which holds the state `s`. */
export function showRestart(link: Link, s: Server, disk: Rec, n: Server, effects: Value): void {
  const { id, config } = link;
  const g = link.cluster("crashed", s.core, { at: "done", view: s.view("g") });
  const [done, rounds] = [g.position("done", id), anyRounds()];
  link.given(that(leases.hasItsPromise, g.leases(), id, done, s.state), BEFORE);
  link.given(that(contract.recoveredPromise, disk, n.state, effects), proved());
  const held = link.term(leases.heldAtStart, n.state, effects);
  const recovered = link.perform("Recover", [link.term(contract.isBound, n.state), held], g);
  // After the `Crash`, the memory is at `done`. `Follow` reads no other server's position.
  const atDone = new Fn("Server", () => done);
  const h = follow(link, recovered.with("now", atDone), n, [ZERO, FALSE]).leases();
  link.show(that(leases.areLeasesLinked, h, rounds, config, n.state));
  link.show(that(leases.hasItsPromise, h, id, add(done, ONE), n.state));
  showKept(link, [g.leases(), rounds], [h, rounds], done);
}

/** For the first state `n` of a server, in the first cluster. */
export function showNoLeases(link: Link, now: Cluster, n: Value): void {
  const [g, instances] = [now.leases(), { Server: [link.id], Nat: [ZERO] }];
  link.given(link.definition("NoLeases", { now, instances }), DEFINITION);
  link.show(that(leases.areLeasesLinked, g, anyRounds(), link.config, n), { baseOf: RUN });
  link.show(that(leases.hasItsPromise, g, link.id, ZERO, n), { baseOf: RUN });
}

/** For the memory of any server, when more writes of any servers have ended. */
export function showLaterWrites(link: Link, now: Cluster): void {
  const [g, rest] = [now.leases(), [anyRounds(), link.config, anyServer(link).state] as const];
  const done: Callable = (p) => max(partOf(g, "done", p), unknown("later.done", "Int")(p));
  link.given(that(leases.areLeasesLinked, g, ...rest), BEFORE);
  link.show(that(leases.areLeasesLinked, g.with("done", done), ...rest));
}
