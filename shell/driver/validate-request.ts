/** Checks what a caller passes. TypeScript does not help if it comes from `request.json()`. */
import type { StateMachine } from "../../state-machine/index.ts";
import { isLeftPromise } from "../../state-machine/left-promise.ts";
import { isReserved } from "../identity/record.ts";
import type { Ask } from "./requests.ts";
import { saidBy } from "./thrown.ts";

/** Calls between a request and its check, beyond those between a committed entry and `apply`. */
const MARGIN = 1000;

/** What is wrong with a request, whatever its type claims; null if nothing is. */
export function validateRequest<S, R>(ask: Ask<S, R>, machine: StateMachine<S, R>): string | null {
  try {
    return faultOf(ask, machine);
  } catch (error) {
    // Some objects throw when they are looked at.
    return `it cannot be read: ${saidBy(error)}`;
  }
}

function faultOf<S, R>(ask: Ask<S, R>, machine: StateMachine<S, R>): string | null {
  switch (ask.kind) {
    case "propose":
      return validateCommand(ask.command, machine);
    case "propose-configuration":
      return validateNames("voters", ask.voters) ?? validateNames("learners", ask.learners);
    case "transfer-leadership":
      return isName(ask.to) ? null : `the next leader: ${expectedName(ask.to)}`;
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
    const fault: unknown = deeper(MARGIN, () => machine.check?.(command)) ?? null;
    if (fault === null || typeof fault === "string") return fault;
    const what = isLeftPromise(fault) ? "a promise: it must not be async" : `a ${typeof fault}`;
    return `\`check\` returned ${what}. Return null, or a text that says what is wrong`;
  } catch (error) {
    return saidBy(error);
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
