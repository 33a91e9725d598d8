/** Time limits and Ctrl-C for synchronous work, which lets no timer or signal handler run. */
import { createContext, type RunningScriptOptions, Script } from "node:vm";

export interface Limits {
  readonly maxSeconds?: number;
  readonly signal?: AbortSignal;
  /** Let SIGINT end even one long evaluation. The listeners for SIGINT are called afterwards. */
  readonly breakOnSigint?: boolean;
}

/** Work was interrupted, and may have left its data inconsistent. */
export class Preempted extends Error {
  override readonly name = "Preempted";
  readonly reason: "seconds" | "interrupted";

  constructor(reason: Preempted["reason"]) {
    super(`stopped: ${reason}`);
    this.reason = reason;
  }
}

/** Work that watches the time itself gets this long to stop in good order. */
const GRACE_SECONDS = 1;
/** The longest delay that Node's timers take, in milliseconds. */
export const LONGEST_DELAY = 2 ** 31 - 1;

const ECHO_MILLISECONDS = 100;
const INTERRUPTED = "ERR_SCRIPT_EXECUTION_INTERRUPTED";
const CALL = new Script("work()");
let context: object | undefined;

/** Runs `work` under Node's watchdog; `spent` seconds have passed already. @throws Preempted */
export function preemptible<T>(limits: Limits, spent: number, work: () => T): T {
  const { maxSeconds = Number.POSITIVE_INFINITY, breakOnSigint = false } = limits;
  const timeout = Math.ceil(1000 * (Math.max(0, maxSeconds - spent) + GRACE_SECONDS));
  const isTimed = timeout <= LONGEST_DELAY;
  if (!isTimed && !breakOnSigint) return work();
  const options = { breakOnSigint, ...(isTimed ? { timeout } : {}) };
  try {
    if (!breakOnSigint) return watched(work, options);
    return watched(() => absorbingEcho(() => watched(work, options)), { breakOnSigint });
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ERR_SCRIPT_EXECUTION_TIMEOUT") throw new Preempted("seconds");
    if (code !== INTERRUPTED) throw error;
    process.emit("SIGINT", "SIGINT");
    throw new Preempted("interrupted");
  }
}

function watched<T>(work: () => T, options: RunningScriptOptions): T {
  context ??= createContext();
  try {
    return CALL.runInContext(Object.assign(context, { work }), {
      ...options,
      displayErrors: false,
    });
  } finally {
    Object.assign(context, { work: null });
  }
}

/**
 * Launchers such as npx repeat a Ctrl-C. While Node puts the listeners back, that echo would kill
 * the process, so it is awaited under a second watchdog.
 */
function absorbingEcho<T>(work: () => T): T {
  try {
    return work();
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === INTERRUPTED) {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ECHO_MILLISECONDS);
    }
    throw error;
  }
}
