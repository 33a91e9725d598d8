/** Checks scopes on a thread, one after another: each as it is asked for. */
import { isMainThread, parentPort } from "node:worker_threads";
import { check } from "../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { kernelFor } from "./seeded-bugs.ts";

/** What the thread is told. `stop` ends the check in progress, and `end` the thread, too. */
export type ScopeRequest =
  | { readonly kind: "check"; readonly options: ScopeOptions }
  | { readonly kind: "stop" | "end" };

/** What of the options a thread can be sent. */
export type ScopeOptions = Omit<CheckOptions, "signal" | "onProgress">;

/** What the thread tells. */
export type ScopeResponse =
  | { readonly kind: "progress"; readonly status: CheckStatus }
  | { readonly kind: "result"; readonly result: CheckResult }
  | { readonly kind: "failed"; readonly error: unknown };

if (!isMainThread && parentPort !== null) {
  const port = parentPort;
  const controller = new AbortController();
  const tell = (news: ScopeResponse): void => port.postMessage(news);
  port.on("message", (order: ScopeRequest) => {
    if (order.kind !== "check") controller.abort();
    if (order.kind === "end") port.close();
    if (order.kind !== "check") return;
    const onProgress = (status: CheckStatus): void => tell({ kind: "progress", status });
    const { options } = order;
    kernelFor(undefined, options.properties)
      .then((kernel) => check({ ...options, kernel, signal: controller.signal, onProgress }))
      .then(
        (result) => tell({ kind: "result", result }),
        (error: unknown) => tell({ kind: "failed", error }),
      );
  });
}
