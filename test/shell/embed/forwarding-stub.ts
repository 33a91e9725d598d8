import * as Effect from "effect/Effect";
import { type InnerServer, submitOf } from "../../../shell/interfaces/internals.ts";
import type { PeerRequests } from "../../../shell/interfaces/link.ts";
import { AttemptSender } from "../../../shell/runtime/attempt-sender.ts";
import { type AttemptParts, AttemptTaker } from "../../../shell/runtime/attempt-taker.ts";
import { CallQueue } from "../../../shell/runtime/call-queue.ts";
import { forwardingProposals } from "../../../shell/runtime/forwarded-proposals.ts";
import { LeaderCalls } from "../../../shell/runtime/forwarding.ts";

/** Gives a stub of a server the option `forwardProposals`. */
export function forwarding<S, R>(
  server: InnerServer<S, R>,
  peers: Pick<PeerRequests, "ask" | "serveCalls">,
  { handoverMs = 0, maxMessageBytes = Infinity } = {},
): InnerServer<S, R> {
  const parts: AttemptParts<R> = {
    route: () => Effect.runSync(server.inner.route),
    enqueue: ({ command, answer }) => submitOf(server.propose)(command, answer),
    calls: new LeaderCalls(server.inner.route, peers),
    run: Effect.runFork,
    fork: Effect.runFork,
    forwardProposals: true,
    maxMessageBytes,
  };
  const queue = new CallQueue({ queued: 0, isFull: false }, parts.route, 500);
  const taker = new AttemptTaker(parts);
  const sender = new AttemptSender(parts, taker);
  const inner = { ...server.inner, handedOut: taker.handedOut };
  return forwardingProposals(
    { ...server, inner },
    { ...parts, queue, sender, fits: () => true },
    handoverMs,
  );
}

/** The commands in the request of a batch. */
export const commandsIn = (request: unknown): string[] => Object(request).argument.commands;
