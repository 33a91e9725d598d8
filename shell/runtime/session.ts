/** How `server.session()` sends a command until its outcome is known. */

import { randomBytes } from "node:crypto";
import { types } from "node:util";
import * as Effect from "effect/Effect";
import { afterAttempt } from "../../state-machine/retry-rule.ts";
import {
  firstCommand,
  type Header,
  nextAttempt,
  nextCommand,
} from "../../state-machine/server-sessions.ts";
import type { Driver } from "../driver/driver.ts";
import { effectOf, refused } from "../driver/requests.ts";
import type { Route } from "../interfaces/internals.ts";
import { OutcomeUnknown, Refused, type RequestError, type Session } from "../interfaces/server.ts";
import { callOf, EXPIRED, headerIn, headerText, REPEATED } from "../outcomes/sessions.ts";
import type { ErrorCode } from "../participation/codes.ts";
import { type CallQueue, weightOf } from "./call-queue.ts";
import { endingOf } from "./endings.ts";
import { type LeaderCalls, pause, RETRY_MS } from "./forwarding.ts";
import type { Ask } from "./server-handle.ts";

/** A command is sent again for so many election timeouts, and at least so many milliseconds. */
const PATIENCE = { timeouts: 20, leastMs: 15_000 };

/** A leader sends no response of more values: its timers would wait. Long texts count more. */
const MAX_VALUES = 2000;
const CLONED: readonly string[] = ["Date", "Uint8Array", "Buffer"];

const IN_DOUBT = "an attempt may have taken effect, and the last one failed: ";

type Attempt = Readonly<Record<"from" | "header" | "command", string>>;

/** `applied`: the command has run, and the caller must take the outcome from its own machine. */
type Reply<R> = { readonly response: R } | "applied" | "expired";

/** A session while it has a call, with its latest header. */
type Busy = { header: Header };

/** 52 random bits, so that no two sessions in a table have the same number. */
const newClient = (): number => Number(randomBytes(8).readBigUInt64BE() >> 12n) + 1;

/** Whether `response` is small, and a clone would do: not so for a function or most instances. */
function isPlainData(response: unknown): boolean {
  let room = MAX_VALUES;
  const isPlain = (value: unknown): boolean => {
    room -= typeof value === "string" || types.isUint8Array(value) ? weightOf(value) : 1;
    if (room < 0 || types.isProxy(value) || (Array.isArray(value) && value.length > room))
      return false;
    if (Object(value) !== value) return typeof value !== "symbol";
    // By name, because a test runner may have classes of its own.
    const kind = Object.getPrototypeOf(value)?.constructor?.name ?? "Object";
    if (kind !== "Object" && kind !== "Array") return CLONED.includes(kind);
    return Object.keys(value as object).every((key) => {
      const field = Object.getOwnPropertyDescriptor(value, key);
      return !field?.get && isPlain(field?.value);
    });
  };
  try {
    return isPlain(response);
  } catch {
    return false;
  }
}

/** What a session needs of its server. */
export interface SessionParts<S, R> {
  readonly driver: Driver<S, R>;
  readonly ask: Ask<S, R>;
  readonly electionTimeout: number;
  readonly queue: CallQueue;
  /** Whether peers can be sent this command. */
  readonly fits: (command: string) => boolean;
}

/** All handles of one server are this object, so one for each request costs nothing. */
export class ServerSession<S, R> implements Session<R> {
  readonly #parts: SessionParts<S, R>;
  readonly #route: Effect.Effect<Route>;
  readonly #atLeader: (argument: unknown) => Effect.Effect<Reply<R>, RequestError>;
  /** The latest header of each session that has no call. A session has one call at a time. */
  readonly #idle: Header[] = [];

  constructor(parts: SessionParts<S, R>, calls: LeaderCalls) {
    this.#parts = parts;
    this.#route = Effect.sync(() => parts.driver.route);
    this.#atLeader = calls.define("session", (argument) => this.#proposeHere(argument));
  }

  readonly propose = (command: string): Effect.Effect<R, RequestError> =>
    Effect.suspend(() => {
      const { driver, ask, fits, queue, electionTimeout } = this.#parts;
      // This server refuses what is no text or too large, and says why.
      if (typeof command !== "string" || !fits(command))
        return ask<R>((answer) => ({ kind: "propose", command, answer }));
      const ms = Math.max(PATIENCE.leastMs, PATIENCE.timeouts * electionTimeout);
      return queue.run("session", command, driver.route, (stalledMs) =>
        Effect.acquireUseRelease(
          Effect.sync(() => this.#begin()),
          (session) => this.#send(command, performance.now() + ms - stalledMs, session, false),
          (session) => Effect.sync(() => this.#end(session.header)),
        ),
      );
    });

  #begin(): Busy {
    const last = this.#idle.pop();
    const header = last === undefined ? firstCommand(newClient()) : nextCommand(last);
    this.#parts.driver.openCalls.set(header.client, { sequence: header.sequence });
    return { header };
  }

  /** Also after an unknown outcome: a copy that arrives after the next command does not run. */
  #end(header: Header): void {
    this.#parts.driver.openCalls.delete(header.client);
    this.#idle.push(header);
  }

  /** The outcome of an open call, if this server has run its command and may say so. */
  #outcome(header: Header): Effect.Effect<R, RequestError> | undefined {
    const { openCalls, permissions } = this.#parts.driver;
    const outcome = callOf(openCalls, header)?.outcome;
    return outcome && permissions.may("reveal") ? effectOf(outcome) : undefined;
  }

  #send(
    command: string,
    deadline: number,
    session: Busy,
    wasInDoubt: boolean,
  ): Effect.Effect<R, RequestError> {
    const { driver, queue, ask } = this.#parts;
    if (queue.stage === "closed" && !wasInDoubt) return queue.stopping;
    const before = driver.route;
    const header = nextAttempt(session.header, wasInDoubt, before.appliedIndex);
    session.header = header;
    const failed = (
      error: RequestError,
      isInDoubt = wasInDoubt,
    ): Effect.Effect<R, RequestError> => {
      if (error._tag === "MachineFailed") return Effect.fail(error);
      const hasTime = performance.now() < deadline && driver.permissions.may("reveal");
      // A server with an empty log may be about to be added.
      const isRemoved = driver.permissions.is("removed") && driver.status.lastIndex > 0;
      // A server also answers `Stopped` while its disk hangs.
      const ending = error._tag === "Stopped" ? "passing" : endingOf(error);
      const next = afterAttempt({ isInDoubt, isIdempotent: true, hasTime, isRemoved }, ending);
      if (next.action === "deny") return Effect.fail(error);
      const why = ending === "unknown" ? "" : IN_DOUBT;
      const code = "code" in error ? error.code : undefined;
      if (next.action === "doubt")
        return this.#outcome(header) ?? unknown(why + error.message, code);
      return Effect.flatMap(
        pause(this.#route, before, RETRY_MS),
        () => this.#outcome(header) ?? this.#send(command, deadline, session, next.isInDoubt),
      );
    };
    /** After a read, this server has passed each attempt that is committed. */
    const lookHere = (message: string): Effect.Effect<R, RequestError> =>
      this.#outcome(header) ??
      Effect.matchEffect(
        ask<S>((answer) => ({ kind: "read", isQueued: true, answer })),
        {
          onSuccess: () => this.#outcome(header) ?? unknown(message),
          onFailure: (error) => failed(error, true),
        },
      );
    const argument: Attempt = { from: before.id, header: headerText(header), command };
    return Effect.matchEffect(this.#atLeader(argument), {
      onSuccess: (reply) => {
        if (typeof reply === "object") return Effect.succeed(reply.response);
        if (reply === "applied") return lookHere("the command has run once: its outcome is lost");
        if (wasInDoubt)
          return lookHere("an attempt may have taken effect, and its session expired");
        const detail = "it has not caught up with the leader";
        return failed(new Refused({ reason: "not-ready", leaderId: null, detail }));
      },
      onFailure: failed,
    });
  }

  /** The leader's part: it proposes one attempt of the server `from`. */
  #proposeHere(argument: unknown): Effect.Effect<Reply<R>, RequestError> {
    const { driver, ask } = this.#parts;
    const { from, command, header: text } = Object(argument) as Attempt;
    const header = typeof text === "string" ? headerIn(text) : null;
    if (header === null) return refused("malformed", driver.route, "it has no header of a session");
    const isQueued = from === driver.route.id;
    const proposal = { kind: "propose", header: headerText(header), command, isQueued } as const;
    return Effect.map(
      ask<R>((answer) => ({ ...proposal, answer })),
      (response) => {
        if (response === EXPIRED) return "expired";
        if (response === REPEATED) return "applied";
        return isQueued || isPlainData(response) ? { response } : "applied";
      },
    );
  }
}

function unknown(message: string, code?: ErrorCode): Effect.Effect<never, OutcomeUnknown> {
  return Effect.fail(new OutcomeUnknown({ message, code }));
}
