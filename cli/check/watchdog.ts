/** Runs a user's code in a worker, and kills that if one of her functions never returns. */
import type { ProgressHandle } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { Worker, WorkerExited } from "../common/workers.ts";
import type { NumberedFunction } from "./running-function.ts";

/** A function that runs for so many seconds counts as hanging. Loading the file may take longer. */
const HANG_SECONDS = 3;
const LOAD_HANG_SECONDS = 30;

/** The status of the search, or the name of a function's number. */
export type WatchedProgress<Status> = { readonly status: Status } | NumberedFunction;

export interface WatchedRequest {
  /** The user's module. */
  readonly file: string;
  readonly options: { readonly maxSeconds?: number | undefined };
  /** Shared memory: see `callReporter`. */
  readonly running: Int32Array;
}

/**
 * What the worker module `name` of this folder answers to `request`.
 * @throws UsageError if the user's code ends the worker, or hangs at a signal or the time limit.
 */
export async function callWithWatchdog<Result, Status>(
  name: string,
  request: Omit<WatchedRequest, "running">,
  { signal, show }: Pick<ProgressHandle, "signal" | "show">,
  onStatus: (status: Status) => void,
): Promise<Result> {
  const running = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  const worker = Worker.thread<WatchedRequest, Result, WatchedProgress<Status>>(
    name,
    import.meta.url,
  );
  signal.addEventListener("abort", () => running.set([1], 2));
  const functions = new Map<number, string>();
  const onProgress = (it: WatchedProgress<Status>): void => {
    if ("name" in it) functions.set(it.number, it.name);
    else onStatus(it.status);
  };
  const refusal = (why: string): UsageError => new UsageError(`${request.file}: ${why}`);
  const deadline = performance.now() + (request.options.maxSeconds ?? Infinity) * 1000;
  const hang = Promise.withResolvers<never>();
  let [callsBefore, seconds] = [-1, 0];
  const watchdog = setInterval(() => {
    const [number = 0, calls = 0] = running;
    seconds = number !== 0 && calls === callsBefore ? seconds + 1 : 0;
    callsBefore = calls;
    // Function 1 is the file itself.
    if (seconds < (signal.aborted || number !== 1 ? HANG_SECONDS : LOAD_HANG_SECONDS)) return;
    const why = `${functions.get(number)} does not end`;
    show(`${why}: is there a loop? Ctrl+C stops the check`);
    if (!signal.aborted && performance.now() < deadline) return;
    hang.reject(refusal(why));
    worker.kill();
  }, 1000);
  try {
    const outcome = worker.call({ ...request, running }, { signal, onProgress });
    return await Promise.race([outcome, hang.promise]);
  } catch (error) {
    if (error instanceof WorkerExited)
      throw refusal("it ended the check. Does it call process.exit?");
    if ((error as NodeJS.ErrnoException | null)?.code !== "ERR_WORKER_OUT_OF_MEMORY") throw error;
    throw refusal("no memory is left. Does something grow for ever? See --max-memory");
  } finally {
    clearInterval(watchdog);
    void worker.end();
  }
}
