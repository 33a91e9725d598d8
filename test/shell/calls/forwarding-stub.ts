import { effectOf } from "../../../shell/api/effect-server.ts";
import { AttemptSender } from "../../../shell/calls/attempt-sender.ts";
import type { AttemptHost } from "../../../shell/calls/attempt-taker.ts";
import { AttemptTaker } from "../../../shell/calls/attempt-taker.ts";
import { CallQueue } from "../../../shell/calls/call-queue.ts";
import { forwardingProposer } from "../../../shell/calls/forwarded-proposals.ts";
import { LeaderCalls } from "../../../shell/calls/forwarding.ts";
import type { AnswerPeer } from "../../../shell/interfaces/link.ts";
import { plainOf, type Scripted } from "../../service/api/host.ts";
import type { ScriptedAnswer, ScriptedAsk } from "../scripts.ts";
import { askOf, scriptedAnswer } from "../scripts.ts";

/** Gives a stub of a server the option `forwardProposals`. */
export function forwarding(
  scripted: Scripted,
  peers: { readonly ask: ScriptedAsk; readonly serveCalls: (answer: ScriptedAnswer) => void },
  { handoverMs = 0, maxMessageBytes = Infinity } = {},
) {
  const server = plainOf(scripted);
  const serveCalls = (answer: AnswerPeer) => peers.serveCalls(scriptedAnswer(answer));
  const host: AttemptHost<unknown> = {
    ...server,
    enqueue: ({ command, answer }) => void server.propose(command)(answer),
    leaderCalls: new LeaderCalls(server, { ask: askOf(peers.ask), serveCalls }),
    after: server.clock.after,
    maxMessageBytes,
  };
  const room = { queued: 0, isFull: false };
  const queue = new CallQueue({ ...server, room, electionTimeout: 500, problem: () => null });
  const taker = new AttemptTaker(host);
  const sender = new AttemptSender(host, taker);
  const propose = forwardingProposer({ ...host, queue, sender, canSend: () => true }, handoverMs);
  return { taker, propose: (command: string) => effectOf(propose(command)) };
}

/** The commands in the request of a batch. */
export const commandsIn = (request: unknown): string[] => Object(request).argument.commands;
