import { expect, test } from "vitest";
import type { Protocol } from "../../../model-checker/protocol/protocol.ts";
import { checkProtocol } from "../../../model-checker/protocol-check/check-protocol.ts";

// The partial-order reduction keeps every state, but a search for cycles needs every step.
// A hash chooses that order, so the test tries several protocols.
test.each([1, 2, 3, 4, 5, 6])("counters that get stuck at %i never finish", async (stuck) => {
  const counters: Protocol<number, never> = {
    processes: { a: 0, b: 0 },
    inputs: () => ["count"],
    step: (_name, count) => ({ next: Math.min(count + 1, stuck) }),
    always: {},
    eventually: { "all finish": { over: "process", holds: (count) => count > stuck } },
  };
  const { violation } = await checkProtocol(counters);
  expect(violation?.property).toBe("all finish");
});
