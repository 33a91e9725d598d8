/**
 * Takes the attempts of calls to the leader. Those of one turn of the event loop share a request,
 * but each is an entry of its own, and gets its own reply. No leader takes an attempt twice.
 */
import { AsyncResource } from "node:async_hooks";
import type { ServerId } from "../../kernel/index.ts";
import { OutcomeUnknown } from "../base/errors.ts";
import { nameOf } from "../base/names.ts";
import type { Answer, Cancel, Result, Task } from "../base/task.ts";
import type { AttemptHost, AttemptTaker } from "./attempt-taker.ts";
import type { Reply } from "./batch-format.ts";
import { batchesOf, CALLS, isKept, replyOf } from "./batch-format.ts";
import type { Call, Policy } from "./call.ts";
import { repeated } from "./call.ts";
import { leaderToAsk } from "./forwarding.ts";

export interface Attempt<R> {
  readonly call: Call<R>;
  readonly command: string;
  /** Null outside a session. */
  readonly header: string | null;
  /** Is called at most once, and only while the call is open. */
  readonly onReply: Answer<Reply<R>>;
}

function tell<R>({ call, onReply }: Attempt<R>, reply: Result<Reply<R>>): void {
  if (call.isOpen) onReply(reply);
}

export class AttemptSender<R> {
  readonly #host: AttemptHost<R>;
  readonly #taker: AttemptTaker<R>;
  readonly #outbox: Attempt<R>[] = [];
  /** Or a batch would see the `AsyncLocalStorage` of whichever caller came first. */
  readonly #flushAsServer = AsyncResource.bind(() => this.#flush());

  constructor(host: AttemptHost<R>, taker: AttemptTaker<R>) {
    this.#host = host;
    this.#taker = taker;
  }

  /** If the call's route names nobody to ask, this server proposes or refuses. */
  send(attempt: Attempt<R>): void {
    if (this.#outbox.length === 0 && leaderToAsk(attempt.call.route) === null)
      this.#takeHere(attempt);
    else if (this.#outbox.push(attempt) === 1) setImmediate(this.#flushAsServer);
  }

  #takeHere(attempt: Attempt<R>): void {
    this.#taker.takeOwn(attempt.header, attempt.command, (it) => tell(attempt, it));
  }

  #flush(): void {
    const { route, maxMessageBytes } = this.#host;
    const leaderId = leaderToAsk(route());
    const attempts = this.#outbox.splice(0).filter(({ call }) => call.isOpen);
    if (leaderId === null) for (const it of attempts) this.#takeHere(it);
    else for (const it of batchesOf(attempts, maxMessageBytes)) this.#sendBatch(leaderId, it);
  }

  /** The request goes on as long as a caller waits for one of its attempts. */
  #sendBatch(leaderId: ServerId, batch: readonly Attempt<R>[]): void {
    const headers = batch.map(({ header }) => header);
    const commands = batch.map(({ command }) => command);
    let waiting = batch.length;
    let cancel: Cancel | undefined;
    const onCancel = (): void => {
      if (--waiting === 0) cancel?.();
    };
    for (const { call } of batch) call.onCancel = onCancel;
    const request = this.#host.leaderCalls.ask(leaderId, CALLS.batch, { headers, commands });
    cancel = request((answer) => {
      if ("value" in answer) this.#distribute(leaderId, batch, answer.value);
      else for (const it of batch) tell(it, answer);
    });
  }

  #distribute(id: ServerId, batch: readonly Attempt<R>[], answer: unknown): void {
    // With a reply too few or too many, nobody knows whose the others are.
    const replies: unknown[] =
      Array.isArray(answer) && answer.length === batch.length ? answer : [];
    batch.forEach(({ call, onReply }, at) => {
      const reply = replies[at];
      if (!call.isOpen) return;
      if (isKept(reply)) call.await(this.#fetch(id, reply.kept), onReply);
      else onReply(replyOf<R>(reply, id));
    });
  }

  /** The leader has taken the attempt, so no failure of this request is a refusal. */
  #fetch(leaderId: ServerId, ticket: string): Task<Reply<R>> {
    const request = this.#host.leaderCalls.ask(leaderId, CALLS.kept, ticket);
    const policy: Policy<Reply<R>> = (call) =>
      call.await(request, (answer) => {
        if ("value" in answer) return call.end(replyOf<R>(answer.value, leaderId));
        const { error } = answer;
        // The request was not sent. The queue empties, or its connection ends.
        if (error._tag === "Refused" && error.reason === "overloaded") return call.retry();
        const message = `a large answer of ${nameOf(leaderId)} did not arrive: ${error.message}`;
        call.end({ error: new OutcomeUnknown({ message }) });
      });
    return repeated(this.#host, () => policy);
  }
}
