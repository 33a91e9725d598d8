/** Searches with a user's properties in a worker, which can be killed if one never returns. */
import { check } from "../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import { carrying, type OwnProperty } from "../../model-checker/raft/model/kernel.ts";
import type { Predicate } from "../../model-checker/raft/model/own-properties.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { answerRequests } from "../common/workers.ts";
import { blameKernelFile } from "./blame-kernel.ts";
import { loadKernelFile } from "./kernel-file.ts";
import { withPropertiesFile } from "./properties-file.ts";
import { callReporter } from "./running-function.ts";
import { kernelFor } from "./seeded-bugs.ts";
import type { WatchedProgress, WatchedRequest } from "./watchdog.ts";

/** No message can hold a function, so the worker loads the kernel and the properties again. */
export interface PropertiesRequest extends WatchedRequest {
  readonly kernelFile: string | undefined;
  readonly bug: string | undefined;
  readonly options: Omit<CheckOptions, "kernel" | "signal" | "onProgress">;
}

type Progress = WatchedProgress<CheckStatus>;

function reporting(property: OwnProperty, report: (name: string | null) => void): OwnProperty {
  const name = `the property "${property.name}"`;
  const reported = (call: unknown): Predicate<unknown> => {
    return (first, second) => {
      report(name);
      try {
        return (call as Predicate<unknown>)(first, second);
      } finally {
        report(null);
      }
    };
  };
  const [holds, why, unguarded] = [property.holds, property.why, property.unguarded].map(reported);
  return { ...property, holds, why, unguarded } as OwnProperty;
}

async function search(
  { file, kernelFile, bug, options, running }: PropertiesRequest,
  signal: AbortSignal,
  send: (progress: Progress) => void,
): Promise<CheckResult> {
  const code =
    kernelFile === undefined
      ? await kernelFor(bug, options.properties)
      : (await loadKernelFile(kernelFile, bug)).kernel;
  const report = callReporter(running, send);
  report("the file itself");
  const loaded = await withPropertiesFile(code, file);
  report(null);
  const own = (loaded.own ?? []).map((it) => reporting(it, report));
  const onProgress = (status: CheckStatus): void => send({ status });
  return check({ ...options, kernel: carrying(loaded, own), signal, onProgress });
}

answerRequests<PropertiesRequest, CheckResult, Progress>((request, signal, send) =>
  search(request, signal, send).catch((error) =>
    blameKernelFile(request.kernelFile, error, request.file),
  ),
);
