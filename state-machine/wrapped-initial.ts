/** What the wrappers of quorate have wrapped, so that a server can find its initial state again. */
import { withDefaultSnapshot } from "./default-snapshot.ts";
import type { StateMachine, TextMachineOptions } from "./state-machine.ts";

/** Keeps each machine with the functions that write and read its snapshots. */
class InnerMachines extends WeakMap<object, StateMachine<unknown, unknown>> {
  override set(initial: object, machine: TextMachineOptions<unknown, unknown>): this {
    return super.set(initial, withDefaultSnapshot(machine));
  }
}

/**
 * Maps the `initial` of a `withSessions` machine to the machine inside it. The field `machine` of
 * that key is the initial state of the inner machine.
 */
export const innerMachines: InnerMachines = new InnerMachines();

/**
 * Maps a machine that `typedMachine` or `bytesMachine` has made to the program's own object, from
 * which it was made. Each start or backup may convert that object anew.
 */
export const convertedFrom: WeakMap<object, object> = new WeakMap();
