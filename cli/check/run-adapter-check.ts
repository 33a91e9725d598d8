import { counted } from "../../lib/text/format.ts";
import {
  type AdapterBounds,
  boundsFor,
  setupOf,
  validateAdapterBounds,
} from "../../model-checker/raft/adapter/bounds.ts";
import { checkExhaustively } from "../../model-checker/raft/adapter/check-exhaustively.ts";
import {
  checkRandomly,
  DEFAULT_RUNS,
  DEFAULT_STEPS,
  type RandomOptions,
} from "../../model-checker/raft/adapter/check-randomly.ts";
import {
  DEFAULT_TIMEOUT_SECONDS,
  withAdapter,
} from "../../model-checker/raft/adapter/connection.ts";
import { adapterTraceText } from "../../model-checker/raft/adapter/trace-file.ts";
import type { Adapter } from "../../model-checker/raft/adapter/wire.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { ADAPTER_ERROR, asUsageError } from "../common/adapter-error.ts";
import type { Conclusion, ProgressHandle, Session } from "../common/conclusion.ts";
import { UsageError } from "../common/exit-codes.ts";
import { duration } from "../common/progress.ts";
import { progressLine } from "../common/progress-line.ts";
import { assertWritable, writeUserFile } from "../common/user-files.ts";
import { runsAndSeed } from "./adapter-flags.ts";
import { type AdapterCheck, adapterConclusion } from "./adapter-report.ts";
import { givenBounds } from "./bound-flags.ts";
import { type Input, searchOptions } from "./flags.ts";

function randomOptions(input: Input): RandomOptions {
  const { steps = DEFAULT_STEPS, noEnding } = input;
  const { runs, seed } = runsAndSeed(input, DEFAULT_RUNS);
  return { runs, steps, seed, hasEnding: !noEnding };
}

/** @throws UsageError if the adapter cannot be checked within the given bounds. */
function boundsOf({ greeting }: Adapter, input: Input): AdapterBounds {
  const isRandom = input.random;
  const bounds = boundsFor(greeting, givenBounds(input.bounds), isRandom);
  const error = validateAdapterBounds(bounds, greeting);
  if (error !== null) throw new UsageError(error);
  if (isRandom) return bounds;
  if (!greeting.supports.includes("digest")) {
    throw new UsageError(
      'the exhaustive check needs an adapter that supports "digest": try --random',
    );
  }
  const { terms, log, messages } = bounds;
  if (Number.isFinite(terms + log + messages)) return bounds;
  throw new UsageError("the exhaustive check needs finite --terms, --log and --messages");
}

async function checkWith(
  adapter: Adapter,
  input: Input,
  { signal, show }: ProgressHandle,
): Promise<AdapterCheck> {
  const bounds = boundsOf(adapter, input);
  const { greeting } = adapter;
  const isStrict = input.properties === "all";
  const onProgress = (status: CheckStatus): void => {
    const runs = `${counted(status.distinct, "run")}  ${duration(status.seconds)}`;
    show(input.random ? runs : progressLine(status));
  };
  const options = { ...searchOptions(input), signal, onProgress };
  const result = input.random
    ? await checkRandomly(adapter, givenBounds(input.bounds), {
        ...options,
        ...randomOptions(input),
        isStrict,
      })
    : await checkExhaustively(adapter, setupOf(bounds, greeting, isStrict), bounds, options);
  return { greeting, result };
}

/** @throws UsageError, also for an adapter error. */
export async function runAdapterCheck(input: Input, session: Session): Promise<Conclusion> {
  const { adapter: command = "", adapterTimeout = DEFAULT_TIMEOUT_SECONDS } = input;
  const { trace: traceFile, verbose } = input;
  if (traceFile !== undefined) assertWritable(traceFile);
  const check = await session.withProgress((progress) =>
    asUsageError(ADAPTER_ERROR, () =>
      withAdapter(command, adapterTimeout, (adapter) => checkWith(adapter, input, progress)),
    ),
  );
  const { counterexample: run } = check.result;
  if (traceFile !== undefined && run !== null) {
    writeUserFile(traceFile, adapterTraceText({ library: check.greeting.name, run }));
  }
  return adapterConclusion(check, { command, traceFile, verbose });
}
