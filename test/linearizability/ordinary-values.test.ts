/** Values that are no JSON, and models that change their state in place. */
import { expect, test } from "vitest";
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

test("#private fields are refused in values and in states", () => {
  expect(() => readBack(new Secret(), new Secret())).toThrow("hides its content");
  const model = { name: "secret", initial: { it: new Secret() }, step: () => [] };
  expect(() => checkLinearizability(model, [operation(0, 0, 1)])).toThrow("state.it is a Secret");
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
