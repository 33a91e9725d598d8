/**
 * How `server.session()` sends a command until its outcome is known. The proved `retry-rule.ts`
 * makes each decision, and this file carries it out.
 */

import { randomBytes } from "node:crypto";
import {
  afterFailure,
  beforeAttempt,
  type Command,
  type Decision,
  type Failure,
  firstCommand,
  nextCommand,
} from "../../state-machine/retry-rule.ts";
import type { ErrorCode } from "../base/codes.ts";
import type { RequestError } from "../base/errors.ts";
import { OutcomeUnknown, Refused } from "../base/errors.ts";
import type { Answer, Result, Task } from "../base/task.ts";
import type { Outcome } from "../machine/apply-entry.ts";
import type { OpenCalls } from "../machine/sessions.ts";
import { callOf, headerText } from "../machine/sessions.ts";
import type { Permissions } from "../participation/participation.ts";
import type { Reply } from "./batch-format.ts";
import type { Policy } from "./call.ts";
import { Call } from "./call.ts";
import { endingOf } from "./endings.ts";
import type { ProposalHost } from "./forwarded-proposals.ts";
import type { ServerRequest } from "./requests.ts";
import { resultOfCommand } from "./requests.ts";

/** A command is sent again for so many election timeouts, and at least so many milliseconds. */
const PATIENCE = { timeouts: 20, leastMs: 15_000 };

const IN_DOUBT = "an attempt may have taken effect, and the last one failed: ";
const EXPIRED_IN_DOUBT = "an attempt may have taken effect, and its session expired";
const LOST = "the command has run once: its outcome is lost";

/** A session while it has a call. */
interface Busy<R> {
  readonly call: Call<R>;
  readonly text: string;
  readonly deadline: number;
  command: Command;
}

/** Why an attempt, or a look for its outcome, has brought no response. */
type Setback = RequestError | "applied" | "expired";

/** 52 random bits, so that no two sessions in a table have the same number. */
const newClient = (): number => Number(randomBytes(8).readBigUInt64BE() >> 12n) + 1;

/** What a session needs of its server. */
export interface SessionHost<R> extends ProposalHost<R> {
  readonly enqueue: (request: ServerRequest<unknown, R>) => void;
  readonly permissions: Pick<Permissions, "may">;
  readonly openCalls: OpenCalls<Outcome<R>>;
  readonly electionTimeout: number;
}

/** All handles of one server share this object, so one for each request costs nothing. */
export class ServerSession<R> {
  readonly #host: SessionHost<R>;
  /** The latest command of each session that has no call. A session has one call at a time. */
  readonly #idle: Command[] = [];

  constructor(host: SessionHost<R>) {
    this.#host = host;
  }

  readonly propose =
    (command: string): Task<R> =>
    (answer) => {
      const { enqueue, canSend, queue } = this.#host;
      if (!canSend(command)) return void enqueue({ kind: "propose", command, answer });
      let session: Busy<R> | undefined;
      const policy: Policy<R> = (call) => {
        // During a pause, this server may have run the command of an earlier attempt.
        const outcome = session && this.#outcome(session);
        if (outcome) return call.end(outcome);
        session ??= this.#begin(call, command);
        this.#send(session);
      };
      const call = new Call(this.#host, policy, answer);
      queue.enter("session", command, call);
      return call.cancel;
    };

  #begin(call: Call<R>, text: string): Busy<R> {
    const { openCalls, electionTimeout, clock } = this.#host;
    const ms = Math.max(PATIENCE.leastMs, PATIENCE.timeouts * electionTimeout);
    const last = this.#idle.pop();
    const command = last === undefined ? firstCommand(newClient()) : nextCommand(last);
    const session = { call, text, deadline: clock.now() + ms - call.waitedMs, command };
    openCalls.set(command.header.client, { sequence: command.header.sequence });
    call.addFinalizer(() => this.#end(session.command));
    return session;
  }

  /** Also after an unknown outcome: a copy that arrives after the next command does not run. */
  #end(command: Command): void {
    this.#host.openCalls.delete(command.header.client);
    this.#idle.push(command);
  }

  /** The outcome of an open call, if this server has run its command and may say so. */
  #outcome({ command }: Busy<R>): Result<R> | undefined {
    const { openCalls, permissions } = this.#host;
    const outcome = callOf(openCalls, command.header)?.outcome;
    return outcome && permissions.may("reveal") ? resultOfCommand(outcome) : undefined;
  }

  #send(session: Busy<R>): void {
    const { queue, sender } = this.#host;
    const { call, text } = session;
    const before = call.route;
    const decision = beforeAttempt(session.command, before.appliedIndex, queue.stage === "closed");
    if (adopt(session, decision) === "deny") return queue.refuse(call);
    const onReply: Answer<Reply<R>> = (reply) => this.#replied(session, reply);
    sender.send({ call, command: text, header: headerText(session.command.header), onReply });
  }

  #replied(session: Busy<R>, result: Result<Reply<R>>): void {
    if ("error" in result) return this.#failed(session, result.error);
    const reply = result.value;
    if (typeof reply === "object") return session.call.end({ value: reply.response });
    this.#goOn(session, reply);
  }

  #failed(session: Busy<R>, error: RequestError): void {
    if (error._tag === "MachineFailed") return session.call.end({ error });
    this.#goOn(session, error);
  }

  #goOn(session: Busy<R>, setback: Setback): void {
    const { permissions, route, clock } = this.#host;
    const { call, deadline, command } = session;
    const hasTime = clock.now() < deadline && permissions.may("reveal");
    const { removedAt, lastIndex } = route();
    // A server with an empty log may be about to be added.
    const isRemoved = removedAt !== null && lastIndex > 0;
    const failure = failureOf(setback);
    const action = adopt(session, afterFailure(command, failure, hasTime, isRemoved));
    if (action === "retry") return call.retry();
    if (action === "look")
      return this.#lookHere(session, failure === "applied" ? LOST : EXPIRED_IN_DOUBT);
    const error = typeof setback === "string" ? notCaughtUp() : setback;
    if (action === "deny") return call.end({ error });
    const why = failure === "unknown" ? "" : IN_DOUBT;
    const code = "code" in error ? error.code : undefined;
    call.end(this.#outcome(session) ?? unknown(why + error.message, code));
  }

  /** After a read, this server has passed each attempt that is committed. */
  #lookHere(session: Busy<R>, message: string): void {
    const { call } = session;
    const outcome = this.#outcome(session);
    if (outcome) return call.end(outcome);
    const answer: Answer<unknown> = (read) => {
      // The session of a cancelled call may have another command by now.
      if (!call.isOpen) return;
      if ("error" in read) this.#failed(session, read.error);
      else call.end(this.#outcome(session) ?? unknown(message));
    };
    this.#host.enqueue({ kind: "read", isQueued: true, answer });
  }
}

/** Keeps the command of a decision, and returns its action. Nothing else changes the command. */
function adopt<R, Action>(session: Busy<R>, { action, command }: Decision<Action>): Action {
  session.command = command;
  return action;
}

function failureOf(setback: Setback): Failure {
  if (typeof setback === "string") return setback;
  // A server also answers `Stopped` while its disk hangs.
  return setback._tag === "Stopped" ? "passing" : endingOf(setback);
}

/** The error for an attempt that was skipped, because this server knew too old an index. */
function notCaughtUp(): RequestError {
  const detail = "it has not caught up with the leader";
  return new Refused({ reason: "not-ready", leaderId: null, detail });
}

function unknown(message: string, code?: ErrorCode): Result<never> {
  return { error: new OutcomeUnknown({ message, code }) };
}
