/** The loop leaves out most states, yet a property gets every argument that the oracle gives it. */
import { expect, test } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { ProtocolSearch } from "../../../model-checker/engine/protocol-search.ts";
import type { Protocol } from "../../../model-checker/protocol/protocol.ts";
import { referenceModel } from "../../../model-checker/protocol/reference-model.ts";
import { explore } from "../../../model-checker/search/reference-search.ts";

type Counters = Protocol<number, never, string, string, number, string>;
type Rule = (note: (...given: unknown[]) => boolean) => Counters["always"][string];

const RULES: Readonly<Record<string, Rule>> = {
  pair: (holds) => ({ over: "pair", holds }),
  history: (holds) => ({ over: "history", holds }),
  "process-history": (holds) => ({ over: "process-history", holds }),
  quorum: (enough) => ({ over: "quorum", holds: (view) => view.endsWith("2"), enough }),
  all: (holds) => ({ over: "all", holds }),
};

/** `a` moves and changes the history, `b` and `c` only move, and `d` only changes the history. */
function counters(rule: Rule, given: Set<string>): Counters {
  return {
    processes: { a: 0, b: 0, c: 0, d: 0 },
    inputs: (_name, count) => (count < 2 ? ["tick"] : []),
    step: (name, count) => ({
      next: name === "d" ? count : count + 1,
      seen: name === "a" || name === "d" ? [name] : [],
    }),
    history: { initial: 0, after: (ticks) => (ticks < 4 ? ticks + 1 : null) },
    view: (name, count) => `${name} ${count}`,
    always: { rule: rule((...all) => given.add(JSON.stringify(all)).size > 0) },
  };
}

test.each(Object.entries(RULES))(
  "a property over %s gets every reachable argument",
  async (_, rule) => {
    const [ofOracle, ofEngine] = [new Set<string>(), new Set<string>()];
    expect(explore(referenceModel(counters(rule, ofOracle), {}), 1000).verdict).toBe("exhausted");
    const protocol = counters(rule, ofEngine) as AnyProtocol;
    const search = new ProtocolSearch(protocol, {}, { reduce: false, threads: 1 });
    while (await search.expandSome(1000));
    expect(ofOracle.size).toBeGreaterThan(4);
    expect([...ofEngine].sort()).toEqual([...ofOracle].sort());
  },
);
