/** The default snapshot copies what an immutable machine shares, within a limit. */
import { expect, it } from "vitest";
import { defaultSnapshot } from "../../state-machine/index.ts";

const snapshotOf = (state: unknown) => defaultSnapshot.call({ isImmutable: true }, state);

it("more than a million places may share one object", () => {
  const cells = new Array(1_100_000).fill({});
  expect(snapshotOf({ at: new Date(0), cells }).length).toBeGreaterThan(3_300_000);
});

it("a history of whole states, whose text doubles with each command, is refused", () => {
  let state = { at: new Date(0), past: [] as unknown[] };
  for (let left = 40; left > 0; left--) state = { ...state, past: [...state.past, state] };
  expect(() => snapshotOf(state)).toThrow("so often that copies would fill the memory");
});
