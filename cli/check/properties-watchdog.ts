/** Chooses where a search runs: in a worker under `watchdog.ts` if it has a user's properties. */
import { check } from "../../model-checker/raft/check/check.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import type { PropertiesRequest } from "./properties-worker.ts";
import type { Settings, ShowingChecker } from "./run-check.ts";
import { callWithWatchdog } from "./watchdog.ts";

export function checkerFor({ withFile: file, kernelFile, bug }: Settings): ShowingChecker {
  if (file === undefined) return check;
  return ({ kernel: _, signal: __, onProgress, ...options }, progress) => {
    const subject = { file, kernelFile: kernelFile?.file, bug: bug?.name };
    const request: Omit<PropertiesRequest, "running"> = { ...subject, options };
    const onStatus = (status: CheckStatus): void => onProgress?.(status);
    return callWithWatchdog("properties-worker", request, progress, onStatus);
  };
}
