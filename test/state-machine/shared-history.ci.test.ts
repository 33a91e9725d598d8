/** States that share very many objects, with back references and with copies. */
import { expect, it } from "vitest";
import { defaultRestore, defaultSnapshot } from "../../state-machine/index.ts";
import { inForm } from "../../state-machine/snapshot-form.ts";

const snapshotOf = (state: unknown) =>
  inForm("copies", () => defaultSnapshot.call({ isImmutable: true }, state));

it("the entries of a large Map may share objects, more than a million times", () => {
  const plan = [{}, {}, {}, {}, {}];
  const plans = new Map(Array.from({ length: 180_000 }, (_, at) => [at, plan]));
  expect(snapshotOf(plans).length).toBeGreaterThan(180_000 * JSON.stringify(plan).length);
});

it("a history of whole states, whose copies double with each command, needs back references", () => {
  let state = { at: new Date(0), past: [] as unknown[] };
  for (let left = 40; left > 0; left--) state = { ...state, past: [...state.past, state] };
  expect(() => snapshotOf(state)).toThrow("are one object");
  expect(defaultSnapshot(state).length).toBeLessThan(10_000);
});

it("an object is recognised after more objects than one Set of the writer takes", () => {
  const rows = Array.from({ length: 1_100_000 }, () => ({}));
  const state = defaultRestore(defaultSnapshot([rows, rows[0], rows.at(-1)])) as [
    object[],
    object,
    object,
  ];
  expect([state[0].at(0) === state[1], state[0].at(-1) === state[2]]).toEqual([true, true]);
});
