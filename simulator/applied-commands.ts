/** The commands that a cluster has given to the user's machine, to apply them again without it. */
import type { LogIndex } from "../kernel/index.ts";
import { readInitial } from "../shell/machine/state-copies.ts";
import { type StateMachine, snapshotParts } from "../state-machine/index.ts";
import { versionOf } from "../state-machine/version.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

export interface AppliedCommands<S, R> {
  /** In the order of the log, with those that have thrown. */
  readonly commands: readonly string[];
  /**
   * Its machines take the position of a command, from 1, and apply it with its index in the log.
   * A later command may contain that index, for example as a fencing token.
   */
  readonly system: SystemUnderTest<S, R>;
}

export function appliedCommandsOf<S, R>(
  system: SystemUnderTest<S, R>,
  log: ReadonlyMap<LogIndex, string>,
): AppliedCommands<S, R> {
  const entries = [...log].sort(([a], [b]) => a - b);
  const indexes = entries.map(([index]) => index);
  const machine = atIndexes(system.machine, indexes);
  const upgradeFrom = system.upgradeFrom && atIndexes(system.upgradeFrom, indexes);
  const commands = entries.map(([, command]) => command);
  return { commands, system: { ...system, machine, upgradeFrom } };
}

function atIndexes<S, R>(
  machine: StateMachine<S, R>,
  indexes: readonly LogIndex[],
): StateMachine<S, R> {
  return {
    get initial() {
      return readInitial(machine);
    },
    version: versionOf(machine),
    isImmutable: machine.isImmutable === true,
    apply: (state, command, position, version) =>
      machine.apply(state, command, indexes[position - 1] as LogIndex, version),
    snapshot: (state) => machine.snapshot(state),
    ...(machine.snapshotParts && { snapshotParts: (state) => snapshotParts(machine, state) }),
    restore: (text) => machine.restore(text),
  };
}
