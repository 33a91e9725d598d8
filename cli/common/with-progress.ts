/** Long-running work with a progress line, and with SIGINT and SIGTERM as an abort signal. */
import { type Interruption, onInterruption } from "./interrupt.ts";
import { canRewrite, rewrite } from "./terminal.ts";

/** Seconds until the next line if lines cannot be rewritten. Each wait is twice as long. */
const FIRST_WAIT = 5;
const LONGEST_WAIT = 60;

export interface ProgressHandle extends Pick<Interruption, "signal" | "exitCode"> {
  /**
   * Shows progress on standard error. A terminal gets one line that is rewritten. Anything else
   * gets occasional lines that start with three dots.
   */
  readonly show: (line: string) => void;
}

/** Does `work`, then clears the line. With `quiet` nothing is shown. */
export async function withProgress<T>(
  quiet: boolean,
  work: (progress: ProgressHandle) => Promise<T>,
): Promise<T> {
  const { signal, exitCode, dispose } = onInterruption();
  const isRewritten = !quiet && canRewrite();
  const show = quiet ? () => {} : isRewritten ? rewrite : withBackoff();
  try {
    return await work({ signal, exitCode, show });
  } finally {
    dispose();
    if (isRewritten) rewrite("");
  }
}

/** Writes the first line at once, and later ones with exponential backoff. */
function withBackoff(): (line: string) => void {
  let [next, wait] = [0, FIRST_WAIT];
  return (line) => {
    const now = performance.now() / 1000;
    if (now < next) return;
    process.stderr.write(`... ${line}\n`);
    next = now + wait;
    wait = Math.min(2 * wait, LONGEST_WAIT);
  };
}
