/** Replicas in one process do not share a state that changes in place. */
import { expect, it } from "vitest";
import { readInitial, takeInitial } from "../../../shell/outcomes/state-copies.ts";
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
