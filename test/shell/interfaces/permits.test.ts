/** The queue behind sessions, forwarded proposals and large writes. */
import * as Effect from "effect/Effect";
import { expect, it } from "vitest";
import { Permits } from "../../../shell/interfaces/permits.ts";

function queue(max: number) {
  const permits = new Permits(max);
  const begun: string[] = [];
  const hold = (name: string, amount: number) => {
    const begin = Effect.sync(() => begun.push(name));
    return Effect.runCallback(permits.use(amount, Effect.andThen(begin, Effect.never)));
  };
  return { permits, begun, hold };
}

it("no small claim overtakes a large one, which runs alone if it exceeds the maximum", () => {
  const { begun, hold } = queue(2);
  const endFirst = hold("first", 1);
  const endLarge = hold("large", 3);
  hold("small", 1);
  hold("last", 1);
  expect(begun).toEqual(["first"]);
  endFirst();
  expect(begun).toEqual(["first", "large"]);
  endLarge();
  expect(begun).toEqual(["first", "large", "small", "last"]);
});

it("an interrupted claim never runs, and frees only its place", () => {
  const { permits, begun, hold } = queue(2);
  hold("first", 1);
  const leave = hold("large", 2);
  hold("small", 1);
  hold("last", 1);
  leave();
  expect([begun, permits.claimed]).toEqual([["first", "small"], 3]);
});

it("a long queue of effects that fail at once needs no stack", () => {
  const { permits, hold } = queue(1);
  const end = hold("first", 1);
  let ran = 0;
  const fails = Effect.suspend(() => Effect.fail(ran++));
  for (let i = 0; i < 20_000; i++) Effect.runFork(permits.use(1, fails));
  end();
  expect([ran, permits.claimed]).toEqual([20_000, 0]);
});
