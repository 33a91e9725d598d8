/** A long run with somebody before it: a signal ends it, and a line shows how far it has come. */
import { type Interruption, onInterruption } from "./interrupt.ts";
import { canRewrite, rewrite } from "./terminal.ts";

/** Seconds until the next line if lines cannot be rewritten. Each wait is twice as long. */
const FIRST_WAIT = 5;
const LONGEST_WAIT = 60;

/** What such a run is given. */
export interface ProgressHandle extends Pick<Interruption, "signal" | "exitCode"> {
  /**
   * Says on standard error how far the run is. A terminal shows the latest line; anything else gets
   * a line now and then, which starts with three dots.
   */
  readonly show: (line: string) => void;
}

/** Does `work`, then clears the line. With `quiet` nothing is shown. */
export async function withProgress<T>(
  quiet: boolean,
  work: (attendance: ProgressHandle) => Promise<T>,
): Promise<T> {
  const { signal, exitCode, dispose } = onInterruption();
  const isRewritten = !quiet && canRewrite();
  const show = quiet ? () => {} : isRewritten ? rewrite : nowAndThen();
  try {
    return await work({ signal, exitCode, show });
  } finally {
    dispose();
    if (isRewritten) rewrite("");
  }
}

/** Writes the first line at once, and later ones after ever longer waits. */
function nowAndThen(): (line: string) => void {
  let [next, wait] = [0, FIRST_WAIT];
  return (line) => {
    const now = performance.now() / 1000;
    if (now < next) return;
    process.stderr.write(`... ${line}\n`);
    next = now + wait;
    wait = Math.min(2 * wait, LONGEST_WAIT);
  };
}
