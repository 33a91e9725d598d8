/** The requests of a server, and the core's answers in the shell's words. */
import type { Answer as CoreAnswer, UnknownReason } from "../../host/index.ts";
import type { Configuration, RejectEffect, ServerId, Snapshot } from "../../kernel/index.ts";
import type { Diagnosis } from "../base/codes.ts";
import type { RequestError } from "../base/errors.ts";
import { NotLeader, OutcomeUnknown, Refused } from "../base/errors.ts";
import { nameOf } from "../base/names.ts";
import type { Answer, Result } from "../base/task.ts";
import { DONE } from "../base/task.ts";
import type { Outcome } from "../machine/apply-entry.ts";

export type ServerRequest<S, R> =
  | {
      readonly kind: "propose";
      readonly command: string;
      /** It is an identity record of the server's own, which has no response. */
      readonly isRecord?: true;
      /** In a session, this precedes the command in the log. */
      readonly header?: string | undefined;
      /** Its call is counted already, in the `CallQueue`. */
      readonly isQueued?: boolean;
      readonly answer: Answer<R>;
    }
  | { readonly kind: "read"; readonly isQueued?: boolean; readonly answer: Answer<S> }
  | {
      readonly kind: "propose-configuration";
      readonly voters: readonly ServerId[];
      readonly learners: readonly ServerId[];
      readonly force?: boolean;
      /** It is refused if the kernel's configuration is no longer this object. */
      readonly basedOn?: Configuration;
      readonly answer: Answer<void>;
    }
  | { readonly kind: "transfer-leadership"; readonly to: ServerId; readonly answer: Answer<void> }
  | { readonly kind: "take-snapshot"; readonly answer: Answer<Snapshot> };

export type RequestOf<S, R, K> = Extract<ServerRequest<S, R>, { kind: K }>;
export type ChangeRequest = RequestOf<never, never, "propose-configuration">;

function failureOf(
  { reason, leaderId: leader, silent }: RejectEffect,
  removal: Diagnosis | null,
): RequestError {
  const leaderId = nameOf(leader);
  if (reason === "not-leader") {
    if (removal === null || leaderId !== null) return new NotLeader({ leaderId });
    return new NotLeader({ leaderId, detail: removal.message, code: removal.code });
  }
  return new Refused({ reason, leaderId, ...(silent && { detail: nameOf(silent.join(", ")) }) });
}

const displaced = { error: new NotLeader({ leaderId: null }) };

export function resultOfCommand<R>(outcome: Outcome<R>): Result<R> {
  return outcome.failure === null ? { value: outcome.response } : { error: outcome.failure };
}

/** Tells a client the core's answer. A read that succeeds needs a state, and goes another way. */
export function deliver<S, R>(
  answer: CoreAnswer<ServerRequest<S, R>, Outcome<R> | undefined>,
  leaderId: ServerId | null,
  removal: Diagnosis | null,
): void {
  const request = answer.ticket;
  switch (answer.kind) {
    case "applied": {
      const outcome = answer.response;
      if ("isRecord" in request) return (request.answer as Answer<void>)(DONE);
      // The machine never got the entry.
      if (outcome === undefined) return request.answer(displaced);
      return (request.answer as Answer<R>)(resultOfCommand(outcome));
    }
    case "done":
      return (request.answer as Answer<void>)(DONE);
    case "rejected":
      return request.answer({ error: failureOf(answer.rejection, removal) });
    case "displaced":
      return request.answer(displaced);
    case "unknown": {
      const message = nameOf(whyUnknown(request, answer.reason, leaderId));
      return request.answer({ error: new OutcomeUnknown({ message }) });
    }
    case "readable":
      throw new Error("a read is answered without a state");
  }
}

/**
 * Why the outcome of `request` is unknown. An abandoned request does not get here: the code that
 * abandons it gives its own message.
 */
function whyUnknown<S, R>(
  request: ServerRequest<S, R>,
  reason: UnknownReason,
  leaderId: ServerId | null,
): string {
  if (reason === "skipped") return "this server was given a snapshot instead of the entries";
  if (request.kind !== "transfer-leadership") return "another change of the members began";
  if (reason === "superseded") return "another transfer of leadership began";
  if (reason === "other-leader") return `${leaderId} was elected, not ${request.to}`;
  return `leadership was not handed over yet (${reason}), but it still may be`;
}
