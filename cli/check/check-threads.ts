/** Threads that check scopes: as many at once as there are threads. */
import { extname } from "node:path";
import { Worker } from "node:worker_threads";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import type { ScopeRequest, ScopeResponse } from "./check-thread.ts";

/** A thread for each check in progress. They stay for the next ones until `end`. */
export class CheckThreads {
  private readonly idle: Worker[] = [];
  private readonly all: Worker[] = [];

  /** Like `check` of the model checker, on a thread of its own. */
  readonly check = async (options: CheckOptions): Promise<CheckResult> => {
    const worker = this.idle.pop() ?? this.start();
    const result = await checkOn(worker, options);
    this.idle.push(worker);
    return result;
  };

  private start(): Worker {
    // The file has another ending in the package.
    const worker = new Worker(
      new URL(`./check-thread${extname(import.meta.url)}`, import.meta.url),
    );
    this.all.push(worker);
    return worker;
  }

  /** Ends all threads, and what they still check. */
  end(): void {
    for (const worker of this.all) order(worker, { kind: "end" });
  }
}

function order(worker: Worker, order: ScopeRequest): void {
  worker.postMessage(order);
}

async function checkOn(
  worker: Worker,
  { signal, onProgress, ...options }: CheckOptions,
): Promise<CheckResult> {
  const { promise, resolve, reject } = Promise.withResolvers<CheckResult>();
  const stop = (): void => order(worker, { kind: "stop" });
  const hear = (news: ScopeResponse): void => {
    if (news.kind === "progress") onProgress?.(news.status);
    else if (news.kind === "result") resolve(news.result);
    else reject(news.error);
  };
  const mourn = (): void => reject(new Error("a thread of the check ended early"));
  signal?.addEventListener("abort", stop);
  worker.on("message", hear).on("error", reject).on("exit", mourn);
  try {
    order(worker, { kind: "check", options });
    return await promise;
  } finally {
    signal?.removeEventListener("abort", stop);
    worker.off("message", hear).off("error", reject).off("exit", mourn);
  }
}
