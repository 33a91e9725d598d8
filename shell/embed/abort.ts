/** Runs the requests of a `PromiseServer` until they end or their signal aborts them. */
import { addAbortListener } from "node:events";
import * as Cause from "effect/Cause";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import { messageOf } from "../interfaces/error-message.ts";
import { OutcomeUnknown, type Server } from "../interfaces/server.ts";
import { submitOf } from "../interfaces/submit.ts";

export interface CallOptions {
  /**
   * Ends the wait, not the request. The promise rejects with the signal's reason if nothing can
   * have changed, and else with `OutcomeUnknown`, whose `cause` is that reason.
   */
  readonly signal?: AbortSignal | undefined;
}

/** Runs a request that changes nothing. */
export function runQuery<A, E>(request: Effect.Effect<A, E>, options?: CallOptions): Promise<A> {
  return run(request, options?.signal, (reason) => reason);
}

/** Runs a request that may take effect from the moment when it begins. */
export function runChange<A, E>(request: Effect.Effect<A, E>, options?: CallOptions): Promise<A> {
  return run(request, options?.signal, (cause) => {
    const message = `the request was aborted, but may still take effect: ${messageOf(cause)}`;
    return Object.assign(new OutcomeUnknown({ message }), { cause });
  });
}

/** `propose` with promises. Only a call with a signal needs a fiber. */
export function proposer<R>(
  propose: Server<unknown, R>["propose"],
): (command: string, options?: CallOptions) => Promise<R> {
  const submit = submitOf(propose);
  return (command, options) => {
    if (options?.signal) return runChange(propose(command), options);
    return new Promise((resolve, reject) =>
      submit(command, (exit) =>
        Exit.isSuccess(exit) ? resolve(exit.value) : reject(Cause.squash(exit.cause)),
      ),
    );
  };
}

function run<A, E>(
  request: Effect.Effect<A, E>,
  signal: AbortSignal | undefined,
  errorOf: (reason: unknown) => unknown,
): Promise<A> {
  if (!signal) return Effect.runPromise(request);
  if (typeof signal.addEventListener !== "function") {
    return Promise.reject(new TypeError("signal: expected an AbortSignal"));
  }
  if (signal.aborted) return Promise.reject(signal.reason);
  const aborted = Effect.callback<never, unknown>((resume) => {
    const abort = (): void => resume(Effect.fail(errorOf(signal.reason)));
    if (signal.aborted) return abort();
    const listener = addAbortListener(signal, abort);
    return Effect.sync(() => listener[Symbol.dispose]());
  });
  return Effect.runPromise(Effect.raceFirst(request, aborted));
}
