/** When a search precomputes its local transitions. */
import { expect, test } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { ProtocolSearch } from "../../../model-checker/engine/protocol-search.ts";
import type { Protocol } from "../../../model-checker/protocol/protocol.ts";

/** Counters from 0 to 3, with 4,096 states. At the end of all, the history counts `tail` more. */
function counters(tail: number): Protocol<number, never, string, string, number> {
  return {
    processes: Object.fromEntries([..."abcdef"].map((name) => [name, 0])),
    inputs: (name, count) => (count < 3 ? ["tick"] : name === "a" ? ["tail"] : []),
    step: (_name, count) => ({ next: Math.min(count + 1, 3), seen: [count < 3 ? "tick" : "tail"] }),
    history: {
      initial: 0,
      after: (n, fact) => (fact === "tick" || (n >= 18 && n < 18 + tail) ? n + 1 : null),
    },
    always: {},
  };
}

test.each([
  ["does so while its queue grows", 500, 0, true],
  ["does not when it is near its end", 3600, 0, false],
  ["does so in a long tail", 3600, 5000, true],
])("a search with many states %s", async (_, manyStates, tail, isReduced) => {
  const search = new ProtocolSearch(counters(tail) as AnyProtocol, {}, { manyStates, threads: 1 });
  while (!search.isReduced && (await search.expandSome(1)));
  expect(search).toMatchObject({ isReduced, isSpeculative: isReduced });
});
