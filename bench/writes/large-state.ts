/** Whether a large state holds up writes or causes elections, with all options at their default. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Point } from "../shell/load.ts";
import { residentBytes } from "../shell/process.ts";
import type { Embedded } from "./contenders.ts";

/** Prints a line for each step. */
export async function watchLargeState(cluster: Embedded, seconds: number): Promise<void> {
  const trickle = { inFlight: 0, rate: 20, seconds, keys: 0 };
  const say = (what: string, { slowest = 0, newTerms, errors }: Point): void => {
    const peak = Math.max(...cluster.pids().map((it) => residentBytes(it, "VmHWM")));
    const figures = `slowest write ${Math.round(slowest / 1000)} ms, ${newTerms} new terms`;
    const rest = `peak ${Math.round(peak / 2 ** 20)} MiB, ${errors} errors`;
    console.log(`  ${cluster.name}, ${what}: ${figures}, ${rest}`);
  };
  const watched = { ...trickle, fills: true, keys: 200_000, seconds: 15 * seconds };
  say(`200,000 keys for ${watched.seconds} s`, await cluster.load(watched));
  await cluster.load({ ...trickle, fills: true, keys: 1_000_000 });
  const order = { ...trickle, takesSnapshot: true };
  say("a million keys, snapshot at the leader", await cluster.load(order));
  await sleep(1000);
  const { leader, followers } = await cluster.roles();
  const [point] = await Promise.all([leader, ...followers].map((it) => it.ask(order)));
  say("a million keys, snapshots at all", point as Point);
}
