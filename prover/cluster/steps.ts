/** The cases for a step that does not end as a leader, and for what a step may assume. */
import * as shapes from "../raft/shapes.ts";
import { and, eq, type Term } from "../smt/terms.ts";
import { literal, oneOf, record, type Shape } from "../symbolic/shapes.ts";
import type { Rec, Value } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import { takeOwnMove } from "./queues.ts";
import { anyServer, anyStep, higher, type LinkCase, recallServer, type Server } from "./stage.ts";
import { anyCore, type Cluster } from "./states.ts";

const arrival = (message: Shape): Shape =>
  record<{ kind: "message"; message: never }>({ kind: literal("message"), message });

/** These kinds of event get a case each. All others share one. */
const APART = [
  "request-vote-request",
  "request-vote-response",
  "append-entries-request",
  "append-entries-accepted",
  "heartbeat-request",
  "install-snapshot-request",
  "persisted",
  "snapshot-taken",
];

/** Every kind of event, by name. */
export function eventShapes(): readonly (readonly [string, Shape])[] {
  const { message: _, ...local } = shapes.events;
  const messages = Object.entries(shapes.messages).map(
    ([kind, it]) => [kind, arrival(it)] as const,
  );
  return [...messages, ...Object.entries(local)];
}

function events(): readonly (readonly [string, Shape])[] {
  const others = eventShapes().flatMap(([kind, it]) => (APART.includes(kind) ? [] : it));
  return [
    ...eventShapes().filter(([kind]) => APART.includes(kind)),
    ["any other event", oneOf(...others)],
  ];
}

/** The terms and indexes that an event names. The lemmas of the modules are used for these. */
function numbersIn(kind: string, event: Rec): readonly [terms: Value[], indexes: Value[]] {
  if (!APART.includes(kind)) return [[], []];
  const it = (event.keys.includes("message") ? event.raw("message") : event) as Rec;
  const fields = (from: Rec, ...keys: string[]): Value[] =>
    keys.filter((key) => from.keys.includes(key)).map((key) => from.raw(key));
  const snapshot = fields(it, "snapshot").flatMap((each) => fields(each as Rec, "lastIndex"));
  return [
    fields(it, "term"),
    [...fields(it, "leaderCommit", "lastLogIndex", "lastIndex"), ...snapshot],
  ];
}

/** The cluster gives what the kernel's proof assumes of an event. */
function givenCase(kind: string, shape: Shape): LinkCase {
  return {
    title: `${kind} is as the contract assumes`,
    explore(link) {
      const [s, event] = [anyServer(link), shape.any("event", []) as Rec];
      recallServer(link, s, ...numbersIn(kind, event));
      link.assume("cluster/messages.mayHappen", s.core, link.id, event);
      link.claim("invariant.given", link.config, s.state, event, s.past);
    },
  };
}

/** An effect for each way to send each kind of message. */
export function sendings(): readonly (readonly [string, Value])[] {
  const { send, "send-snapshot": sendSnapshot } = shapes.effects;
  const sends = Object.entries(shapes.messages).map(([kind, shape]) => {
    return [kind, (send.any("effect", []) as Rec).with("message", shape.any("out", []))] as const;
  });
  return [...sends, ["a snapshot", sendSnapshot.any("effect", [])]];
}

/**
 * Each effect that the contract allows sends only what is true in `core`, or promised by `view`.
 */
export function claimMessages(link: Link, step: Rec, core: Value, view: Value): void {
  for (const [kind, effect] of sendings()) {
    const isTrue = link.goal("cluster/messages.sendsTheTruth", core, link.id, view, effect);
    link.show(`sends ${kind}`, isTrue, link.holds("effects.effectRules", step, effect));
  }
}

/**
 * Claims that the step is one `Step` of the module, to the view `b`. It keeps the leaders' logs.
 */
export function takeStep(link: Link, now: Cluster, b: Value, role: Term): void {
  const [{ id }, next] = [link, link.cluster("h", anyCore("h"))];
  const move = { lemma: "ServersCanStep", args: [b, role], does: "push", now, next } as const;
  const isThere = and(
    link.sameRecord(next.view(id, "now"), b as Rec),
    eq(next.role(id) as Term, role),
  );
  link.show("the step leads to the view", isThere, takeOwnMove(link, move));
}

function stepCase(kind: string, shape: Shape): LinkCase {
  const { leader: _, ...others } = shapes.roles;
  return {
    title: `${kind} is a step of the hosts`,
    explore(link) {
      const [s, event] = [anyServer(link), shape.any("event", []) as Rec];
      link.assume("cluster/messages.mayHappen", s.core, link.id, event);
      const { n, step } = anyStep(link, s, event, oneOf(...Object.values(others)));
      const [terms, indexes] = numbersIn(kind, event);
      const now = recallServer(link, s, terms, [...indexes, n.commit]);
      recallOfEvent(link, kind, event, now, s, n);
      const b = link.value("cluster/moves.nextView", s.state, event, n.state);
      takeStep(link, now, b, n.role);
      link.establish("cluster/link.isLinked", s.core, n.state);
      claimMessages(link, step, s.core, b);
    },
  };
}

export function recallRequest(link: Link, now: Cluster, request: Value): void {
  const said = (key: string): Term => link.field(request, key);
  link.recall("RequestsAreOfLaterTerms", now, {
    Server: [said("from")],
    Term: [said("term"), said("lastLogTerm")],
    Index: [higher(said("lastLogIndex"))],
  });
}

function recallOfEvent(
  link: Link,
  kind: string,
  event: Rec,
  now: Cluster,
  s: Server,
  n: Server,
): void {
  const said = (key: string): Term => link.field(event, "message", key);
  if (kind === "request-vote-request") {
    recallRequest(link, now, event.raw("message"));
  } else if (kind === "append-entries-request" || kind === "install-snapshot-request") {
    link.recall("LeaderLogsMatch LeaderLogsComeFromLeaders", now, {
      Term: [n.lastTerm, said("term")],
    });
  } else if (kind === "snapshot-taken") {
    s.assumeVoters();
    s.recallInForce(n.base);
  }
}

export const STEP_CASES: readonly LinkCase[] = events().flatMap(([kind, shape]) => [
  givenCase(kind, shape),
  stepCase(kind, shape),
]);
