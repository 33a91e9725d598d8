import { expect, it } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { planOf } from "../../../model-checker/engine/plan.ts";
import type { Protocol } from "../../../model-checker/protocol/protocol.ts";
import { Run } from "../../../model-checker/search/run-search.ts";
import { decide } from "../../../model-checker/unbounded/decide.ts";

/** `b` follows `a` to 1. A product of their sets of states also has `b` ahead. */
const follower: Protocol<number, "go"> = {
  processes: { a: 0, b: 0 },
  inputs: (name) => (name === "a" ? ["lead"] : []),
  step: (name) => ({ next: 1, sent: name === "a" ? [{ to: "b", message: "go" }] : [] }),
  always: { "b is never ahead": { over: "processes", holds: ({ a, b }) => b! <= a! } },
};

it.each([
  ["merged", () => 0, "inconclusive", "b is never ahead"],
  ["kept apart", (it: unknown) => it, "verified", null],
])(
  "with local states %s, a safe protocol is never violated",
  async (_, phaseOf, verdict, alarm) => {
    const problem = {
      task: planOf(follower as AnyProtocol, { network: "unordered-duplicating" }, {}),
      partitioning: { phaseOf, isTracked: () => false },
      witnesses: [],
      confirm: () => "a trace",
      isRun: () => true,
    };
    const outcome = await decide(problem, new Run({}), {});
    expect(outcome).toMatchObject({ verdict, alarm, trace: null });
    expect(outcome.certificate !== null).toBe(verdict === "verified");
  },
);
