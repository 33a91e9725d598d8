/** What the wrappers of quorate have wrapped, so that a server can find its initial state again. */
import type { StateMachine } from "./state-machine.ts";

/** By the `initial` of `withSessions`, whose field `machine` is that of this inner machine. */
export const innerMachines: WeakMap<object, StateMachine<unknown, unknown>> = new WeakMap();

/** The program's own object, by the machine over text that each start or backup makes of it. */
export const convertedFrom: WeakMap<object, object> = new WeakMap();
