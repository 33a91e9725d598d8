/** The leader's part of a call: it proposes attempts, its own and those of other members. */
import { randomUUID } from "node:crypto";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import { refused, type ServerRequest } from "../driver/requests.ts";
import { type Route, settle } from "../interfaces/internals.ts";
import { NotLeader, type RequestError } from "../interfaces/server.ts";
import { EXPIRED, headerIn, REPEATED } from "../outcomes/sessions.ts";
import { nameOf } from "../participation/names.ts";
import {
  bytesOf,
  CALLS,
  type Encoded,
  encodeReply,
  type Reply,
  roomOfAnswer,
} from "./batch-format.ts";
import type { Ended } from "./call.ts";
import type { LeaderCalls } from "./forwarding.ts";
import { isPlainData } from "./plain-response.ts";
import type { Runtime } from "./runtime.ts";

/** What attempts need of their server. */
export interface AttemptParts<R> extends Pick<Runtime<unknown, R>, "run" | "fork"> {
  readonly route: () => Route;
  readonly enqueue: (request: Extract<ServerRequest<unknown, R>, { kind: "propose" }>) => void;
  readonly calls: LeaderCalls;
  /** Without it, other members may send only commands of sessions. */
  readonly forwardProposals: boolean;
  readonly maxMessageBytes: number;
}

type OnReply<R> = (reply: Ended<Reply<R>>) => void;

/** A follower fetches a kept reply at once, unless it has gone or its caller has aborted. */
const KEEP_MS = 30_000;
/** While more bytes are kept, a reply waits only briefly. */
const CROWDED = { bytes: 1 << 25, ms: 2000 };
const POLL_MS = 10;

function isHeader(text: unknown): text is string {
  return typeof text === "string" && text.indexOf(":") === text.length - 1 && !!headerIn(text);
}

export class AttemptTaker<R> {
  readonly #parts: AttemptParts<R>;
  /** The replies that had no room in the answer to their batch, by ticket. */
  readonly #kept = new Map<unknown, Encoded>();
  #keptBytes = 0;

  constructor(parts: AttemptParts<R>) {
    this.#parts = parts;
    parts.calls.define(CALLS.batch, (argument) => this.#takeBatch(Object(argument)));
    parts.calls.define(CALLS.kept, (ticket) => Effect.sync(() => this.#release(ticket)));
  }

  /** For a call that has its place in this server's `CallQueue`. */
  takeOwn(header: string | null, command: string, onReply: OnReply<R>): void {
    this.#propose(header, command, true, onReply);
  }

  /** Ends when no reply waits to be fetched. */
  readonly handedOut: Effect.Effect<void> = Effect.suspend(() =>
    this.#kept.size === 0 ? Effect.void : Effect.delay(this.handedOut, POLL_MS),
  );

  /** It fails only if it has proposed nothing. */
  #takeBatch({
    headers,
    commands,
  }: Record<string, unknown>): Effect.Effect<Encoded[], RequestError> {
    const areLists = Array.isArray(headers) && Array.isArray(commands);
    if (!areLists || headers.length === 0 || headers.length !== commands.length)
      return refused("malformed", this.#parts.route(), "it is no batch of attempts");
    return Effect.callback((resume) => {
      const replies: Encoded[] = [];
      let missing = headers.length;
      headers.forEach((header, at) => {
        this.#take(header, commands[at], (reply) => {
          // At once, because a later command may change the response.
          replies[at] = encodeReply(reply);
          if (--missing === 0) resume(Effect.succeed(this.#fitted(replies)));
        });
      });
    });
  }

  /** An answer that is too large for the transport would leave all its calls in doubt. */
  #fitted(replies: readonly Encoded[]): Encoded[] {
    let room = roomOfAnswer(this.#parts.maxMessageBytes);
    return replies.map((reply) => {
      const bytes = bytesOf(reply);
      if (bytes > room && replies.length > 1) return { kept: this.#keep(reply) };
      room -= bytes;
      return reply;
    });
  }

  #keep(reply: Encoded): string {
    const ticket = randomUUID();
    this.#kept.set(ticket, reply);
    this.#keptBytes += bytesOf(reply);
    const longer = Effect.suspend(() =>
      this.#kept.has(ticket) && this.#keptBytes <= CROWDED.bytes
        ? Effect.sleep(KEEP_MS)
        : Effect.void,
    );
    this.#parts.fork(Effect.map(Effect.delay(longer, CROWDED.ms), () => this.#release(ticket)));
    return ticket;
  }

  #release(ticket: unknown): Encoded | undefined {
    const reply = this.#kept.get(ticket);
    this.#kept.delete(ticket);
    if (reply !== undefined) this.#keptBytes -= bytesOf(reply);
    return reply;
  }

  /** An attempt of another member. The driver validates the command. */
  #take(header: unknown, command: string, onReply: OnReply<R>): void {
    const { route, forwardProposals } = this.#parts;
    if (header !== null && !isHeader(header))
      settle(refused("malformed", route(), "it has no header of a session"), onReply);
    else if (header === null && !forwardProposals)
      onReply(Exit.fail(new NotLeader({ leaderId: nameOf(route().id) })));
    else this.#propose(header, command, false, onReply);
  }

  #propose(header: string | null, command: string, isOwn: boolean, onReply: OnReply<R>): void {
    const replyTo = (response: R): Reply<R> => {
      if (response === EXPIRED) return "expired";
      if (response === REPEATED) return "applied";
      return isOwn || header === null || isPlainData(response) ? { response } : "applied";
    };
    this.#parts.enqueue({
      kind: "propose",
      header: header ?? undefined,
      command,
      isQueued: isOwn,
      answer: (outcome) => settle(outcome, (exit) => onReply(Exit.map(exit, replyTo))),
    });
  }
}
