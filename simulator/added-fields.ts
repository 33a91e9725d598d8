/**
 * A server records the fields of `initial` beside each snapshot, and so can add those of a later
 * release. The simulator's checks pass only the text from one release to the other. So if the new
 * release adds fields, the texts of the old one get a mark that stands for that record.
 */

import { readInitial } from "../shell/machine/state-copies.ts";
import { validateMachine } from "../state-machine/contract.ts";
import { getsNewFields, initialFieldsOf, withNewFields } from "../state-machine/initial-fields.ts";
import { snapshotParts } from "../state-machine/snapshot-parts.ts";
import { inheritSource } from "../state-machine/source.ts";
import type { StateMachine } from "../state-machine/state-machine.ts";

const MARK = "old release: ";

interface Releases<S, R> {
  readonly machine: StateMachine<S, R>;
  readonly upgradeFrom: StateMachine<unknown, unknown>;
}

export function withAddedFields<S, R>(releases: Releases<S, R>): Releases<S, R> {
  const { machine, upgradeFrom: old } = releases;
  // Other checks say what is wrong with a machine.
  const isWhole = validateMachine(machine) === null && validateMachine(old) === null;
  if (!isWhole || !getsNewFields(machine)) return releases;
  const recorded = initialFieldsOf(old);
  if (initialFieldsOf(machine).every((it) => recorded.includes(it))) return releases;
  const restore = (text: string): S => {
    const state = machine.restore(bare(text));
    return text.startsWith(MARK) ? withNewFields(machine, state, recorded) : state;
  };
  return {
    machine: withSnapshots(machine, "", restore),
    upgradeFrom: withSnapshots(old, MARK, (text) => old.restore(bare(text))),
  };
}

function withSnapshots<S, R>(
  machine: StateMachine<S, R>,
  mark: string,
  restore: (text: string) => S,
): StateMachine<S, R> {
  const marked: StateMachine<S, R> = {
    ...machine,
    get initial() {
      return readInitial(machine);
    },
    apply: (...call) => machine.apply(...call),
    ...(machine.check && { check: machine.check.bind(machine) }),
    snapshot: (state) => mark + machine.snapshot(state),
    *snapshotParts(state) {
      yield mark;
      yield* snapshotParts(machine, state);
    },
    restore,
  };
  return inheritSource(marked, machine);
}

function bare(text: string): string {
  return text.startsWith(MARK) ? text.slice(MARK.length) : text;
}
