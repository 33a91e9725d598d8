/** Long histories with writes whose outcome is unknown are decided quickly, by the pre-check. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import {
  checkLinearizability,
  type Data,
  type History,
  type QueueInput,
  queue,
  register,
} from "../../linearizability/index.ts";
import { failsPreCheck } from "../../linearizability/pre-check.ts";
import { timelineOf } from "../../linearizability/timeline.ts";
import { anyHistory, samples } from "./histories.ts";
import { andThenRead, longHistory } from "./long.ts";
import { isLinearizable } from "./oracle.ts";

/** Enough for the pre-check and the shrinking; a full search takes a thousand times more. */
const MOST_STEPS = 300_000;

const LOADS = [
  { operations: 1500, clients: 6, lost: 0, values: 5 },
  { operations: 1500, clients: 6, lost: 10, values: 5 },
  { operations: 1500, clients: 12, lost: 30, values: 50 },
  { operations: 1500, clients: 10, lost: 40, values: 1_000_000 },
];

describe.each(LOADS)("1500 operations, $lost lost writes, $values values", (load) => {
  const history = longHistory(load);
  const verdictOf = (last: Data): string =>
    checkLinearizability(register, andThenRead(history, last), { maxSteps: MOST_STEPS }).verdict;

  it("such a history is linearizable", () => {
    const result = checkLinearizability(register, history, { maxSteps: MOST_STEPS });
    expect(result.verdict).toBe("linearizable");
  });

  it("a read of a value that nobody wrote is a violation", () => {
    expect(verdictOf("nobody wrote this")).toBe("violated");
  });

  it("a read of a value that was replaced long before is a violation", () => {
    const isLost = (value: Data): boolean =>
      history.some(({ input, response }) => {
        return response === null && input.kind === "write" && input.value === value;
      });
    const last = history.slice(-100).map(({ input }) => (input.kind === "write" ? input.value : 0));
    const old = history.flatMap(({ input }) => (input.kind === "write" ? [input.value] : []));
    const stale = old.find((value) => !isLost(value) && !last.includes(value));
    expect(verdictOf(stale ?? null)).toBe("violated");
  });
});

it("a queue that answers what nobody enqueued is a violation, however many used it at once", () => {
  const history = Array.from({ length: 400 }, (_, value): History<QueueInput, Data> => {
    const [invoked, at] = [value * 10, value * 10 + 38];
    const enqueue = { kind: "enqueue", value } as const;
    const dequeue = { kind: "dequeue" } as const;
    return [
      { process: `w${value % 4}`, input: enqueue, invoked, response: { at, output: null } },
      { process: `r${value % 4}`, input: dequeue, invoked, response: { at, output: value } },
    ];
  }).flat();
  const response = { at: 5001, output: "nobody enqueued this" };
  const last = { process: "late", input: { kind: "dequeue" }, invoked: 5000, response } as const;
  const result = checkLinearizability(queue, [...history, last], { maxSteps: MOST_STEPS });
  expect(result.verdict).toBe("violated");
});

describe.each(samples)("the pre-check of a history of a %s", (_, withSample) => {
  it("calls nothing impossible that some order explains", async () => {
    await withSample(async (sample) => {
      const { model } = sample;
      const property = fc.property(anyHistory(sample, 6), (history) => {
        const names = new Set(history.map(({ input }) => model.partition?.(input)));
        for (const name of names) {
          const part = history.filter(({ input }) => model.partition?.(input) === name);
          if (!failsPreCheck(model, timelineOf(model, part), 1000)) continue;
          expect(isLinearizable(model, part)).toBe(false);
        }
      });
      await fc.assert(property, { numRuns: 1500 });
    });
  });
});
