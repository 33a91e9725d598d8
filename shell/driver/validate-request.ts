/** Validates requests at run time: types do not help if they come from `request.json()`. */
import type { StateMachine } from "../../state-machine/index.ts";
import { silenceIfPromise } from "../../state-machine/unhandled-rejection.ts";
import { isReserved } from "../identity/record.ts";
import { messageOf } from "../interfaces/error-message.ts";
import type { ServerRequest } from "./requests.ts";

/** Extra stack frames for `check`, so that it overflows the stack before `apply` would. */
const MARGIN = 1000;

/** The validation error of a request; null if there is none. */
export function validateRequest<S, R>(
  request: ServerRequest<S, R>,
  machine: StateMachine<S, R>,
): string | null {
  try {
    return errorOf(request, machine);
  } catch (error) {
    // A getter or a proxy may throw.
    return `it cannot be read: ${messageOf(error)}`;
  }
}

function errorOf<S, R>(request: ServerRequest<S, R>, machine: StateMachine<S, R>): string | null {
  switch (request.kind) {
    case "propose":
      return validateCommand(request.command, machine);
    case "propose-configuration":
      return validateNames("voters", request.voters) ?? validateNames("learners", request.learners);
    case "transfer-leadership":
      return isName(request.to) ? null : `the next leader: ${expectedName(request.to)}`;
    default:
      return null;
  }
}

function validateCommand<S, R>(command: unknown, machine: StateMachine<S, R>): string | null {
  if (typeof command !== "string") {
    return `the command: expected a text, got ${kindOf(command)}: use JSON.stringify`;
  }
  // Disks and peers would change it: UTF-8 has no lone surrogates.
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
  if (!Array.isArray(names)) return `${where}: expected a list of names, got ${kindOf(names)}`;
  const at = names.findIndex((name) => !isName(name));
  return at < 0 ? null : `${where}[${at}]: ${expectedName(names[at])}`;
}

function isName(value: unknown): boolean {
  return typeof value === "string" && value !== "" && value.isWellFormed();
}

function expectedName(value: unknown): string {
  return `expected the name of a server, got ${kindOf(value)}`;
}

function kindOf(value: unknown): string {
  if (value === null || value === undefined) return String(value);
  return Array.isArray(value) ? "a list" : `a value of type ${typeof value}`;
}
