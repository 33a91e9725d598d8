/**
 * Takes the attempts of calls to the leader. Those of one turn of the event loop share a request,
 * but each is an entry of its own, and gets its own reply. No leader takes an attempt twice.
 */
import { AsyncResource } from "node:async_hooks";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import type * as Fiber from "effect/Fiber";
import type { ServerId } from "../../kernel/index.ts";
import { type Route, settle } from "../interfaces/internals.ts";
import { OutcomeUnknown, type RequestError } from "../interfaces/server.ts";
import { nameOf } from "../participation/names.ts";
import type { AttemptParts, AttemptTaker } from "./attempt-taker.ts";
import { batchesOf, CALLS, isKept, type Reply, replyOf } from "./batch-format.ts";
import type { Call, Ended } from "./call.ts";
import { leaderToAsk, RETRY_MS } from "./forwarding.ts";

export interface Attempt<R> {
  readonly call: Call<R>;
  /** Null outside a session. */
  readonly header: string | null;
  /** Is called at most once, and only while the call is open. */
  readonly onReply: (reply: Ended<Reply<R>>) => void;
}

function tell<R>({ call, onReply }: Attempt<R>, reply: Ended<Reply<R>>): void {
  if (call.isOpen) onReply(reply);
}

export class AttemptSender<R> {
  readonly #parts: AttemptParts<R>;
  readonly #taker: AttemptTaker<R>;
  readonly #outbox: Attempt<R>[] = [];
  /** Or a batch would see the `AsyncLocalStorage` of whichever caller came first. */
  readonly #flushAsServer = AsyncResource.bind(() => this.#flush());

  constructor(parts: AttemptParts<R>, taker: AttemptTaker<R>) {
    this.#parts = parts;
    this.#taker = taker;
  }

  /** `route` is the present one. If it names nobody to ask, this server proposes or refuses. */
  send(attempt: Attempt<R>, route: Route): void {
    if (this.#outbox.length === 0 && leaderToAsk(route) === null) this.#takeHere(attempt);
    else if (this.#outbox.push(attempt) === 1) setImmediate(this.#flushAsServer);
  }

  #takeHere(attempt: Attempt<R>): void {
    this.#taker.takeOwn(attempt.header, attempt.call.command, (it) => tell(attempt, it));
  }

  #flush(): void {
    const { route, maxMessageBytes } = this.#parts;
    const leaderId = leaderToAsk(route());
    const attempts = this.#outbox.splice(0).filter(({ call }) => call.isOpen);
    if (leaderId === null) for (const it of attempts) this.#takeHere(it);
    else for (const it of batchesOf(attempts, maxMessageBytes)) this.#sendBatch(leaderId, it);
  }

  #sendBatch(leaderId: ServerId, batch: readonly Attempt<R>[]): void {
    const headers = batch.map(({ header }) => header);
    const commands = batch.map(({ call }) => call.command);
    const request = this.#parts.calls.ask(leaderId, CALLS.batch, { headers, commands });
    this.#fork(batch, request).addObserver((answer) => {
      if (Exit.isSuccess(answer)) this.#distribute(leaderId, batch, answer.value);
      else for (const it of batch) tell(it, Exit.failCause(answer.cause));
    });
  }

  #distribute(id: ServerId, batch: readonly Attempt<R>[], answer: unknown): void {
    // With a reply too few or too many, nobody knows whose the others are.
    const replies: unknown[] =
      Array.isArray(answer) && answer.length === batch.length ? answer : [];
    batch.forEach((attempt, at) => {
      const reply = replies[at];
      if (isKept(reply)) this.#await(attempt, this.#fetch(id, reply.kept));
      else settle(replyOf<R>(reply, id), (it) => tell(attempt, it));
    });
  }

  /** The leader has taken the attempt, so no failure of this request is a refusal. */
  #fetch(leaderId: ServerId, ticket: string): Effect.Effect<Reply<R>, RequestError> {
    return Effect.matchEffect(this.#parts.calls.ask(leaderId, CALLS.kept, ticket), {
      onSuccess: (reply) => replyOf<R>(reply, leaderId),
      onFailure: (error) => {
        // The request was not sent. The queue empties, or its connection ends.
        if (error._tag === "Refused" && error.reason === "overloaded")
          return Effect.delay(this.#fetch(leaderId, ticket), RETRY_MS);
        const message = `a large answer of ${nameOf(leaderId)} did not arrive: ${error.message}`;
        return Effect.fail(new OutcomeUnknown({ message }));
      },
    });
  }

  #await(attempt: Attempt<R>, request: Effect.Effect<Reply<R>, RequestError>): void {
    if (attempt.call.isOpen) this.#fork([attempt], request).addObserver((it) => tell(attempt, it));
  }

  /** Runs `request` as long as a caller waits for one of its `attempts`. */
  #fork<A, E>(attempts: readonly Attempt<R>[], request: Effect.Effect<A, E>): Fiber.Fiber<A, E> {
    const fiber = this.#parts.run(request);
    let waiting = attempts.length;
    const onCancel = (): void => {
      if (--waiting === 0) fiber.interruptUnsafe();
    };
    for (const { call } of attempts) call.onCancel = onCancel;
    return fiber;
  }
}
