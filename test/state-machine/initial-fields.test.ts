/** A restored state gets the fields that are new in `initial`, and no others. */
import { expect, it } from "vitest";
import { withDefaultSnapshot } from "../../state-machine/default-snapshot.ts";
import { defaultSnapshot, withSessions } from "../../state-machine/index.ts";
import {
  fieldsToRecord,
  initialFieldsOf,
  withNewFields,
} from "../../state-machine/initial-fields.ts";

type Fields = Record<string, unknown>;
const machineOf = (initial: Fields, more = {}) =>
  withDefaultSnapshot({ initial, apply: (state: Fields) => ({ state, response: null }), ...more });

it("adds each new field in its place, but no deleted one", () => {
  const machine = machineOf({ first: 1, sum: 0, deleted: 0, seen: new Set(), last: undefined });
  const state = withNewFields(machine, { sum: 5, own: 1 }, ["sum", "deleted"]);
  expect(state).toStrictEqual({ first: 1, sum: 5, seen: new Set(), last: undefined, own: 1 });
  expect(Object.keys(state)).toEqual(["first", "sum", "seen", "last", "own"]);
});

it("keeps a value that the state has, and the references to the state", () => {
  const state: Fields = { count: 7 };
  state["self"] = state;
  const restored = withNewFields(machineOf({ count: 0, log: [] }), state, []);
  expect([restored["count"], restored["log"], restored["self"] === restored]).toEqual([
    7,
    [],
    true,
  ]);
});

it("takes names and values from `initial` as it was before any command", () => {
  const initial: Fields = { log: [], draft: 1 };
  const machine = machineOf(initial);
  initialFieldsOf(machine);
  (initial["log"] as string[]).push("tea");
  initial["row"] = 1;
  delete initial["draft"];
  expect(fieldsToRecord(machine, initial)).toEqual(["log", "draft"]);
  const [one, other] = [0, 1].map(() => withNewFields(machine, {}, ["draft"]));
  expect([one, one!["log"] === other!["log"]]).toEqual([{ log: [] }, false]);
});

it("adds nothing without a record, or beside the program's own `restore`", () => {
  expect(withNewFields(machineOf({ count: 0 }), {}, undefined)).toEqual({});
  const own = machineOf({ count: 0 }, { snapshot: defaultSnapshot, restore: JSON.parse });
  expect([withNewFields(own, {}, []), fieldsToRecord(own, {})]).toEqual([{}, ["count"]]);
});

it("records another release's field while the state has it, and no row of a table", () => {
  const state = { sum: 1, kept: 1, row: 1 };
  expect(fieldsToRecord(machineOf({ sum: 0 }), state, ["kept", "gone"])).toEqual(["sum", "kept"]);
  expect(fieldsToRecord(machineOf({}), state)).toEqual([]);
});

it("looks inside `withSessions`", () => {
  const machine = withSessions(machineOf({ sum: 0, count: 0 }), { maxSessions: 1 });
  const state = withNewFields(machine, { ...machine.initial, machine: { sum: 5, old: 1 } }, [
    "sum",
  ]);
  expect(state.machine).toEqual({ sum: 5, count: 0, old: 1 });
  expect(fieldsToRecord(machine, state, ["old"])).toEqual(["sum", "count", "old"]);
});
