/** Random runs pass plain data as it is, and must still behave as they do on copies. */
import { expect, it } from "vitest";
import { RAFT_BOUNDS, raft } from "../../../bench/protocols/raft.ts";
import type { AnyProtocol } from "../../../model-checker/engine/auxiliary-state.ts";
import { checkRandomly } from "../../../model-checker/protocol-check/random-check.ts";
import { RandomRunner } from "../../../model-checker/protocol-check/random-runner.ts";
import { withUnluckyOrder } from "../merging/collecting.ts";

const RUNS = { seed: 1, runs: 300, steps: 60 };

it("a seed gives the same run with and without copies", () => {
  const lengths = (representation: "plain" | "ordered") => {
    const runner = new RandomRunner(raft as AnyProtocol, RAFT_BOUNDS, {}, representation);
    return [1, 2, 3, 4, 5].map((seed) => runner.run(seed, 200).steps);
  };
  expect(lengths("plain")).toEqual(lengths("ordered"));
});

it("tells orders of keys apart", async () => {
  const { violation } = await checkRandomly(withUnluckyOrder("abcd", "cadb"), {}, RUNS);
  const { got } = Object(violation?.steps.at(-1)?.state.processes["x"]);
  expect(Object.keys(got).join("")).toBe("cadb");
});

it("tells one object in two places from two equal objects", async () => {
  type Lists = Record<"one" | "other", object>;
  const protocol: AnyProtocol = {
    processes: { x: { one: [], other: [] } },
    inputs: () => ["share"],
    step: (_name, { one }: Lists) => ({ next: { one, other: one } }),
    always: { apart: { over: "process", holds: (it: Lists) => it.one !== it.other } },
  };
  expect((await checkRandomly(protocol, {}, RUNS)).violation?.steps).toHaveLength(1);
});

/** It counts to 50, in place from `from` on. A write to a frozen state would fail in silence. */
const counting = (from: number): AnyProtocol => ({
  processes: { x: { n: 0 } },
  inputs: () => ["add"],
  step(_name, state: { n: number }) {
    const next = state.n < from ? { ...state } : state;
    Reflect.set(next, "n", next.n + 1);
    return { next };
  },
  always: { small: { over: "process", holds: ({ n }: { n: number }) => n < 50 } },
});

it("goes on with copies if a late step changes its state in place", async () => {
  expect((await checkRandomly(counting(40), {}, RUNS)).violation?.steps).toHaveLength(50);
});

it("leaves the initial state of a protocol that works in place unfrozen", async () => {
  const protocol = counting(0);
  await checkRandomly(protocol, {}, RUNS);
  expect(Object.isFrozen(protocol.processes["x"])).toBe(false);
});
