/** Bugs that show only in a rare order, or under a rare permutation of names. */
import { describe, expect, it } from "vitest";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import {
  type Checkpoint,
  checkProtocol,
  checkProtocolUnbounded,
  type ProtocolBounds,
  replayProtocol,
} from "../../../model-checker/index.ts";
import { formatProtocolTrace } from "../../../model-checker/protocol-check/trace-file.ts";
import { AIMED } from "./aimed-protocols.ts";
import { BLIND } from "./blind-protocols.ts";
import { collecting, withUnluckyOrder } from "./collecting.ts";

const { keys, values } = Object;
const lacking = (record: object) => ["a", "b"].filter((key) => !(key in record));

/** Also demands that the saved counterexample replays. */
async function violationOf(protocol: AnyProtocol, bounds: ProtocolBounds = {}) {
  const { violation } = await checkProtocol(protocol, bounds);
  expect(violation).not.toBeNull();
  expect(() => replayProtocol(protocol, formatProtocolTrace(bounds, violation!))).toThrow(
    "Violated",
  );
  return violation!;
}

it.each([
  [
    "a read takes the first three of five replies",
    collecting({ a: 1, b: 2, c: 1, d: 2, e: 1 }, (got) => Math.max(...values(got).slice(0, 3)) < 2),
  ],
  [
    "a median lacks its sort",
    collecting({ a: 1, b: 2, c: 1, d: 1, e: 1 }, (got) => values(got)[2] === 2),
  ],
  [
    "weights are summed as floats",
    collecting(
      { a: 0.1, b: 0.1, c: 0.2, d: 0.3, e: 0.3 },
      (got) => values(got).reduce((x, y) => x + y) < 1,
    ),
  ],
])("%s", async (_, protocol) => {
  expect((await violationOf(protocol)).steps).toHaveLength(6);
});

it("a record is copied under other keys", async () => {
  const { steps } = await violationOf({
    processes: { x: { peers: {} } },
    inputs: (_name, { peers }: { peers: object }) =>
      keys(peers).length < 2 ? lacking(peers) : ["copy"],
    step(_name, { peers }: { peers: object }, event) {
      const { input } = Object(event);
      if (input !== "copy") return { next: { peers: { ...peers, [input]: true } } };
      return {
        next: { peers, hosts: Object.fromEntries(keys(peers).map((it) => [`${it}:80`, 1])) },
      };
    },
    always: {
      fine: { over: "process", holds: (it) => keys(Object(it).hosts ?? {})[0] !== "b:80" },
    },
  });
  expect(steps).toHaveLength(3);
});

it("two processes both have the unusual order", async () => {
  const { steps } = await violationOf({
    processes: { x: {}, y: {} },
    inputs: (_name, state: object) => lacking(state),
    step: (_name, state: object, event) => ({ next: { ...state, [Object(event).input]: true } }),
    always: {
      fine: {
        over: "pair",
        holds: (x: object, y: object) => `${keys(x)} ${keys(y)}` !== "b,a b,a",
      },
    },
  });
  expect(steps).toHaveLength(4);
});

it("an invariant tells six servers apart in one state", async () => {
  const { steps } = await violationOf({
    processes: Object.fromEntries([..."abcdef"].map((name) => [name, 0])),
    inputs: (_name, phase: number) => (phase < 5 ? ["go on"] : []),
    step: (_name, phase: number) => ({ next: phase + 1 }),
    always: { fine: { over: "all", holds: (all) => values(all).join("") !== "130524" } },
    symmetry: [[..."abcdef"]],
  });
  expect(steps).toHaveLength(15);
});

it("a resumed search finds a bug in the states that it had saved", async () => {
  const buggy = withUnluckyOrder("abc", "cab");
  const protocol: AnyProtocol = {
    ...buggy,
    inputs: (name, state) => (Number(state) < 9 ? ["count"] : buggy.inputs!(name, state)),
    step: (name, state, event) =>
      name === "x" ? buggy.step(name, state, event) : { next: Number(state) + 1 },
  };
  const blocks: Int32Array<ArrayBuffer>[] = [];
  const check = (limit = {}) => {
    const saved = blocks.splice(0);
    const checkpoint: Checkpoint = {
      isUsed: saved.length > 0,
      read: () => saved.shift()!,
      write: (it) => void blocks.push(it.slice()),
    };
    return checkProtocol(
      protocol,
      { loss: false },
      { ...limit, checkpoint, reduce: false, threads: 1, threadsFrom: 0 },
    );
  };
  expect((await check({ maxStates: 3000 })).verdict).toBe("limit");
  expect(blocks).not.toEqual([]);
  const { violation, notes } = await check();
  expect(violation?.steps).toHaveLength(4);
  expect(notes).toContain("The search began again, without its checkpoint");
});

describe("protocols that a language model wrote without sight of the closure", () => {
  it.each(Object.entries(BLIND))("%s", async (_, make) => {
    const { protocol, bounds, steps } = make();
    const violation = await violationOf(protocol, bounds);
    if (steps !== undefined) expect(violation.steps).toHaveLength(steps);
  });
});

describe("protocols that a language model aimed at the closure's code", () => {
  const [refused, violated] = [true, false].map((comparesIdentity) =>
    Object.entries(AIMED).filter(
      ([name]) => name.startsWith("a constant is recognised") === comparesIdentity,
    ),
  );

  it.each(violated!)("%s", async (_, make) => {
    const { protocol, bounds, steps } = make();
    const violation = await violationOf(protocol, bounds);
    if (steps !== undefined) expect(violation.steps).toHaveLength(steps);
  });

  it.each(refused!)("%s, which is refused", async (_, make) => {
    for (const check of [checkProtocol, checkProtocolUnbounded]) {
      await expect(check(make().protocol)).rejects.toThrow("not with ===");
    }
  });
});
