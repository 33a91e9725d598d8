/** Many calls with one `AbortSignal`. */
import { getEventListeners } from "node:events";
import { expect, it } from "vitest";
import { type Answer, promiseOf } from "../../../shell/base/task.ts";

function openCalls(count: number) {
  const controller = new AbortController();
  const answers: Answer<number>[] = [];
  const cancelled: number[] = [];
  const calls = Array.from({ length: count }, (_, at) =>
    promiseOf((answer: Answer<number>) => {
      answers.push(answer);
      return () => void cancelled.push(at);
    }, controller.signal),
  );
  const listeners = () => getEventListeners(controller.signal, "abort").length;
  return { controller, answers, cancelled, calls, listeners };
}

it("share one listener, which goes with the last of them", async () => {
  const { answers, calls, listeners } = openCalls(3);
  for (const [value, answer] of answers.entries()) {
    expect(listeners()).toBe(1);
    answer({ value });
  }
  expect(listeners()).toBe(0);
  expect(await Promise.all(calls)).toEqual([0, 1, 2]);
});

it("are all cancelled by an abort, unless they have ended", async () => {
  const { controller, answers, cancelled, calls } = openCalls(3);
  answers[1]?.({ value: 1 });
  controller.abort("enough");
  expect(await Promise.all(calls.map((it) => it.catch(String)))).toEqual(["enough", 1, "enough"]);
  expect(cancelled).toEqual([0, 2]);
});
