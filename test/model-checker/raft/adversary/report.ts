/** The report of a failed adversarial run: a trace file, and the command that replays it. */
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { traceText, type Violation } from "../../../../model-checker/raft/adversary/attack.ts";
import { LIVENESS } from "../../../../model-checker/raft/adversary/liveness.ts";
import { replay } from "../../../../model-checker/raft/trace/replay.ts";
import { traceOf } from "../../../../model-checker/raft/trace/trace.ts";

const FOLDER = ".tmp";

/** Saves the schedule of `violation` and says how to run it again. */
export function report(violation: Violation, name: string): string {
  const { property, detail, schedule } = violation;
  mkdirSync(FOLDER, { recursive: true });
  const file = join(FOLDER, `${name}.trace`);
  writeFileSync(file, traceText(violation));
  // Liveness is no property of a state: the simulation has its own message for it.
  const replayed = property === LIVENESS ? null : replay(traceOf(violation));
  const why = (replayed?.ok && replayed.explanation?.sentence) || detail;
  return [
    `${property} is violated by ${schedule.length} actions`,
    ...(why === "" ? [] : [why]),
    `reproduce: npm run quorate -- replay ${file}`,
    `watch it:  npm run explore -- ${file}`,
  ].join("\n");
}
