/** The progress line of a check. */
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { bytesText } from "./bytes.ts";
import { duration, grouped, rounded, statesText } from "./progress.ts";

export function progressLine(status: CheckStatus): string {
  const { distinct, depth, queue, prepared, seconds, memoryBytes } = status;
  const cost = `${bytesText(memoryBytes)}  ${duration(seconds)}`;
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
