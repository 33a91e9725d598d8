/** How `server.session()` sends a command until its outcome is known. */

import { randomBytes } from "node:crypto";
import { types } from "node:util";
import * as Effect from "effect/Effect";
import type { Driver } from "../driver/driver.ts";
import { refused } from "../driver/requests.ts";
import type { Route } from "../interfaces/internals.ts";
import { OutcomeUnknown, Refused, type RequestError, type Session } from "../interfaces/server.ts";
import { makeSessionPool, type WithSession } from "../interfaces/session-pool.ts";
import { EXPIRED, type Header, headerIn, headerText, REPEATED } from "../outcomes/sessions.ts";
import { type LeaderCalls, PASSING, pause, RETRY_MS, weightOf } from "./forwarding.ts";
import type { Ask } from "./server-handle.ts";

/** The commands that one server has under way, or fewer long ones. Later ones wait their turn. */
const POOL_SIZE = 1024;
/** A command is sent again for so many election timeouts, and at least so many milliseconds. */
const PATIENCE = { timeouts: 20, leastMs: 15_000 };

/** A leader sends no response of more values: its timers would wait. Long texts count more. */
const MAX_VALUES = 2000;
const CLONED: readonly string[] = ["Date", "Uint8Array", "Buffer"];

const IN_DOUBT = "an attempt may have taken effect, and the last one failed: ";

type Attempt = Readonly<Record<"from" | "header" | "command", string>>;

/** `applied`: the command has run, but the leader cannot give its outcome. */
type Reply<R> = { readonly response: R } | "applied" | "expired";

/** 52 random bits, so that no two sessions in a table have the same number. */
const newClient = Effect.sync(() => Number(randomBytes(8).readBigUInt64BE() >> 12n) + 1);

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
  readonly maxRequests: number | undefined;
  /** Whether peers can be sent this command. */
  readonly fits: (command: string) => boolean;
}

/** One call of `propose`. */
interface Sending extends Omit<Header, "since"> {
  readonly command: string;
  readonly deadline: number;
  /** The header of the first attempt that may have taken effect. */
  readonly inDoubt?: Header | undefined;
}

/** All handles of one server are this object, so one for each request costs nothing. */
export class ServerSession<S, R> implements Session<R> {
  readonly #parts: SessionParts<S, R>;
  readonly #route: Effect.Effect<Route>;
  readonly #atLeader: (argument: unknown) => Effect.Effect<Reply<R>, RequestError>;
  readonly #inSession: WithSession<RequestError>;
  /** When the last call ended before its deadline. */
  #answeredAt = Number.NEGATIVE_INFINITY;

  constructor(parts: SessionParts<S, R>, calls: LeaderCalls) {
    this.#parts = parts;
    this.#route = Effect.sync(() => parts.driver.route);
    this.#atLeader = calls.define("session", (argument) => this.#proposeHere(argument));
    const size = Math.min(POOL_SIZE, parts.maxRequests ?? POOL_SIZE);
    this.#inSession = makeSessionPool<RequestError>(newClient, size, () => false);
  }

  readonly propose = (command: string): Effect.Effect<R, RequestError> =>
    Effect.suspend(() => {
      const calledAt = performance.now();
      const ms = Math.max(PATIENCE.leastMs, PATIENCE.timeouts * this.#parts.electionTimeout);
      const inTurn = (client: number, sequence: number): Effect.Effect<R, RequestError> => {
        // The wait for a turn counts only while no command is answered.
        const deadline = Math.max(calledAt, this.#answeredAt) + ms;
        const sent = this.#send({ client, sequence, command, deadline });
        return Effect.flatMap(Effect.exit(sent), (exit) => {
          const now = performance.now();
          if (now < deadline || exit._tag === "Success") this.#answeredAt = now;
          return exit;
        });
      };
      return this.#inSession(inTurn, typeof command === "string" ? weightOf(command) : 1);
    });

  #send(sending: Sending): Effect.Effect<R, RequestError> {
    const { driver, fits, ask } = this.#parts;
    const { client, sequence, command, deadline, inDoubt } = sending;
    const before = driver.route;
    const header = inDoubt ?? { client, sequence, since: before.appliedIndex };
    const failed = (error: RequestError, isInDoubt: boolean): Effect.Effect<R, RequestError> => {
      if (error._tag === "MachineFailed") return Effect.fail(error);
      const isPassing = error._tag !== "Refused" || PASSING.includes(error.reason);
      if (isPassing && performance.now() < deadline && driver.permissions.may("reveal")) {
        const next = { ...sending, inDoubt: isInDoubt ? header : undefined };
        const paused = pause(this.#route, before, RETRY_MS);
        return Effect.flatMap(paused, () => driver.keptOutcome(header) ?? this.#send(next));
      }
      if (!isInDoubt) return Effect.fail(error);
      const why = error._tag === "OutcomeUnknown" ? "" : IN_DOUBT;
      return driver.keptOutcome(header) ?? unknown(why + error.message);
    };
    /** After a read, this server has passed each attempt that is committed. */
    const lookHere = (message: string): Effect.Effect<R, RequestError> =>
      Effect.matchEffect(
        ask<S>((answer) => ({ kind: "read", answer })),
        {
          onSuccess: () => driver.keptOutcome(header) ?? unknown(message),
          onFailure: (error) => failed(error, true),
        },
      );
    const argument: Attempt = { from: before.id, header: headerText(header), command };
    // This server refuses what is no text or too large, and says why.
    const mayLeave = typeof command === "string" && fits(command);
    return Effect.matchEffect(mayLeave ? this.#atLeader(argument) : this.#proposeHere(argument), {
      onSuccess: (reply) => {
        if (typeof reply === "object") return Effect.succeed(reply.response);
        if (reply === "applied") return lookHere("the command has run once: its outcome is lost");
        if (inDoubt) return lookHere("an attempt may have taken effect, and its session expired");
        const detail = "it has not caught up with the leader";
        return failed(new Refused({ reason: "not-ready", leaderId: null, detail }), false);
      },
      onFailure: (error) => failed(error, inDoubt !== undefined || error._tag === "OutcomeUnknown"),
    });
  }

  /** The leader's part: it proposes one attempt of the server `from`. */
  #proposeHere(argument: unknown): Effect.Effect<Reply<R>, RequestError> {
    const { driver, ask } = this.#parts;
    const { from, command, header: text } = Object(argument) as Attempt;
    const header = typeof text === "string" ? headerIn(text) : null;
    if (header === null) return refused("malformed", driver.route, "it has no header of a session");
    const replyWith = (response: R): Reply<R> =>
      from === driver.route.id || isPlainData(response) ? { response } : "applied";
    const proposal = { kind: "propose", header: headerText(header), command } as const;
    return Effect.flatMap(
      ask<R>((answer) => ({ ...proposal, answer })),
      (response) => {
        if (response === EXPIRED) return Effect.succeed("expired");
        const outcome =
          response === REPEATED ? driver.keptOutcome(header) : Effect.succeed(response);
        return outcome === undefined ? Effect.succeed("applied") : Effect.map(outcome, replyWith);
      },
    );
  }
}

function unknown(message: string): Effect.Effect<never, OutcomeUnknown> {
  return Effect.fail(new OutcomeUnknown({ message }));
}
