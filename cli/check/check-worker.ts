/** A worker of the main check and of `check --all`: it checks one scope at a time. */
import { check } from "../../model-checker/raft/check/check.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import {
  conformanceWithin,
  type Specification,
} from "../../model-checker/raft/conformance/specification.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { answerRequests } from "../common/workers.ts";
import { blameKernelFile } from "./blame-kernel.ts";
import { kernelFor } from "./seeded-bugs.ts";

export interface WorkerRequest extends CheckOptions {
  /** What the steps must conform to, if the parent has read it already. */
  readonly specification?: Specification;
}

answerRequests<WorkerRequest, CheckResult, CheckStatus>(async (request, signal, onProgress) => {
  const { specification, ...options } = request;
  const kernel = await kernelFor(undefined, options.properties);
  const read = specification && { conform: conformanceWithin(specification, options.bounds) };
  return check({ ...options, ...read, kernel, signal, onProgress }).catch((error) =>
    blameKernelFile(undefined, error),
  );
});
