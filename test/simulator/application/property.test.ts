/** What `applicationProperty` does with the user's code, and what it reports. */

import assert from "node:assert/strict";
import { AsyncLocalStorage } from "node:async_hooks";
import crypto from "node:crypto";
import { readFile } from "node:fs/promises";
import timers, { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import * as fc from "fast-check";
import { describe, expect, test, vi } from "vitest";
import { type EmbeddedServer, OutcomeUnknown, sqliteMachine } from "../../../shell/index.ts";
import { applicationProperty, type SimulatedCluster } from "../../../simulator/fast-check.ts";
import { sum } from "../../shell/api/servers.ts";
import {
  CALM,
  type Cluster,
  failure,
  idle,
  passes,
  SMALL,
  type Test,
  testOf,
} from "./small-runs.ts";

/** A test that ends with `last`, which gets the cluster and a handler that takes two seconds. */
const endingWith =
  (last: (cluster: Cluster, slow: () => Promise<unknown>) => unknown): Test =>
  async (cluster) => {
    const connect = await cluster.start(() => () => sleep(2000));
    await cluster.runClients();
    await last(cluster, connect());
  };

describe("the code of a server", () => {
  test("ends at a crash, whatever it awaits, and starts again", async () => {
    const { counts } = await passes(
      async (cluster) => {
        const outside = cluster.external(() => sleep(30));
        let starts = 0;
        await cluster.start((server) => {
          starts++;
          const note = () => assert.notEqual(server.status().role, "stopped");
          const repeat = async (wait: () => Promise<unknown>) => {
            for (; ; await sleep(5)) await wait().then(note, note);
          };
          const events = server.subscribe();
          void repeat(() =>
            server
              .session()
              .propose("1")
              .then(() => sleep(50)),
          );
          void repeat(() => events.next());
          void repeat(() => server.failed);
          void repeat(outside);
          setInterval(note, 20);
          server.whileLeader((signal) => {
            signal.addEventListener("abort", note);
            return sleep(10_000, null, { signal }).finally(note);
          });
        });
        await cluster.runClients();
        assert(starts > cluster.ids.length);
      },
      { faults: ["crash"] },
      3,
    );
    expect(counts["a leader crashes"]).toBeGreaterThan(0);
  });

  test("freezes in a pause with its server, while a client goes on", async () => {
    const longest = { server: 0, client: 0 };
    const watch = (name: keyof typeof longest, step: () => Promise<unknown>) => async () => {
      for (let count = 0; count < 150; count++) {
        const began = performance.now();
        await step();
        longest[name] = Math.max(longest[name], performance.now() - began);
      }
    };
    await passes(
      testOf(
        () => void watch("server", () => sleep(20))(),
        watch("client", () => sleep(20)),
      ),
      { faults: ["pause"], longestFault: 5000, timeToRecover: 60_000 },
      5,
    ).then(({ reached }) =>
      expect(reached).toContain("a paused leader wakes after another was elected"),
    );
    expect(longest.server).toBeGreaterThan(500);
    expect(longest.client).toBeLessThan(25);
  });

  test("a client that holds a server learns of its crash", async () => {
    const errors = new Set<string>();
    await passes(
      async (cluster) => {
        const servers: EmbeddedServer<number, number>[] = [];
        await cluster.start((server) => void servers.push(server));
        const propose = (it: (typeof servers)[number]) =>
          it.propose("1").catch((error) => errors.add(error.name));
        await cluster.runClients(() => Promise.all(servers.map(propose)));
      },
      { faults: ["crash"], length: 20 },
      2,
    );
    expect(errors).toContain("Stopped");
  });

  test("a call whose connection breaks has taken effect before the cluster is settled", async () => {
    let doubts = 0;
    await passes(
      async (cluster) => {
        const connect = await cluster.start((server) => async () => {
          await sleep(400);
          await server.session().propose("1");
        });
        await cluster.runClients(() =>
          connect()().catch((error) => (doubts += Number(error instanceof OutcomeUnknown))),
        );
        const settled = await cluster.read();
        await sleep(2000);
        assert.equal(await cluster.read(), settled);
      },
      { faults: ["pause"], longestFault: 6000, timeToRecover: 30_000, length: 10 },
      3,
    );
    expect(doubts).toBeGreaterThan(0);
  });
});

describe("time and chance", () => {
  test("every timer and clock follows virtual time, and keeps the caller's context", async () => {
    const store = new AsyncLocalStorage<string>();
    const read = () => [
      ...[
        Date.now(),
        Date.parse(new Date().toISOString()),
        performance.now(),
        process.uptime() * 1000,
      ],
      ...[Number(process.hrtime.bigint()) / 1e6, process.hrtime()[0] * 1000],
    ];
    const operation = async () => {
      const before = read();
      clearTimeout(setTimeout(() => assert.fail(), 10));
      clearTimeout(Number(setTimeout(() => assert.fail(), 10)));
      const seen = store.run(
        "mine",
        () => new Promise((r) => setTimeout(() => r(store.getStore()), 1000)),
      );
      assert.equal(await seen, "mine");
      await assert.rejects(sleep(5000, 0, { signal: AbortSignal.timeout(1000) }), /AbortError/);
      let ticks = 0;
      for await (const _ of timers.setInterval(500)) if (++ticks === 2) break;
      await timers.setImmediate();
      const elapsed = read().map((it, at) => Math.round(it - (before[at] ?? 0)));
      assert.deepEqual(elapsed, Array(6).fill(3000));
    };
    const { counts } = await passes(testOf(idle, operation), {
      ...CALM,
      length: 1,
      timeToRecover: 9000,
    });
    expect(counts["operations"]).toBe(1);
  });

  test("a date format has the virtual date, and the processor time is real", async () => {
    const run = endingWith(() => {
      const format = new Intl.DateTimeFormat("en", { year: "numeric", timeZone: "UTC" });
      assert.deepEqual([format.format(), format.formatToParts()[0]?.value], ["2030", "2030"]);
      assert.equal(format.format(0), "1970");
      assert(process.cpuUsage().user > 0);
    });
    const before = Object.getOwnPropertyDescriptors(Intl.DateTimeFormat.prototype);
    await passes(run, CALM);
    expect(Object.getOwnPropertyDescriptors(Intl.DateTimeFormat.prototype)).toEqual(before);
  });

  test("a sleep is virtual even if a module has saved the real function", async () => {
    const saved = promisify(setTimeout);
    const operation = async () => {
      const began = Date.now();
      assert.equal(await saved(2000, "value"), "value");
      await assert.rejects(saved(2000, null, { signal: AbortSignal.timeout(100) }));
      assert.equal(Date.now() - began, 2100);
    };
    const { counts } = await passes(testOf(idle, operation), { ...CALM, length: 1 });
    expect(counts["operations"]).toBe(1);
  });

  test("a seed decides all random values, and no two are equal", async () => {
    const draw = async () => {
      const values: string[] = [];
      const operation = () =>
        values.push(
          ...[Math.random(), crypto.randomInt(2 ** 40), crypto.randomInt(5, 2 ** 40)].map(String),
          ...[crypto.randomUUID(), globalThis.crypto.randomUUID()],
          crypto.randomBytes(40).toString("hex"),
          crypto.randomFillSync(Buffer.alloc(12), 4).toString("hex"),
          crypto.getRandomValues(new Uint32Array(2)).join(),
        );
      await passes(testOf(idle, operation), CALM);
      return values;
    };
    const values = await draw();
    expect(new Set(values).size).toBe(32);
    expect(await draw()).toEqual(values);
  });

  test("other code keeps the real timers, and a failure restores the globals", async () => {
    const globals = () => [setTimeout, Date, Date.now, Math.random, sleep, performance.now];
    const [before, listeners] = [globals(), process.listeners("unhandledRejection")];
    const failing = failure(testOf(idle, () => assert.fail("always")));
    await sleep(1);
    expect(new Date().getFullYear()).not.toBe(2030);
    await failing;
    for (const [at, it] of globals().entries()) expect(it).toBe(before[at]);
    expect(process.listeners("unhandledRejection")).toEqual(listeners);
  });

  test("two properties can run at once, also under a runner's fake timers", async () => {
    const run = () =>
      passes(
        testOf(idle, () => sleep(Math.random() * 100)),
        {},
      );
    const alone = await run();
    vi.useFakeTimers();
    const together = await Promise.all([run(), run()]).finally(() => vi.useRealTimers());
    expect(together).toEqual([alone, alone]);
  });
});

describe("work that the test has not awaited", () => {
  const late = () => assert.fail("late");
  test.for<[string, Test]>([
    ["a read", endingWith((cluster) => void cluster.read().then(late))],
    ["a slow call", endingWith((_, slow) => void slow().then(late))],
    ["a long timer", endingWith(() => void setTimeout(late, 15_000))],
    ["a client's timer", testOf(idle, () => void sleep(5000).then(late))],
  ])("fails the run after %s", async ([, run]) => {
    const { report } = await failure(run, { ...CALM, length: 1, timeToRecover: 18_000 });
    expect(report).toMatch(/^Your Assertion: late/);
  });

  test("may go on for ever", async () => {
    const run = endingWith((cluster) => {
      setInterval(() => cluster.read(), 50);
      setTimeout(() => assert.fail("in an hour"), 3_600_000);
    });
    expect((await passes(run, CALM)).runs).toBe(1);
  });
});

test("eventually waits for a lookup to find something, and passes a check that asserts", async () => {
  const run = endingWith(async (cluster) => {
    const found = new Map<string, { id: string }>();
    const assertEmpty = () => assert.equal(found.size, 0);
    await cluster.eventually(() => assertEmpty());
    await cluster.eventually(() => assert(!found.get("a")));
    await cluster.eventually(() => expect(found.get("a")).toBeUndefined());
    await cluster.eventually(async () => {
      for (const id of ["a"].map((it) => it)) assert.equal(found.get(id), undefined);
    });
    const checks = [
      () => found.get("a"),
      () => found.get("a")?.id,
      () => found.size,
      () => [...found.values()][0],
      async () => {
        await cluster.read();
        return [...found.values()].find((it) => it.id.startsWith("a"));
      },
    ];
    for (const check of checks) {
      found.clear();
      setTimeout(() => found.set("a", { id: "a" }), 100);
      // @ts-expect-error: the types refuse a result that may be undefined.
      await cluster.eventually(check);
      assert.equal(found.size, 1, String(check));
    }
  });
  expect((await passes(run, CALM)).runs).toBe(1);
});

test("whileLeader tries again after the TypeError of an external system", async () => {
  let attempts = 0;
  const run: Test = async (cluster) => {
    const fetch = cluster.external(() => Promise.reject(new TypeError(`failed ${++attempts}`)));
    await testOf((server) => server.whileLeader(() => fetch()))(cluster);
  };
  await passes(run, CALM);
  expect(attempts).toBeGreaterThan(2);
});

describe("a report", () => {
  test("shows what the code has read, once, and the gaps of a subscriber", async () => {
    const { report } = await failure(async (cluster) => {
      const connect = await cluster.start((server) => async () => {
        await server.propose("5");
        server.stale();
        await server.read();
        await server.read();
        await server.subscribe({ after: 0 }).next();
      });
      await connect()();
      assert.fail();
    });
    expect(report).toContain("n1 calls server.stale() -> 5");
    expect(report.split("n1 calls server.read() -> 5")).toHaveLength(2);
    expect(report).toContain("a subscriber of n1 gets a gap");
  });

  test("has the assertion's message, line and error, and a token that repeats it", async () => {
    const run: Test = async (cluster) => {
      const connect = await cluster.start((server) => server.session());
      await cluster.runClients(() => connect().propose("1"));
      expect(await cluster.read()).toBeLessThan(2);
    };
    const error = await failure(run);
    expect(error.report).toMatch(/^Your Assertion: expected 2 to be less than 2\n {2}at property/);
    expect(error.report).toContain("calls propose('1') at n1 -> 2");
    expect(error.report).toContain("This run has 2 operations and 0 faults");
    expect(error.cause).toMatchObject({ name: "AssertionError" });
    expect(error.report).toContain((await failure(run, { replay: error.replay })).report);
  });

  const never = () => new Promise(idle);
  const swallowed: Test = async (cluster) => {
    const outside = cluster.external(() => assert.fail("fenced"));
    await testOf(idle, () => outside().catch(idle))(cluster);
  };
  const unawaited: Test = async (cluster) => {
    await testOf(idle)(cluster);
    void cluster.eventually(() => false);
  };
  const retryForEver = async () => {
    const signal = AbortSignal.abort();
    for (;;) await sleep(100, null, { signal }).catch(idle);
  };
  test.for<[string, Test, RegExp]>([
    ["an operation that returns false", testOf(idle, () => false), /of c\d returns false/],
    [
      "a mistake in a leader's work",
      testOf((it) => it.whileLeader(() => JSON.parse("null").field)),
      /whileLeader at n1 throws TypeError/,
    ],
    ["a loop that catches an abort", retryForEver, /^Progress: this loop begins timers or calls/],
    [
      "a rejection",
      testOf(() => void Promise.reject(new Error("x"))),
      /of n1, nothing catches Error: x/,
    ],
    [
      "a timer that throws",
      testOf(() => setTimeout(() => JSON.parse("{"), 5)),
      /catches SyntaxError/,
    ],
    ["a program that throws", testOf(() => JSON.parse("{")), /the program of n1 throws Syntax/],
    ["an assertion that its caller catches", swallowed, /^Your Assertion: fenced/],
    [
      "an assertion of a leader",
      testOf((it) => it.whileLeader(() => assert.fail("led"))),
      /n: led/,
    ],
    ["an operation that hangs", testOf(idle, never), /^Progress: an operation of c\d has not/],
    ["a test that hangs", never, /^Progress: the test has not returned after 3000 ms/],
    [
      "a wait for the clock",
      testOf(idle, () => {
        while (Date.now() > 0);
      }),
      /waits for the clock/,
    ],
    ["a test without faults", (cluster) => cluster.start(idle), /before `await cluster.runClients/],
    ["a check that nobody awaits", unawaited, /before `await cluster.eventually/],
  ])("tells of %s", async ([, run, report]) => {
    expect((await failure(run, { ...CALM, length: 1 })).report).toMatch(report);
  });

  test("says that real I/O made the replay differ, and does not shrink", async () => {
    let runs = 0;
    const { report } = await failure(async (cluster) => {
      // Real I/O takes another time in each run. A counter makes sure of that.
      const delay = ++runs;
      await testOf(idle, async () => {
        void readFile(import.meta.filename);
        await sleep(delay);
        cluster.log("has read");
        assert.fail("late");
      })(cluster);
    });
    expect(report).toMatch(/The replay differs from \d+ ms on, so this run is not shrunk/);
    expect(report).toMatch(/Your code uses a file at property.test.ts:\d+/);
  });

  test("says that runs leave something behind, and does not shrink to nothing", async () => {
    const seen: number[] = [];
    const { report } = await failure(async (cluster) => {
      await testOf(idle, () => seen.push(1))(cluster);
      assert(seen.length <= 4);
    });
    expect(report).toContain("A run that has passed before fails when it is repeated");
  });
});

test("a machine that works in place begins each run anew, and keeps its initial state", async () => {
  const apply = (all: string[], item: string) => ({ state: all, response: all.push(item) });
  const machine = { initial: [] as string[], apply };
  const run = async (cluster: SimulatedCluster<string[], number>) => {
    const connect = await cluster.start((server) => server.session());
    assert.equal(await connect().propose("first"), 1);
    await cluster.runClients();
  };
  await fc.assert(applicationProperty(machine, run, SMALL), { seed: 1, numRuns: 2 });
  expect(machine.initial).toEqual([]);
});

test("coverage names what the runs have not reached", async () => {
  const { runs, reached, unreached, summary } = await passes(testOf(idle), { faults: ["crash"] });
  expect(runs).toBe(1);
  expect(reached).toContain("crash");
  expect(unreached).toContain("a client loses the answer to a call");
  expect(summary).toContain("Not reached: ");
});

test("bad arguments are refused at once", () => {
  const withOptions = (options: object) => () => applicationProperty(sum, idle, options);
  expect(withOptions({ fault: [] })).toThrow("there is no fault; there are");
  expect(withOptions({ faults: ["fire"] })).toThrow("faults: there is no fire");
  expect(withOptions({ servers: 0 })).toThrow("servers: 0 is not a whole number from 1");
  expect(withOptions({ duration: 3, longestFault: 20 })).toThrow("these are milliseconds");
  expect(withOptions({ replay: "nonsense" })).toThrow("replay: this is no token");
  const onDisk = sqliteMachine({ file: "unused.db", schema: "", apply: () => null });
  expect(() => applicationProperty(onDisk as never, idle)).toThrow("cannot wait for real files");
});
