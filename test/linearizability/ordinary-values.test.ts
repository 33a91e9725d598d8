/** Values that are no JSON, and models that change their state in place. */
import { expect, test } from "vitest";
import { interchangeable } from "../../linearizability/data.ts";
import {
  checkLinearizability,
  type Data,
  type Model,
  type RegisterInput,
  register,
} from "../../linearizability/index.ts";

function operation<I>(input: I, invoked: number, at: number, output: unknown = null) {
  return { process: String(invoked), input, invoked, response: { at, output: output as Data } };
}

function readBack(written: unknown, read: unknown): string {
  const write = operation<RegisterInput>({ kind: "write", value: written as Data }, 0, 1);
  return checkLinearizability(register, [write, operation({ kind: "read" }, 2, 3, read)]).verdict;
}

class Point {
  x = 0;
}
class Secret {
  #n = 0;
  add(): number {
    return ++this.#n;
  }
}

test.each<[string, (n: number) => unknown]>([
  ["Buffer", (n) => Buffer.of(n)],
  ["Date", (n) => new Date(n)],
  ["Set", (n) => new Set([[n]])],
  ["Map", (n) => new Map([["x", n]])],
  ["class", (x) => Object.assign(new Point(), { x })],
])("a %s is compared by content", (_, make) => {
  expect([readBack(make(1), make(1)), readBack(make(1), make(2))]).toEqual([
    "linearizable",
    "violated",
  ]);
});

test("#private fields are refused in values, and where a step changes them", () => {
  expect(() => readBack(new Secret(), new Secret())).toThrow("hides its content");
  expect(() => counting(new Secret(), (it) => [it, it.add()])).toThrow("changes a #private");
  const bound = { n: 0, add: (): number => ++bound.n };
  expect(() => counting(bound, (it) => [it, it.add()])).toThrow("or a closure");
});

/** The verdicts of a counter on a right history that needs backtracking, and on a wrong one. */
function counting<S>(initial: S, add: (state: S) => readonly [S, number]): string {
  const step = (state: S, _: number, output: unknown): S[] => {
    const [next, n] = add(state);
    return n === output ? [next] : [];
  };
  const historyOf = (first: number) => [operation(0, 0, 5, first), operation(0, 1, 5, 1)];
  const model = { name: "counter", initial, step };
  return [2, 1].map((first) => checkLinearizability(model, historyOf(first)).verdict).join();
}

const RIGHT = "linearizable,violated";

test("a state may hold #private fields and functions that never change", () => {
  class Count {
    #n = 0;
    added(): [Count, number] {
      const next = new Count();
      next.#n = this.#n + 1;
      return [next, next.#n];
    }
  }
  expect(counting(new Count(), (it) => it.added())).toBe(RIGHT);
  const initial = { n: 0, unit: () => 1 };
  expect(counting(initial, (it) => [it, ++it.n * it.unit()])).toBe(RIGHT);
});

test("a state may have a cycle, or be a long chain", () => {
  class Link {
    n = 0;
    next: Link = this;
  }
  expect(counting(new Link(), (it) => [it, ++it.next.n])).toBe(RIGHT);
  expect(interchangeable(new Link(), new Link())).toBe(false);
  let chain = new Link();
  for (let i = 0; i < 10_000; i++) chain = Object.assign(new Link(), { next: chain });
  const model = { name: "chain", initial: chain, step: (it: Link) => (it.n ? [] : [it.next]) };
  chain.next.n = 1;
  expect(checkLinearizability(model, [operation(0, 0, 1)]).verdict).toBe("linearizable");
});

test("a pure step may look its state up by identity", () => {
  const [zero, one, two] = [{ n: 0 }, { n: 1 }, { n: 2 }];
  const table = new Map().set(zero, one).set(one, two);
  expect(counting(zero, (it) => [table.get(it), table.get(it).n])).toBe(RIGHT);
});

test("a model may change its state, and depend on the order of a Set", () => {
  const model: Model<Set<number>, { key: string; add?: number }, Data> = {
    name: "ordered sets",
    initial: new Set(),
    partition: ({ key }) => key,
    step(set, { add }, output) {
      if (add !== undefined) return [set.add(add)];
      return [...set].join() === output ? [set] : [];
    },
  };
  const adds = [1, 2].map((add) => operation({ key: "x", add }, add, 5));
  const verdictOf = (key: string, output: string): string =>
    checkLinearizability(model, [...adds, operation({ key }, 6, 7, output)]).verdict;
  expect([verdictOf("x", "1,2"), verdictOf("x", "2,1")]).toEqual(["linearizable", "linearizable"]);
  expect([verdictOf("x", "1"), verdictOf("y", "1,2")]).toEqual(["violated", "violated"]);
});
