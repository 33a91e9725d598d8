/**
 * The speed of a shared machine can halve from one second to the next. In slices, all clusters have
 * their round at once, but only one runs at a time and the others are stopped. So they meet the
 * same speeds, and none computes in the time of another.
 *
 * The clocks and the disk go on. So latencies include the stops, and a wait that is longer than a
 * slice counts only in part. To compare waits, measure without slices.
 */
import { setTimeout as sleep } from "node:timers/promises";
import type { Contender } from "./contenders.ts";

/** When a load ends, its clients leave. For so long, the service then refuses requests that wait. */
const SHEDDING_MS = 2000;

/** Longer stops would cause elections. */
export const MAX_SLICE_MS = 100;

/** Two ways to write to one cluster cannot be stopped one at a time. */
export function canBeSliced(contenders: readonly Contender[]): boolean {
  const pids = contenders.flatMap((it) => it.pids());
  return contenders.length > 1 && new Set(pids).size === pids.length;
}

function signal({ pids, clientPid }: Contender, name: "SIGSTOP" | "SIGCONT"): void {
  for (const pid of clientPid === undefined ? pids() : [...pids(), clientPid]) {
    try {
      process.kill(pid, name);
    } catch {
      // This process has ended. The others must still get their signal.
    }
  }
}

/** Runs `round` for all at once, and lets each in turn work for `sliceMs`. */
export async function inSlices(
  contenders: readonly Contender[],
  sliceMs: number,
  round: (contender: Contender) => Promise<unknown>,
): Promise<void> {
  await sleep(SHEDDING_MS);
  let turn = 0;
  const next = (): void => {
    const running = contenders[turn++ % contenders.length] as Contender;
    for (const other of contenders) if (other !== running) signal(other, "SIGSTOP");
    signal(running, "SIGCONT");
  };
  next();
  const timer = setInterval(next, sliceMs);
  try {
    await Promise.all(contenders.map(round));
  } finally {
    clearInterval(timer);
    for (const contender of contenders) signal(contender, "SIGCONT");
  }
}
