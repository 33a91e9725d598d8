import type { ProtocolStatus } from "../../model-checker/protocol-check/options.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import type { ProgressHandle } from "../common/conclusion.ts";
import { duration, rounded } from "../common/progress.ts";
import { progressLine } from "../common/progress-line.ts";
import type { ProtocolOutcome, ProtocolRequest } from "./protocol-worker.ts";
import { boxesLine } from "./unbounded-report.ts";
import { callWithWatchdog } from "./watchdog.ts";

/** @throws UsageError if the protocol is invalid, or hangs at an interrupt or the time limit. */
export function checkWithWatchdog(
  request: Omit<ProtocolRequest, "running">,
  { signal, show, tell }: ProgressHandle,
  /** Gets the progress of random runs, which several threads show in one line. */
  onRuns?: (runs: number) => void,
): Promise<ProtocolOutcome> {
  const told = new Set<string>();
  const onStatus = (status: ProtocolStatus): void => {
    // The progress line is cut to the width of the terminal, so the cure gets a line that stays.
    const advice = status.mergingCost?.advice;
    if (advice && !told.has(advice)) {
      told.add(advice);
      tell(`${advice}.`);
    }
    if (onRuns !== undefined) onRuns(status.distinct);
    else if (status.mergedCalls !== undefined) show(mergingLine(status));
    else if (request.mode !== "bounded") show(boxesLine(status));
    else show(`${progressLine(status)}  ${status.hint ?? ""}`.trimEnd());
  };
  return callWithWatchdog("protocol-worker", request, { signal, show }, onStatus);
}

function mergingLine({ mergedCalls = 0, mergingCost, seconds }: CheckStatus): string {
  const { limit = Number.POSITIVE_INFINITY, costliest } = mergingCost ?? {};
  const most = Number.isFinite(limit) ? ` of at most ${rounded(limit)}` : "";
  const calls = `${rounded(mergedCalls)}${most} calls`;
  const where = costliest === undefined ? "" : `  mostly ${costliest}`;
  return `trying orders: ${calls}  ${duration(seconds)}${where}`;
}
