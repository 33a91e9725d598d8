/** Takes an action of the hosts, and claims what it does to all queues and roles. */
import { add, and, eq, implies, ite, le, not, ONE, type Term, ZERO } from "../smt/terms.ts";
import type { Value } from "../symbolic/values.ts";
import { partOf } from "./growth.ts";
import type { Link } from "./link.ts";
import { anyInt, anyName } from "./stage.ts";
import type { Cluster } from "./states.ts";
import type { Instances } from "./tla-reader.ts";

export interface Move {
  /** A lemma that the action is enabled, and its arguments after the server. */
  readonly lemma: string;
  readonly args?: readonly Value[];
  /** What it does to the server's own queue: one view more, one write less, or back to the disk. */
  readonly does: "push" | "pop" | "crash";
  readonly now: Cluster;
  readonly next: Cluster;
  readonly instances?: Instances;
}

/** Returns what the lemma says of the next state. */
export function takeMove(link: Link, move: Move): Term {
  const [{ id }, { lemma, args = [], does, now, next, instances = {} }] = [link, move];
  const [p, k] = [anyName("p"), anyInt("position")];
  const [end, done] = [now.position("now", id), now.position("done", id)];
  const all = { Server: [id, p], Term: [anyInt("t")], ...instances };
  const positions = { Nat: [k, next.position("now", id)] };
  const effect = and(
    link.take(lemma, [id, ...args], now, next, { ...all, ...positions }),
    ...positions.Nat.map((it) => le(ZERO, it)),
  );
  const isAt = (at: "now" | "done", position: Term): Term =>
    eq(next.position(at, p), ite(eq(p, id), position, now.position(at, p)));
  const isNew = and(eq(p, id), eq(k, add(end, ONE)));
  const stays = link.sameRecord(next.view(p, k), now.view(p, k));
  const keepsRole = eq(next.role(p) as Term, now.role(p) as Term);
  const frame = and(
    isAt("now", { push: add(end, ONE), pop: end, crash: done }[does]),
    isAt("done", does === "pop" ? add(done, ONE) : done),
    does === "push" ? implies(not(isNew), stays) : stays,
    does === "pop" ? keepsRole : implies(not(eq(p, id)), keepsRole),
  );
  link.show(`${lemma} changes nothing else`, frame, effect);
  return effect;
}

/** The same, for an action that keeps the leaders' logs. */
export function takeOwnMove(link: Link, move: Move): Term {
  const [effect, t] = [takeMove(link, move), anyInt("t")];
  const [a, b] = [move.now, move.next].map(({ core }) => partOf(core, "last", t)) as [Term, Term];
  link.show("the leaders' logs stay", eq(a, b), and(effect, le(ZERO, t)));
  return effect;
}
