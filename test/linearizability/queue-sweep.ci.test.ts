/** A queue with distinct values is decided without a search, which serves as the oracle here. */
import { describe, expect, it } from "vitest";
import { randomNumbers } from "../../lib/tables/random-numbers.ts";
import { deciderOf } from "../../linearizability/decider.ts";
import {
  checkLinearizability,
  type Data,
  type Failure,
  type QueueInput,
  queue,
  unknown,
} from "../../linearizability/index.ts";
import { persistentQueue } from "../../linearizability/persistent-queue.ts";
import { QueueSweep } from "../../linearizability/queue-sweep.ts";
import { Search } from "../../linearizability/search.ts";
import { timelineOf } from "../../linearizability/timeline.ts";
import { SEED } from "../tools/seed.ts";
import { isLinearizable, validateOrder } from "./oracle.ts";
import { answering, type QueueOperation, queueHistory, spoilt } from "./queue-histories.ts";

type History = readonly QueueOperation[];

function search(history: History): boolean | null {
  return new Search(queue, timelineOf(queue, history)).run(50_000);
}

/** A history of about so many operations, with up to two changes. */
function drawn(operations: number, random: () => number): History {
  const oneOf = (...all: number[]): number => all[Math.floor(random() * all.length)] as number;
  const [clients, enqueues] = [oneOf(1, 2, 3, 5), oneOf(0.4, 0.5, 0.6)];
  const load = { operations, clients, enqueues, lost: oneOf(0, 0.1, 0.3), tick: oneOf(1, 1, 3) };
  let history = queueHistory(load, random);
  for (let left = oneOf(0, 1, 1, 2); left > 0; left--) history = spoilt(history, random);
  return history;
}

/** The sweep's verdict, after its order was held against the definition. */
function sweep(history: History): boolean | null {
  const decider = deciderOf(persistentQueue, history);
  if (!(decider instanceof QueueSweep)) throw new Error("the values are distinct");
  const verdict = decider.run(Infinity);
  const fault = verdict ? validateOrder(queue, history, decider.best().order) : null;
  if (fault !== null) throw new Error(`${fault} in ${JSON.stringify(history)}`);
  return verdict;
}

function failureOf(history: History): Failure<readonly Data[], QueueInput, Data> | null {
  const result = checkLinearizability(queue, history);
  return result.verdict === "violated" ? result.failure : null;
}

function itemOf({ input, response }: QueueOperation): unknown {
  return input.kind === "enqueue" ? input.value : response?.output;
}

describe("the sweep", () => {
  it.each([
    ["every order", 7, 4000, (it: History) => isLinearizable(queue, it)],
    ["the search", 12, 3000, search],
    ["the search", 20, 600, search],
  ])("agrees with %s on %i operations", (_, operations, runs, oracle) => {
    const random = randomNumbers(SEED);
    const seen = { true: 0, false: 0, null: 0 };
    for (let run = 0; run < runs; run++) {
      const history = drawn(operations, random);
      const [expected, verdict] = [oracle(history), sweep(history)];
      seen[`${expected}`]++;
      if (expected !== null && verdict !== expected)
        expect.fail(`${verdict} for ${JSON.stringify(history)}`);
    }
    expect(Math.min(seen.true, seen.false)).toBeGreaterThan(runs / 8);
    expect(seen.null).toBeLessThan(runs / 20);
  });

  it("accepts long and busy histories of a correct queue, in a step for each response", () => {
    const random = randomNumbers(SEED);
    for (const lost of [0, 0.02, 0.3]) {
      const history = queueHistory({ operations: 5000, clients: 40, lost }, random);
      expect(checkLinearizability(queue, history, { maxSteps: 5001 }).verdict).toBe("linearizable");
    }
  });

  it("compares values by their content", () => {
    const boxed = (value: unknown): Data => (value === null ? null : { id: [value as number] });
    const random = randomNumbers(SEED);
    for (let run = 0; run < 200; run++) {
      const history = drawn(12, random);
      const ofObjects = history.map((it): QueueOperation => {
        if (it.input.kind === "dequeue") return answering(it, boxed(itemOf(it) ?? null));
        return { ...it, input: { kind: "enqueue", value: boxed(it.input.value) } };
      });
      expect(sweep(ofObjects)).toBe(sweep(history));
    }
  });

  it.each<[string, readonly unknown[], unknown]>([
    ["a value is enqueued twice", [[1], [1]], [1]],
    ["null is enqueued", [null, 1], null],
    ["an answer is unknown", [1, 2], unknown],
    ["values cannot be compared", [new WeakMap(), new WeakMap()], 1],
  ])("leaves the history to the search if %s", (_, values, output) => {
    const at = (invoked: number, input: unknown, output: unknown) =>
      ({ process: "p", input, invoked, response: { at: invoked, output } }) as QueueOperation;
    const enqueues = values.map((value, n) => at(n, { kind: "enqueue", value }, null));
    const history = [...enqueues, at(9, { kind: "dequeue" }, output)];
    expect(deciderOf(persistentQueue, history)).toBeInstanceOf(Search);
  });
});

describe("the explanation of a violation", () => {
  it("of a short history is that of the search", () => {
    const random = randomNumbers(SEED);
    let compared = 0;
    for (let run = 0; run < 300; run++) {
      const history = drawn(10, random);
      const result = checkLinearizability({ ...queue }, history);
      if (result.verdict !== "violated" || !result.failure.isMinimal) continue;
      compared++;
      expect({ ...failureOf(history), longest: null }).toEqual({
        ...result.failure,
        longest: null,
      });
    }
    expect(compared).toBeGreaterThan(40);
  });

  it("of a longer one has items that the search refutes, and needs each of", () => {
    const random = randomNumbers(SEED);
    let refuted = 0;
    for (let run = 0; run < 200; run++) {
      const failure = failureOf(drawn(70, random));
      if (failure?.isByItems !== true) continue;
      const { core, prefix, unexplained, isMinimal, longest } = failure;
      expect([isMinimal, core.includes(unexplained), longest === null]).toEqual([
        true,
        true,
        false,
      ]);
      const named = new Set(core.map(itemOf));
      const open = prefix.filter(
        (it) => it.response === null && (it.input.kind === "dequeue" || named.has(itemOf(it))),
      );
      const verdict = search([...core, ...open]);
      expect(verdict).not.toBe(true);
      if (verdict === false) refuted++;
      for (const item of named.difference(new Set([itemOf(unexplained)]))) {
        expect(sweep([...core, ...open].filter((it) => itemOf(it) !== item))).toBe(true);
      }
    }
    expect(refuted).toBeGreaterThan(15);
  });

  it("of two answers that were swapped late in 20,000 operations has a few of them", () => {
    const good = queueHistory({ operations: 20_000, clients: 5 }, randomNumbers(SEED));
    const taken = good.filter((it) => it.input.kind === "dequeue" && itemOf(it) !== null);
    const [one, other] = [taken.at(-30), taken.at(-1)] as [QueueOperation, QueueOperation];
    const swapped = answering(one, itemOf(other) as Data);
    const bad = good.map((it) => {
      return it === one ? swapped : it === other ? answering(other, itemOf(one) as Data) : it;
    });
    const failure = failureOf(bad);
    expect(failure).toMatchObject({ unexplained: swapped, isMinimal: true, isByItems: true });
    expect(failure?.core.length).toBeLessThan(12);
  });

  it("does not let the wrong dequeue take an item from the state before it", () => {
    const history = [1, 2, null].map((value, n): QueueOperation => {
      const input: QueueInput = value === null ? { kind: "dequeue" } : { kind: "enqueue", value };
      return { process: `p${n}`, input, invoked: value ?? 0, response: { at: n + 1, output: 2 } };
    });
    expect(failureOf(history)?.longest?.state).toEqual([1, 2]);
  });
});
