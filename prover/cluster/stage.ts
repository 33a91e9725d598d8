/** What many cases of the link begin with: a server in a cluster, and a step of its kernel. */
import * as shapes from "../raft/shapes.ts";
import { add, app, implies, le, ONE, type Term, ZERO } from "../smt/terms.ts";
import type { Shape } from "../symbolic/shapes.ts";
import { type Rec, rec, type Value } from "../symbolic/values.ts";
import type { Link } from "./link.ts";
import { anyCore, anyView, type Cluster } from "./states.ts";

export interface LinkCase {
  readonly title: string;
  /** It reads the contract's quorums as they are written, by counting. */
  readonly counts?: true;
  readonly explore: (link: Link) => void;
}

/** An index of the kernel as one of the modules. */
export const higher = (index: Value): Term => add(index as Term, ONE);
export const anyInt = (name: string): Term => app(name, "Int");
export const anyName = (name: string): Term => app(name, "Str");

/** A state of the kernel, with the core that it is linked to. */
export class Server {
  readonly state: Value;
  readonly core: Value;
  readonly past: Value;
  readonly term: Term;
  readonly commit: Term;
  readonly base: Term;
  readonly last: Term;
  readonly lastTerm: Term;
  readonly role: Term;
  readonly leads: Term;
  readonly #link: Link;

  constructor(link: Link, core: Value, state: Value, id: Term = link.id) {
    const of = (name: string): Term => link.value(name, state) as Term;
    [this.#link, this.core, this.state] = [link, core, state];
    this.past = link.value("cluster/link.pastOf", core, id);
    [this.term, this.commit] = [link.field(state, "currentTerm"), link.field(state, "commitIndex")];
    [this.base, this.last, this.leads] = [of("terms.base"), of("terms.last"), of("terms.leads")];
    [this.lastTerm, this.role] = [of("cluster/link.lastTerm"), of("cluster/link.roleOf")];
  }

  view(name: string): Value {
    return this.#link.value("cluster/link.viewOf", this.state, anyView(`${name}.view`));
  }

  /** A cluster in which this is the server's memory. */
  inMemory(name: string): Cluster {
    return this.#link.cluster(name, this.core, {
      at: "now",
      view: this.view(name),
      role: this.role,
    });
  }

  /** What the cluster's invariant says of every state in a memory, in a queue or on a disk. */
  assumeLinked(config: Value = this.#link.config): this {
    this.#link.assume("invariant.invariant", config, this.state, this.past);
    this.#link.assume("cluster/link.isLinked", this.core, this.state);
    return this;
  }

  /** What it says of the log of the leader of the last entry. */
  assumeVoters(): void {
    const link = this.#link;
    for (const [label, holds] of link.clauses(
      "assumption",
      "cluster/members.votersFollowChanges",
      this.core,
      this.lastTerm,
    )) {
      link.run.assume(implies(le(ZERO, this.lastTerm), holds), `votersFollow ${label}`);
    }
  }

  /**
   * By the case "the listed configurations are in force". `assumeLinked` and `assumeVoters` must
   * hold.
   */
  recallInForce(index?: Term): void {
    const [link, { core, state }] = [this.#link, this];
    link.run.assume(link.holds("cluster/members.latestIsInForce", core, state), "inForce");
    if (index === undefined) return;
    link.run.assume(link.holds("cluster/members.allAreInForce", core, state, index), "inForce");
  }
}

export function anyServer(
  link: Link,
  role: Shape = shapes.role,
  core: Value = anyCore("g"),
): Server {
  return new Server(link, core, shapes.stateWith(role as never).any("s", [])).assumeLinked();
}

/** A step of the kernel from `s`, and what the kernel's proof shows of it. */
export function anyStep(
  link: Link,
  s: Server,
  event: Value,
  role: Shape,
): { n: Server; step: Rec } {
  const n = new Server(link, s.core, shapes.stateWith(role as never).any("n", []));
  const step = rec({ config: link.config, s: s.state, event, n: n.state, past: s.past });
  link.assume("invariant.invariant", link.config, n.state, s.past);
  link.assume("rules.rules", step);
  return { n, step };
}

/**
 * Assumes what the modules show of the server in memory, for these terms and indexes of the kernel.
 */
export function recallServer(
  link: Link,
  s: Server,
  terms: readonly Value[],
  indexes: readonly Value[],
): Cluster {
  const now = s.inMemory("g");
  const Term = [...new Set([s.lastTerm, s.term, ...terms])];
  const Index = [...new Set([s.commit, ...indexes])].map(higher);
  link.recall("ServersKnow LeaderLogsMatch StoredEntriesWereSent CommittedIsMonotone", now, {
    Term,
    Index,
  });
  return now;
}
