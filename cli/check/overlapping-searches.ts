/** The two searches of the main check at the same time: the bounded one runs in a worker. */
import type { UnboundedResult } from "../../model-checker/raft/check/check-unbounded.ts";
import type { CheckOptions, CheckResult } from "../../model-checker/raft/check/result.ts";
import type { Specification } from "../../model-checker/raft/conformance/specification.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { Worker } from "../common/workers.ts";
import type { WorkerRequest } from "./check-worker.ts";
import type { UnboundedChecker } from "./run-unbounded.ts";

/** Stand-ins for `check` and `checkUnbounded`, to be called in this order with the same options. */
export class OverlappingSearches {
  readonly #worker = Worker.thread<WorkerRequest, CheckResult, CheckStatus>(
    "check-worker",
    import.meta.url,
  );
  readonly #search: UnboundedChecker;
  readonly #stop = new AbortController();
  #unbounded: Promise<UnboundedResult> | undefined;
  #onProgress: CheckOptions["onProgress"];

  constructor(search: UnboundedChecker) {
    this.#search = search;
  }

  /** Also starts the unbounded search. The worker loads the kernel of the package by itself. */
  readonly check = async ({
    signal,
    onProgress,
    ...options
  }: CheckOptions): Promise<CheckResult> => {
    const { kernel: _, ...request } = options;
    const read = options.conform === true && { specification: await specification() };
    const bounded = this.#worker.call({ ...request, ...read }, { signal, onProgress });
    this.#unbounded = this.#search({
      ...options,
      signal: this.#stop.signal,
      onProgress: (status) => this.#onProgress?.(status),
    });
    // Its failure counts only if its result is asked for.
    this.#unbounded.catch(() => {});
    // An idle worker would keep the memory of its search.
    return bounded.finally(() => void this.#worker.end());
  };

  /** Waits for the search that `check` started. */
  readonly checkUnbounded = ({ signal, onProgress }: CheckOptions): Promise<UnboundedResult> => {
    this.#onProgress = onProgress;
    signal?.addEventListener("abort", () => this.#stop.abort());
    return this.#unbounded as Promise<UnboundedResult>;
  };

  /** Stops whatever still runs. */
  end(): void {
    this.#stop.abort();
    void this.#worker.end();
  }
}

/** Loaded only if asked for, like all that reads TLA+. */
async function specification(): Promise<Specification> {
  const conformance = await import("../../model-checker/raft/conformance/conformance.ts");
  return conformance.readSpecification();
}
