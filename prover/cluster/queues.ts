/** Takes an action of the hosts, and shows what it does to all queues and roles. */
import { by, type Premise, sentence } from "../argument/argument.ts";
import { DEFINITION, proved } from "../argument/grounds.ts";
import { add, and, eq, implies, ite, le, not, ONE, type Term, ZERO } from "../smt/terms.ts";
import type { Value } from "../symbolic/values.ts";
import type { Link, Reading } from "./link.ts";
import type { Cluster } from "./states.ts";
import { anyInt, anyName, partOf } from "./values.ts";

export interface Move extends Reading {
  /** A lemma that the action is enabled, and its arguments after the server. */
  readonly lemma: string;
  readonly args?: readonly Value[];
  /** What it does to the server's own queue: one view more, one write less, or back to the disk. */
  readonly does: "push" | "pop" | "crash";
  readonly next: Cluster;
}

const HOST_TYPES = { file: "tla/RaftHosts.tla", name: "HostTypeOK" };

/** Returns what the lemma says of the next state. */
export function takeMove(link: Link, move: Move): readonly Premise[] {
  const { id } = link;
  const { lemma, args = [], does, now, next } = move;
  const p = anyName("p");
  const k = anyInt("position");
  const end = now.position("now", id);
  const done = now.position("done", id);
  const all = { Server: [id, p], Term: [anyInt("t")], ...move.instances };
  const nextEnd = next.position("now", id);
  const from = [
    link.take(lemma, [id, ...args], { now, next, instances: { ...all, Nat: [k, nextEnd] } }),
    by(sentence("position is any in a queue", le(ZERO, k)), DEFINITION),
    by(sentence("a queue ends at a natural number", le(ZERO, nextEnd)), proved("", HOST_TYPES)),
  ];
  const isAt = (at: "now" | "done", position: Term): Term =>
    eq(next.position(at, p), ite(eq(p, id), position, now.position(at, p)));
  const isNew = and(eq(p, id), eq(k, add(end, ONE)));
  const stays = link.sameRecord(next.view(p, k), now.view(p, k));
  const keepsRole = eq(next.role(p), now.role(p));
  const frame = and(
    isAt("now", { push: add(end, ONE), pop: end, crash: done }[does]),
    isAt("done", does === "pop" ? add(done, ONE) : done),
    does === "push" ? implies(not(isNew), stays) : stays,
    does === "pop" ? keepsRole : implies(not(eq(p, id)), keepsRole),
  );
  link.show(sentence(`${lemma} changes nothing else`, frame), { from });
  return from;
}

/** The same, for an action that keeps the leaders' logs. */
export function takeOwnMove(link: Link, move: Move): readonly Premise[] {
  const from = takeMove(link, move);
  const t = anyInt("t");
  const stays = eq(partOf(move.now.core, "last", t), partOf(move.next.core, "last", t));
  const when = sentence("t is a term", le(ZERO, t));
  link.show(sentence("the leaders' logs stay", stays), { from, when });
  return from;
}
