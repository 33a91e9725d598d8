/** A worker of an audit: it checks one shard of the steps for conformance. */
import { isMainThread } from "node:worker_threads";
import {
  type AuditOptions,
  type AuditPart,
  auditPart,
} from "../../model-checker/raft/audit/audit.ts";
import type { Shard } from "../../model-checker/raft/audit/conform.ts";
import { AuditInputError } from "../../model-checker/raft/audit/report.ts";
import { UsageError } from "../common/exit-codes.ts";
import { answerRequests } from "../common/workers.ts";

export interface AuditRequest {
  readonly options: AuditOptions;
  readonly shard: Shard;
  /** In shared memory. A worker stops once it is beyond this many steps. */
  readonly limit: Float64Array;
}

/** A violation lowers the limit, because only the first one is reported. */
export async function auditShard({ options, shard, limit }: AuditRequest): Promise<AuditPart> {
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
    shard,
  ).catch(asUsageError);
  if (part.fault !== null) limit[0] = Math.min(limit[0] ?? 0, part.counts.steps);
  return part;
}

export function asUsageError(error: unknown): never {
  throw error instanceof AuditInputError ? new UsageError(error.message) : error;
}

if (!isMainThread) answerRequests(auditShard);
