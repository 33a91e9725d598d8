/** The default snapshot copies what an immutable machine shares, within a limit. */
import { expect, it } from "vitest";
import { defaultSnapshot } from "../../state-machine/index.ts";

const snapshotOf = (state: unknown) => defaultSnapshot.call({ isImmutable: true }, state);

it("the entries of a large Map may share objects, more than a million times", () => {
  const plan = [{}, {}, {}, {}, {}];
  const plans = new Map(Array.from({ length: 180_000 }, (_, at) => [at, plan]));
  expect(snapshotOf(plans).length).toBeGreaterThan(180_000 * JSON.stringify(plan).length);
});

it("a history of whole states, whose text doubles with each command, is refused", () => {
  let state = { at: new Date(0), past: [] as unknown[] };
  for (let left = 40; left > 0; left--) state = { ...state, past: [...state.past, state] };
  expect(() => snapshotOf(state)).toThrow("so often that copies would fill the memory");
});
