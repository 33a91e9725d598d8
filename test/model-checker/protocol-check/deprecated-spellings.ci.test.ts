/** `alike`, `lies`, `liars`, `again` and `once` mean the same as the names that replace them. */
import { expect, it } from "vitest";
import {
  checkProtocol,
  explore,
  type Protocol,
  type ProtocolBounds,
  referenceModel,
} from "../../../model-checker/index.ts";
import { file, quorate } from "../../cli/run.ts";

type Counting = Protocol<number, string>;

/** a and b count the messages that they get, up to 2. Each field below changes the state count. */
const counting: Counting = {
  processes: { a: 0, b: 0, c: 0 },
  packets: ["a", "b"].map((to) => ({ from: "c", to, message: "one" })),
  step: (_name, n, event) =>
    "message" in event && event.message === "forged" ? { next: 9 } : { next: Math.min(n + 1, 2) },
  always: { "is small": { over: "process", holds: (n) => n < 10 } },
};
const sets = [["a", "b"]];
const forged = () => ["a", "b"].map((to) => ({ to, message: "forged" }));
const current: Counting = { ...counting, symmetry: sets, byzantineMessages: forged };
const deprecated: Counting = { ...counting, alike: sets, lies: forged };

async function countsOf(protocol: Counting, bounds: ProtocolBounds): Promise<readonly number[]> {
  const { distinct } = await checkProtocol(protocol, bounds, { reduce: false });
  return [distinct, explore(referenceModel(protocol, bounds)).distinct];
}

it.each<[ProtocolBounds, ProtocolBounds, number]>([
  [{ network: "again" }, { network: "unordered-duplicating" }, 6],
  [{ network: "once" }, { network: "unordered-non-duplicating" }, 6],
  [{ network: "once", loss: false }, { network: "unordered-non-duplicating", loss: false }, 3],
  [{ network: "again", liars: ["c"] }, { network: "unordered-duplicating", byzantine: ["c"] }, 10],
])("%j is %j, for the engine and the reference model", async (old, bounds, states) => {
  expect(await countsOf(current, bounds)).toEqual([states, states]);
  expect(await countsOf(deprecated, old)).toEqual([states, states]);
  expect(await countsOf({ ...current, ...deprecated }, { ...bounds, ...old })).toEqual([
    states,
    states,
  ]);
});

it.each<[string, Counting, ProtocolBounds]>([
  ["protocol.symmetry", { ...current, alike: [] }, {}],
  ["protocol.byzantineMessages", { ...current, lies: () => [] }, {}],
  ["bounds.byzantine", current, { byzantine: ["c"], liars: ["a"] }],
])("%s with another value under its old name is refused", async (name, protocol, bounds) => {
  const message = `${name} and its deprecated spelling`;
  await expect(checkProtocol(protocol, bounds)).rejects.toThrow(message);
  expect(() => referenceModel(protocol, bounds)).toThrow(message);
});

it("the methods of a class keep their `this`", async () => {
  class Counters implements Counting {
    readonly processes = { a: 0, b: 0 };
    readonly always = counting.always;
    readonly alike = sets;
    readonly #limit = 2;
    inputs(_name: string, n: number) {
      return n < this.#limit ? ["add"] : [];
    }
    step(_name: string, n: number) {
      return { next: n + 1 };
    }
  }
  expect(await countsOf(new Counters(), {})).toEqual([6, 6]);
});

it("the command prints the same for both, and its JSON has the bounds as they were given", async () => {
  const check = async (fields: string, bounds: object, ...flags: string[]): Promise<string> => {
    const text = `export const bounds = ${JSON.stringify(bounds)};
      export const protocol = { processes: { a: 0, b: 0, c: 0 }, inputs: () => ["set"], ${fields},
        step: () => ({ next: 1 }), always: { small: { over: "process", holds: (n) => n < 2 } } };`;
    const path = file(`${Object.keys(bounds).join("-")}.mjs`, text);
    return (await quorate(["check", path, ...flags])).stdout.replace(/ in [\d.]+ s\b/, "");
  };
  const old = ['alike: [["a", "b"]], lies: () => []', { network: "again", liars: ["c"] }] as const;
  const printed = await check('symmetry: [["a", "b"]], byzantineMessages: () => []', {
    network: "unordered-duplicating",
    byzantine: ["c"],
  });
  expect(printed).toMatch(/duplicated or lost.*Byzantine: c.*Visited 3 states.*--no-symmetry/s);
  expect(await check(...old)).toBe(printed);
  expect(JSON.parse(await check(...old, "--json")).bounds).toEqual(old[1]);
});
