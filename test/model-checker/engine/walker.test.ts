/** The walker of random runs offers the steps of the reference model, and goes on from rare states. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { planOf } from "../../../model-checker/engine/plan.ts";
import { RandomRuns } from "../../../model-checker/engine/random-runs.ts";
import { Walker, type WalkState } from "../../../model-checker/engine/walker.ts";
import { referenceModel } from "../../../model-checker/protocol/reference-model.ts";
import { checkRandomly } from "../../../model-checker/protocol-check/random-check.ts";
import { randomProtocol } from "../protocol-check/random-protocol.ts";

it("each state of a run has the successors that the reference model gives it", async () => {
  let compared = 0;
  await fc.assert(
    fc.property(randomProtocol, fc.integer(), ({ protocol, bounds }, seed) => {
      // Without `isSafetyOnly`, losses and idle deliveries are steps, as in the reference model.
      const task = planOf(protocol, bounds, { symmetry: false });
      const { processes, network, auxiliary } = task.transitions;
      const model = referenceModel(protocol as AnyProtocol, bounds, false);
      const visitOf = (state: WalkState) => ({
        violated: null,
        reached: [],
        state: {
          processes: Object.fromEntries(
            state.processes.map((id) => [
              processes.valueOf(id).name,
              processes.valueOf(id).process,
            ]),
          ),
          packets: state.packets.map((id) => {
            const { rank: _, ...packet } = network.components.valueOf(id);
            return packet;
          }),
          ...auxiliary.components.valueOf(state.auxiliary),
        },
      });
      const [walker, random] = [new Walker(task, bounds), randomNumbers(seed)];
      let state: WalkState | undefined = walker.first;
      for (let depth = 0; depth < 12 && state !== undefined; depth++, compared++) {
        const from: WalkState = state;
        const all = walker.candidatesIn(from).flatMap((it) => walker.take(from, it)?.next ?? []);
        const expected = [...model.steps(visitOf(from))].map(([, next]) => model.encode!(next));
        expect(new Set(all.map((it) => model.encode!(visitOf(it))))).toEqual(new Set(expected));
        state = all[Math.floor(random() * all.length)];
      }
    }),
    { numRuns: 60 },
  );
  expect(compared).toBeGreaterThan(300);
});

/** One wrong digit jams the lock, so a run from the start opens it once in 4^14 times. */
const lock: AnyProtocol = {
  processes: { lock: 0 },
  inputs: (_name, right) => (right === "jammed" ? [] : [0, 1, 2, 3]),
  step: (_name, right: number, event) => ({
    next: Object(event).input === (right * 7) % 4 ? right + 1 : "jammed",
  }),
  always: { closed: { over: "process", holds: (right) => right !== 14 } },
};

it("runs go on from saved states, and a seed repeats the whole check", async () => {
  const check = () => checkRandomly(lock, {}, { seed: 1, runs: 200, steps: 50 });
  const { violation, runs, steps } = await check();
  expect(violation?.steps).toHaveLength(14);
  expect(await check()).toMatchObject({ violation, runs, steps });
});

it("a saved run keeps only the steps that caused its situation", async () => {
  // Each turn of another dial uses up one that the lock needs.
  const others = Object.fromEntries([1, 2, 3, 4, 5, 6].map((it) => [`other${it}`, 0]));
  const crowded: AnyProtocol = {
    processes: { lock: 0, ...others },
    inputs: () => ["turn"],
    step: (name, turns: number) => ({ next: name === "lock" ? turns + 1 : 1 - turns }),
    always: { closed: { over: "process", holds: (turns) => turns !== 40 } },
  };
  const options = { seed: 1, runs: 300, steps: 50 };
  const { violation } = await checkRandomly(crowded, { inputs: { turn: 40 } }, options);
  expect(violation?.steps).toHaveLength(40);
});

it("a process that has sent something new is in a new situation, though it keeps nothing", async () => {
  // Each round leaves one more message in flight that would end the relay.
  const relay: AnyProtocol = {
    processes: { a: "running" },
    packets: [{ from: "a", to: "a", message: 1 }],
    step(_name, phase, event) {
      const round = Object(event).message;
      if (phase !== "running") return null;
      if (round < 0 || round === 20) return { next: round < 0 ? "ended" : "through" };
      return { next: phase, sent: [round + 1, -round].map((message) => ({ to: "a", message })) };
    },
    always: { short: { over: "process", holds: (phase) => phase !== "through" } },
  };
  const { violation } = await checkRandomly(relay, {}, { seed: 1, runs: 300, steps: 50 });
  expect(violation?.steps).toHaveLength(20);
});

it("no run goes deeper than its length, also from a saved state", async () => {
  const { verdict } = await checkRandomly(lock, {}, { seed: 1, runs: 2000, steps: 13 });
  expect(verdict).toBe("tested");
});

it("a run computes only the steps that it takes", () => {
  const inputs = Array.from({ length: 100 }, (_, at) => at);
  const wide: AnyProtocol = {
    processes: { a: 0 },
    inputs: () => inputs,
    step: (_name, count: number) => ({ next: count + 1 }),
    always: {},
  };
  const runs = new RandomRuns(wide, {});
  runs.run(1, 20);
  expect([runs.steps, runs.task.transitions.calls]).toEqual([20, 20]);
});

it("a property over steps is checked for every step of a state, taken or not", () => {
  const wide: AnyProtocol = {
    processes: { a: 0 },
    inputs: () => Array.from({ length: 100 }, (_, at) => at),
    step: (_name, count: number, event) => ({ next: Object(event).input === 77 ? count : 1 }),
    always: { lucky: { over: "step", holds: ({ event }) => Object(event).input !== 77 } },
  };
  expect(new RandomRuns(wide, {}).run(1, 1)?.path).toHaveLength(1);
});

it("without saved states, one side of a partition gets far ahead of the other", () => {
  // a and b play 40 rounds, and tell c of each. The bug needs a run in which c has heard nothing.
  const rally: AnyProtocol = {
    processes: { a: 0, b: 0, c: 0 },
    packets: [{ from: "b", to: "a", message: 1 }],
    step(name, count: number, event) {
      if (name === "c") return { next: 1 };
      const round = Object(event).message;
      const sent = [name === "a" ? "b" : "a", "c"].map((to) => ({ to, message: round + 1 }));
      return { next: Math.max(count, round), sent: round < 40 ? sent : [] };
    },
    always: { near: { over: "all", holds: ({ b, c }) => b !== 40 || c !== 0 } },
  };
  const runs = new RandomRuns(rally, {});
  const seeds = Array.from({ length: 500 }, (_, seed) => seed);
  expect(seeds.some((seed) => runs.run(seed, 45) !== null)).toBe(true);
});
