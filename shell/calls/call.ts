/**
 * One call of a program, from its first attempt to its answer: a command of a session, a forwarded
 * proposal, a read, or a change of members. They differ only in their `Policy`.
 */

import type { Clock, Condition, News } from "../base/clock.ts";
import { wait } from "../base/clock.ts";
import type { RequestError } from "../base/errors.ts";
import type { Route } from "../base/status.ts";
import type { Answer, Cancel, Result, Task } from "../base/task.ts";

/** What a call needs of its server. */
export interface CallHost {
  readonly clock: Clock;
  readonly route: () => Route;
  /** The driver tells of each new leader, term or role, and of its own stop. */
  readonly routeNews: News;
}

/** Makes one attempt, which must lead to `call.end` or to `call.retry`. */
export type Policy<A, E = RequestError> = (call: Call<A, E>) => void;

/** The longest pause between two attempts. Thousands of calls may wait during an election. */
export const RETRY_MS = 100;

export class Call<A, E = RequestError> {
  /** The route at which the latest attempt began. */
  route!: Route;
  /** The time of its pauses, and that in a queue which did not move. */
  waitedMs = 0;
  /** Ends the work that the call waits for at present. */
  onCancel: Cancel | undefined;
  readonly #host: CallHost;
  readonly #policy: Policy<A, E>;
  readonly #finalizers: ((result: Result<A, E> | null) => void)[] = [];
  #answer: Answer<A, E> | null;

  constructor(host: CallHost, policy: Policy<A, E>, answer: Answer<A, E>) {
    this.#host = host;
    this.#policy = policy;
    this.#answer = answer;
  }

  get isOpen(): boolean {
    return this.#answer !== null;
  }

  attempt(): void {
    this.route = this.#host.route();
    this.#policy(this);
  }

  /** Makes another attempt once `condition` holds, or after `ms`. By default: a new leader. */
  retry(ms = RETRY_MS, condition: Condition = hasNewLeader(this.#host, this.route)): void {
    if (!this.isOpen) return;
    this.onCancel = wait(this.#host.clock, ms, condition, (waitedMs) => {
      this.waitedMs += waitedMs;
      this.attempt();
    });
  }

  /** Begins the task of an attempt. Its result is passed on only while the call is open. */
  await<B, F>(task: Task<B, F>, onResult: Answer<B, F>): void {
    let hasEnded = false;
    const cancel = task((result) => {
      hasEnded = true;
      if (this.isOpen) onResult(result);
    });
    if (!hasEnded) this.onCancel = cancel;
  }

  /** `finalizer` runs once, before the caller's answer. It gets null if the call is cancelled. */
  addFinalizer(finalizer: (result: Result<A, E> | null) => void): void {
    this.#finalizers.push(finalizer);
  }

  /** Only the first result counts. */
  end(result: Result<A, E>): void {
    const answer = this.#answer;
    if (answer === null) return;
    this.#close(result);
    answer(result);
  }

  readonly cancel: Cancel = () => {
    if (!this.isOpen) return;
    this.#close(null);
    this.onCancel?.();
  };

  #close(result: Result<A, E> | null): void {
    this.#answer = null;
    for (const finalizer of this.#finalizers) finalizer(result);
  }
}

/** A call that needs no place in the queue. `makePolicy` runs anew for each call. */
export function repeated<A, E = RequestError>(
  host: CallHost,
  makePolicy: () => Policy<A, E>,
): Task<A, E> {
  return (answer) => {
    const call = new Call(host, makePolicy(), answer);
    call.attempt();
    return call.cancel;
  };
}

/** Another attempt may go otherwise than that on the route `before`. */
export function hasNewLeader({ route, routeNews }: CallHost, before: Route): Condition {
  const holds = (): boolean => {
    const { role, leaderId, term } = route();
    if (role === "stopped") return before.role !== "stopped";
    return leaderId !== null && (leaderId !== before.leaderId || term !== before.term);
  };
  return { news: routeNews, holds };
}
