import { expect, test } from "vitest";
import { Scheduler } from "../../../simulator/application/scheduler.ts";
import { Timer } from "../../../simulator/application/timers.ts";

const newRun = () => new Scheduler(1, { onError: () => {}, onEndlessLoop: () => {} });

test("only its own run keeps the number of a timer, and no other run reuses it", () => {
  const [first, second] = [newRun(), newRun()];
  const numbers = [first, second].map(({ root }) => Number(new Timer(root, 10, () => {})));
  expect(numbers.map((it) => Timer.clear(it, second))).toEqual([false, true]);
  expect([first, second].map(({ root }) => root.waits.size)).toEqual([1, 0]);
});
