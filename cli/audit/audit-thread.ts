/** One thread of an audit: it compares its share of the steps, and says what it found. */
import { isMainThread, parentPort, workerData } from "node:worker_threads";
import {
  type AuditOptions,
  type AuditPart,
  auditPart,
} from "../../model-checker/raft/audit/audit.ts";
import type { Share } from "../../model-checker/raft/audit/conform.ts";

/** What a thread is told. */
export interface ThreadData {
  readonly options: AuditOptions;
  readonly share: Share;
  /** Shared by all threads. One that is beyond so many steps can stop. */
  readonly limit: Float64Array;
}

/** Does a share of an audit. A fault in it lowers the limit, because what comes later is moot. */
export async function auditShare({ options, share, limit }: ThreadData): Promise<AuditPart> {
  let steps = 0;
  const part = await auditPart(
    {
      ...options,
      onProgress: (done) => {
        steps = done;
        options.onProgress?.(done);
      },
      shouldStop: () => {
        if (options.shouldStop?.() === true) limit[0] = -1;
        return steps > (limit[0] ?? 0);
      },
    },
    share,
  );
  if (part.fault !== null) limit[0] = Math.min(limit[0] ?? 0, part.counts.steps);
  return part;
}

if (!isMainThread) parentPort?.postMessage(await auditShare(workerData as ThreadData));
