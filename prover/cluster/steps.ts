/** The cases for a step that does not end as a leader, and for what a step may assume. */
import { isLinked, sameView } from "../../spec/cluster/link.ts";
import { sendsTheTruth } from "../../spec/cluster/messages.ts";
import { nextView } from "../../spec/cluster/moves.ts";
import { effectRules } from "../../spec/contract/effects.ts";
import { given } from "../../spec/contract/invariant.ts";
import { by } from "../argument/argument.ts";
import { restated, that } from "../argument/formulas.ts";
import { ABOVE, BY_STEP } from "../argument/grounds.ts";
import { and, eq, type Term } from "../smt/terms.ts";
import { oneOf, type Shape } from "../symbolic/shapes.ts";
import type { Rec } from "../symbolic/values.ts";
import { APART, numbersIn, recallMessage, recallServer } from "./hints.ts";
import type { Link, LinkCase } from "./link.ts";
import { anyServer, anyStep, givenEvent } from "./premises.ts";
import { takeOwnMove } from "./queues.ts";
import type { Cluster } from "./states.ts";
import { any, eventShapes, NO_LEADER, sendings } from "./values.ts";

function events(): readonly (readonly [string, Shape])[] {
  const others = eventShapes().flatMap(([kind, it]) => (APART.includes(kind) ? [] : it));
  return [
    ...eventShapes().filter(([kind]) => APART.includes(kind)),
    ["any other event", oneOf(...others)],
  ];
}

/** The cluster gives what the kernel's proof assumes of an event. */
function givenCase(kind: string, shape: Shape): LinkCase {
  return {
    title: `${kind} is as the contract assumes`,
    explore(link) {
      const s = anyServer(link);
      const event = any(shape, "event");
      recallServer(link, s.inMemory("g"), s, numbersIn(kind, event));
      givenEvent(link, s.core, event);
      link.show(that(given, link.config, s.state, event, s.past));
    },
  };
}

/** Each effect that the contract allows sends what is true in `core`, or promised by `view`. */
export function showMessages(link: Link, step: Rec, core: Rec, view: Rec): void {
  for (const [kind, effect] of sendings()) {
    link.show(that(sendsTheTruth, core, link.id, view, effect), {
      from: [by(that(effectRules, step, effect), BY_STEP)],
      inParts: `sends ${kind}`,
    });
  }
}

/** Shows that one `Step` of the module leads to the view `b`. It keeps the leaders' logs. */
export function takeStep(link: Link, now: Cluster, b: Rec, role: Term): void {
  const { id } = link;
  const next = link.cluster("h");
  const move = { lemma: "ServersCanStep", args: [b, role], does: "push", now, next } as const;
  const isThere = and(link.sameRecord(next.view(id, "now"), b), eq(next.role(id), role));
  const from = takeOwnMove(link, move);
  link.show(restated(sameView, isThere, "the step leads to the view"), { from });
}

function stepCase(kind: string, shape: Shape): LinkCase {
  return {
    title: `${kind} is a step of the hosts`,
    explore(link) {
      const s = anyServer(link);
      const event = any(shape, "event");
      givenEvent(link, s.core, event);
      const { n, step } = anyStep(link, s, event, NO_LEADER);
      const { terms, indexes } = numbersIn(kind, event);
      const now = s.inMemory("g");
      recallServer(link, now, s, { terms, indexes: [...indexes, n.commit] });
      recallMessage(link, now, kind, event, n);
      if (kind === "snapshot-taken") {
        s.givenVoters();
        s.givenInForce(n.base);
      }
      const b = link.record(nextView, s.state, event, n.state);
      takeStep(link, now, b, n.role);
      link.given(link.show(that(isLinked, s.core, n.state)), ABOVE);
      showMessages(link, step, s.core, b);
    },
  };
}

export const STEP_CASES: readonly LinkCase[] = events().flatMap(([kind, shape]) => [
  givenCase(kind, shape),
  stepCase(kind, shape),
]);
