/** A load whose calls arrive at random times, whether earlier ones have ended or not. */
import { setTimeout as sleep } from "node:timers/promises";
import type { Point } from "../shell/load.ts";
import { pointOf } from "./closed-loop.ts";

/** A timer may be so late. Beyond that the event loop was blocked, which counts as latency. */
const TIMER_MS = 2;

export async function openLoop(
  { rate, seconds }: { readonly rate: number; readonly seconds: number },
  call: () => Promise<unknown>,
): Promise<Point> {
  const begin = performance.now();
  const latencies: number[] = [];
  const errors: unknown[] = [];
  const calls: Promise<unknown>[] = [];
  const gap = (): number => (-Math.log(1 - Math.random()) * 1000) / rate;
  for (let due = begin; due < begin + seconds * 1000; due += gap()) {
    if (due > performance.now()) await sleep(Math.max(1, due - performance.now()));
    const since = Math.min(performance.now(), due + TIMER_MS);
    const answered = (): number => latencies.push((performance.now() - since) * 1000);
    calls.push(call().then(answered, (error) => errors.push(error)));
  }
  await Promise.all(calls);
  return pointOf(begin, latencies, errors);
}
