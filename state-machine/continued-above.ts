/** Counters that outlive the restore of a backup. */

/**
 * More numbers than a cluster can have issued since a backup. It is added only if the counter is
 * not below `floor`, for example because the clock went back.
 */
const MARGIN = 2 ** 40;

/** The value with which `counter` goes on in `StateMachine.afterRestore`. */
export function continuedAbove(counter: number, floor: number): number {
  return floor > counter ? floor : counter + MARGIN;
}
