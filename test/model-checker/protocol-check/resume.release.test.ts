/** A checkpoint resumes only if its states satisfy the current properties. */
import { expect, test } from "vitest";
import { checkProtocol, type Protocol, type ProtocolBounds } from "../../../model-checker/index.ts";
import type { Checkpoint } from "../../../model-checker/search/checkpoint.ts";

type Counters = Protocol<number, string>;
type Rule = Counters["always"][string];
const OPTIONS = { threads: 1, reduce: "at once" } as const;

/** Nobody is ever at `a` and `b`. The code is the same for all arguments. */
const never = (a: number, b: number): Rule => ({
  over: "all",
  holds: (all) => all["a"] !== a || all["b"] !== b,
});
const counters = (rule: Rule, sometimes: Counters["always"] = {}): Counters => ({
  processes: { a: 0, b: 0, c: 0 },
  inputs: (_, n) => (n < 24 ? ["up"] : []),
  step: (name, n) => ({ next: n + 1, sent: n === 23 ? [{ to: name, message: "done" }] : [] }),
  always: { rule },
  sometimes,
});
const finite = (protocol: Counters): Counters => ({
  ...protocol,
  step: (name, n, event) => (event.kind === "input" ? protocol.step(name, n, event) : { next: n }),
});

/** Stops `protocol` after a part of its states, and returns the blocks of its checkpoint. */
async function kept(protocol: Counters, from: Int32Array[] = [], maxStates = 4000) {
  const blocks: Int32Array[] = [];
  const checkpoint = { ...reading(from), write: (it: Int32Array) => void blocks.push(it.slice()) };
  const result = await checkProtocol(finite(protocol), {}, { ...OPTIONS, checkpoint, maxStates });
  expect(result.stoppedBy).toBe("states");
  return blocks;
}

function reading(blocks: readonly Int32Array[]): Checkpoint {
  const rest = [...blocks];
  const read = () => (rest.shift() as Int32Array).slice();
  return { isUsed: blocks.length > 0, read, write: () => {} };
}

function resumed(protocol: Counters, blocks: readonly Int32Array[], bounds: ProtocolBounds = {}) {
  return checkProtocol(finite(protocol), bounds, { ...OPTIONS, checkpoint: reading(blocks) });
}

const healthy = counters(never(99, 99));

test("with the same properties, the result is that of an uninterrupted search", async () => {
  const whole = await checkProtocol(finite(healthy), {}, OPTIONS);
  expect(await resumed(healthy, await kept(healthy))).toEqual({
    ...whole,
    seconds: expect.any(Number),
  });
});

test("a property that a saved state violates is refused, also after two stops", async () => {
  const stricter = counters({ over: "all", holds: ({ a, b, c }) => a !== 9 || b !== 8 || c !== 7 });
  const blocks = await kept(healthy, await kept(healthy), 9000);
  await expect(resumed(stricter, blocks)).rejects.toThrow('one of its states violates "rule"');
});

test("a property over pairs is evaluated again on every pair of the saved states", async () => {
  const never = (a: number, b: number) =>
    counters({ over: "pair", holds: (one, other) => one !== a || other !== b });
  await expect(resumed(never(7, 12), await kept(never(99, 99)))).rejects.toThrow('violates "rule"');
});

test("a property that only a later state violates gives its counterexample", async () => {
  const { violation } = await resumed(counters(never(24, 24)), await kept(healthy));
  expect(violation?.steps).toHaveLength(48);
});

test("a goal that has changed is no longer reached", async () => {
  const reaching = (a: number) =>
    counters(never(99, 99), { goal: { over: "all", holds: (all) => all["a"] === a } });
  const blocks = await kept(reaching(3));
  expect((await resumed(reaching(3), blocks)).unreached).toEqual([]);
  expect((await resumed(reaching(99), blocks)).unreached).toEqual(["goal"]);
});

test("other bounds are refused", async () => {
  await expect(resumed(healthy, await kept(healthy), { messages: 1 })).rejects.toThrow(
    "another protocol or other options",
  );
});

test("a checkpoint without a header is refused", async () => {
  const blocks = (await kept(healthy)).slice(2);
  await expect(resumed(healthy, blocks)).rejects.toThrow("another release");
});
