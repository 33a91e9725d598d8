/** What the wrappers of quorate have wrapped, so that a server can find its initial state again. */
import type { StateMachine } from "./state-machine.ts";

/**
 * Maps the `initial` of a `withSessions` machine to the machine inside it. The field `machine` of
 * that key is the initial state of the inner machine.
 */
export const innerMachines: WeakMap<object, StateMachine<unknown, unknown>> = new WeakMap();

/**
 * Maps a machine that `typedMachine` or `bytesMachine` has made to the program's own object, from
 * which it was made. Each start or backup may convert that object anew.
 */
export const convertedFrom: WeakMap<object, object> = new WeakMap();
