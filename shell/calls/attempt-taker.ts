/** The leader's part of a call: it proposes attempts, its own and those of other members. */
import { randomUUID } from "node:crypto";
import type { Clock, Condition } from "../base/clock.ts";
import { News } from "../base/clock.ts";
import { refused } from "../base/errors.ts";
import type { Answer } from "../base/task.ts";
import { ended } from "../base/task.ts";
import { EXPIRED, headerIn, REPEATED } from "../machine/sessions.ts";
import type { Encoded, Reply } from "./batch-format.ts";
import { bytesOf, CALLS, encodeReply, roomOfAnswer } from "./batch-format.ts";
import type { CallHost } from "./call.ts";
import type { LeaderCalls } from "./forwarding.ts";
import { isPlainData } from "./plain-response.ts";
import type { ServerRequest } from "./requests.ts";

/** What attempts need of their server. */
export interface AttemptHost<R> extends CallHost {
  readonly enqueue: (request: Extract<ServerRequest<unknown, R>, { kind: "propose" }>) => void;
  readonly leaderCalls: LeaderCalls;
  readonly maxMessageBytes: number;
  /** Sets a timer that does not outlive the server. */
  readonly after: Clock["after"];
}

type OnReply<R> = Answer<Reply<R>>;

/** A follower fetches a kept reply at once, unless it has gone or its caller has aborted. */
const KEEP_MS = 30_000;
/** While more bytes are kept, a reply waits only briefly. */
const CROWDED = { bytes: 1 << 25, ms: 2000 };

function isHeader(text: unknown): text is string {
  return typeof text === "string" && text.indexOf(":") === text.length - 1 && !!headerIn(text);
}

export class AttemptTaker<R> {
  /** Another member has sent a proposal outside a session, which it cannot repeat safely. */
  hasTakenProposals = false;
  /** No reply waits to be fetched. */
  readonly hasHandedOut: Condition = { news: new News(), holds: () => this.#kept.size === 0 };
  readonly #host: AttemptHost<R>;
  /** The replies that had no room in the answer to their batch, by ticket. */
  readonly #kept = new Map<unknown, Encoded>();
  #keptBytes = 0;

  constructor(host: AttemptHost<R>) {
    this.#host = host;
    const { leaderCalls } = host;
    leaderCalls.define(CALLS.batch, (it) => (answer) => void this.#takeBatch(Object(it), answer));
    leaderCalls.define(CALLS.kept, (ticket) => ended({ value: this.#release(ticket) }));
  }

  /** For a call that has its place in this server's `CallQueue`. */
  takeOwn(header: string | null, command: string, onReply: OnReply<R>): void {
    this.#propose(header, command, true, onReply);
  }

  /** It fails only if it has proposed nothing. */
  #takeBatch({ headers, commands }: Record<string, unknown>, answer: Answer<Encoded[]>): void {
    const areLists = Array.isArray(headers) && Array.isArray(commands);
    if (!areLists || headers.length === 0 || headers.length !== commands.length)
      return answer(refused("malformed", this.#host.route(), "it is no batch of attempts"));
    const replies: Encoded[] = [];
    let missing = headers.length;
    headers.forEach((header, at) => {
      this.#take(header, commands[at], (reply) => {
        // At once, because a later command may change the response.
        replies[at] = encodeReply(reply);
        if (--missing === 0) answer({ value: this.#fitted(replies) });
      });
    });
  }

  /** An answer that is too large for the transport would leave all its calls in doubt. */
  #fitted(replies: readonly Encoded[]): Encoded[] {
    let room = roomOfAnswer(this.#host.maxMessageBytes);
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
    const { after } = this.#host;
    after(CROWDED.ms, () => {
      const mayStay = this.#kept.has(ticket) && this.#keptBytes <= CROWDED.bytes;
      if (mayStay) after(KEEP_MS, () => this.#release(ticket));
      else this.#release(ticket);
    });
    return ticket;
  }

  #release(ticket: unknown): Encoded | undefined {
    const reply = this.#kept.get(ticket);
    this.#kept.delete(ticket);
    if (reply !== undefined) this.#keptBytes -= bytesOf(reply);
    this.hasHandedOut.news.tell();
    return reply;
  }

  /** An attempt of another member. The driver validates the command. */
  #take(header: unknown, command: string, onReply: OnReply<R>): void {
    if (header !== null && !isHeader(header))
      return onReply(refused("malformed", this.#host.route(), "it has no header of a session"));
    if (header === null) this.hasTakenProposals = true;
    this.#propose(header, command, false, onReply);
  }

  #propose(header: string | null, command: string, isOwn: boolean, onReply: OnReply<R>): void {
    const replyTo = (response: R): Reply<R> => {
      if (response === EXPIRED) return "expired";
      if (response === REPEATED) return "applied";
      return isOwn || header === null || isPlainData(response) ? { response } : "applied";
    };
    this.#host.enqueue({
      kind: "propose",
      header: header ?? undefined,
      command,
      isQueued: isOwn,
      answer: (result) => onReply("error" in result ? result : { value: replyTo(result.value) }),
    });
  }
}
