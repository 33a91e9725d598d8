/** Inputs on which a check could pass vacuously, each beside a valid variant. */
import { describe, expect, test } from "vitest";
import { type Event, lastIndex, lastTerm } from "../../../../kernel/index.ts";
import {
  check,
  checkProtocol,
  explore,
  type Kernel,
  type Protocol,
  realKernel,
  type Scope,
  scopeNamed,
} from "../../../../model-checker/index.ts";
import { BEYOND_A_THROW } from "../../../../model-checker/raft/check/property-results.ts";

const VERIFIED = { verdict: "exhausted", gaps: [] };
const counter: Protocol<number, string> = {
  processes: { a: 0, b: 0 },
  inputs: (_, n) => (n < 2 ? ["add"] : []),
  step: (_, n) => ({ next: n + 1 }),
  always: { small: { over: "process", holds: (n) => n < 3 } },
};
const changed = (parts: object): typeof counter => ({ ...counter, ...parts });

test("the order of keys may differ between runs, and counts if a function depends on it", async () => {
  type Replica = { pending: Record<string, true>; first: string | null };
  const replicas = (order: (keys: string[]) => string[]): Protocol<Replica, string> => ({
    processes: { a: { pending: {}, first: null } },
    packets: ["x", "y"].map((message) => ({ from: "a", to: "a", message })),
    inputs: (_, { pending }) => (Object.keys(pending).length === 2 ? ["apply"] : []),
    step: (_, it, event) =>
      event.kind === "message"
        ? { next: { ...it, pending: { ...it.pending, [event.message]: true } } }
        : { next: { ...it, first: order(Object.keys(it.pending))[0] ?? null } },
    always: { "x is first": { over: "process", holds: ({ first }) => first !== "y" } },
  });
  expect((await checkProtocol(replicas((keys) => keys))).violation?.steps).toHaveLength(3);
  expect(await checkProtocol(replicas((keys) => keys.sort()))).toMatchObject(VERIFIED);
});

test("a restart that reads what a step wrote outside is refused", async () => {
  let disk = 0;
  const step = (_: string, _n: number, { input }: { input: number }) => {
    disk = input;
    return { next: 1 };
  };
  const protocol = changed({
    processes: { a: 0 },
    inputs: () => [3, 2],
    step,
    restart: () => disk,
  });
  await expect(checkProtocol(protocol, { crashes: 1 })).rejects.toThrow("not deterministic");
});

test.each<[object, string]>([
  [
    { step: () => ({ next: 1, seen: ["x"] }), history: { initial: null, after: () => null } },
    "null is also history.initial",
  ],
  [{ always: new Map() }, "protocol.always: expected a plain object, found a Map"],
  [{ step: () => ({ next: { leader: Symbol() } }) }, "next.leader is a symbol"],
  [
    {
      processes: { ...Array(33).fill(2) },
      always: { all: { over: "quorum", holds: () => true, enough: () => true } },
    },
    "at most 31 processes",
  ],
])("protocol %# is refused", async (parts, message) => {
  await expect(checkProtocol(changed(parts))).rejects.toThrow(message);
});

test("a protocol without a property is incomplete", async () => {
  expect((await checkProtocol(changed({ always: {} }))).gaps).toEqual(["there is no property"]);
});

test("minus zero is a state of its own", async () => {
  const always = { positive: { over: "process", holds: (n: number) => 1 / n > 0 } };
  expect((await checkProtocol(changed({ step: () => ({ next: -0 }), always }))).verdict).toBe(
    "violated",
  );
});

test("a budget that names a process breaks its symmetry", async () => {
  const protocol = changed({
    inputs: (name: string, n: number) => (n < 3 ? [name] : []),
    symmetry: [["a", "b"]],
  });
  for (const inputs of [{ a: 1 }, { b: 1 }]) {
    const [on, off] = await Promise.all(
      [true, false].map((symmetry) => checkProtocol(protocol, { inputs }, { symmetry })),
    );
    expect(on).toMatchObject({ verdict: "violated", distinct: off?.distinct });
  }
});

test("an input may have a name that every object inherits", async () => {
  const protocol = changed({ inputs: (_: string, n: number) => (n < 3 ? ["toString"] : []) });
  const limited = (inputs: Record<string, number>) => checkProtocol(protocol, { inputs });
  expect((await limited({})).verdict).toBe("violated");
  expect((await limited({ toString: 3 })).verdict).toBe("violated");
  expect(await limited({ toString: 2 })).toMatchObject(VERIFIED);
});

test("a step property sees a crash, and can exempt it", async () => {
  const growing = (isExempt: boolean): typeof counter => ({
    ...counter,
    always: {
      grows: {
        over: "step",
        holds: (it) => it.next >= it.before || (isExempt && it.isCrash === true),
      },
    },
  });
  const { violation } = await checkProtocol(growing(false), { crashes: 1 });
  expect(violation?.steps.map(({ action }) => action.kind)).toEqual(["input", "crash"]);
  expect(await checkProtocol(growing(true), { crashes: 1 })).toMatchObject(VERIFIED);
});

test("a note names the value that turns the reductions off", async () => {
  const protocol = changed({
    processes: { a: 0, b: { port: 65_000, tag: 0 } },
    packets: [{ from: "a", to: "b", message: "add" }],
    inputs: () => [],
    step: (_: string, it: { tag: number }) => ({ next: { ...it, tag: it.tag + 1 } }),
    always: { any: { over: "process", holds: () => true } },
  });
  const { notes } = await checkProtocol(protocol, {}, { reduce: "at once" });
  expect(notes.join()).toMatch(/^Reductions are off: .* processes\.b\.tag reaches \d{4}/);
});

describe("eventually", () => {
  test("is incomplete if a bound ends the runs before the goal, and holds if after it", async () => {
    const reaching = (goal: number) =>
      changed({
        inputs: () => ["add"],
        step: (_: string, n: number) => (n === 2 ? null : { next: n + 1 }),
        eventually: { goal: { over: "process", holds: (n: number) => n >= goal } },
      });
    expect((await checkProtocol(reaching(3))).gaps.join()).toContain('"goal" is undecided');
    expect(await checkProtocol(reaching(2))).toMatchObject(VERIFIED);
  });

  test.each([
    [{ a: 1, b: 0 }, "exhausted"],
    [{ a: 1, b: 0, c: 0 }, "violated"],
  ])("is a goal for each of %j", async (processes, verdict) => {
    const ring: typeof counter = {
      ...counter,
      processes,
      inputs: (_, n) => (n === 1 ? ["pass"] : []),
      step: (name, _, { kind }) =>
        kind === "message"
          ? { next: 1 }
          : { next: 0, sent: [{ to: name === "a" ? "b" : "a", message: "token" }] },
      eventually: { "has the token": { over: "process", holds: (n) => n === 1 } },
    };
    expect(await checkProtocol(ring, { network: "fifo" })).toMatchObject({ verdict, gaps: [] });
  });
});

describe("explore", () => {
  test("refuses a model that changes a state in place", () => {
    const steps = (log: number[]) => (log.push(1) < 3 ? [["push", log] as const] : []);
    expect(() => explore<number[]>({ initial: [[]], steps, violation: () => null })).toThrow(
      "in place",
    );
  });

  test("refuses undefined and a boolean in the place of a violation", () => {
    const answering = (answer: unknown) =>
      explore({ initial: [0], steps: () => [], violation: () => answer as null });
    expect(() => answering(undefined)).toThrow("returns nothing");
    expect(() => answering(false)).toThrow("not false");
  });
});

describe("check", () => {
  const bounds = {
    proposals: 0,
    crashes: 0,
    log: 2,
    messages: 2,
    loss: true,
    preVote: false,
    checkQuorum: false,
    heartbeats: false,
  };
  const filtered = (filter: (event: Event) => Event): Kernel => ({
    ...realKernel,
    step: (config, state, event) => realKernel.step(config, state, filter(event)),
  });

  test("refuses a misspelt option", async () => {
    await expect(check({ bounds, kernal: realKernel } as never)).rejects.toThrow(
      "there is no kernal",
    );
  });

  test("takes a scope for its options, prefix included", async () => {
    const result = await check({
      ...(scopeNamed("reads-learners") as Scope),
      conform: false,
      maxStates: 1,
    });
    expect(result.prefix).toBeGreaterThan(0);
  });

  test.each(["n1", "n2", "n3"])("finds a kernel that prefers %s", async (name) => {
    const kernel = filtered((event) => {
      const message = event.kind === "message" ? event.message : null;
      if (message?.kind !== "request-vote-request" || message.from !== name || message.term < 2)
        return event;
      return { kind: "message", message: { ...message, lastLogTerm: 1, lastLogIndex: 9 } };
    });
    expect((await check({ bounds, kernel })).verdict).toBe("violated");
  });

  test("keeps the symmetry reduction for a kernel that is symmetric", async () => {
    const result = await check({ bounds, kernel: filtered((event) => event) });
    expect(result).toMatchObject({ verdict: "exhausted", symmetry: true });
  });

  test("reports a kernel that throws in a step whose messages have no room", async () => {
    const kernel = filtered((event) => {
      if (event.kind === "persisted" && event.lastIndex > 0) throw new Error("a mistake");
      return event;
    });
    expect((await check({ bounds, kernel })).trace?.property).toBe("Kernel Invariants");
  });

  /** Answers a finished write with one more, which changes nothing, while `goesOn` says so. */
  const rewriting = (goesOn: (role: string) => boolean): Kernel => ({
    ...realKernel,
    step(config, before, event) {
      const { state, effects } = realKernel.step(config, before, event);
      if (event.kind !== "persisted" || !goesOn(before.role.kind)) return { state, effects };
      const { currentTerm, votedFor, log } = state;
      const end = { lastIndex: lastIndex(log), lastTerm: lastTerm(log) };
      const nothing = { snapshot: null, replaceFrom: end.lastIndex + 1, entries: [] };
      const write = { kind: "persist", currentTerm, votedFor, ...nothing, ...end } as const;
      return { state, effects: [...effects, write] };
    },
  });

  test("follows a kernel that makes each write ten times", async () => {
    const step: Kernel["step"] = (config, before, event) => {
      const { state, effects } = realKernel.step(config, before, event);
      const repeated = effects.flatMap((it) => Array(it.kind === "persist" ? 10 : 1).fill(it));
      return { state, effects: repeated };
    };
    const options = { bounds, properties: "end-to-end" } as const;
    const { distinct, unreached } = await check(options);
    const result = await check({ ...options, kernel: { ...realKernel, step } });
    expect(result).toMatchObject({ verdict: "exhausted", distinct, unreached });
  });

  test.each(["candidate", "leader", "follower"])("reports endless writes of a %s", async (role) => {
    const kernel = rewriting((it) => it === role);
    expect((await check({ bounds, kernel })).trace?.property).toBe("Kernel Invariants");
    const { unreached } = await check({ bounds, kernel, properties: "end-to-end" });
    expect(unreached).toContain(BEYOND_A_THROW);
  });

  test.each<[string, string, Event]>([
    ["log", "leader", { kind: "propose", command: "x" }],
    ["term", "candidate", { kind: "election-timeout" }],
  ])("reports endless writes that outgrow the bound on the %s", async (_, role, again) => {
    const step: Kernel["step"] = (config, before, event) => {
      const first = realKernel.step(config, before, event);
      if (event.kind !== "persisted" || first.state.role.kind !== role) return first;
      const { state, effects } = realKernel.step(config, first.state, again);
      return { state, effects: [...first.effects, ...effects] };
    };
    const options = { bounds, kernel: { ...realKernel, step } };
    expect((await check(options)).trace?.property).toBe("Kernel Invariants");
    const { unreached } = await check({ ...options, properties: "end-to-end" });
    expect(unreached).toContain(BEYOND_A_THROW);
  });
});
