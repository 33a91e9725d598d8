/** Formats of numbers, and the progress line of a check. */
import type { CheckStatus } from "../../model-checker/search/verdict.ts";

/** A count with separators: 51,234,567. */
export function grouped(count: number): string {
  return Math.round(count).toLocaleString("en-US");
}

/** A count of states: 1 state, 1,200 states. */
export function statesText(count: number): string {
  return `${grouped(count)} ${count === 1 ? "state" : "states"}`;
}

/** A count, rounded: 51.2M. */
export function rounded(count: number): string {
  if (count < 1e3) return String(Math.round(count));
  for (const [unit, size] of [
    ["k", 1e3],
    ["M", 1e6],
  ] as const) {
    if (count < 999.5 * size) return `${(count / size).toPrecision(3)}${unit}`;
  }
  return `${(count / 1e9).toFixed(2)}G`;
}

/** An amount of memory: 1.25 GiB. */
export function memory(bytes: number): string {
  const mebibytes = bytes / 2 ** 20;
  return mebibytes < 1000 ? `${Math.round(mebibytes)} MiB` : `${(mebibytes / 1024).toFixed(2)} GiB`;
}

/** A time: 12.3 s, 4 min 05 s, 1 h 02 min. */
export function duration(seconds: number): string {
  if (seconds < 60) return `${seconds.toFixed(1)} s`;
  const whole = Math.round(seconds);
  const two = (n: number): string => String(n).padStart(2, "0");
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${two(whole % 60)} s`;
  return `${Math.floor(whole / 3600)} h ${two(Math.floor((whole % 3600) / 60))} min`;
}

export function progressLine(status: CheckStatus): string {
  const { distinct, depth, queue, prepared, seconds, memoryBytes } = status;
  const cost = `${memory(memoryBytes)}  ${duration(seconds)}`;
  if (prepared !== undefined) return `preparing: ${grouped(prepared)} local steps  ${cost}`;
  const rate = seconds > 0 ? distinct / seconds : 0;
  return [
    statesText(distinct),
    `depth ${depth}`,
    `${rounded(rate)}/s`,
    `queue ${rounded(queue)}`,
    cost,
  ].join("  ");
}
