/** Formats of counts and times. */
import { counted } from "../../lib/text/format.ts";

/** A count with separators: 51,234,567. */
export function grouped(count: number): string {
  return Math.round(count).toLocaleString("en-US");
}

/** A count of states: 1 state, 1,200 states. */
export function statesText(count: number): string {
  return counted(count, "state");
}

/** A count, rounded: 51.2M. */
export function rounded(count: number): string {
  const format = { notation: "compact", maximumSignificantDigits: 3 } as const;
  return new Intl.NumberFormat("en-US", format).format(Math.round(count));
}

/** A time: 12.3 s, 4 min 05 s, 1 h 02 min. */
export function duration(seconds: number): string {
  if (seconds < 60) return `${seconds.toFixed(1)} s`;
  const whole = Math.round(seconds);
  const two = (n: number): string => String(n).padStart(2, "0");
  if (whole < 3600) return `${Math.floor(whole / 60)} min ${two(whole % 60)} s`;
  return `${Math.floor(whole / 3600)} h ${two(Math.floor((whole % 3600) / 60))} min`;
}
