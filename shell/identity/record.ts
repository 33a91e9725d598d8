/**
 * Identity records: the log entries by which a cluster binds the incarnation and the address of a
 * member, and by which a restored or upgraded cluster gets its id. The machine never sees them.
 */
import type { ServerId } from "../../kernel/index.ts";

/** The number is the version of the format. */
const PREFIX = "quorate-identity/1 ";

/**
 * The prefix of a command of a session, which is no identity record. It begins with `PREFIX`, so no
 * client can propose such a text itself.
 */
export const SESSION_PREFIX: string = `${PREFIX}session `;

/**
 * Room for an identity record of a thousand members. A server raises a lower limit on the length of
 * commands to this in its kernel, so that such a record fits.
 */
export const MAX_RECORD_CHARS: number = 1 << 17;

export interface IdentityRecord {
  readonly id: string;
  readonly incarnations: Readonly<Record<ServerId, string>>;
  /** In the first entry of a restored cluster: the argument of `StateMachine.afterRestore`. */
  readonly floor?: number;
  /** The new addresses of these members. */
  readonly addresses?: Readonly<Record<ServerId, string>>;
  /** A record of the ledger, which `machine/ledger.ts` reads. */
  readonly ledger?: unknown;
}

export function recordCommand(record: IdentityRecord): string {
  return PREFIX + JSON.stringify(record);
}

/**
 * A faster `startsWith`. V8's reads one character at a time, and each command of a session is
 * tested several times.
 */
function beginsWith(text: string, prefix: string): boolean {
  return text.slice(0, prefix.length) === prefix;
}

/** Whether only the server itself may propose this text. */
export function isReserved(command: string): boolean {
  // Each command of a client is tested at several stages. Looking at its first character first
  // makes that several times faster.
  return command[0] === "q" && beginsWith(command, PREFIX);
}

/** The record that `command` is; null if it is for the state machine. */
export function recordOf(command: string): IdentityRecord | null {
  // After the prefix, a session's command has "session", and no JSON text begins with "s". So one
  // character tells it from a record.
  if (command[0] !== "q" || command[PREFIX.length] === "s" || !isReserved(command)) return null;
  try {
    const record = JSON.parse(command.slice(PREFIX.length)) as IdentityRecord;
    const isWhole = Object.values(record.incarnations).every((it) => typeof it === "string");
    return isWhole && typeof record.id === "string" ? record : null;
  } catch {
    // A log without identity records may have a client's command that begins like one.
    return null;
  }
}

/**
 * A number above all that any cluster has issued before `now`, in milliseconds since 1970. That
 * holds while a cluster issues fewer than a million numbers a second, and no clock went back.
 */
export function floorAt(now: number): number {
  return Math.max(Math.floor(now) * 1000, 2 ** 40);
}
