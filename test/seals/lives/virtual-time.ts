/** Virtual time for servers that use the global timers, even with real files and sockets. */
import { setTimeout as realSleep, setImmediate } from "node:timers/promises";
import { vi } from "vitest";
import { randomNumbers } from "../../../lib/tables/random-numbers.ts";
import { SEED } from "../../tools/seed.ts";

/** Node's names for work that ends without a timer. */
const UNDER_WAY = /^(?:Immediate|FSReq|CloseReq|ConnectWrap|SimpleWriteWrap|SimpleShutdownWrap)/;

export const sleep = (ms: number) => new Promise<void>((done) => setTimeout(done, ms));

/** Runs `work`, and skips to the next timer whenever nothing else is left to do. */
export async function inVirtualTime<T>(work: () => Promise<T>): Promise<T> {
  const [{ bigint }, { random }] = [process.hrtime, Math];
  vi.useFakeTimers({
    toFake: ["setTimeout", "clearTimeout", "setInterval", "clearInterval", "performance"],
  });
  // Effect keeps the `process.hrtime` of its import, so only its member can be replaced.
  process.hrtime.bigint = () => BigInt(Math.round(performance.now() * 1e6));
  Math.random = randomNumbers(SEED);
  let isDone = false;
  const result = work().finally(() => {
    isDone = true;
  });
  result.catch(() => {});
  try {
    for (let [idleTurns, ioTurns] = [0, 0]; !isDone; await setImmediate()) {
      const pending = process.getActiveResourcesInfo().filter((it) => UNDER_WAY.test(it));
      idleTurns = pending.length > 0 ? 0 : idleTurns + 1;
      ioTurns = pending.length > 0 && !pending.includes("Immediate") ? ioTurns + 1 : 0;
      // Spinning through an fsync would cost processor time.
      if (ioTurns > 5) await realSleep(1);
      // Bytes in a socket show only in the turn after their write.
      if (idleTurns < 2) continue;
      idleTurns = 0;
      vi.advanceTimersToNextTimer();
    }
    return await result;
  } finally {
    vi.useRealTimers();
    process.hrtime.bigint = bigint;
    Math.random = random;
  }
}
