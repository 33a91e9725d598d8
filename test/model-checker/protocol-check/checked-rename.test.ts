/** A protocol's own `rename` saves states if it is sound, and never changes a verdict. */
import { describe, expect, it } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import {
  checkProtocol,
  checkProtocolUnbounded,
  toAll,
  verifyProtocolCertificate,
} from "../../../model-checker/index.ts";
import { renamed } from "../../../model-checker/protocol/symmetry.ts";

type Names = ReadonlyMap<string, string>;

/** Renames by a trip through JSON, which keeps plain data, and sorts the list `voters` again. */
const throughJson = (value: unknown, names: Names) =>
  JSON.parse(JSON.stringify(value), (key, it) =>
    key === "voters" ? it.sort() : (names.get(it) ?? it),
  );

/** The manager keeps a sorted list of those who have voted. */
function voting(message: () => unknown, more = {}): AnyProtocol {
  return {
    processes: { manager: { voters: [] }, a: "new", b: "new" },
    inputs: (_name, state) => (state === "new" ? ["vote"] : []),
    step: (_name, state, event) =>
      event.kind === "input"
        ? { next: "done", sent: toAll(["manager"], message()) }
        : { next: { voters: [...new Set([...Object(state).voters, event.from])].sort() } },
    always: { fine: { over: "process", holds: () => true } },
    symmetry: [["a", "b"]],
    rename: throughJson,
    ...more,
  };
}

describe("a sound rename", () => {
  const history = { initial: 0, after: (count: number) => count };
  it.each([
    ["no faults", {}, {}],
    ["fifo links", { network: "fifo" }, {}],
    ["duplicates and budgets", { duplications: 1, inputs: { vote: 2 } }, {}],
    ["crashes and a history", { crashes: 1 }, { restart: (_: string, it: unknown) => it, history }],
  ] as const)("saves states with %s", async (_, bounds, more) => {
    const protocol = voting(() => "yes", more);
    const using = await checkProtocol(protocol, bounds);
    const without = await checkProtocol(protocol, bounds, { symmetry: false });
    expect([using.verdict, using.notes]).toEqual(["exhausted", []]);
    expect(using.distinct).toBeLessThan(without.distinct);
  });
});

describe("symmetry is off, and no step is blamed, if rename", () => {
  const FROZEN = Object.freeze({ votes: new Set() });
  it.each([
    ["throws", voting(() => 1n), "BigInt"],
    ["cannot keep a frozen constant", voting(() => FROZEN), "shared objects"],
    ["changes no name", voting(() => "yes", { rename: (it: unknown) => it }), 'field "name"'],
    [
      "empties a Set of the initial state",
      voting(() => "yes", {
        processes: { manager: { voters: [], limits: new Set([1]) }, a: "new", b: "new" },
        rename: renamed,
      }),
      "back and forth",
    ],
  ])("%s", async (_, protocol, why) => {
    const { distinct } = await checkProtocol(protocol, {}, { symmetry: false });
    expect(await checkProtocol(protocol)).toMatchObject({
      verdict: "exhausted",
      distinct,
      notes: [expect.stringMatching(`^Symmetry is off.*protocol.rename.*${why}`)],
    });
  });
});

it("a search with a checkpoint keeps its symmetry, and reports a loss as a gap", async () => {
  const processes = { manager: { voters: [], limits: new Set([1]) }, a: "new", b: "new" };
  const protocol = voting(() => "yes", { processes });
  const checkpoint = { isUsed: false, read: () => new Int32Array(0), write: () => {} };
  const { verdict, gaps, distinct } = await checkProtocol(protocol, {}, { checkpoint });
  expect([verdict, gaps]).toEqual(["exhausted", [expect.stringMatching(/back and forth/)]]);
  const without = await checkProtocol(protocol, {}, { checkpoint, symmetry: false });
  expect([without.gaps, distinct < without.distinct]).toEqual([[], true]);
});

it("a search with a checkpoint says what to do if rename throws", async () => {
  const protocol = voting(() => 1n);
  const checkpoint = { isUsed: false, read: () => new Int32Array(0), write: () => {} };
  await expect(checkProtocol(protocol, {}, { checkpoint })).rejects.toThrow(
    /protocol.rename throws.*BigInt.*check without symmetry/,
  );
  const { verdict } = await checkProtocol(protocol, {}, { checkpoint, symmetry: false });
  expect(verdict).toBe("exhausted");
});

it("a certificate is accepted if its search has given up the symmetry for rename", async () => {
  const protocol = voting(() => "yes", { rename: () => "nothing" });
  const { certificate, notes } = await checkProtocolUnbounded(protocol, {});
  expect(notes).toContainEqual(expect.stringMatching(/^Symmetry is off.*protocol.rename/));
  const { verdict } = await verifyProtocolCertificate(protocol, {}, certificate!);
  expect(verdict).toBe("accepted");
});

// Whether two states were merged depended on their hashes, so several names are tried.
describe.each(["server", "leader", "queue", "hub"])("a rename hides no violation of %s", (name) => {
  const withoutUrgent = (value: unknown, names: Names) =>
    throughJson(JSON.parse(JSON.stringify(value).replace(/"urgent":\w+/g, "")), names);
  it.each([
    ["empties a Set", throughJson, [new Set([1]), new Set([1, 2])]],
    ["forgets a field", withoutUrgent, [{ urgent: false }, { urgent: true }]],
  ])("although it %s that a step only moves", async (_, rename, options) => {
    const { violation } = await checkProtocol({
      processes: { [name]: { phase: "idle", options }, a: 0, b: 0 },
      inputs: (_name, state) =>
        Object({ idle: [0, 1], ready: ["send"] })[Object(state).phase] ?? [],
      step(_name, state, event) {
        const [{ input }, { options, batch }] = [Object(event), Object(state)];
        if (input !== "send") return { next: { phase: "ready", batch: options[input] } };
        return { next: { phase: batch.size > 1 || batch.urgent ? "overflow" : "done", batch } };
      },
      always: { fits: { over: "process", holds: (it) => Object(it).phase !== "overflow" } },
      symmetry: [["a", "b"]],
      rename,
    } as AnyProtocol);
    expect([violation?.property, violation?.steps.length]).toEqual(["fits", 2]);
  });
});
