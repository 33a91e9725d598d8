/** An audit on several threads. Each replays all journals, and compares a share of the steps. */
import { availableParallelism } from "node:os";
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import {
  type AuditOptions,
  type AuditPart,
  reportOf,
} from "../../model-checker/raft/audit/audit.ts";
import { journalFiles } from "../../model-checker/raft/audit/files.ts";
import { AuditInputError, type AuditReport } from "../../model-checker/raft/audit/report.ts";
import { auditShare, type ThreadData } from "./audit-thread.ts";

/** Bytes of journals that are worth a thread: it takes seconds to start. */
const BYTES_A_THREAD = 4_000_000;

/** Audits on `threads` threads. By default one a core, and fewer if the journals are small. */
export async function auditOnThreads(
  options: AuditOptions,
  threads: number = threadsFor(options),
): Promise<AuditReport> {
  const { onProgress, shouldStop, ...plain } = options;
  const limit = new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT));
  limit[0] = Number.POSITIVE_INFINITY;
  const shareOf = (index: number) => ({ index, of: threads });
  const workers = Array.from(
    { length: threads - 1 },
    (_, at) => new AuditWorker({ options: plain, share: shareOf(at + 1), limit }),
  );
  try {
    const own = auditShare({ options, share: shareOf(0), limit });
    return reportOf(await Promise.all([own, ...workers.map(({ part }) => part)]));
  } finally {
    // They stop at their next step. To terminate one that is ending anyway can crash Node.
    limit[0] = -1;
    await Promise.all(workers.map(({ ended }) => ended));
  }
}

function threadsFor({ directories, conformance }: AuditOptions): number {
  if (conformance === false) return 1;
  const files = [...journalFiles(directories).values()].flat();
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  return Math.min(availableParallelism(), Math.ceil(bytes / BYTES_A_THREAD) || 1);
}

class AuditWorker extends Worker {
  readonly part: Promise<AuditPart>;
  readonly ended: Promise<void>;

  constructor(workerData: ThreadData) {
    // The file has another ending in the package.
    super(new URL(`./audit-thread${extname(import.meta.url)}`, import.meta.url), { workerData });
    this.ended = new Promise((resolve) => this.once("exit", () => resolve()));
    this.part = new Promise((resolve, reject) => {
      this.once("message", resolve);
      // An error loses its class between threads.
      this.once("error", (error: Error) => {
        reject(error.name === "AuditInputError" ? new AuditInputError(error.message) : error);
      });
      this.once("exit", () => reject(new Error("a thread of the audit ended early")));
    });
    // Whoever awaits it hears of it; until then it is no unhandled rejection.
    this.part.catch(() => {});
  }
}
