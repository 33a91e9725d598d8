import { setTimeout as sleep } from "node:timers/promises";
import { TestRunner } from "vitest";

/** Waits for a condition. A test that waits in vain runs out of its time, which ends the wait. */
export async function until(isTrue: () => unknown): Promise<void> {
  const signal = TestRunner.getCurrentTest()?.context.signal;
  while (!(await isTrue())) await sleep(2, undefined, { signal });
}
