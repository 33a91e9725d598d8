/** A worker's side of `watchdog.ts`: it shows in shared memory which function of the user runs. */

/** Sent once for each function. */
export interface NumberedFunction {
  readonly number: number;
  readonly name: string;
}

/**
 * Returns a function to call with a name before the user's code runs, and with null after it. The
 * first name must be that of loading the file. `running` holds the number of the running function
 * or 0, a count of calls, and a stop flag.
 */
export function callReporter(
  running: Int32Array,
  send: (it: NumberedFunction) => void,
): (name: string | null) => void {
  const numbers = new Map<string, number>();
  return (name) => {
    running[1] = (running[1] ?? 0) + 1;
    let number = name === null ? 0 : numbers.get(name);
    if (number === undefined && name !== null) {
      number = numbers.size + 1;
      numbers.set(name, number);
      send({ number, name });
    }
    running[0] = number ?? 0;
  };
}
