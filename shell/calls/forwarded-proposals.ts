/** The option `forwardProposals`: a proposal goes to the leader, and outlasts a handover. */

import { OutcomeUnknown } from "../base/errors.ts";
import type { Answer, Result, Task } from "../base/task.ts";
import { DONE } from "../base/task.ts";
import type { AttemptSender } from "./attempt-sender.ts";
import type { AttemptHost } from "./attempt-taker.ts";
import type { Reply } from "./batch-format.ts";
import { Call } from "./call.ts";
import type { CallQueue } from "./call-queue.ts";
import { retriesHandover } from "./handover.ts";

/** What a call with a command needs of its server. */
export interface ProposalHost<R>
  extends Omit<AttemptHost<R>, "leaderCalls" | "after" | "maxMessageBytes"> {
  readonly queue: CallQueue;
  readonly sender: AttemptSender<R>;
  /** Whether peers can be sent this command. If not, this server refuses it, and says why. */
  readonly canSend: (command: string) => boolean;
}

/** The `propose` of a server that forwards. It waits up to `handoverMs` for the next leader. */
export function forwardingProposer<R>(
  host: ProposalHost<R>,
  handoverMs: number,
): (command: string) => Task<R> {
  const { route, enqueue, queue, sender, canSend } = host;

  const forward = (command: string, call: Call<R>): void => {
    if (queue.stage === "closed") return queue.refuse(call);
    const onReply: Answer<Reply<R>> = (reply) => {
      if ("value" in reply) call.end(responseIn(reply.value));
      else if (!retriesHandover(host, call, reply.error, handoverMs)) call.end(reply);
    };
    sender.send({ call, command, header: null, onReply });
  };

  /** A leader needs no window. If it has just lost its place, the proposal joins the queue. */
  const asLeader = (command: string, call: Call<R>): void => {
    const answer: Answer<R> = (it) =>
      call.isOpen && isForNextLeader(it) ? queue.enter("forwarded", command, call) : call.end(it);
    enqueue({ kind: "propose", command, answer });
  };

  /**
   * A new leader must not overtake what it has queued as a follower. It keeps no room in the
   * window, so the queue drains under any load.
   */
  const asNewLeader = (command: string, call: Call<R>): void => {
    const onTurn: Answer<void> = (it) => ("error" in it ? call.end(it) : asLeader(command, call));
    const turn = new Call<void>(host, (it) => it.end(DONE), onTurn);
    call.onCancel = turn.cancel;
    queue.enter("forwarded", command, turn);
  };

  return (command) => (answer) => {
    const call = new Call<R>(host, (it) => forward(command, it), answer);
    const { id, leaderId } = route();
    if (queue.stage !== "open") queue.refuse(call);
    else if (!canSend(command)) enqueue({ kind: "propose", command, answer: (it) => call.end(it) });
    else if (leaderId !== id) queue.enter("forwarded", command, call);
    else if (queue.hasWaiters) asNewLeader(command, call);
    else asLeader(command, call);
    return call.cancel;
  };
}

function responseIn<R>(reply: Reply<R>): Result<R> {
  if (typeof reply === "object") return { value: reply.response };
  return { error: new OutcomeUnknown({ message: `the leader answered only "${reply}"` }) };
}

function isForNextLeader(result: Result<unknown>): boolean {
  if ("value" in result) return false;
  const { error } = result;
  return error._tag === "Refused" ? error.reason === "transferring" : error._tag === "NotLeader";
}
