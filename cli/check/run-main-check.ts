/** `quorate check` without arguments: both searches of the scope `default`. */
import { check } from "../../model-checker/raft/check/check.ts";
import { EXIT } from "../common/exit-codes.ts";
import { printReport } from "../common/report.ts";
import { checkReport, type Settings } from "./run-check.ts";
import { unboundedReport } from "./run-unbounded.ts";

/**
 * The bounded search goes first, since its counterexamples are shortest. The exit code is 0 only if
 * both verify. JSON has the fields of the first, and the second as `unbounded`.
 */
export async function runMainCheck(settings: Settings): Promise<void> {
  const bounded = await checkReport(check, settings);
  if (process.exitCode !== EXIT.ok) return printReport(settings, bounded);
  const unbounded = await unboundedReport(null, settings);
  printReport(settings, {
    data: () => ({ ...(bounded.data() as object), unbounded: unbounded.data() }),
    verdict: process.exitCode === EXIT.ok ? bounded.verdict : unbounded.verdict,
    lines: (paint) => [...bounded.lines(paint), "", ...unbounded.lines(paint)],
  });
}
