/** The report of a failed adversarial run: a trace file, and the command that replays it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { KernelViolation } from "quorate/testing";

const FOLDER = ".tmp";

/** Saves the schedule of `violation` and says how to run it again. */
export function report(violation: KernelViolation, name: string): string {
  mkdirSync(FOLDER, { recursive: true });
  const file = join(FOLDER, `${name}.trace`);
  writeFileSync(file, violation.traceText());
  return [
    violation.message,
    `reproduce: npm run quorate -- replay ${file}`,
    `watch it:  npm run explore -- ${file}`,
  ].join("\n");
}
