/** How a follower sends a request to its leader, and how the leader takes it. */

import type { ServerId } from "../../kernel/index.ts";
import { isMember } from "../../kernel/index.ts";
import { wait } from "../base/clock.ts";
import { makeOverloaded, NotLeader, OutcomeUnknown, refused } from "../base/errors.ts";
import { nameOf } from "../base/names.ts";
import type { Route } from "../base/status.ts";
import type { Answer, Cancel, Result, Task } from "../base/task.ts";
import { changed } from "../base/task.ts";
import type { AnswerPeer, PeerRequest, PeerRequests } from "../interfaces/link.ts";
import { CALL, Dismissed, isCall, NotServed, QueueFull } from "../interfaces/link.ts";
import { decodedAnswer, encodedAnswer } from "./answer-format.ts";
import type { CallHost } from "./call.ts";

type Handler = (argument: unknown) => Task<unknown>;

/** What a server does for the other members while it leads, by name. */
export class LeaderCalls {
  readonly #host: CallHost;
  readonly #peers: Pick<PeerRequests, "ask">;
  readonly #handlers = new Map<unknown, Handler>();
  readonly #overloaded = makeOverloaded();

  constructor(host: CallHost, peers: Pick<PeerRequests, "ask" | "serveCalls">) {
    this.#host = host;
    this.#peers = peers;
    peers.serveCalls(this.#answer);
  }

  /** Runs `handler` for each member that asks for `name`. It must refuse at a follower. */
  define(name: string, handler: Handler): void {
    this.#handlers.set(name, handler);
  }

  /**
   * Asks `leaderId` once, with an `argument` that must be JSON. It refuses as `malformed` if it has
   * not defined `name`.
   */
  ask<B>(leaderId: ServerId, name: string, argument: unknown): Task<B> {
    const asked = askLeader(this.#host, this.#peers, leaderId, { [CALL]: name, argument });
    return changed(asked, (result): Result<B> => {
      if ("value" in result) {
        const answer = result.value;
        // Null stands for an answer that was too large.
        if (answer !== null && !isCall(answer)) return unknownTo(leaderId, name);
        return decodedAnswer<B>(answer?.[CALL], leaderId);
      }
      const { error } = result;
      if (error._tag === "OutcomeUnknown") return { error };
      // The request was not sent or not taken, so nothing happened.
      if (error instanceof NotServed) return unknownTo(leaderId, name);
      if (error instanceof QueueFull) return this.#overloaded(leaderId);
      return { error: new NotLeader({ leaderId: nameOf(leaderId) }) };
    });
  }

  /** A request is never forwarded again: a server that does not lead says so. */
  readonly #answer: AnswerPeer = (peer, request, reply) => {
    const { [CALL]: name, argument } = Object(request) as Readonly<Record<string, unknown>>;
    const { id, configuration, leaderId } = this.#host.route();
    const handler = this.#handlers.get(name);
    const answer: Answer<unknown> = (result) => reply({ [CALL]: encodedAnswer(result) });
    // A server that was removed still has its certificate.
    if (!isMember(configuration, peer))
      answer({ error: new NotLeader({ leaderId: nameOf(leaderId) }) });
    else if (handler === undefined) answer(unknownTo(id, name));
    else handler(argument)(answer);
  };
}

function unknownTo(leaderId: ServerId, name: unknown): Result<never> {
  return refused(
    "malformed",
    { leaderId },
    `the leader ${leaderId} does not answer the call "${name}"`,
  );
}

/** After a transfer of leadership, the answers of the old leader may still be on their way. */
const GRACE_MS = 500;
/** While no leader is known, the old one may well be alive. */
const LEADERLESS_MS = 5000;

/** The server that a request should go to; null if this one should answer or refuse it. */
export function leaderToAsk({ id, leaderId, trouble }: Route): ServerId | null {
  return leaderId === id || trouble !== undefined ? null : leaderId;
}

/**
 * Asks `leaderId` once. Fails with `TransportError` if the request was not taken. A frozen leader
 * keeps its connections, so the outcome is also unknown once this server has lost that leader.
 */
export function askLeader(
  host: CallHost,
  peers: Pick<PeerRequests, "ask">,
  leaderId: ServerId,
  request: unknown,
): PeerRequest {
  return (answer) => {
    let stopWaiting = whenLost(host, leaderId, (error) => {
      cancel?.();
      answer({ error });
    });
    const cancel = peers.ask(
      leaderId,
      request,
    )((result) => {
      stopWaiting();
      if (!("error" in result && result.error instanceof Dismissed)) return answer(result);
      // A busy follower may learn that its leader stops before it learns of the next.
      const isReplaced = { news: host.routeNews, holds: () => host.route().leaderId !== leaderId };
      stopWaiting = wait(host.clock, GRACE_MS, isReplaced, () => answer(result));
    });
    return () => {
      stopWaiting();
      cancel?.();
    };
  };
}

/** For how long the leader `asked` may still answer, now that the server has this route. */
function patienceWith(asked: ServerId, { role, leaderId, silentLeader }: Route): number {
  if (role === "stopped" || silentLeader === asked) return 0;
  if (leaderId === asked) return Number.POSITIVE_INFINITY;
  return leaderId === null ? LEADERLESS_MS : GRACE_MS;
}

/** Calls `onLost` once the leader `asked` can no longer answer. While it leads, no timer runs. */
function whenLost(
  { clock, route, routeNews }: CallHost,
  asked: ServerId,
  onLost: (error: OutcomeUnknown) => void,
): Cancel {
  let dueAt = Number.POSITIVE_INFINITY;
  let stopTimer: Cancel | undefined;
  const look = (): void => {
    const ms = patienceWith(asked, route());
    const at = clock.now() + ms;
    if (ms !== Number.POSITIVE_INFINITY && at >= dueAt) return;
    dueAt = at;
    stopTimer?.();
    if (ms === Number.POSITIVE_INFINITY) return;
    stopTimer = clock.after(ms, () => {
      // If the event loop was blocked, the answer may have arrived meanwhile, and be still unread.
      const lateMs = Math.min(clock.now() - at, ms);
      if (lateMs >= 1) stopTimer = clock.after(lateMs, lose);
      else lose();
    });
  };
  const lose = (): void => {
    stopListening();
    const message =
      route().role === "stopped"
        ? `the server stopped before ${nameOf(asked)} answered`
        : `the leader ${nameOf(asked)} was lost before it answered`;
    onLost(new OutcomeUnknown({ message }));
  };
  const stopListening = routeNews.listen(look);
  look();
  return () => {
    stopListening();
    stopTimer?.();
  };
}
