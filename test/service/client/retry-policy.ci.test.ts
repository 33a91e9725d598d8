/** One retry policy serves keys, batches and admin calls. All times are virtual. */
import * as Clock from "effect/Clock";
import * as Effect from "effect/Effect";
import * as Fiber from "effect/Fiber";
import * as Random from "effect/Random";
import * as TestClock from "effect/testing/TestClock";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { inBatches } from "../../../service/client/batches.ts";
import { type Client, type ClientOptions, clientOver } from "../../../service/client/client.ts";
import type { Attempt } from "../../../service/client/outcome.ts";
import type { Outgoing, Send } from "../../../service/client/send.ts";

const DEADLINE = 10_000;
const ATTEMPT_TIMEOUT = 3000;
const BODY = { key: "a", value: "x", revision: 1, previous: 0, lastIndex: 1, lastTerm: 1 };
const ok = (body: unknown): Attempt => ({ kind: "answer", status: 200, body });
const refusal = (code: string, url?: string): Attempt => {
  return { kind: "answer", status: 503, body: { code, detail: code, leader: { url } } };
};

const FAULTS = {
  frozen: () => Effect.never,
  down: () => Effect.succeed<Attempt>({ kind: "unsent", detail: "refused" }),
  "cut off": () => Effect.delay(Effect.succeed(refusal("not-leader")), 5),
  "dead behind a proxy": () => Effect.succeed(badGateway),
  "names a leader out of reach": () => Effect.succeed(refusal("not-leader", "http://inside")),
} satisfies Record<string, () => Effect.Effect<Attempt>>;
type Condition = "ready" | keyof typeof FAULTS;

const badGateway: Attempt = { kind: "answer", status: 502, body: "" };
const reset: Attempt = { kind: "broken", detail: "reset" };

/** Servers with an endpoint each. A ready one carries out a request, and answers after `commit`. */
class Cluster {
  readonly conditions: Condition[];
  readonly #commit: (count: number, now: number) => number;
  /** The commands and reads that ready servers have taken, with all copies. */
  load = 0;
  /** What a server that works answers to `/ready`, and after how long. */
  probe = { attempt: ok({}), ms: 5 };
  #sessions = 0;

  constructor(conditions: readonly Condition[], commit: (count: number, now: number) => number) {
    this.conditions = [...conditions];
    this.#commit = commit;
  }

  /** A batch is sent outside the fibers of its calls, so it needs the virtual `clock`. */
  client(options: Partial<ClientOptions> = {}, clock?: Clock.Clock): Client {
    const endpoints = this.conditions.map((_, at) => `http://n${at}`);
    const send: Send = (url, request) =>
      Effect.suspend(() => {
        const condition = this.conditions[endpoints.indexOf(url)] ?? "frozen";
        return condition === "ready" ? this.#serve(request) : FAULTS[condition]();
      });
    if (clock === undefined || !options.batches) return clientOver(send, { endpoints, ...options });
    const timed: Send = (...sent) => Effect.provideService(send(...sent), Clock.Clock, clock);
    return clientOver(inBatches(timed), { endpoints, ...options });
  }

  #serve({ path, body }: Outgoing): Effect.Effect<Attempt> {
    if (path === "/ready") return Effect.delay(Effect.succeed(this.probe.attempt), this.probe.ms);
    if (path === "/v1/sessions") return Effect.succeed(ok({ client: ++this.#sessions }));
    const commands: readonly unknown[] = Object(body).commands ?? [body];
    this.load += commands.length;
    const results = commands.map(() => ({ ...BODY, status: 200 }));
    const answer = ok(
      path === "/v1/backup" ? "all" : { ...BODY, results, leader: "n0", done: true },
    );
    return Effect.flatMap(Clock.monotonicTimeNanos, (nanos) => {
      const ms = this.#commit(commands.length, Number(nanos) / 1e6);
      return ms === Infinity ? Effect.never : Effect.delay(Effect.succeed(answer), ms);
    });
  }
}

type Call = (client: Client) => Effect.Effect<unknown, unknown>;

const CALLS = {
  get: (client) => client.get("a"),
  put: (client) => client.put("a", "x"),
  remove: (client) => client.members.remove("n9"),
  transfer: (client) => client.transfer(),
  snapshot: (client) => client.snapshot(),
  backup: (client) => client.backup(),
} satisfies Record<string, Call>;

const together = (call: Effect.Effect<unknown, unknown>, count: number) =>
  Effect.replicateEffect(call, count, { concurrency: "unbounded" });

/** Rejects if `calls` fails. Time stands still until the batches of a turn have been sent. */
function inVirtualTime<A>(calls: Effect.Effect<A, unknown>): Promise<A> {
  const run = Effect.gen(function* () {
    const fiber = yield* Effect.forkChild(calls);
    while (fiber.pollUnsafe() === undefined) {
      yield* Effect.yieldNow;
      yield* TestClock.adjust(100);
    }
    return yield* Fiber.join(fiber);
  });
  return Effect.runPromise(run.pipe(Random.withSeed(1), Effect.provide(TestClock.layer())));
}

const conditions = fc.constantFrom<Condition>("ready", ...(Object.keys(FAULTS) as Condition[]));
const scenarios = fc.record({
  before: fc.array(conditions, { maxLength: 2 }),
  after: fc.array(conditions, { maxLength: 2 }),
  // The rest of the deadline is for finding the ready server.
  commit: fc.integer({ min: 0, max: 90 }).map((it) => it * 100),
  kind: fc.constantFrom(...(Object.keys(CALLS) as (keyof typeof CALLS)[])),
  count: fc.constantFrom(1, 2, 24),
  sessions: fc.boolean(),
  batches: fc.boolean(),
});

it("while a server is ready and commits in time, each call succeeds, and few have a copy", async () =>
  await fc.assert(
    fc.property(scenarios, async ({ before, after, commit, kind, count, ...options }) => {
      const cluster = new Cluster([...before, "ready", ...after], () => commit);
      await inVirtualTime(
        Clock.clockWith((clock) => together(CALLS[kind](cluster.client(options, clock)), count)),
      );
      const mayCopy = kind === "get" || (kind === "put" && options.sessions);
      // However many calls wait.
      const ration = Math.floor((commit - ATTEMPT_TIMEOUT) / (ATTEMPT_TIMEOUT / 4)) + 1;
      const copies = mayCopy && commit >= ATTEMPT_TIMEOUT ? Math.min(ration, 2 * count) : 0;
      expect(cluster.load).toBeLessThanOrEqual(count + copies);
    }),
    { seed: 20_261_229, numRuns: 100 },
  ));

const RUNS = { seed: 20_261_229, numRuns: 30 };
const timeOf = (call: Effect.Effect<unknown, unknown>) =>
  inVirtualTime(Effect.andThen(call, Clock.currentTimeMillis));

const losses = fc.record({
  size: fc.constantFrom(1, 3),
  kind: fc.constantFrom("get" as const, "put" as const),
  count: fc.constantFrom(1, 2, 20),
  attemptTimeout: fc.constantFrom(500, 1000, ATTEMPT_TIMEOUT),
  // These two are in tenths of `attemptTimeout`.
  silence: fc.integer({ min: 1, max: 80 }),
  answer: fc.integer({ min: 0, max: 9 }),
});

it("after a time in which all requests are lost, each call succeeds with one more copy", async () =>
  await fc.assert(
    fc.property(losses, async ({ size, kind, count, attemptTimeout, ...tenths }) => {
      const silence = (tenths.silence * attemptTimeout) / 10;
      const answer = (tenths.answer * attemptTimeout) / 10;
      const commit = (_: number, now: number) => (now < silence ? Infinity : answer);
      const cluster = new Cluster(Array(size).fill("ready"), commit);
      // One copy shows the loss, and the others follow. The last term is for polling.
      const deadline = silence + attemptTimeout + 2 * answer + 100;
      const client = cluster.client({ attemptTimeout, deadline });
      await inVirtualTime(together(CALLS[kind](client), count));
      const ration = Math.ceil((4 * (silence + answer)) / attemptTimeout);
      expect(cluster.load).toBeLessThanOrEqual(2 * count + ration);
    }),
    RUNS,
  ));

const uncopied = fc.constantFrom(...(["put", "remove", "transfer", "snapshot", "backup"] as const));
const unreachable = fc.array(fc.constantFrom<Condition>("down", "frozen"), { maxLength: 2 });

it("a server without a quorum makes a snapshot promptly, and once", async () => {
  const others = fc.array(fc.constantFrom<Condition>("down", "frozen", "dead behind a proxy"), {
    maxLength: 2,
  });
  // `/ready` waits a second for a leader that the server still believes in.
  const probeTimes = fc.constantFrom(5, 1000);
  await fc.assert(
    fc.property(others, others, probeTimes, async (before, after, ms) => {
      const cluster = new Cluster([...before, "ready", ...after], () => 50);
      cluster.probe = { attempt: refusal("not-ready"), ms };
      expect(await timeOf(cluster.client().snapshot())).toBeLessThan(ms + 1200);
      expect(cluster.load).toBe(1);
    }),
    RUNS,
  );
});

it("the probe of distant servers leaves a call three quarters of its deadline", async () => {
  const deadlines = fc.constantFrom(400, 1000, DEADLINE);
  const percents = fc.integer({ min: 1, max: 74 });
  await fc.assert(
    fc.property(
      uncopied,
      deadlines,
      percents,
      unreachable,
      async (kind, deadline, percent, others) => {
        const ms = (deadline * percent) / 100;
        const cluster = new Cluster(["ready", "ready", ...others], () => ms);
        cluster.probe = { attempt: ok({}), ms };
        await inVirtualTime(CALLS[kind](cluster.client({ sessions: false, deadline })));
        expect(cluster.load).toBe(1);
      },
    ),
    RUNS,
  );
});

it("leaves a frozen leader after one call if the others are too distant to probe", async () => {
  const cluster = new Cluster(["ready", "ready"], () => 600);
  cluster.probe = { attempt: ok({}), ms: 600 };
  const put = CALLS.put(cluster.client({ sessions: false, deadline: 1000 }));
  const freeze = Effect.sync(() => cluster.conditions.splice(0, 1, "frozen"));
  // A write right after an answer would have no probe.
  const failedPut = Effect.delay(Effect.flip(put), 1000);
  await inVirtualTime(Effect.all([put, freeze, failedPut, put]));
  expect(cluster.load).toBe(2);
});

it("a server that works although its probe fails gets the call promptly, and once", async () => {
  const probes = fc.constantFrom(badGateway, reset, refusal("not-ready"));
  await fc.assert(
    fc.property(uncopied, probes, unreachable, async (kind, attempt, others) => {
      const cluster = new Cluster(["ready", "ready", ...others], () => 5);
      cluster.probe = { attempt, ms: 5 };
      expect(await timeOf(CALLS[kind](cluster.client({ sessions: false })))).toBeLessThan(300);
      expect(cluster.load).toBe(1);
    }),
    RUNS,
  );
});

it.each([badGateway, reset])("passes a frozen server if probes end as $kind", async (attempt) => {
  const cluster = new Cluster(["frozen", "down", "ready"], () => 5);
  cluster.probe = { attempt, ms: 5 };
  await inVirtualTime(CALLS.remove(cluster.client()));
  expect(cluster.load).toBe(1);
});

it.each([1, 3])("writes that queue on a slow link are each sent once, to %i", async (size) => {
  let freeAt = 0;
  const cluster = new Cluster(Array(size).fill("ready"), (count, now) => {
    freeAt = Math.max(freeAt, now) + count * 250;
    return freeAt - now;
  });
  const put = CALLS.put(cluster.client());
  await inVirtualTime(together(Effect.replicateEffect(put, 3), 32));
  expect(cluster.load).toBe(96);
});

it.each([1, 3])("requests that a ready server of %i loses cost `attemptTimeout`", async (size) => {
  const cluster = new Cluster(Array(size).fill("ready"), (_, now) => (now < 100 ? Infinity : 5));
  const puts = together(CALLS.put(cluster.client({ attemptTimeout: 500 })), 32);
  expect(await inVirtualTime(Effect.andThen(puts, Clock.currentTimeMillis))).toBeLessThan(600);
});

it("the bypass of a frozen server does not make slow requests count as lost", async () => {
  const cluster = new Cluster(["ready", "ready", "frozen"], () => 3100);
  await inVirtualTime(together(CALLS.put(cluster.client()), 24));
  expect(cluster.load).toBeLessThanOrEqual(25);
});

it("leaves a server that freezes after slow answers within `attemptTimeout`", async () => {
  const cluster = new Cluster(["ready", "down"], (_, now) => (now < 1000 ? 6000 : 0));
  const put = CALLS.put(cluster.client({ attemptTimeout: 2 * DEADLINE }));
  const swap = Effect.sync(() => cluster.conditions.splice(0, 2, "frozen", "ready"));
  await inVirtualTime(Effect.all([put, swap, put]));
  expect(cluster.load).toBe(2);
});

it.each([-3_600_000, 3_600_000])(
  "a step of the wall clock by %i ms stops no call",
  async (step) => {
    const cluster = new Cluster(["down", "down", "down"], () => 0);
    const get = CALLS.get(cluster.client());
    const stepped = Clock.clockWith((clock) => {
      const currentTimeMillisUnsafe = () => clock.currentTimeMillisUnsafe() + step;
      const currentTimeMillis = Effect.sync(currentTimeMillisUnsafe);
      const wrong = { ...clock, currentTimeMillis, currentTimeMillisUnsafe };
      return Effect.provideService(get, Clock.Clock, wrong);
    });
    const withOnly = (ready: number) =>
      Effect.suspend(() => {
        cluster.conditions.fill("down")[ready] = "ready";
        return stepped;
      });
    await inVirtualTime(
      Effect.all([Effect.flip(get), Effect.flip(stepped), ...[0, 1, 2].map(withOnly)]),
    );
    expect(cluster.load).toBe(3);
  },
);

it("takes a snapshot without a quorum, although the first server is frozen", async () => {
  const send: Send = (url, { path }) => {
    if (url === "http://n0") return Effect.never;
    return Effect.succeed(path === "/ready" ? refusal("not-ready") : ok(BODY));
  };
  const client = clientOver(send, { endpoints: ["http://n0", "http://n1"] });
  expect(await inVirtualTime(client.snapshot())).toEqual({ lastIndex: 1, lastTerm: 1 });
});

it("probes once for a stream of writes without a session, also behind a strict proxy", async () => {
  const paths: string[] = [];
  const send: Send = (_, { path }) => {
    paths.push(path);
    const answer = path === "/ready" ? { ...ok(""), status: 404 } : ok(BODY);
    return Effect.delay(Effect.succeed(answer), 5);
  };
  const client = clientOver(send, { endpoints: ["http://n0", "http://n1"], sessions: false });
  const puts = Effect.replicateEffect(CALLS.put(client), 100);
  expect(await inVirtualTime(Effect.andThen(puts, Clock.currentTimeMillis))).toBe(505);
  expect(paths.filter((it) => it === "/ready")).toHaveLength(1);
});
