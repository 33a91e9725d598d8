/** The simulator runs a machine that changes in place as a server does. */
import { expect, it } from "vitest";
import { simulate } from "../../simulator/index.ts";
import type { StateMachine } from "../../state-machine/index.ts";

type Lock = { token: number };

const lock = (respond: (state: Lock) => unknown): StateMachine<Lock, unknown> => ({
  initial: { token: 0 },
  apply: (state) => {
    state.token++;
    return { state, response: respond(state) };
  },
  snapshot: JSON.stringify,
  restore: JSON.parse,
});
const few = { commands: ["take"], seed: 1, runs: 1, length: 10, faults: [], wholeServers: 1 };

class Getter {
  readonly #lock: Lock;
  constructor(lock: Lock) {
    this.#lock = lock;
  }
  get token(): number {
    return this.#lock.token;
  }
}

class Method {
  readonly #lock: Lock;
  constructor(lock: Lock) {
    this.#lock = lock;
  }
  token(): number {
    return this.#lock.token;
  }
}

const WRAPPERS = Object.entries<(state: Lock) => unknown>({
  "a public field": (it) => Object.assign(new (class {})(), { it }),
  "a getter": (it) => new Map([[1, new Getter(it)]]),
  "a method": (it) => [new Method(it)],
  "a closure": (it) => () => it.token,
});

it.each(WRAPPERS)("a response that shows the state through %s is reported", (_, wrap) => {
  expect(() => simulate(lock(wrap), few)).toThrow('a later command changes the response to "take"');
});

it("the same responses pass if they have their own data", () => {
  const machine = lock((it) => WRAPPERS.map(([, wrap]) => wrap({ ...it })));
  expect(simulate(machine, few).runs).toBe(1);
});

it("a machine that declares isImmutable must not reuse its response", () => {
  const reused = { token: 0 };
  const apply = ({ token }: Lock) => ({
    state: { token: token + 1 },
    response: Object.assign(reused, { token }),
  });
  const machine = { ...lock(String), apply };
  expect(simulate(machine, few).runs).toBe(1);
  expect(() => simulate({ ...machine, isImmutable: true }, few)).toThrow("a later command");
});

it("whole servers change a state in place, while an invariant and a model see each step", () => {
  const invariant = (now: Lock, before: Lock) => now.token === 0 || now.token === before.token + 1;
  const step = (last: number, _: string, it: unknown) =>
    (it as Lock).token === last + 1 ? [last + 1] : [];
  const options = { ...few, runs: 3, invariant, model: { name: "tokens", initial: 0, step } };
  const machine = lock((it) => it);
  expect(simulate(machine, options).counts["runs with a machine that is in-place"]).toBe(3);
  expect(machine.initial).toEqual({ token: 0 });
});

it("an iterator over a set of the state is reported", () => {
  const machine: StateMachine<Set<number>, unknown> = {
    initial: new Set(),
    apply: (state) => ({ state: state.add(state.size), response: state.values() }),
    snapshot: (state) => JSON.stringify([...state]),
    restore: (text) => new Set(JSON.parse(text)),
  };
  expect(() => simulate(machine, few)).toThrow("a later command");
});
