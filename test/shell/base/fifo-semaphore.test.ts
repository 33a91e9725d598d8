/** The queue behind sessions, forwarded proposals and large writes. */
import { setImmediate } from "node:timers/promises";
import * as Effect from "effect/Effect";
import { expect, it } from "vitest";
import { withPermits } from "../../../service/api/permits.ts";
import { FifoSemaphore } from "../../../shell/base/fifo-semaphore.ts";

function queue(max: number) {
  const permits = new FifoSemaphore(max);
  const begun: string[] = [];
  const hold = (name: string, amount: number) => {
    const begin = Effect.sync(() => begun.push(name));
    return Effect.runCallback(withPermits(permits, amount, Effect.andThen(begin, Effect.never)));
  };
  return { permits, begun, hold };
}

it("no small claim overtakes a large one, which runs alone if it exceeds the maximum", async () => {
  const { begun, hold } = queue(2);
  const endFirst = hold("first", 1);
  const endLarge = hold("large", 3);
  hold("small", 1);
  hold("last", 1);
  expect(begun).toEqual(["first"]);
  endFirst();
  await setImmediate();
  expect(begun).toEqual(["first", "large"]);
  endLarge();
  await setImmediate();
  expect(begun).toEqual(["first", "large", "small", "last"]);
});

it("an interrupted claim never runs, and frees only its place", async () => {
  const { permits, begun, hold } = queue(2);
  hold("first", 1);
  const leave = hold("large", 2);
  hold("small", 1);
  hold("last", 1);
  leave();
  await setImmediate();
  expect([begun, permits.claimed]).toEqual([["first", "small"], 3]);
});

it("a long queue of effects that fail at once needs no stack", async () => {
  const { permits, hold } = queue(1);
  const end = hold("first", 1);
  let ran = 0;
  const fails = Effect.suspend(() => Effect.fail(ran++));
  for (let i = 0; i < 20_000; i++) Effect.runFork(withPermits(permits, 1, fails));
  end();
  await setImmediate();
  expect([ran, permits.claimed]).toEqual([20_000, 0]);
});

it("interrupting all claims in their order starts none", async () => {
  const { permits, begun, hold } = queue(1);
  for (const end of ["first", "second", "third"].map((it) => hold(it, 1))) end();
  await setImmediate();
  expect([begun, permits.claimed]).toEqual([["first"], 0]);
});
