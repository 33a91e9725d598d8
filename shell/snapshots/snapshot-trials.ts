/** Connects the check of snapshots with the full server's log, clocks and way of storing text. */
import { type StateMachine, snapshotParts } from "../../state-machine/index.ts";
import { type CheckSnapshots, SnapshotCheck } from "../../state-machine/snapshot-check.ts";
import { SnapshotTrials } from "../../state-machine/snapshot-trials.ts";
import type { LogFunction } from "../base/log.ts";
import { assertWellFormed } from "../base/snapshot-source.ts";

export function snapshotTrialsOf<S>(
  machine: StateMachine<S, unknown>,
  mode: Exclude<CheckSnapshots, false>,
  log: LogFunction,
): SnapshotTrials<S> {
  const check = new SnapshotCheck(machine, mode, ({ kind, text }) =>
    log(kind === "shared-object" ? "warn" : "error", kind, text),
  );
  return new SnapshotTrials(check, {
    partsOf: (state) => snapshotParts(machine, state),
    assertStorable: assertWellFormed,
    stopwatch,
  });
}

/** A stall of the process is no cost of a trial, so this counts only time on the processor. */
function stopwatch(): () => number {
  const [began, usage] = [performance.now(), process.cpuUsage()];
  return () => Math.min(performance.now() - began, process.cpuUsage(usage).user / 1000);
}
