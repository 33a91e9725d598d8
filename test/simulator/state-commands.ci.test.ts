/** Commands that read the state, and what the reports of a state machine's properties show. */
import * as fc from "fast-check";
import { describe, expect, it, vi } from "vitest";
import { z } from "zod";
import { sqliteMachine } from "../../shell/index.ts";
import { clusterPlans, clusterProperty } from "../../simulator/fast-check.ts";
import { SimulationError, simulate } from "../../simulator/index.ts";
import { runDetailsOf } from "../tools/run-details.ts";

function thrownBy(work: () => unknown): SimulationError {
  try {
    work();
  } catch (error) {
    if (error instanceof SimulationError) return error;
    throw error;
  }
  throw new Error("it has passed");
}

async function checked(
  property: ReturnType<typeof clusterProperty>,
  seed = 1,
): Promise<SimulationError> {
  const { errorInstance } = await runDetailsOf(property, { seed });
  expect(errorInstance).toBeInstanceOf(SimulationError);
  return errorInstance as SimulationError;
}

type Job = { token: number | null; done: number };

/** A claim's token is its index in the log, which only the cluster's own state can tell. */
const jobs = (gain: number) => ({
  initial: { token: null, done: 0 } as Job,
  apply(job: Job, command: string, index: number) {
    if (command === "claim") return { state: { ...job, token: 1000 + index }, response: "ok" };
    if (command !== `complete ${job.token}`) return { state: job, response: "refused" };
    return { state: { token: null, done: job.done + gain }, response: "ok" };
  },
});
const next = ({ token }: Job): string => (token === null ? "claim" : `complete ${token}`);
const commands = (_random: unknown, _now: number, job: Job) => next(job);
const drawn = fc.constant((_now: number, job: Job) => next(job));
const invariant = ({ done }: Job) => done < 2;

describe("a command that depends on the state", () => {
  it.for([0, 1])("is accepted by the cluster, with wholeServers %i", (wholeServers) => {
    const error = thrownBy(() => simulate(jobs(1), { commands, invariant, seed: 1, wholeServers }));
    expect(error.report).toMatch(/complete 10\d\d -> "?ok/);
    expect(error.report).toMatch(/This run has [4-6] commands/);
    // The token has the texts, so it needs no generator.
    const options = { commands: ["unused"], invariant, replay: error.replay };
    expect(error.report).toContain(thrownBy(() => simulate(jobs(1), options)).report);
  });

  it("shows a changed rule without a version, to both kits", async () => {
    const upgradeFrom = jobs(1);
    const errors = [
      thrownBy(() => simulate(jobs(2), { commands, upgradeFrom, seed: 1 })),
      await checked(clusterProperty(jobs(2), { commands: drawn, upgradeFrom })),
    ];
    for (const { report } of errors) {
      expect(report).toMatch(/^Your Upgrade: .* has another state after "complete 10\d\d"/);
    }
  });

  const hidden: Record<string, (...given: never[]) => string> = {
    "a default": (_: unknown, _now: number, job: Job = jobs(1).initial) => next(job),
    "a rest parameter": (...given: unknown[]) => next(given[2] as Job),
    "a wrapper": vi.fn((...given: Parameters<typeof commands>) => commands(...given)),
  };
  it.each(Object.entries(hidden))("gets the state behind %s", async (_, make) => {
    const short = { invariant, length: 12, faults: [] };
    const options = { ...short, commands: make as typeof commands, seed: 1 };
    expect(thrownBy(() => simulate(jobs(1), options)).rule).toBe("Your Invariant");
    const property = clusterProperty(jobs(1), {
      commands: fc.constant((...given: [number, Job]) => options.commands(null, ...given)),
      ...short,
    });
    expect((await checked(property)).rule).toBe("Your Invariant");
  });

  it("gets a state that it only compares", () => {
    const door = {
      initial: "shut",
      apply: (_: string, to: string) => ({ state: to, response: 0 }),
    };
    const error = thrownBy(() =>
      simulate(door, {
        commands: (_random, _now, state = "shut") => (state === "open" ? "broken" : "open"),
        invariant: (state) => state !== "broken",
        seed: 1,
      }),
    );
    expect(error.report).toContain("This run has 2 commands");
  });

  it("is checked for determinism at its own index of the log", () => {
    const forgetful = {
      ...jobs(1),
      snapshot: ({ token }: Job) => JSON.stringify({ token, done: 0 }),
      restore: (text: string): Job => JSON.parse(text),
      apply(job: Job, command: string, index: number) {
        return { state: jobs(1).apply(job, command, index).state, response: job.done };
      },
    };
    const { report } = thrownBy(() =>
      simulate(forgetful, { commands, seed: 1, length: 12, faults: [] }),
    );
    expect(report).toMatch(/^Your State Machine: .*restored from the snapshot/);
  });

  it("gives the same runs for the same seed", () => {
    const run = () => simulate(jobs(1), { commands, seed: 1, runs: 3 }).hash;
    expect(run()).toBe(run());
  });

  it("gets the database of a sqliteMachine", () => {
    const machine = sqliteMachine({
      file: "unused",
      schema: "CREATE TABLE rows (count INTEGER)",
      apply: (db, text) => void db.prepare("INSERT INTO rows VALUES (?)").run(text),
    });
    const counts = new Set<unknown>();
    simulate(machine, {
      ...{ seed: 1, runs: 1, length: 8 },
      commands: (_random, _now, db) => {
        counts.add(db.prepare("SELECT count(*) AS count FROM rows").get()?.["count"]);
        return "1";
      },
    });
    expect(counts.size).toBeGreaterThan(2);
  });

  it("is refused by clusterPlans, which has no machine", async () => {
    const plans = clusterPlans({ commands: drawn as never });
    await expect(fc.sample(plans, { seed: 1 })).rejects.toThrow(
      "only `clusterProperty` has a state",
    );
  });
});

describe("a function with a counter", () => {
  const ids = {
    initial: [] as readonly string[],
    apply: (all: readonly string[], id: string) => ({ state: [...all, id], response: null }),
  };
  const isUnique = (all: readonly string[]) => new Set(all).size === all.length;

  it("is called once for each command", () => {
    let calls = 0;
    const options = { commands: () => `add ${calls++}`, invariant: isUnique, seed: 1, runs: 3 };
    expect(simulate(ids, options).counts["commands"]).toBe(calls);
  });

  it("has its failure shrunk and replayed, by both kits", async () => {
    let calls = 0;
    const make = () => `add ${calls++}`;
    const invariant = (all: readonly string[]) => !all.includes("add 7");
    const first = thrownBy(() => simulate(ids, { commands: make, invariant, seed: 1 }));
    calls = 0;
    const second = await checked(clusterProperty(ids, { commands: fc.constant(make), invariant }));
    for (const { report, replay } of [first, second]) {
      expect(report).toContain("This run has 1 command and 0 faults");
      const again = thrownBy(() => simulate(ids, { commands: make, invariant, replay }));
      expect(report).toContain(again.report);
    }
  });
});

describe("clusterProperty", () => {
  const sum = { initial: 0, apply: (n: number, add: string) => ({ state: n + +add, response: 0 }) };

  it("shrinks the values in commands, and its path repeats that", async () => {
    const options = { commands: fc.nat(1e6).map(String), invariant: (n: number) => n < 5000 };
    const { errorInstance, counterexamplePath } = await runDetailsOf(
      clusterProperty(sum, options),
      {
        seed: 1,
      },
    );
    expect(String(errorInstance)).toContain('does not hold after "5000"');
    const again = await runDetailsOf(clusterProperty(sum, options), {
      seed: 1,
      path: counterexamplePath ?? "",
    });
    expect(String(again.errorInstance)).toBe(String(errorInstance));
  });

  it("needs few runs to report a snapshot that reorders a queue", async () => {
    let applied = 0;
    const queue = {
      initial: new Map<string, boolean>(),
      apply(all: Map<string, boolean>, id: string) {
        applied++;
        return { state: all.set(id, true), response: [...all.keys()][0] };
      },
      // An object sorts the keys "2" and "10" before all others.
      snapshot: (all: Map<string, boolean>) => JSON.stringify(Object.fromEntries(all)),
      restore: (text: string) => new Map<string, boolean>(Object.entries(JSON.parse(text))),
    };
    const upgradeFrom = { ...queue, apply: queue.apply.bind(queue) };
    const options = { commands: fc.constantFrom("2", "10", "a"), upgradeFrom };
    expect((await checked(clusterProperty(queue, options))).report).toMatch(
      /This run has [2-4] commands/,
    );
    expect(applied).toBeLessThan(500_000);
  });

  it("says what its runs have reached", async () => {
    const faults = ["crash", "partition"];
    const property = clusterProperty(sum, { commands: fc.constant("1"), faults, wholeServers: 0 });
    expect(property.coverage().unreached).toEqual(expect.arrayContaining(faults));
    await fc.assert(property, { seed: 1, numRuns: 10 });
    expect(property.coverage()).toMatchObject({ runs: 10, unreached: [] });
    expect(property.coverage().reached).toContain("elections");
  });

  it("keeps the error and the line of an expect in an invariant", async () => {
    const options = {
      commands: fc.constant("1"),
      invariant: (n: number) => expect([n]).toEqual([0]),
    };
    const error = await checked(clusterProperty(sum, options));
    expect(error.cause).toMatchObject({ actual: [1], expected: [0] });
    expect(error.report).toMatch(/\n {2}at state-commands.ci.test.ts:\d+/);
  });
});

describe("a report", () => {
  it("shows the commands also if no cluster has started", () => {
    const machine = {
      initial: { isHeld: false, retryAfter: 0 },
      apply(job: { isHeld: boolean; retryAfter: number }, command: string) {
        if (command === "take") return { state: { ...job, isHeld: true }, response: null };
        if (!job.isHeld) return { state: job, response: null };
        return { state: { isHeld: false, retryAfter: Math.random() }, response: null };
      },
    };
    const { report } = thrownBy(() => simulate(machine, { commands: ["take", "fail"], seed: 1 }));
    expect(report).toContain("The commands, in order:\n  take\n  fail\n");
  });

  it("does not blame a schema that is the same in both releases", () => {
    const release = (limit: number) => ({
      command: z.object({ id: z.string() }),
      initial: 0,
      apply: (count: number) => ({ state: count + 1, response: count + 1 >= limit }),
    });
    const options = { commands: [{ id: "a" }], upgradeFrom: release(1000), seed: 1 };
    const { report } = thrownBy(() => simulate(release(4), options));
    expect(report).toContain("This run has 4 commands");
    expect(report).not.toMatch(/schema|twice/);
  });
});
