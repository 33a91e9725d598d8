/** The cases that draw `spec/cluster/theorem.ts` from the invariant of the cluster. */
import { wasReached } from "../../spec/cluster/link.ts";
import { application } from "../../spec/cluster/theorem.ts";
import { effectRules, finalRules, orderRules } from "../../spec/contract/effects.ts";
import { appliedAfter } from "../../spec/contract/terms.ts";
import { by, named, sentence } from "../argument/argument.ts";
import { that } from "../argument/formulas.ts";
import { assumed, BY_STEP, DEFINITION } from "../argument/grounds.ts";
import * as shapes from "../raft/shapes.ts";
import { eq, lt, ONE, str, within, ZERO } from "../smt/terms.ts";
import { recallServer } from "./hints.ts";
import type { LinkCase } from "./link.ts";
import { anyServer, anyStart, anyStep } from "./premises.ts";
import { anyCore } from "./states.ts";
import { any, anyEvent, anyInt } from "./values.ts";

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

const applies: LinkCase = {
  title: "a step applies each entry once, and in order",
  explore(link) {
    const s = anyServer(link);
    const { n, step } = anyStep(link, s, anyEvent(), shapes.role);
    const effect = any(shapes.effect, "effect");
    const applied = anyInt("applied");
    link.show(sentence("the next step goes on where this one ends", eq(applied, n.commit)), {
      from: [by(that(finalRules, step, applied), BY_STEP)],
    });
    link.given(that(effectRules, step, effect), BY_STEP);
    link.given(that(orderRules, applied, effect), BY_STEP, assumed("order"), assumed("snapshots"));
    link.show(that(application, n.state, applied, effect));
  },
};

const loads: LinkCase = {
  title: "a restart loads the snapshot",
  explore(link) {
    const { n, effects } = anyStart(link, anyCore("g"), any(shapes.durable, "disk"));
    const { length, at } = effects;
    const k = anyInt("k");
    // The state machine is empty before the first effect, and at the commit index after it.
    link.show(sentence("there is nothing to load", eq(n.commit, ZERO)), {
      when: sentence("there is no effect", eq(length, ZERO)),
    });
    link.where(sentence("there is an effect", lt(ZERO, length)), () => {
      link.show(that(application, n.state, ZERO, named("effects[0]", at(ZERO))));
      const applied = link.term(appliedAfter, ZERO, at(ZERO));
      link.show(sentence("the first effect loads all", eq(applied, n.commit)));
    });
    link.given(sentence("k is the position of a later effect", within(ONE, k, length)), DEFINITION);
    link.show(
      sentence("it only starts a timer", eq(link.field(at(k), "kind"), str("reset-timer"))),
    );
  },
};

export const SAFETY_CASES: readonly LinkCase[] = [reached, applies, loads];
