/** The cases that draw `spec/cluster/theorem.ts` from the invariant of the cluster. */
import * as shapes from "../raft/shapes.ts";
import { and, eq, le, lt, not, ONE, str, type Term, ZERO } from "../smt/terms.ts";
import { type Arr, type Rec, rec } from "../symbolic/values.ts";
import { recovered } from "./hosts.ts";
import { anyEvent } from "./leading.ts";
import {
  anyInt,
  anyName,
  anyServer,
  anyStep,
  higher,
  type LinkCase,
  recallServer,
  Server,
} from "./stage.ts";
import { anyCore } from "./states.ts";

const reached: LinkCase = {
  title: "a memory has only what the cluster has committed",
  explore(link) {
    const s = anyServer(link);
    const now = recallServer(link, s, [], []);
    link.recall("LeadersAreAtTheirEnd MemoriesCommitOneSequence", now, {});
    link.claim("cluster/link.wasReached", s.core, link.id, s.state);
  },
};

const safety: LinkCase = {
  title: "the four properties of two states",
  explore(link) {
    const [b, id] = [anyServer(link), anyName("earlier")];
    const a = new Server(link, b.core, shapes.state.any("a", []), id);
    a.assumeLinked((shapes.config.any("before", []) as Rec).with("id", id));
    link.assume("cluster/link.wasReached", a.core, id, a.state);
    link.assume("cluster/link.wasReached", b.core, link.id, b.state);
    const now = b.inMemory("g");
    link.recall("ElectionSafety", now, { Server: [id, link.id], Term: [b.term] });
    link.recall("LeaderLogsMatch", now, { Term: [a.lastTerm, b.lastTerm] });
    link.recall("LeadersHaveTheCommitted", now, {
      Term: [a.term, b.term],
      Index: [higher(a.commit)],
    });
    link.recall("LeadersAreAtTheirEnd ServersKnow CommittedIsALeadersLog", now, { Term: [b.term] });
    const servers = [rec({ id, state: a.state }), rec({ id: link.id, state: b.state })];
    link.claim("cluster/theorem.safety", ...servers);
  },
};

const applies: LinkCase = {
  title: "a step applies each entry once, and in order",
  explore(link) {
    const s = anyServer(link);
    const { n, step } = anyStep(link, s, anyEvent(), shapes.role);
    const [effect, applied] = [shapes.effect.any("effect", []), anyInt("applied")];
    const isAll = link.holds("effects.finalRules", step, applied);
    link.show("the next step goes on where this one ends", eq(applied, n.commit), isAll);
    link.where(not(n.leads), () => link.claim("cluster/theorem.stepSafety", s.state, n.state));
    link.assume("effects.effectRules", step, effect);
    link.assume("effects.orderRules", applied, effect);
    link.claim("cluster/theorem.application", n.state, applied, effect);
  },
};

const loads: LinkCase = {
  title: "a restart loads the snapshot",
  explore(link) {
    const { n, effects } = recovered(link, anyCore("g"), shapes.durable.any("disk", []));
    const [{ length, at }, k] = [effects as Arr, anyInt("k")];
    const after = (applied: Term, position: Term): Term =>
      link.value("terms.appliedAfter", applied, at(position)) as Term;
    // The state machine is empty before the first effect, and at the commit index after it.
    link.show("without effects there is nothing to load", eq(n.commit, ZERO), eq(length, ZERO));
    link.where(lt(ZERO, length), () => {
      link.claim("cluster/theorem.application", n.state, ZERO, at(ZERO));
      link.show("the first effect loads all", eq(after(ZERO, ZERO), n.commit));
    });
    link.run.assume(and(le(ZERO, k), lt(k, length)));
    const kind = link.field(at(k), "kind");
    link.show("later ones only start timers", eq(kind, str("reset-timer")), le(ONE, k));
  },
};

export const SAFETY_CASES: readonly LinkCase[] = [reached, safety, applies, loads];
