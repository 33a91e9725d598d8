import { setTimeout as sleep } from "node:timers/promises";
import { TestRunner } from "vitest";

/**
 * On an idle machine these take under a minute. The limit counts polls and not time, so a process
 * that is busy, or that a busy machine lets wait, gets longer.
 */
const MOST_POLLS = 20_000;

/** Waits for a condition. @throws if it does not come true: a bug must not make a test hang. */
export async function until(isTrue: () => unknown): Promise<void> {
  const test = TestRunner.getCurrentTest();
  // The long tiers wait for large states and for many processes, within their own limit of time.
  const isLong = ["release", "experiment"].includes(test?.file.projectName ?? "");
  for (let polls = 0; !(await isTrue()); polls++) {
    if (polls === MOST_POLLS && !isLong) throw new Error(`timed out waiting for ${isTrue}`);
    await sleep(2, undefined, { signal: test?.context.signal });
  }
}
