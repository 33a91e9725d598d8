/** The initial states that `withSessions` has made. Each holds that of another machine. */
import type { StateMachine } from "./state-machine.ts";

/** By the outer `initial`, whose field `machine` is the `initial` of this inner machine. */
export const innerMachines: WeakMap<object, StateMachine<unknown, unknown>> = new WeakMap();
