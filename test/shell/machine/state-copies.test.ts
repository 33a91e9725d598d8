/** Replicas in one process do not share a state that changes in place. */
import { expect, it } from "vitest";
import { readInitial, takeInitial } from "../../../shell/machine/state-copies.ts";
import { type StateMachine, withSessions } from "../../../state-machine/index.ts";

it("replicas that each wrap one machine in sessions begin with states of their own", () => {
  const list: StateMachine<string[], number> = {
    initial: [],
    apply: (state, command) => ({ state, response: state.push(command) }),
    snapshot: JSON.stringify,
    restore: JSON.parse,
  };
  const wrapped = () => withSessions(list, { maxSessions: 1 });
  const first = takeInitial(wrapped());
  const second = takeInitial(wrapped());
  first.machine.push("changed");
  expect(second.machine).toEqual([]);
  expect(takeInitial(wrapped()).machine).toEqual([]);
  expect(readInitial(wrapped()).machine).toEqual([]);
});

it("a second copy of the initial state is the one that restore has noted, with its own flags", () => {
  let current = { sum: 0, isLoaded: false };
  const machine = {
    initial: current,
    apply: (state: typeof current) => ({ state, response: ++current.sum }),
    snapshot: ({ sum }: typeof current) => String(sum),
    restore(text: string) {
      current = { sum: Number(text), isLoaded: true };
      return current;
    },
  };
  machine.apply(takeInitial(machine));
  expect(takeInitial(machine)).toBe(current);
});

it.each([() => ({}), () => ({ sum: 0, seen: {} }), () => ({ sum: 9, seen: new Set() })])(
  "a second copy is a clone if restore loses a part: %s",
  (restore) => {
    const machine = {
      initial: { sum: 0, seen: new Set() },
      apply: (state: object) => ({ state, response: null }),
      snapshot: (state: object) => String(Object(state).sum ?? 0),
      restore,
    };
    Object(takeInitial<object, null>(machine)).seen.add(1);
    expect(takeInitial<object, null>(machine)).toEqual({ sum: 0, seen: new Set() });
  },
);
