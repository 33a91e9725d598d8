/** A test of an application that passes has checked something, and a sound one still passes. */
import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { applicationProperty } from "../../../simulator/fast-check.ts";
import { sum } from "../../shell/api/servers.ts";
import { runDetailsOf } from "../../tools/run-details.ts";
import {
  CALM,
  calling,
  failure,
  idle,
  type Options,
  passes,
  type Server,
  SMALL,
  type Test,
  testOf,
} from "./small-runs.ts";

const add = (server: Server) => server.session().propose("1");
const raise = (error: Error) => {
  throw error;
};
/** As a web framework, which answers every error. */
const served = (route: (server: Server, count: number) => unknown) =>
  calling(async (server, count) => {
    try {
      const answer = await route(server, count);
      return answer instanceof Response ? answer : Response.json(answer);
    } catch (error) {
      return new Response(String(error), { status: 500 });
    }
  });
/** A machine whose second command runs `act`. */
const stumbling = (act: () => unknown) => ({
  initial: 0,
  apply: (count: number) => ({ state: count + 1, response: count === 1 ? act() : null }),
});
const list = () => ({
  initial: [],
  apply: (all: string[], item: string) => ({ state: all, response: all.push(item) }),
});
const THREE = { faults: [], servers: 3 };
const nothing = JSON.parse("null");

/** The clients order, and a mail follows each order after `delay`, unless it `isForgotten`. */
const mailing =
  (
    checkOf: (mails: Map<number, string>, id: number) => () => unknown,
    isForgotten = (_id: number) => false,
    delay = 0,
  ): Test =>
  async (cluster) => {
    const mails = new Map<number, string>();
    const ids: number[] = [];
    await calling(async (server, id) => {
      await add(server);
      ids.push(id);
      if (!isForgotten(id)) setTimeout(() => mails.set(id, "Thank you"), delay);
    })(cluster);
    for (const id of ids) await cluster.eventually(checkOf(mails, id) as () => void);
  };
/** A test that ends with `last`, which gets a handler that answers false. */
const asking =
  (last: (ask: () => Promise<boolean>) => unknown): Test =>
  async (cluster) => {
    const connect = await cluster.start(() => () => false);
    await cluster.runClients();
    await last(connect());
  };
const lookUp = (mails: Map<number, string>, id: number) => mails.get(id);

describe("a sound test passes", () => {
  test.for<[string, Test, Options?]>([
    ["with a refusal", calling((it, count) => (count % 2 ? raise(new Error("no")) : add(it)))],
    [
      "with a TypeError for bad input",
      calling((it, count) => (count % 2 ? raise(new TypeError("expected a name")) : add(it))),
    ],
    ["with bad input that Node refuses", served((it, n) => (n % 2 ? new URL("none") : add(it)))],
    ["with an apply that refuses", calling(add), { machine: stumbling(() => raise(Error("no"))) }],
    ["whose data has a status", calling(async (it) => ({ sum: await add(it), status: 503 }))],
    [
      "whose logger copes with any value",
      testOf(idle, () => (async () => JSON.stringify(1n))().catch(idle)),
    ],
    [
      "that awaits a false, at once or later",
      asking(async (ask) => {
        const later = ask();
        assert(!(await ask()));
        await sleep(100);
        assert(!(await later));
      }),
    ],
    ["that only reads", calling((server) => server.read())],
    ["that only reads what may be old", calling((server) => server.stale())],
    [
      "with one call, mostly at a follower",
      calling((it) => it.propose("1")),
      { ...THREE, length: 1 },
    ],
    [
      "that expects a mistake",
      testOf(idle, () => {
        assert.throws(() => nothing.field, TypeError);
        expect(() => assert.fail()).toThrow();
      }),
    ],
    ["whose check asserts", mailing((mails, id) => () => assert(mails.has(id)), undefined, 1000)],
    ["whose check expects", mailing((mails, id) => () => expect(mails.has(id)).toBe(true))],
    [
      "whose check stumbles while it waits",
      mailing((mails, id) => () => (mails.get(id) as string).length > 0, undefined, 1000),
    ],
    ["whose check finds late", mailing((mails, id) => () => lookUp(mails, id), undefined, 600)],
    [
      "with one helper for both kinds of checks",
      async (cluster) => {
        const until = (check: () => unknown) => cluster.eventually(() => check() as boolean);
        await calling(add)(cluster);
        await until(() => true);
        await until(() => assert(true));
      },
    ],
    [
      "whose states have a cache, and keys in any order",
      calling(add),
      {
        ...THREE,
        machine: (id: string) => ({
          initial: id === "n1" ? { a: 0, b: 0 } : { b: 0, a: 0 },
          apply: (state: { a: number }) => ({ state: { ...state, a: state.a + 1 }, response: 0 }),
        }),
      },
    ],
    [
      "whose worker never stops proposing",
      testOf((server) => setInterval(() => add(server).catch(idle), 3)),
      THREE,
    ],
  ])("%s", async ([, run, options]) => {
    expect((await passes(run, { ...CALM, ...options }, 3)).runs).toBe(3);
  });
});

describe("a run fails", () => {
  const caught = (act: () => unknown) => async () => {
    try {
      act();
    } catch {}
  };
  const notFound = () => new Response("no such route", { status: 404 });
  test.for<[string, Test, RegExp, Options?]>([
    [
      "at a mistake in a handler",
      calling((it, count) => (count === 2 ? nothing.field : add(it))),
      /^Your Code: a handler of n1 throws TypeError: Cannot read/,
    ],
    [
      "at a mistake that a framework answers",
      served((it, count) => (count === 2 ? nothing.field : add(it))),
      /^Your Code: the code of n1 throws TypeError.*\n {2}at no-empty-pass.*\n.*even if your code/,
    ],
    [
      "at an assertion that a framework answers",
      served(async (it) => assert.notEqual(await add(it), 2)),
      /^Your Assertion: /,
    ],
    [
      "at an expectation that a client catches",
      testOf(
        idle,
        caught(() => expect(1).toBe(2)),
      ),
      /1 to be 2/,
    ],
    ["at an assertion that a worker catches", testOf(caught(() => assert.fail("own"))), /n: own/],
    [
      "at an assertion in apply",
      calling(add),
      /n: twice/,
      { machine: stumbling(() => assert.fail("twice")) },
    ],
    [
      "at a mistake in apply",
      calling(add),
      /throws TypeError/,
      { machine: stumbling(() => nothing.field) },
    ],
    [
      "at a mistake in a fake",
      (cluster) => {
        const send = cluster.external(() => nothing.field);
        return testOf(idle, () => send().catch(idle))(cluster);
      },
      /an external system throws TypeError/,
    ],
    [
      "at a method that a fake lacks",
      (cluster) => {
        const bank = cluster.external({ charges: {} as { create: () => void } });
        return testOf(idle, () => bank.charges.create().catch(idle))(cluster);
      },
      /charges.create is not a function/,
    ],
    ["if an assertion gets a promise", asking((ask) => assert(ask())), /nobody awaits the call/],
    ["if an operation returns its work", testOf(idle, () => idle), /returns a function/],
    [
      "if every call is refused",
      calling((_, count) => raise(new Error(`order ${count} has no item`))),
      /^Your Test: no call of a client succeeds.*\n.*like this: Error: order 0 has no item/,
    ],
    ["if every response is an error", served(notFound), /like this: Response 404 'no such route'/],
    [
      "if only the reads succeed",
      served((server, count) => (count % 2 ? notFound() : server.read())),
      /lead to no proposal that succeeds.*\n.*like this: Response 404/,
    ],
    [
      "if only the reads and a worker succeed",
      async (cluster) => {
        const connect = await cluster.start((server) => {
          setInterval(() => add(server).catch(idle), 100);
          return { get: () => server.read(), put: notFound };
        });
        await cluster.runClients(() => Promise.allSettled([connect().get(), connect().put()]));
      },
      /lead to no proposal that succeeds/,
    ],
    [
      "if only the old release works",
      async (cluster) => {
        const upgradeFrom = (server: Server) => () => add(server);
        const connect = await cluster.start(() => () => raise(Error("unset")), { upgradeFrom });
        await cluster.runClients(() => connect()().catch(idle));
      },
      /no call of a client succeeds.*\n.*unset/,
      { length: 12 },
    ],
    [
      "if the handlers use no cluster",
      calling(() => ({ error: "bad" })),
      /like this: { error: 'bad' }/,
    ],
    [
      "if a handler hides that its proposals fail, while a worker's succeed",
      async (cluster) => {
        const connect = await cluster.start((server) => {
          setInterval(() => add(server).catch(idle), 200);
          return () => server.propose("bad").catch(() => "sorry");
        });
        await cluster.runClients(() => connect()());
      },
      /no proposal of a handler succeeds.*\n.*like this: Refused: .*no number/,
      { ...THREE, machine: { ...sum, check: (it: string) => (it === "1" ? null : "no number") } },
    ],
    [
      "if a handler changes the state that it has read",
      calling(async (server, count) => {
        await server.session().propose(`post${count}`);
        Object(server.stale()).reverse();
      }),
      /^Replicas Agree: n1 and n\d have different states/,
      { ...THREE, machine: list },
    ],
    [
      "if apply draws a number",
      calling(add),
      /^Replicas Agree/,
      { ...THREE, machine: { initial: 0, apply: () => ({ state: Math.random(), response: 0 }) } },
    ],
    [
      "if apply throws on one server only",
      calling(add),
      /^Replicas Agree: n\d serves nobody/,
      { ...THREE, machine: (id: string) => stumbling(() => id === "n3" && raise(Error("no"))) },
    ],
    [
      "if the state has no snapshot",
      calling(add),
      /^Your State Machine: .*no-snapshot/,
      { machine: { initial: {}, apply: () => ({ state: { idle }, response: 0 }) } },
    ],
    [
      "if some mails are missing",
      mailing(
        (mails, id) => () => lookUp(mails, id),
        (id) => id % 3 === 2,
      ),
      /still returns undefined/,
    ],
    [
      "if some mails are missing, and the others are late",
      mailing(
        (mails, id) => () => lookUp(mails, id),
        (id) => id % 3 === 2,
        700,
      ),
      /still returns undefined/,
    ],
    [
      "if all mails are missing",
      mailing(
        (mails, id) => () => mails.get(id)?.includes("Thank"),
        () => true,
      ),
      /still returns undefined/,
    ],
    [
      "if a check catches its own assertion",
      mailing(() => caught(() => assert.fail("no mail"))),
      /^Your Assertion: no mail/,
    ],
    ["if a check returns a failure", mailing(() => notFound), /still returns Response 404/],
    [
      "if a check does not await its calls",
      mailing(() => () => [1].every(async () => sleep(5, false))),
      /returns true before its calls are answered/,
    ],
    [
      "if a check returns a list",
      mailing((mails) => () => [...mails].filter(() => false)),
      /^Your Test: a check of eventually returns \[\]/,
    ],
  ])("%s, and so does its replay", async ([, run, report, options]) => {
    const error = await failure(run, { ...CALM, ...options });
    expect(error.report).toMatch(report);
    const again = await failure(run, { ...CALM, ...options, replay: error.replay });
    expect(again.rule).toBe(error.rule);
  });
});

test("fakes and handlers may have nested methods, which keep their object", async () => {
  const run: Test = async (cluster) => {
    const charges = {
      all: [] as string[],
      create(id: string) {
        return this.all.push(id);
      },
      length: () => charges.all.length,
    };
    const bank = cluster.external({ charges });
    const connect = await cluster.start((server) => ({ v1: { sum: server.session() } }));
    await cluster.runClients();
    const began = Date.now();
    assert.equal(await bank.charges.create.bind(null, "tea")(), 1);
    assert.equal(await bank.charges.length(), 1);
    assert(Date.now() > began);
    assert.equal(await connect().v1.sum.propose("5"), 5);
  };
  expect((await passes(run, CALM)).counts["proposals that succeeded"]).toBe(1);
});

test("a crash breaks off a streamed response", async () => {
  const errors = new Set<string>();
  const run: Test = async (cluster) => {
    const connect = await cluster.start((server) => () => {
      const start = (out: ReadableStreamDefaultController) =>
        sleep(200)
          .then(() => add(server).catch(idle))
          .then(() => out.close());
      return new Response(new ReadableStream({ start }));
    });
    await cluster.runClients(async () => {
      const response = await connect()().catch(idle);
      await response?.text().catch((error) => errors.add(error.name));
    });
  };
  await passes(run, { faults: ["outage"], length: 12, timeToRecover: 20_000 }, 3);
  expect(errors).toEqual(new Set(["OutcomeUnknown"]));
});

test("a report shows a request, and a response with the start of its body", async () => {
  const { report } = await failure(async (cluster) => {
    const connect = await cluster.start(
      () => (_: Request) => new Response("ab".repeat(500), { status: 201 }),
    );
    const response = await connect()(new Request("http://shop/orders", { method: "POST" }));
    assert.equal((await response.text()).length, 0);
  });
  expect(report).toMatch(
    /\(Request POST http:\/\/shop\/orders\) at n1 -> Response 201 '(ab){60}' \.\.\./,
  );
  expect(report).toContain("1000 !== 0");
});

test("fast-check takes no two runs for equal, and can skip one", async () => {
  let count = 0;
  const run: Test = async (cluster) => {
    await testOf(idle, () => sleep(1))(cluster);
    fc.pre(++count % 3 > 0);
  };
  const property = applicationProperty(sum, run, { ...SMALL, ...CALM });
  const { failed, numSkips } = await runDetailsOf(property, {
    seed: 1,
    numRuns: 8,
    plugins: [fc.ignoreEqualValues()],
  });
  expect([failed, numSkips, property.coverage().runs]).toEqual([false, 4, 8]);
});
