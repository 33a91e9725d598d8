/** A simulation that could not have failed does not pass, and a sound one does. */
import assert from "node:assert";
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { type Model, unknown } from "../../linearizability/index.ts";
import { sqliteMachine } from "../../shell/index.ts";
import { clusterPlans, clusterProperty } from "../../simulator/fast-check.ts";
import { SimulationError, simulate, simulateStored } from "../../simulator/index.ts";
import { tokenOf } from "../../simulator/plan.ts";
import { checkDeterminism } from "../../state-machine/index.ts";
import { runDetailsOf } from "../tools/run-details.ts";
import { counter } from "./machines.ts";

const few = { seed: 1, runs: 1, length: 6, faults: [], commands: ["up"] };
/** Ignores every other command than "up". */
const picky: typeof counter = {
  ...counter,
  apply: (count, command) =>
    command === "up" ? counter.apply(count, command, 1) : { state: count, response: -1 },
};
const throwing = (error: Error): typeof counter => ({
  ...counter,
  apply: (count, command) => {
    if (command !== "up") throw error;
    return counter.apply(count, command, 1);
  },
});

describe("an invariant", () => {
  const run = (invariant: (count: number) => unknown) => () =>
    simulate(counter, { ...few, invariant: invariant as () => boolean });

  it.each<[string, (count: number) => unknown]>([
    ["returns true", (count) => count >= 0 || "negative"],
    ["asserts", (count) => expect(count).toBeGreaterThan(-1)],
    ["returns the assertion of a matcher", (count) => expect([count]).toHaveLength(1)],
    ["returns only false", (count) => (count < 0 ? false : undefined)],
  ])("passes if it %s", (_, invariant) => expect(run(invariant)).not.toThrow());

  it.each<[string, (count: number) => unknown]>([
    ["it returns 'too many'. Return true or false", (count) => count < 2 || "too many"],
    ["it returns [ true ]", (count) => [count].map((it) => it < 2)],
    ["it returns [Function", (count) => () => count < 2],
    ["it returns { ok: true }", (count) => ({ ok: count < 2 })],
    ["true for one state and undefined for another", (count) => [true, true][count]],
  ])("fails with: %s", (expected, invariant) => expect(run(invariant)).toThrow(expected));
});

describe("an invariant of a state with fields", () => {
  class Queue {
    readonly #jobs: readonly number[];
    readonly size: number;

    constructor(jobs: readonly number[]) {
      [this.#jobs, this.size] = [jobs, jobs.length];
    }

    static isSorted(queue: Queue): boolean {
      return queue.#jobs.every((job, at) => job === at);
    }

    get third(): number | undefined {
      return this.size > 2 ? 2 : undefined;
    }
  }
  const stateAt = (count: number) => ({
    count,
    next: count + 1,
    phase: "open",
    list: [count],
    map: new Map([["ann", count]]),
    // Never empty, and each state has a key that none before it had.
    ids: { root: 0, [`id${count}`]: count } as Record<string, number>,
    queue: new Queue([...Array(count).keys()]),
  });
  type State = ReturnType<typeof stateAt> & { readonly cents?: number };
  type Check = (state: State, before: State) => unknown;
  const machine = {
    initial: stateAt(0),
    apply: ({ count }: State) => ({ state: stateAt(count + 1), response: null }),
    snapshot: ({ count }: State) => String(count),
    restore: (text: string) => stateAt(Number(text)),
  };
  const run = (check: Check) => () =>
    simulate(machine, { ...few, invariant: check as () => boolean });
  const failIf = (isWrong: boolean): void => {
    if (isWrong) throw new Error("wrong");
  };

  it.each<[string, Check]>([
    ["asserts", (s) => assert(s.count >= 0)],
    ["expects", (s) => expect(s.count).toBeLessThan(1e12)],
    ["throws above a far bound", (s) => failIf(s.count > Number.MAX_SAFE_INTEGER)],
    ["throws for a text that never occurs", (s) => failIf(s.count > 0 && s.phase === "lost")],
    ["throws for a number that never occurs", (s) => failIf(s.count > 0 && s.next === 1234)],
    ["throws for equal numbers", ({ count: a, next: b }) => failIf(a > 0 && b > 0 && a === b)],
    ["throws for many keys", (s) => failIf(s.count > 0 && Object.keys(s.ids).length > 9)],
    ["throws for a long list", (s) => failIf(s.count > 0 && s.list.length > 9)],
    ["throws if a number falls", (s, before) => failIf(s.count < before.count)],
    ["demands that a field be absent", (s) => s.cents === undefined],
    ["looks up a new key in the state before", (s, b) => (b.ids[`id${s.count}`] ?? 0) >= 0],
    ["reads a private field", (s) => Queue.isSorted(s.queue)],
    ["reads a getter", (s) => (s.queue.third ?? 0) >= 0],
    ["lets a library compare a Map", (s) => expect(s.map).not.toEqual(new Map([["ann", -1]]))],
    ["clones the state", (s) => structuredClone(s).count >= 0],
  ])("passes if it %s", (_, check) => expect(run(check)).not.toThrow());

  it.each<[string, Check]>([
    ["reads state.cents, which is always undefined", (s) => !((s.cents as number) < 0)],
    ["but a Map has none", (s) => Object.values(s.map).every((it) => it < 0)],
    ["never looks into its argument", (s, command: unknown) => command !== "up" || s.count < 0],
    ["Is `return` missing?", (s) => void (s.count >= 0 && s.list.length < s.next)],
    ["gives no verdict in the initial state: it must not be async", async (s) => assert(s.cents)],
  ])("fails with: %s", (expected, check) => expect(run(check)).toThrow(expected));

  it("is refused as a member of the machine", () => {
    const own = { ...machine, invariant: () => false };
    expect(() => simulate(own, few)).toThrow("it belongs in the options");
  });
});

describe("a workload", () => {
  it("fails if it does not call `random`", () => {
    const commands = (random: unknown): string => ((random as number) < 0.5 ? "down" : "up");
    expect(() => simulate(counter, { ...few, commands })).toThrow("Call it: random()");
  });

  const refusing = { ...counter, check: () => "too loud" };
  it.each([
    ["is ignored", picky, /changed the state.*"UP" is answered -1/],
    ["is refused", refusing, /changed the state.*`check` refuses "UP": too loud/],
    ["throws", throwing(new Error("too loud")), /changed the state.*"UP" throws: too loud/],
  ])("fails if each command %s", async (_, machine, expected) => {
    const { seed, runs, ...options } = { ...few, mayThrow: true };
    expect(() => simulate(machine, { ...options, seed, runs, commands: () => "UP" })).toThrow(
      expected,
    );
    const property = clusterProperty(machine, { ...options, commands: fc.constant("UP") });
    expect(String((await runDetailsOf(property, { seed, numRuns: 1 })).errorInstance)).toMatch(
      expected,
    );
  });

  it.for([1, 2, 3])("passes if its only run is unlucky, with seed %i", async (seed) => {
    const commands = ["up", "a", "b", "c"];
    expect(simulate(picky, { ...few, commands, length: 1, seed }).runs).toBe(1);
    const property = clusterProperty(picky, { commands: fc.constantFrom(...commands), length: 3 });
    expect((await runDetailsOf(property, { seed, numRuns: 1 })).failed).toBe(false);
  });

  it("reports a violation of a run that was added for a gap, also by its path", async () => {
    const commands = fc.constantFrom("up", ..."abcdefgh");
    const options = { commands, invariant: (count: number) => count === 0, length: 3 };
    const first = await runDetailsOf(clusterProperty(picky, options), { seed: 1, numRuns: 1 });
    expect(first.errorInstance).toBeInstanceOf(SimulationError);
    const path = first.counterexamplePath ?? "";
    const again = await runDetailsOf(clusterProperty(picky, options), { seed: 1, path });
    expect(String(again.errorInstance)).toBe(String(first.errorInstance));
  });
});

describe("an exception of apply", () => {
  const options = { ...few, commands: ["up", "down"], length: 20 };

  it("is excused by mayThrow, unless it is a mistake", () => {
    const run = (error: Error) => () => simulate(throwing(error), { ...options, mayThrow: true });
    expect(run(new TypeError("no such command"))).not.toThrow();
    expect(run(new assert.AssertionError({ message: "too little money" }))).not.toThrow();
    expect(run(new TypeError("list.psuh is not a function"))).toThrow("psuh is not a function");
    expect(run(new ReferenceError("cont is not defined"))).toThrow("cont is not defined");
  });

  it("is not excused by an earlier release that throws under the same version", () => {
    const [upgradeFrom, machine] = [throwing(new Error("old")), throwing(new Error("new"))];
    expect(() => simulate(machine, { ...options, upgradeFrom })).toThrow(/^Your State Machine/);
    expect(simulate(machine, { ...options, upgradeFrom, mayThrow: true }).runs).toBe(1);
  });
});

describe("an upgrade fails", () => {
  it.for([counter, { ...counter }])("from the machine itself, or a copy", (upgradeFrom) => {
    expect(() => simulate(counter, { ...few, upgradeFrom })).toThrow("is the new machine");
  });

  it("if only the new release knows the commands", () => {
    const apply: typeof counter.apply = (count, command, index, version = 0) =>
      (version === 0 ? picky : counter).apply(count, command, index);
    const run = (commands: string[]) => () =>
      simulate({ ...counter, version: 1, apply }, { ...few, commands, upgradeFrom: picky });
    expect(run(["up", "new"])).not.toThrow();
    expect(run(["new"])).toThrow(/^upgradeFrom: no command of 50 runs has changed its state/);
  });

  it("if the old schema accepts no command", () => {
    const release = (field: string) => ({
      command: z.object({ [field]: z.number() }),
      initial: 0,
      apply: (count: number) => ({ state: count + 1, response: null }),
    });
    const options = { ...few, commands: [{ cents: 1 }], upgradeFrom: release("amount") };
    expect(() => simulate(release("cents"), options)).toThrow("fits its schema");
  });
});

describe("a model", () => {
  it("fails if it would allow any response", () => {
    const step = (count: number, _: string, output: unknown) => [output === count + 1 && count + 1];
    const model = { name: "a counter", initial: 0, step } as Model<number, string, number>;
    expect(() => simulate(counter, { ...few, model })).toThrow(/^model: none of 50 runs/);
  });

  it("fails if it goes on from `false`, unless that is one of its states", () => {
    const run = (step: (state: unknown, command: string, output: unknown) => unknown[]) => () =>
      simulate(counter, { ...few, model: { name: "it", initial: 0, step } });
    const judging = (next: (output: unknown) => unknown) =>
      run((_, __, it) => (it === unknown || typeof it === "number" ? [next(it)] : []));
    expect(judging(() => false)).not.toThrow();
    expect(judging((output) => (output === unknown || output === 1) && 1)).toThrow("[false] for");
  });

  it("is told that a client's commands follow each other, even without a pause", () => {
    const swapping: typeof counter = {
      ...counter,
      apply: (count) => ({ state: count + 1, response: [2, 1][count] ?? count + 1 }),
    };
    const model: Model<number, string, number> = {
      name: "a counter",
      initial: 0,
      step: (count, _, output) => (output === count + 1 ? [count + 1] : []),
    };
    // Both are planned for a time before the client has its session.
    const orders = [1, 2].map((at) => ({ at, client: 0, command: "up" }));
    const replay = tokenOf({ seed: 1, servers: 3, leases: false, orders, faults: [] });
    expect(simulate(counter, { ...few, model, replay }).runs).toBe(1);
    expect(() => simulate(swapping, { ...few, model, replay })).toThrow(/^Your Model/);
  });

  it("with too many orders to try is asked about that of the log", () => {
    const orders = Array.from({ length: 24 }, (_, client) => {
      return { at: 2000, client, command: String(client) };
    });
    const last = { at: 4000, client: 0, command: "sum" };
    const plan = { seed: 1, servers: 3, leases: false, orders: [...orders, last], faults: [] };
    const next = (sum: number, command: string): number => (31 * sum + Number(command)) % 1e12;
    const machine = (error: number) => ({
      initial: 0,
      apply: (sum: number, command: string) =>
        command === "sum"
          ? { state: sum, response: sum + error }
          : { state: next(sum, command), response: 0 },
    });
    const model: Model<number, string, number> = {
      name: "a checksum",
      initial: 0,
      step: (sum, command, output) => {
        if (command !== "sum") return [next(sum, command)];
        return output === sum ? [sum] : [];
      },
    };
    const options = { ...few, model, replay: tokenOf(plan) };
    expect(simulate(machine(0), options).runs).toBe(1);
    expect(() => simulate(machine(0.5), options)).toThrow("no order that the search has tried");
  });
});

it("clusterPlans refuses an invariant, which it would ignore", () => {
  const options = { commands: fc.constant("up"), invariant: () => false };
  expect(() => clusterPlans(options)).toThrow("there is no invariant");
});

it("simulateStored refuses a function that expects a state", async () => {
  const machineIn = (folder: string) =>
    sqliteMachine({ file: `${folder}/db`, schema: "CREATE TABLE t (a)", apply: () => null });
  const commands = (_: unknown, _now: number, state = { token: 0 }) => `complete ${state.token}`;
  await expect(simulateStored(machineIn, { commands, stateOf: () => 0, seed: 1 })).rejects.toThrow(
    "has no state to give",
  );
});

it("checkDeterminism refuses a function for its commands", () => {
  expect(() => checkDeterminism(counter, (() => "up") as never)).toThrow("expected a list");
});

it("checkDeterminism refuses a machine whose schema it would ignore", () => {
  const machine = {
    command: z.object({ kind: z.string() }),
    initial: 0,
    snapshot: String,
    restore: Number,
    apply: (state: number, { kind }: { kind: string }) => {
      return { state: kind === "roll" ? Math.random() : state, response: null };
    },
  };
  expect(checkDeterminism(machine as never, ['{"kind":"roll"}'])).toContain("has a schema");
});
