/** The cases for `spec/cluster/reads.ts`. */
import {
  areReadsLinked,
  hasBegun,
  isTrueOfReads,
  isWatchRight,
  mayHappenToReads,
  sendsTheTruthOfReads,
  watchAfter,
} from "../../spec/cluster/reads.ts";
import { answersWhatWasAsked } from "../../spec/cluster/requests.ts";
import { reading } from "../../spec/cluster/theorem.ts";
import { readRules, sameRead } from "../../spec/contract/reads.ts";
import { noticeRules } from "../../spec/contract/requests.ts";
import { by, named, sentence } from "../argument/argument.ts";
import { nameOf, restated, that } from "../argument/formulas.ts";
import { assumed, BEFORE, BY_STEP, earlier, proved, RUN } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { and, eq, FALSE, not, type Term } from "../smt/terms.ts";
import { type Callable, type Rec, rec, type Value } from "../symbolic/values.ts";
import { recallReads, recallServer } from "./hints.ts";
import { linkedLeaderStep } from "./leading.ts";
import { leaseIsExclusive } from "./leases.ts";
import type { Link, LinkCase } from "./link.ts";
import { allowing, anyServer, anyStart, anyStep, type Server } from "./premises.ts";
import { anyCore, anyMoment } from "./states.ts";
import { any, anyEvent, anyName, NO_LEADER, partOf, partsOf, sendings, unknown } from "./values.ts";

const anyRead = (name: string): Rec =>
  named(name, rec({ origin: anyName(`${name}.origin`), read: anyName(`${name}.read`) }));

/** Any watch of which `isWatchRight` holds. */
function anyWatch(link: Link): Rec {
  link.given(restated(isWatchRight), BEFORE);
  const read = anyRead("watched");
  const wasAsked = (name: Value): Term => unknown("wasAsked", "Bool")(...partsOf(name));
  const isEarly: Callable = (leader, name) =>
    and(
      unknown("isEarly", "Bool")(leader, ...partsOf(name)),
      wasAsked(name),
      not(link.term(sameRead, name, read)),
    );
  return named("watch", rec({ read, moment: anyMoment(), wasAsked, isEarly }));
}

function givenReadEvent(link: Link, watch: Rec, id: Term, event: Value): void {
  const wasTrue = earlier(nameOf(sendsTheTruthOfReads), nameOf(isTrueOfReads));
  link.given(
    that(mayHappenToReads, watch, id, event),
    wasTrue,
    assumed("messages"),
    assumed("reads"),
  );
}

/** `recall` takes the lemmas of `RaftReads.tla`, which say nothing before the read is asked. */
function showReads(link: Link, s: Server, n: Server, step: Rec, recall: () => void): void {
  const { id } = link;
  const event = step.raw("event");
  const before = anyWatch(link);
  link.given(that(areReadsLinked, before, id, s.state), BEFORE);
  givenReadEvent(link, before, id, event);
  link.given(that(readRules, step), BY_STEP);
  const watch = link.record(watchAfter, before, id, event, n.state);
  link.where(that(hasBegun, watch), recall);
  link.show(that(isWatchRight, watch, anyName("leader"), anyRead("name")));
  link.show(that(areReadsLinked, watch, id, n.state));
  for (const [kind, effect] of sendings()) {
    const from = allowing(step, effect);
    link.show(that(sendsTheTruthOfReads, watch, effect), { from, inParts: `sends ${kind}` });
  }
  const ready = any(shapes.effects["read-ready"], "effect");
  const committed = link.field(watch, "moment", "lastCommitted");
  const from = allowing(step, ready);
  link.show(that(reading, id, watch.raw("read"), committed, ready), { from });
  link.show(that(answersWhatWasAsked, watch, id, ready), { from });
  const reject = any(shapes.effects.reject, "reject");
  link.show(that(answersWhatWasAsked, watch, id, reject), {
    from: [by(that(noticeRules, step, reject), BY_STEP)],
  });
}

const ofLeader: LinkCase = {
  title: "a leader's step keeps reads fresh",
  explore(link) {
    const { s, n, step, now } = linkedLeaderStep(link);
    const next = n.inMemory("h", proved("a leader's step"));
    link.given(leaseIsExclusive(link, n), proved());
    showReads(link, s, n, step, () => {
      recallReads(link, now, s);
      recallReads(link, next, n);
    });
  },
};

const ofOthers: LinkCase = {
  title: "any other step keeps reads fresh",
  explore(link) {
    const s = anyServer(link);
    const { n, step } = anyStep(link, s, anyEvent(), NO_LEADER);
    s.givenInForce();
    const now = s.inMemory("g");
    recallServer(link, now, s);
    showReads(link, s, n, step, () => recallReads(link, now, s));
  },
};

const othersAct: LinkCase = {
  title: "what is true of reads stays true",
  explore(link) {
    const before = anyWatch(link);
    const other = anyName("other");
    const s = any(shapes.state, "s");
    const event = anyEvent();
    const after = link.record(watchAfter, before, other, event, any(shapes.state, "n"));
    givenReadEvent(link, before, other, event);
    for (const [kind, shape] of Object.entries(shapes.messages)) {
      const m = any(shape, "m");
      link.show(that(isTrueOfReads, after, m), {
        when: that(isTrueOfReads, before, m),
        inParts: kind,
      });
    }
    link.given(
      sentence("another server has another name", not(eq(other, link.id))),
      assumed("names"),
    );
    link.given(that(areReadsLinked, before, link.id, s), BEFORE);
    link.show(that(areReadsLinked, after, link.id, s));
  },
};

const begins: LinkCase = {
  title: "a server starts without reads, and a read notes what is committed",
  explore(link) {
    const never = (): Term => FALSE;
    const blank = named(
      "blank",
      rec({ read: anyRead("watched"), wasAsked: never, isEarly: never }),
    );
    link.show(that(isWatchRight, blank, anyName("leader"), anyRead("name")), { baseOf: RUN });
    const { n } = anyStart(link, anyCore("g"), any(shapes.durable, "disk"));
    link.show(that(areReadsLinked, anyWatch(link), link.id, n.state), { baseOf: RUN });
    const now = link.cluster("g");
    const isNoted = eq(partOf(anyMoment(), "lastCommitted"), partOf(now.core, "lastCommitted"));
    link.show(sentence("Ask notes the last committed index", isNoted), {
      when: link.definition("Ask", { now, next: link.cluster("h") }),
    });
  },
};

export const READ_CASES: readonly LinkCase[] = [ofLeader, ofOthers, othersAct, begins];
