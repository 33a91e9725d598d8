import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import type { ProgressHandle } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { duration, progressLine, rounded } from "../common/progress.ts";
import { Worker, WorkerExited } from "../common/workers.ts";
import type { ProtocolOutcome, ProtocolProgress, ProtocolRequest } from "./protocol-worker.ts";
import { boxesLine } from "./unbounded-report.ts";

/** A function that runs for so many seconds counts as hanging. Loading the file may take longer. */
const HANG_SECONDS = 3;
const LOAD_HANG_SECONDS = 30;

/** @throws UsageError if the protocol is invalid, or hangs at an interrupt or the time limit. */
export async function checkWithWatchdog(
  request: Omit<ProtocolRequest, "running">,
  { signal, show, tell }: ProgressHandle,
  /** Gets the progress of random runs, which several threads show in one line. */
  onRuns?: (runs: number) => void,
): Promise<ProtocolOutcome> {
  const running = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  const worker = Worker.thread<ProtocolRequest, ProtocolOutcome, ProtocolProgress>(
    "protocol-worker",
    import.meta.url,
  );
  signal.addEventListener("abort", () => running.set([1], 2));
  const functions = new Map<number, string>();
  const told = new Set<string>();
  const onProgress = (it: ProtocolProgress): void => {
    // The progress line is cut to the width of the terminal, so the cure gets a line that stays.
    const advice = "status" in it && it.status.mergingCost?.advice;
    if (advice && !told.has(advice)) {
      told.add(advice);
      tell(`${advice}.`);
    }
    if ("name" in it) functions.set(it.number, it.name);
    else if (onRuns !== undefined) onRuns(it.status.distinct);
    else if (it.status.mergedCalls !== undefined) show(mergingLine(it.status));
    else if (request.mode !== "bounded") show(boxesLine(it.status));
    else show(`${progressLine(it.status)}  ${it.status.hint ?? ""}`.trimEnd());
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

function mergingLine({ mergedCalls = 0, mergingCost, seconds }: CheckStatus): string {
  const { limit = Number.POSITIVE_INFINITY, costliest } = mergingCost ?? {};
  const most = Number.isFinite(limit) ? ` of at most ${rounded(limit)}` : "";
  const calls = `${rounded(mergedCalls)}${most} calls`;
  const where = costliest === undefined ? "" : `  mostly ${costliest}`;
  return `trying orders: ${calls}  ${duration(seconds)}${where}`;
}
