/** Checks a request before the kernel sees it. */

import type { StateMachine } from "../../state-machine/state-machine.ts";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { messageOf } from "../base/error-message.ts";
import { expectedName, isName, kindOfValue } from "../base/names.ts";
import { isReserved } from "../identity/record.ts";
import type { ServerRequest } from "./requests.ts";

/** Extra stack frames for `check`, so that it overflows the stack before `apply` would. */
const MARGIN = 1000;

/**
 * The error in a request, or null. The types guarantee nothing here: the caller's values may come
 * straight from `request.json()`.
 */
export function validateRequest<S, R>(
  request: ServerRequest<S, R>,
  machine: StateMachine<S, R>,
): string | null {
  try {
    if (request.kind === "propose") return validateCommand(request.command, machine);
    if (request.kind === "propose-configuration")
      return validateNames("voters", request.voters) ?? validateNames("learners", request.learners);
    if (request.kind !== "transfer-leadership" || isName(request.to)) return null;
    return `the next leader: ${expectedName(request.to)}`;
  } catch (error) {
    // A getter or a proxy may throw.
    return `it cannot be read: ${messageOf(error)}`;
  }
}

function validateCommand<S, R>(command: unknown, machine: StateMachine<S, R>): string | null {
  if (typeof command !== "string") {
    return `the command: expected a text, got ${kindOfValue(command)}: use JSON.stringify`;
  }
  // The command would change on its way to a disk or a peer, because UTF-8 has no lone surrogates.
  if (!command.isWellFormed()) return "the command has half of a surrogate pair";
  if (isReserved(command)) return "the command begins as the server's own identity records do";
  if (machine.check === undefined) return null;
  try {
    // A command that would exhaust the stack must fail here, and not when it is committed.
    const error: unknown = deeper(MARGIN, () => machine.check?.(command)) ?? null;
    if (error === null || typeof error === "string") return error;
    const what = silenceIfPromise(error) ? "a promise: it must not be async" : `a ${typeof error}`;
    return `\`check\` returned ${what}. Return null, or a text that says what is wrong`;
  } catch (error) {
    return messageOf(error);
  }
}

function deeper<A>(calls: number, work: () => A): A {
  return calls === 0 ? work() : deeper(calls - 1, work);
}

function validateNames(where: string, names: unknown): string | null {
  if (!Array.isArray(names)) return `${where}: expected a list of names, got ${kindOfValue(names)}`;
  const at = names.findIndex((name) => !isName(name));
  return at < 0 ? null : `${where}[${at}]: ${expectedName(names[at])}`;
}
