/**
 * Work that ends later, in plain values. A write passes through several such steps, and a fiber or
 * a promise for each would cost more than replicating its command.
 */
import { onAbort } from "./abort.ts";
import type { RequestError } from "./errors.ts";

export type Result<A, E = RequestError> = { readonly value: A } | { readonly error: E };

/** Must not throw: the driver calls it in the middle of a batch. */
export type Answer<A, E = RequestError> = (result: Result<A, E>) => void;

/** The caller waits no longer. A command that was sent may still take effect. */
export type Cancel = () => void;

/**
 * Begins the work, and calls `answer` once, perhaps before it returns. It returns undefined if
 * there is nothing to cancel.
 */
export type Task<A, E = RequestError> = (answer: Answer<A, E>) => Cancel | undefined;

export const DONE: Result<void, never> = { value: undefined };

/** A task that ends at once. */
export function ended<A, E>(result: Result<A, E>): Task<A, E> {
  return (answer) => void answer(result);
}

/** `task`, with the result that `change` makes of its own. `change` runs inside the answer. */
export function changed<A, E, B, F>(
  task: Task<A, E>,
  change: (result: Result<A, E>) => Result<B, F>,
): Task<B, F> {
  return (answer) => task((result) => answer(change(result)));
}

/** As `changed`, for a success only. */
export function mapped<A, B, E>(task: Task<A, E>, map: (value: A) => B): Task<B, E> {
  return changed(task, (result) => ("error" in result ? result : { value: map(result.value) }));
}

/**
 * The value of `task`, or a rejection with its error. If `signal` aborts first, this cancels the
 * task, and rejects with what `errorOf` makes of the signal's reason.
 */
export function promiseOf<A, E>(
  task: Task<A, E>,
  signal?: AbortSignal,
  errorOf = (reason: unknown): unknown => reason,
): Promise<A> {
  return new Promise((resolve, reject) => {
    let stopListening: Cancel | undefined;
    let cancel: Cancel | undefined;
    if (signal) {
      if (typeof signal.addEventListener !== "function")
        return reject(new TypeError("signal: expected an AbortSignal"));
      if (signal.aborted) return reject(signal.reason);
      stopListening = onAbort(signal, () => {
        reject(errorOf(signal.reason));
        cancel?.();
      });
    }
    cancel = task((result) => {
      stopListening?.();
      if ("error" in result) reject(result.error);
      else resolve(result.value);
    });
  });
}
