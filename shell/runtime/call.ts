/**
 * A command of a session or a forwarded proposal, from `propose` to its answer. It is a record with
 * callbacks, because a fiber for each call would cost more than replicating its command.
 */
import type * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Option from "effect/Option";
import { type Cancellable, settle } from "../interfaces/internals.ts";
import type { RequestError } from "../interfaces/server.ts";

export type Ended<A> = Exit.Exit<A, RequestError>;

/** Undefined after a success, a defect or an interruption. */
export function errorOf(exit: Ended<unknown>): RequestError | undefined {
  return Option.getOrUndefined(Exit.findErrorOption(exit));
}

export class Call<R> implements Cancellable {
  readonly command: string;
  /** Ends the work that the call waits for at present. */
  onCancel: (() => void) | null = null;
  #answer: ((exit: Ended<R>) => void) | null;
  readonly #finalizers: ((exit: Ended<unknown>) => void)[] = [];

  constructor(command: string, answer: (exit: Ended<R>) => void) {
    this.command = command;
    this.#answer = answer;
  }

  get isOpen(): boolean {
    return this.#answer !== null;
  }

  /** `finalizer` runs once, however the call ends, and before the caller is answered. */
  addFinalizer(finalizer: (exit: Ended<unknown>) => void): void {
    this.#finalizers.push(finalizer);
  }

  /** Only the first outcome counts. */
  end(outcome: Effect.Effect<R, RequestError>): void {
    settle(outcome, (exit) => {
      const answer = this.#answer;
      if (answer === null) return;
      this.#close(exit);
      answer(exit);
    });
  }

  cancel(): void {
    if (!this.isOpen) return;
    this.#close(Exit.interrupt());
    this.onCancel?.();
  }

  #close(exit: Ended<unknown>): void {
    this.#answer = null;
    for (const finalizer of this.#finalizers) finalizer(exit);
  }
}
