/** Counters that outlive the restore of a backup. */

/** More than a cluster issues after a backup. It is used only if the clock went back. */
const MARGIN = 2 ** 40;

/** The value with which `counter` goes on in `StateMachine.afterRestore`. */
export function continuedAbove(counter: number, floor: number): number {
  return floor > counter ? floor : counter + MARGIN;
}
