/** The default snapshot of a typed machine comes in parts. */
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { z } from "zod";
import { snapshotParts, typedMachine } from "../../state-machine/index.ts";

const machine = typedMachine({
  command: z.null(),
  initial: null as unknown,
  apply: (state) => ({ state, response: null }),
});
const partsOf = (state: unknown) => [...snapshotParts(machine, state)];

it("the parts are the text of JSON.stringify", async () => {
  const agrees = (text: string) => void expect(partsOf(JSON.parse(text)).join("")).toBe(text);
  await fc.assert(fc.property(fc.json(), agrees), { seed: 1 });
  agrees('{"2":[],"__proto__":{"toJSON":1},"":"\\ud800"}');
});

it("no part is long, wherever the state is large", () => {
  const keys = Object.fromEntries(Array.from({ length: 9000 }, (_, at) => [`key ${at}`, { at }]));
  const state = { deep: [{ keys }], list: Object.keys(keys) };
  const parts = partsOf(state);
  expect(Math.max(...parts.map((it) => it.length))).toBeLessThan(10_000);
  expect(parts.join("")).toBe(JSON.stringify(state));
});

it("runs of flat rows keep their text, their short parts, and the places of other values", () => {
  const odd = [-0, { zero: -0 }, { gap: undefined }, [1, "\n"], { at: new Date(5) }, undefined];
  const rows = Array.from({ length: 3000 }, (_, at) =>
    at % 7 === 0 ? structuredClone(odd[(at / 7) % odd.length]) : { at, text: '"ä\ud800', no: null },
  );
  const long = Array.from({ length: 20 }, () => ({ a: "x".repeat(6000), b: "y".repeat(6000) }));
  const state = [new Map(rows.entries()), structuredClone(rows), long, Array(9000).fill(0.1 + 0.2)];
  const parts = partsOf(state);
  expect(machine.restore(parts.join(""))).toStrictEqual(state);
  const ofValues = parts.filter((it) => it.trim() !== "");
  expect(Math.max(...ofValues.map((it) => it.length))).toBeLessThan(20_000);
  const shared = machine.restore(partsOf([...rows, rows[1]]).join("")) as unknown[];
  expect(shared[3000]).toBe(shared[1]);
});

it("undefined fields are listed breadth first, each with all its owners", () => {
  const state = {
    a: { deep: { x: undefined }, y: undefined },
    b: { x: undefined },
    c: [undefined],
  };
  const digits = [...'[[1,"y",[1]],[0,"x",[2,4]],[0,"0",[3]]]']
    .flatMap((it) => [...it.charCodeAt(0).toString(4).padStart(4, "0")])
    .map((it) => " \t\n\r"[Number(it)]);
  expect(partsOf(state).join("")).toBe(`${JSON.stringify(state)}\r\t\r\t${digits.join("")}`);
});

it("what no snapshot keeps is refused with its place", () => {
  for (const bad of [/a/, new WeakMap(), Symbol(), Array(1), String])
    expect(() => partsOf({ list: [0, { bad }] })).toThrow("state.list[1].bad");
});

it("a copy of the machine with another snapshot does not get the default parts", () => {
  expect([...snapshotParts({ ...machine, snapshot: () => "own" }, {})]).toEqual(["own"]);
});
