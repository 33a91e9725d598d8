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

const DUPLICATING = { network: "unordered-duplicating", loss: false } as const;

/** `b` gets each message once, and must come to the state 2. */
const receiving = (
  sent: string[],
  next: (state: number, message: string) => number,
): Protocol<number, string> => ({
  processes: { a: 2, b: 0 },
  packets: sent.map((message) => ({ from: "a", to: "b", message })),
  step: (_name, state, event) => ({
    next: next(state, "message" in event ? event.message : event.input),
  }),
  always: {},
  eventually: { done: { over: "process", holds: (state) => state === 2 } },
});

test("a duplicate is no retry of a message that came too early, or before a crash", async () => {
  const early = receiving(["created", "paid"], (state, it) =>
    Math.max(state, it === "created" ? 1 : Math.sign(state) * 2),
  );
  expect((await checkProtocol(early, DUPLICATING)).verdict).toBe("violated");
  const once = receiving(["paid"], () => 2);
  expect(await checkProtocol(once, DUPLICATING)).toMatchObject({ verdict: "exhausted", gaps: [] });
  expect((await checkProtocol(once, { ...DUPLICATING, crashes: 1 })).verdict).toBe("violated");
});

test("duplicates may go on for ever", async () => {
  const reset = receiving(["reset"], (state, it) => (it === "tick" ? Math.min(2, state + 1) : 0));
  const ticking = { ...reset, inputs: () => ["tick"] };
  expect((await checkProtocol(ticking, { duplications: 2 })).verdict).toBe("exhausted");
  expect((await checkProtocol(ticking, DUPLICATING)).verdict).toBe("violated");
});
