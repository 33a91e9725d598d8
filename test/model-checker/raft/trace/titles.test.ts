import { expect, it } from "vitest";
import { TITLES, titleOf } from "../../../../model-checker/raft/trace/render/titles.ts";
import { always, situations } from "../../../../spec/index.ts";

const names = new Set([...always, ...situations].map(({ name }) => name));

it("every title belongs to a property or a witness", () => {
  expect([...TITLES.keys()].filter((name) => !names.has(name))).toEqual([]);
});

it("no title can be taken for another title or a name", () => {
  expect(new Set([...names].map(titleOf)).size).toBe(names.size);
  expect([...TITLES.values()].filter((title) => names.has(title))).toEqual([]);
});
