/** Starts the thread that checks a protocol, and ends it where the protocol never answers. */
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import type { ProtocolStatus } from "../../model-checker/protocol-check/options.ts";
import { UsageError } from "../common/exit-codes.ts";
import { progressLine } from "../common/progress.ts";
import type { ProgressHandle } from "../common/with-progress.ts";
import type { ProtocolFinding, ProtocolRequest, ProtocolResponse } from "./protocol-thread.ts";

/** Seconds between two looks at what runs. */
const LOOK_SECONDS = 1;
/** No function of a protocol runs at so many looks. To load a file can take longer. */
const MOST_LOOKS = 3;
const MOST_LOOKS_AT_FILE = 30;

/**
 * What the check on a thread finds.
 * @throws UsageError where the protocol is at fault, or does not end when it has to.
 */
export async function checkOnThread(
  quest: Omit<ProtocolRequest, "running">,
  { signal, show }: Pick<ProgressHandle, "signal" | "show">,
): Promise<ProtocolFinding> {
  const running = new Int32Array(new SharedArrayBuffer(3 * Int32Array.BYTES_PER_ELEMENT));
  const workerData: ProtocolRequest = { ...quest, running };
  // The file has another ending in the package.
  const url = new URL(`./protocol-thread${extname(import.meta.url)}`, import.meta.url);
  const worker = new Worker(url, { workerData });
  const functions = new Map<number, string>();
  const stop = (): void => {
    running[2] = 1;
    worker.postMessage("stop");
  };
  signal.addEventListener("abort", stop);
  const { maxSeconds = Number.POSITIVE_INFINITY } = quest.options;
  const started = performance.now();
  let [before, seen] = [-1, 0];
  let looks: NodeJS.Timeout | undefined;
  try {
    return await new Promise((resolve, reject) => {
      const refuse = (why: string): void => reject(new UsageError(`${quest.file}: ${why}`));
      looks = setInterval(() => {
        const [number = 0, calls = 0] = running;
        seen = number !== 0 && calls === before ? seen + 1 : 0;
        before = calls;
        // The first is the file.
        const most = signal.aborted || number !== 1 ? MOST_LOOKS : MOST_LOOKS_AT_FILE;
        if (seen < most) return;
        const why = `${functions.get(number)} does not end`;
        show(`${why}: is there a loop? Ctrl+C stops the check`);
        if (!signal.aborted && performance.now() - started < maxSeconds * 1000) return;
        void worker.terminate();
        refuse(why);
      }, LOOK_SECONDS * 1000);
      worker.on("message", (news: ProtocolResponse) => {
        if (news.kind === "function") functions.set(news.number, news.name);
        else if (news.kind === "progress") show(lineOf(news.status));
        else if (news.kind === "found") resolve(news.finding);
        else if (news.isRefusal) reject(new UsageError(news.why));
        else reject(new Error(news.why));
      });
      worker.on("error", (error: NodeJS.ErrnoException) => {
        if (error.code !== "ERR_WORKER_OUT_OF_MEMORY") reject(error);
        else refuse("no memory is left. Does something grow for ever? See --max-memory");
      });
      worker.on("exit", () => refuse("it ended the check. Does it call process.exit?"));
    });
  } finally {
    clearInterval(looks);
    signal.removeEventListener("abort", stop);
  }
}

function lineOf(status: ProtocolStatus): string {
  const line = progressLine(status);
  return status.hint === null ? line : `${line}  ${status.hint}`;
}
