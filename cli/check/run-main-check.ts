/** `quorate check` without arguments: both searches of the scope `default`. */
import { check } from "../../model-checker/raft/check/check.ts";
import { checkUnbounded } from "../../model-checker/raft/check/check-unbounded.ts";
import { EXIT } from "../common/exit-codes.ts";
import { onInterruption } from "../common/interrupt.ts";
import { printReport } from "../common/report.ts";
import { checkReport, type Settings } from "./run-check.ts";
import { unboundedReport } from "./run-unbounded.ts";

/**
 * The bounded search goes first, since its counterexamples are shortest. The exit code is 0 only if
 * both verify. JSON has the fields of the first, and the second as `unbounded`.
 */
export async function runMainCheck(
  settings: Settings,
  searches = { check, checkUnbounded },
): Promise<void> {
  // A signal that comes too late to stop the first search must still prevent the second.
  const interruption = onInterruption();
  const bounded = await checkReport(searches.check, settings).finally(interruption.dispose);
  if (process.exitCode === EXIT.ok) process.exitCode = interruption.exitCode() ?? EXIT.ok;
  if (process.exitCode !== EXIT.ok) return printReport(settings, bounded);
  // A closed pipe ends this process with the code that is set then. Half the work is no success.
  process.exitCode = undefined;
  const unbounded = await unboundedReport(null, settings, searches.checkUnbounded);
  printReport(settings, {
    data: () => ({ ...(bounded.data() as object), unbounded: unbounded.data() }),
    verdict: Number(process.exitCode) === EXIT.ok ? bounded.verdict : unbounded.verdict,
    lines: (paint) => [...bounded.lines(paint), "", ...unbounded.lines(paint)],
  });
}
