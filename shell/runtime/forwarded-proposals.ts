/** The option `forwardProposals`: a proposal goes to the leader, and outlasts a handover. */
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import { type InnerServer, proposeBy, type Route, submitOf } from "../interfaces/internals.ts";
import { OutcomeUnknown, type RequestError } from "../interfaces/server.ts";
import type { AttemptSender } from "./attempt-sender.ts";
import type { AttemptParts } from "./attempt-taker.ts";
import type { Reply } from "./batch-format.ts";
import { Call, type Ended, errorOf } from "./call.ts";
import type { CallQueue } from "./call-queue.ts";
import { pauseForHandover, readAcrossLeaderChange } from "./forwarding.ts";

export interface ForwardingParts<R> extends Pick<AttemptParts<R>, "route" | "run"> {
  readonly queue: CallQueue;
  readonly sender: AttemptSender<R>;
  /** Whether peers can be sent this command. */
  readonly fits: (command: string) => boolean;
}

/**
 * The same server, which forwards proposals. A proposal or a read waits up to `handoverMs` for
 * the next leader.
 */
export function forwardingProposals<S, R>(
  server: InnerServer<S, R>,
  { route, run, queue, sender, fits }: ForwardingParts<R>,
  handoverMs: number,
): InnerServer<S, R> {
  const submit = submitOf(server.propose);

  const attempt = (call: Call<R>, ms: number): void => {
    if (queue.stage === "closed") return call.end(queue.stopping);
    const before = route();
    const onReply = (reply: Ended<Reply<R>>): void => {
      if (Exit.isSuccess(reply)) return call.end(responseIn(reply.value));
      const error = errorOf(reply);
      if (error === undefined) call.end(Exit.failCause(reply.cause));
      else failed(call, error, before, ms);
    };
    sender.send({ call, header: null, onReply }, before);
  };

  const failed = (call: Call<R>, error: RequestError, before: Route, ms: number): void => {
    run(pauseForHandover(server, error, before, ms)).addObserver((paused) => {
      if (Exit.isFailure(paused) || paused.value === null) call.end(Exit.fail(error));
      else if (call.isOpen) attempt(call, ms - paused.value);
    });
  };

  const queued = (call: Call<R>): void =>
    queue.enter("forwarded", call, (stalledMs) => attempt(call, handoverMs - stalledMs));

  /** A leader needs no window. If it has just lost its place, the proposal joins the queue. */
  const asLeader = (call: Call<R>): void => {
    submit(call.command, (it) =>
      call.isOpen && isForNextLeader(it) ? queued(call) : call.end(it),
    );
  };

  /**
   * A new leader must not overtake what it has queued as a follower. It keeps no room in the
   * window, so the queue drains under any load.
   */
  const asNewLeader = (call: Call<R>): void => {
    const turn = new Call<void>(call.command, (exit) =>
      Exit.isSuccess(exit) ? asLeader(call) : call.end(Exit.failCause(exit.cause)),
    );
    call.onCancel = () => turn.cancel();
    queue.enter("forwarded", turn, () => turn.end(Exit.void));
  };

  const propose = proposeBy<R>((command, answer) => {
    const call = new Call(command, answer);
    const { id, leaderId } = route();
    if (queue.stage !== "open") call.end(queue.stopping);
    // This server refuses what is no text or too large, and says why.
    else if (typeof command !== "string" || !fits(command)) submit(command, (it) => call.end(it));
    else if (leaderId !== id) queued(call);
    else if (queue.hasWaiters) asNewLeader(call);
    else asLeader(call);
    return call;
  });
  return {
    ...server,
    propose,
    read: readAcrossLeaderChange(server, handoverMs, server.read),
    readWith: (part) => readAcrossLeaderChange(server, handoverMs, server.readWith(part)),
  };
}

function responseIn<R>(reply: Reply<R>): Effect.Effect<R, RequestError> {
  if (typeof reply === "object") return Effect.succeed(reply.response);
  return Effect.fail(new OutcomeUnknown({ message: `the leader answered only "${reply}"` }));
}

function isForNextLeader(exit: Ended<unknown>): boolean {
  const error = errorOf(exit);
  return error?._tag === "Refused" ? error.reason === "transferring" : error?._tag === "NotLeader";
}
