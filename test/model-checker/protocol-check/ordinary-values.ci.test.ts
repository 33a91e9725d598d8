/** Sets, classes and changes in place: each is copied exactly, or refused with its path. */
import assert from "node:assert";
import { describe, expect, test } from "vitest";
import {
  assertProtocol,
  checkProtocol,
  checkProtocolUnbounded,
  type Protocol,
  verifyProtocolCertificate,
} from "../../../model-checker/index.ts";
import { ofAnyState } from "./any-state.ts";

/** One process, whose input changes it in place. */
function changing<S>(
  initial: S,
  change: (state: S) => unknown,
  holds: (state: S) => boolean = ofAnyState,
): Protocol<S, unknown> {
  return {
    processes: { a: initial },
    inputs: () => ["go"],
    step(_name, next) {
      change(next);
      return { next };
    },
    always: { fine: { over: "process", holds } },
  };
}

const THRICE = { inputs: { go: 3 } };

class Counter {
  n = 0;
}
class Tally extends Map<string, number> {
  total = 1;
}
class Secret {
  #n = 0;
  add(): number {
    return ++this.#n;
  }
}

test.each<[string, unknown]>([
  ["Set {2, 1}", new Set([2, 1])],
  ["Map {x => [1]}", new Map([["x", [1]]])],
  ["Counter {n: 0}", new Counter()],
  ["Tally {x => 1, total: 1}", new Tally([["x", 1]])],
  ["18446744073709551617n", 2n ** 64n + 1n],
  ["Buffer {104, 105}", Buffer.from("hi")],
  ["Uint8Array {7}", Uint8Array.of(7)],
  ["Date {5}", new Date(5)],
  ["RangeError {no}", new RangeError("no")],
  ["undefined", undefined],
  ["-Infinity", -Infinity],
  ["[empty, 1]", Object.assign([], { 1: 1 })],
  ["Object {x: [1]}", Object.groupBy([1], () => "x")],
])("%s passes through a message, a state and the history into the trace", async (text, value) => {
  const protocol: Protocol<unknown[], unknown[], string, unknown, unknown[]> = {
    processes: { a: [], b: [] },
    inputs: (name) => (name === "a" ? ["go"] : []),
    step: (_name, next, event) =>
      event.kind === "input"
        ? { next, sent: [{ to: "b", message: [value] }] }
        : { next: event.message, seen: event.message },
    history: { initial: [], after: (all, fact) => [...all, fact] },
    always: { empty: { over: "history", holds: (all) => all.length === 0 } },
  };
  const { state } = (await checkProtocol(protocol, THRICE)).violation?.steps.at(-1) ?? {};
  expect([state?.processes["b"], state?.history]).toStrictEqual([[value], [value]]);
  await expect(assertProtocol(protocol, THRICE)).rejects.toThrow(
    `The state at the end:\n    a: []\n    b: [${text}]\n    history: [${text}]`,
  );
});

describe("the violation is found", () => {
  const stepsOf = async <S, I>(protocol: Protocol<S, unknown, I>) =>
    (await checkProtocol(protocol, THRICE)).violation?.steps.length;

  test("if step catches the errors of its own writes", async () => {
    const add = (it: Counter): unknown => {
      try {
        return it.n++;
      } catch {
        return null;
      }
    };
    expect(await stepsOf(changing({ n: 0 }, add, ({ n }) => n < 2))).toBe(2);
  });

  test.each<[string, (it: object) => unknown, string]>([
    ["freeze", Object.freeze, "false,false,false"],
    ["seal", Object.seal, "false,true,false"],
    ["preventExtensions", Object.preventExtensions, "false,true,true"],
  ])("if writes fail after Object.%s", async (_, lock, outcomes) => {
    for (const part of [{ 0: 0 }, [0], Object.assign(new Counter(), { 0: 0 })]) {
      const protocol = changing(
        { part, n: 0, outcomes: "" },
        (it) => {
          if (it.n++ === 0) return lock(it.part);
          const writes = [Reflect.set(it.part, 1, 1), Reflect.set(it.part, 0, 1)];
          it.outcomes = [...writes, Reflect.deleteProperty(it.part, 0)].join();
          return null;
        },
        (it) => it.outcomes !== outcomes,
      );
      expect(await stepsOf(protocol)).toBe(2);
    }
  });

  test("if a quote has the content of a message, but not its sharing or its lock", async () => {
    const ids = [1];
    const quotes = [{ from: "a", message: [[1], [1]] }];
    for (const message of [[ids, ids], Object.freeze([[1], [1]])]) {
      const protocol: Protocol<bigint, unknown> = {
        processes: { a: 0n, liar: 0n },
        inputs: () => ["go"],
        step: (_name, next, { kind }) =>
          kind === "input" ? { next, sent: [{ to: "liar", message }] } : { next: 1n },
        byzantineMessages: () => [{ to: "a", message: "proof", quotes }],
        always: { fine: { over: "process", holds: (n) => n === 0n } },
      };
      const bounds = { ...THRICE, network: "unordered-duplicating", byzantine: ["liar"] } as const;
      expect((await checkProtocol(protocol, bounds)).violation?.steps).toHaveLength(2);
    }
  });

  test("if states differ only in the order of a Set", async () => {
    const rotate = (set: Set<number>) => set.delete(1) && set.add(1);
    expect(await stepsOf(changing(new Set([1, 2]), rotate, ([first]) => first === 1))).toBe(1);
  });

  test("if states differ only in whether two fields are one object", async () => {
    const protocol = changing(
      { x: { n: 0 }, y: { n: 0 } },
      (it) => it.x.n++,
      ({ y }) => y.n === 0,
    );
    const step: typeof protocol.step = (name, it, event) =>
      "input" in event && event.input === "link" && it.x.n === 0
        ? { next: { x: it.x, y: it.x } }
        : protocol.step(name, it, event);
    expect(
      await stepsOf({ ...protocol, step, inputs: (_, { x }) => (x.n === 0 ? ["go", "link"] : []) }),
    ).toBe(2);
  });

  test("if step changes a structuredClone, in which two fields may be one object", async () => {
    const initial = { x: { n: 0 }, y: { n: 0 }, isArmed: false };
    const protocol: Protocol<typeof initial, unknown> = {
      processes: { a: initial },
      inputs: (_name, { isArmed }) => (isArmed ? ["go"] : ["arm", "link"]),
      step(_name, before, event) {
        const next = structuredClone(before);
        if (next.isArmed) next.x.n++;
        else if ("input" in event && event.input === "link") next.y = next.x;
        else next.isArmed = true;
        return { next };
      },
      always: { fine: { over: "process", holds: ({ y }) => y.n === 0 } },
    };
    expect(await stepsOf(protocol)).toBe(3);
  });

  test("if states differ only in two classes of one name", async () => {
    const Other = class Counter {
      n = 0;
    };
    const swap = (list: Counter[]) => list.fill(new Other());
    expect(await stepsOf(changing([new Counter()], swap, ([it]) => it instanceof Counter))).toBe(1);
  });

  test("if step changes its process through the input", async () => {
    const protocol: Protocol<Counter[], unknown, { type: "go"; job: Counter }> = {
      processes: { a: [new Counter()] },
      inputs: (_name, jobs) => jobs.map((job) => ({ type: "go", job })),
      step(_name, next, event) {
        if (event.kind === "input") event.input.job.n++;
        return { next };
      },
      always: { fine: { over: "process", holds: ([job]) => job?.n !== 2 } },
    };
    expect(await stepsOf(protocol)).toBe(2);
  });

  test("if a property changes its argument", async () => {
    const protocol = changing<number[]>(
      [],
      (it) => it.push(1),
      (it) => it.splice(0).length < 2,
    );
    expect(await stepsOf(protocol)).toBe(2);
  });

  test("if an assertion fails in a property", async () => {
    const holds = ({ n }: Counter): boolean => {
      assert(n < 3, `${n} is too large`);
      return true;
    };
    const protocol = changing({ n: 0 }, (it) => it.n++, holds);
    await expect(assertProtocol(protocol)).rejects.toThrow(/by 3 steps.*throws: 3 is too large/s);
  });
});

describe("what cannot be copied is refused", () => {
  const cycle: unknown[] = [];
  cycle.push(cycle);
  const counts = new WeakMap<object, number>();
  class Hidden {
    get n(): number {
      return counts.get(this) ?? 0;
    }
  }

  test.each<[string, unknown]>([
    [" is a Secret with #private members", new Secret()],
    [" is a Child with #private members", new (class Child extends Secret {})()],
    [" is a Hidden with #private members", new Hidden()],
    [" is a function", () => 1],
    [" is a symbol", Symbol()],
    [" is a WeakMap", new WeakMap()],
    [" is a Promise", Promise.resolve()],
    [" is an iterator", [1].values()],
    [" has hidden fields", { [Symbol()]: 1 }],
    ["[0] is next.x, which contains itself", cycle],
    [" has a read-only field n", Object.defineProperty(new Counter(), "n", { writable: false })],
    [" is a Proxy", new Proxy(new Counter(), {})],
  ])("next.x%s", async (message, x) => {
    const protocol = changing({}, (it) => Object.assign(it, { x }));
    await expect(checkProtocol(protocol)).rejects.toThrow(`next.x${message}`);
  });

  test("an object that a second process or restart has too, but only if it changes", async () => {
    const disk = new Counter();
    const writing = changing({ disk, n: 0 }, (it) => it.disk.n++);
    const reading = changing({ disk, n: 0 }, (it) => it.n++);
    const processes = { a: { disk, n: 0 }, b: { disk, n: 0 } };
    for (const sharing of [{ processes }, { restart: () => ({ disk, n: 0 }) }]) {
      await expect(checkProtocol({ ...writing, ...sharing }, THRICE)).rejects.toThrow(
        "it changes the field disk, which is one object in two places",
      );
      await assertProtocol({ ...reading, ...sharing }, THRICE);
    }
    expect(disk.n).toBe(0);
  });

  test("bytes that two views share, but only if they change", async () => {
    const all = Uint8Array.of(1, 2, 3, 4);
    const viewing = (writesAt: number) =>
      changing({ all, rest: all.subarray(1) }, (it) => {
        if (it.rest.length === writesAt) it.rest.fill(0);
        it.rest = it.rest.subarray(1);
      });
    expect((await assertProtocol(viewing(-1), THRICE)).distinct).toBe(4);
    await expect(checkProtocol(viewing(2), THRICE)).rejects.toThrow("field rest, whose bytes");
  });

  test("a write to a frozen object", async () => {
    const protocol = changing<{ it: Counter }>({ it: Object.freeze({ n: 0 }) }, ({ it }) => it.n++);
    await expect(checkProtocol(protocol, THRICE)).rejects.toThrow("it changes a frozen object");
  });

  test("a constant that one step stores and another changes", async () => {
    const EMPTY: number[] = [];
    const protocol = changing({ queue: [1] }, (it) =>
      it.queue.length === 0 ? it.queue.push(1) : Object.assign(it, { queue: EMPTY }),
    );
    await expect(checkProtocol(protocol, THRICE)).rejects.toThrow("queue, which an earlier step");
  });

  test("a constant that is compared with ===", async () => {
    const IDLE = { name: "idle" };
    const protocol = changing({ phase: IDLE, n: 0 }, (it) => it.phase === IDLE && it.n++);
    await expect(checkProtocol(protocol, THRICE)).rejects.toThrow("on a copy of");
  });

  test("a variable outside that only the first call changes", async () => {
    const tickets = [1];
    const protocol = changing({ n: 0 }, (it) => tickets.pop() && it.n++);
    await expect(checkProtocol(protocol, THRICE)).rejects.toThrow("not deterministic");
  });
});

test("the trace of a pure protocol shows the values of its getters", async () => {
  const stateOf = (n: number) => ({
    n,
    get isFull(): boolean {
      return n > 1;
    },
  });
  const protocol: Protocol<ReturnType<typeof stateOf>, never> = {
    processes: { a: stateOf(0) },
    inputs: () => ["go"],
    step: (_name, { n }) => ({ next: stateOf(n + 1) }),
    always: { fine: { over: "process", holds: ({ isFull }) => !isFull } },
  };
  await expect(assertProtocol(protocol, THRICE)).rejects.toThrow("a: {n: 2, isFull: true}");
});

test("a Set that lists the names in a fixed order turns symmetry off only if that is read", async () => {
  const check = async (change: (it: Set<string>) => unknown) => {
    const { notes, distinct } = await assertProtocol({
      ...changing(new Set<string>(), change),
      processes: { a: new Set<string>(), b: new Set<string>() },
      symmetry: [["a", "b"]],
    });
    return [distinct, notes.join()];
  };
  expect(await check((it) => it.add("a").add("b"))).toEqual([3, ""]);
  expect(
    await check((it) =>
      it
        .add("a")
        .add("b")
        .delete([...it][0]!),
    ),
  ).toEqual([3 * 3, expect.stringContaining("Symmetry is off")]);
});

test("a certificate with classes is accepted from JSON, but not for a broken protocol", async () => {
  const upTo = (most: number) =>
    changing(
      new Set<Counter>(),
      (it) => it.add(new Counter()),
      (it) => it.size <= most,
    );
  const { certificate } = await checkProtocolUnbounded(upTo(3), THRICE);
  const saved = JSON.parse(JSON.stringify(certificate));
  expect((await verifyProtocolCertificate(upTo(3), THRICE, saved)).verdict).toBe("accepted");
  expect((await verifyProtocolCertificate(upTo(2), THRICE, saved)).verdict).toBe("rejected");
});

describe("a budget", () => {
  const counting = (input: object): Protocol<number, never, object> => ({
    processes: { a: 0 },
    inputs: () => [input],
    step: (_name, n) => ({ next: Math.min(n + 1, 50) }),
    always: { natural: { over: "process", holds: (n) => n >= 0 } },
  });

  test.each([
    ["go", { type: "go" }],
    ["go", { _tag: "go" }],
    ["Counter", new Counter()],
    ['{"type":"go"}', { type: "go" }],
  ])("for %s limits %j", async (key, input) => {
    expect((await assertProtocol(counting(input), { inputs: { [key]: 2 } })).distinct).toBe(3);
  });

  test("that fits no input is named at a limit, where random runs are suggested too", async () => {
    const check = assertProtocol(counting({ op: "go" }), THRICE, { maxStates: 10 });
    await expect(check).rejects.toThrow(/did not finish.*limits go, but no input.*--random/s);
  });
});
