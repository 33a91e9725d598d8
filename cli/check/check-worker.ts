/** A worker of `check --all`: it checks one scope at a time. */
import { check } from "../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { answerRequests } from "../common/workers.ts";
import { blameKernelFile } from "./kernel-file.ts";
import { kernelFor } from "./seeded-bugs.ts";

answerRequests<CheckOptions, CheckResult, CheckStatus>(async (options, signal, onProgress) => {
  const kernel = await kernelFor(undefined, options.properties);
  return check({ ...options, kernel, signal, onProgress }).catch((error) =>
    blameKernelFile(undefined, error),
  );
});
