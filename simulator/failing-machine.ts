/** Machines whose `apply` may throw. */
import { type StateMachine, snapshotParts } from "../state-machine/index.ts";
import { versionOf } from "../state-machine/version.ts";
import { isMistake } from "./mistakes.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/** Whether the new machine may throw under `version`. It must, where the earlier one did. */
export function mayThrowUnder<S, R>(system: SystemUnderTest<S, R>, version: number): boolean {
  const { mayThrow = false, upgradeFrom } = system;
  return mayThrow || (upgradeFrom !== undefined && version <= versionOf(upgradeFrom));
}

/** Whether `mayThrow` excuses `error`. A machine may well refuse a command with `node:assert`. */
export function isRefusal(error: unknown): boolean {
  return !isMistake(error) || Object(error).code === "ERR_ASSERTION";
}

/** Stands for an exception of `apply`, whatever its message. */
export const THROWS = { throws: "an exception" } as const;

/** `machine`, but it responds `THROWS` and keeps its state where it may throw. */
export function catching<S, R>(
  machine: StateMachine<S, R>,
  mayThrow: (version: number) => boolean,
): StateMachine<S, R | typeof THROWS> {
  return {
    get initial() {
      return machine.initial;
    },
    version: versionOf(machine),
    apply: (state, command, index, version = 0) => {
      try {
        return machine.apply(state, command, index, version);
      } catch (error) {
        if (!mayThrow(version)) throw error;
        return { state, response: THROWS };
      }
    },
    snapshot: (state) => machine.snapshot(state),
    ...(machine.snapshotParts && { snapshotParts: (state) => snapshotParts(machine, state) }),
    restore: (text) => machine.restore(text),
  };
}
