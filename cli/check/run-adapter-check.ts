/** Runs `quorate check --adapter`, from its flags to the exit code. */
import * as Option from "effect/Option";
import {
  ADAPTER_BOUNDS,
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
import type { PropertySelection } from "../../model-checker/raft/model/property-selection.ts";
import type { CheckStatus } from "../../model-checker/search/verdict.ts";
import { counted } from "../../text/format.ts";
import { ADAPTER_ERROR, asUsageError } from "../common/adapter-error.ts";
import { UsageError } from "../common/exit-codes.ts";
import { givenFlags } from "../common/flags.ts";
import { duration, progressLine } from "../common/progress.ts";
import { printReport } from "../common/report.ts";
import { assertWritable, writeUserFile } from "../common/user-files.ts";
import { type ProgressHandle, withProgress } from "../common/with-progress.ts";
import type { AdapterFlags } from "./adapter-flags.ts";
import { type AdapterCheck, adapterReport, exitCodeOf } from "./adapter-report.ts";
import { searchOptions } from "./protocol-flags.ts";

type Given = Parameters<typeof searchOptions>[0] & {
  readonly scope: Option.Option<unknown>;
  readonly properties: PropertySelection | undefined;
  readonly trace: string | undefined;
};
type Flags = AdapterFlags & { readonly adapter: string };

/** @throws UsageError for flags that would have no effect. */
function assertApplicable({ random, runs, steps, seed, noEnding }: Flags, given: Given): void {
  const { scope, bounds, properties, trace, json, quiet, verbose, maxSeconds, ...rest } = given;
  const { maxMemory, maxStates, exact, noSymmetry, spill, ...others } = rest;
  const refuse = (flags: readonly string[], why: string): void => {
    if (flags.length > 0) throw new UsageError(`${flags.join(", ")}: ${why}`);
  };
  const isKnown = (name: string): boolean => ADAPTER_BOUNDS.some((it) => it === name);
  const unknown = Object.fromEntries(Object.entries(bounds).filter(([name]) => !isKnown(name)));
  const scopes = Option.isSome(scope) ? ["a scope or a file"] : [];
  refuse([...scopes, ...givenFlags({ ...unknown, ...others })], "not supported with --adapter");
  const { terms, log, messages } = bounds;
  const ofSearch = { terms, log, messages, maxStates, exact, noSymmetry, spill };
  if (random) refuse(givenFlags(ofSearch), "only for the exhaustive check, not with --random");
  else refuse(givenFlags({ runs, steps, seed, noEnding }), "only with --random");
}

function randomOptions(flags: Flags): RandomOptions {
  const { runs = DEFAULT_RUNS, steps = DEFAULT_STEPS, seed = "1", noEnding } = flags;
  if (!Number.isInteger(runs)) throw new UsageError(`--runs takes a whole number, not ${runs}`);
  if (/^\d{1,9}$/.test(seed)) return { runs, steps, seed: Number(seed), hasEnding: !noEnding };
  throw new UsageError(`--seed takes a whole number of at most 9 digits, not "${seed}"`);
}

function givenBounds({ bounds: flags }: Given): Partial<AdapterBounds> {
  return Object.fromEntries(
    ADAPTER_BOUNDS.flatMap((name) => Option.toArray(flags[name]).map((it) => [name, it])),
  );
}

/** @throws UsageError if the adapter cannot be checked within the given bounds. */
function boundsOf({ greeting }: Adapter, given: Given, isRandom: boolean): AdapterBounds {
  const bounds = boundsFor(greeting, givenBounds(given), isRandom);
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
  flags: Flags,
  given: Given,
  { signal, show }: ProgressHandle,
): Promise<AdapterCheck> {
  const bounds = boundsOf(adapter, given, flags.random);
  const { greeting } = adapter;
  const isStrict = given.properties === "all";
  const onProgress = (status: CheckStatus): void => {
    const runs = `${counted(status.distinct, "run")}  ${duration(status.seconds)}`;
    show(flags.random ? runs : progressLine(status));
  };
  const options = { ...searchOptions(given), signal, onProgress };
  const result = flags.random
    ? await checkRandomly(adapter, givenBounds(given), {
        ...options,
        ...randomOptions(flags),
        isStrict,
      })
    : await checkExhaustively(adapter, setupOf(bounds, greeting, isStrict), bounds, options);
  return { greeting, result };
}

/** Prints the report, and sets the exit code. @throws UsageError, also for an adapter error. */
export async function runAdapterCheck(
  flags: Flags,
  given: Given,
  canColor: boolean,
): Promise<void> {
  assertApplicable(flags, given);
  const { adapter: command, adapterTimeout = DEFAULT_TIMEOUT_SECONDS } = flags;
  const { trace: traceFile, json, quiet, verbose } = given;
  if (traceFile !== undefined) assertWritable(traceFile);
  const check = await withProgress(quiet, async (progress) => {
    const done = await asUsageError(ADAPTER_ERROR, () =>
      withAdapter(command, adapterTimeout, (adapter) => checkWith(adapter, flags, given, progress)),
    );
    const signalCode = done.result.stoppedBy === "interrupted" ? progress.exitCode() : null;
    process.exitCode = signalCode ?? exitCodeOf(done.result);
    return done;
  });
  const { counterexample: run } = check.result;
  if (traceFile !== undefined && run !== null) {
    writeUserFile(traceFile, adapterTraceText({ library: check.greeting.name, run }));
  }
  printReport({ json, quiet, canColor }, adapterReport(check, { command, traceFile, verbose }));
}
