/** An audit on several threads. Each replays all journals, and checks one shard of the steps. */
import { availableParallelism } from "node:os";
import {
  type AuditOptions,
  type AuditPart,
  reportOf,
} from "../../model-checker/raft/audit/audit.ts";
import { journalFiles } from "../../model-checker/raft/audit/files.ts";
import type { AuditReport } from "../../model-checker/raft/audit/report.ts";
import { Worker } from "../common/workers.ts";
import { type AuditRequest, auditShard } from "./audit-worker.ts";

/** Bytes of journals that are worth a thread: it takes seconds to start. */
const BYTES_PER_THREAD = 4_000_000;

/** Audits on `threads` threads. By default one a core, and fewer if the journals are small. */
export async function auditInParallel(
  options: AuditOptions,
  threads: number = threadsFor(options),
): Promise<AuditReport> {
  const { onProgress, shouldStop, ...plain } = options;
  const limit = new Float64Array(new SharedArrayBuffer(Float64Array.BYTES_PER_ELEMENT));
  limit[0] = Number.POSITIVE_INFINITY;
  const workers = Array.from({ length: threads - 1 }, () =>
    Worker.thread<AuditRequest, AuditPart>("audit-worker", import.meta.url),
  );
  try {
    const others = workers.map((worker, at) =>
      worker.call({ options: plain, shard: { index: at + 1, of: threads }, limit }),
    );
    const own = auditShard({ options, shard: { index: 0, of: threads }, limit });
    return reportOf(await Promise.all([own, ...others]));
  } finally {
    // Every worker stops at its next step.
    limit[0] = -1;
    await Promise.all(workers.map((worker) => worker.end()));
  }
}

function threadsFor({ directories, conformance }: AuditOptions): number {
  if (conformance === false) return 1;
  const files = [...journalFiles(directories).values()].flat();
  const bytes = files.reduce((sum, file) => sum + file.bytes, 0);
  return Math.min(availableParallelism(), Math.ceil(bytes / BYTES_PER_THREAD) || 1);
}
