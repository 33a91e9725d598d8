/**
 * The real roster at a first start, as a protocol. A founder may lose its store and start again
 * with `create`, get its old store back, or have its `create` corrected.
 */
import type { Protocol, ProtocolBounds } from "../../../model-checker/index.ts";
import * as real from "../../../portable/roster.ts";

export type Rules = Pick<typeof real, "afterLetter" | "objectionTo">;
export type Lists = Readonly<Record<string, readonly string[]>>;

interface Founder {
  readonly own: real.Standing;
  readonly create: readonly string[];
  /** The store that it had before. */
  readonly aside: real.Roster | null;
}

/** `stores` are the founders' stores, as a server that takes part sees them. */
type Fact = { readonly origin: string; readonly stores: readonly string[] };
type Input = "greet" | "wipe" | "return" | "correct";

function startedOn(name: string, roster: real.Roster, create: readonly string[]): real.Standing {
  // As in a real store, the founders are fixed together with the origin.
  return real.standingOf(name, roster, roster.origin ? Object.keys(roster.stores) : create);
}

const fresh = (name: string, count: number) => ({ stores: { [name]: `${name}${count}` } });

/** `lists` has each server's `create`. Only the servers of `wiped` lose their stores. */
export function founding(
  lists: Lists,
  wiped: readonly string[],
  rules: Rules = real,
): Protocol<Founder, real.Stamp, Input, Fact, readonly Fact[]> {
  const names = Object.keys(lists);
  const first = (name: string): Founder => {
    const create = lists[name] as readonly string[];
    return { own: startedOn(name, fresh(name, 1), create), create, aside: null };
  };
  // A server that takes part writes to everybody. That stands for Raft's messages too.
  const lettersOf = (own: real.Standing) =>
    (own.founding?.founders ?? names)
      .filter((to) => to !== own.name)
      .map((to) => ({ to, message: real.stampFor(own, to) }));

  return {
    processes: Object.fromEntries(names.map((name) => [name, first(name)])),
    inputs(name, { own, create, aside }) {
      const inputs: Input[] = ["greet"];
      if (wiped.includes(name)) inputs.push(aside ? "return" : "wipe");
      if (!own.roster.origin && create.length < names.length) inputs.push("correct");
      return inputs;
    },
    step(name, server, event) {
      const { own, create, aside } = server;
      if (event.kind === "message") {
        const { from, message } = event;
        if (rules.objectionTo(own, from, message, false) !== null) return { next: server };
        const next = rules.afterLetter(own, from, message, false);
        // It acts on the letters of a sender that takes part.
        const sender = message.founders ? {} : { [from]: message.sender };
        const stores = Object.values({ ...next.roster.stores, ...sender }).sort();
        const { origin } = next.roster;
        const seen = origin && !next.founding ? [{ origin, stores }] : [];
        return { next: { ...server, own: next }, seen };
      }
      if (event.input === "greet") return { next: server, sent: lettersOf(own) };
      if (event.input === "correct")
        return { next: { ...server, create: names, own: startedOn(name, own.roster, names) } };
      const roster = aside ?? fresh(name, 2);
      return { next: { create, own: startedOn(name, roster, create), aside: own.roster } };
    },
    restart: (name, server) => ({
      ...server,
      own: startedOn(name, server.own.roster, server.create),
    }),
    history: {
      initial: [],
      after: (facts, fact) => (facts.some((it) => isSame(it, fact)) ? facts : [...facts, fact]),
    },
    always: {
      "servers that take part agree on all stores, or have none in common": {
        over: "history",
        holds: (facts) =>
          facts.every((one) => facts.every((other) => isSame(one, other) || !meet(one, other))),
      },
    },
    sometimes: { "a cluster is founded": { over: "history", holds: (facts) => facts.length > 0 } },
  };
}

function isSame(one: Fact, other: Fact): boolean {
  return one.origin === other.origin && one.stores.join() === other.stores.join();
}

function meet(one: Fact, other: Fact): boolean {
  return one.origin === other.origin || one.stores.some((it) => other.stores.includes(it));
}

export const THREE = ["a", "b", "c"];
export const EQUAL: Lists = { a: THREE, b: THREE, c: THREE };

export const protocol = founding(EQUAL, ["c"]);
export const bounds: ProtocolBounds = { network: "unordered-duplicating", crashes: 1 };
