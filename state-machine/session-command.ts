/**
 * The commands of client sessions as text, as they are in the log. Thesis §6.3: a client registers,
 * and then sends its number and a serial number with every command.
 *
 *   open-session
 *   session CLIENT SEQUENCE COMMAND
 *
 * CLIENT and SEQUENCE are whole numbers from 1 on, without leading zeros. COMMAND is everything
 * after them, unchanged.
 */

/** The command that opens a session. The response gives the number of the client. */
export const openSession = "open-session";

/** A parsed command of a session. */
export type SessionCommand =
  | { readonly kind: "open" }
  | CommandOfClient
  /** `fault` is the parse error. */
  | { readonly kind: "malformed"; readonly fault: string };

/** A command, and where it stands among those of its client. */
export interface CommandOfClient {
  readonly kind: "command";
  readonly client: number;
  readonly sequence: number;
  readonly command: string;
}

function isCount(value: number): boolean {
  return Number.isSafeInteger(value) && value >= 1;
}

/**
 * The text of command number `sequence` of `client`. Throws RangeError unless both are whole
 * numbers from 1 on.
 */
export function sessionCommand(client: number, sequence: number, command: string): string {
  for (const [name, value] of Object.entries({ client, sequence })) {
    if (!isCount(value)) throw new RangeError(`${name}: ${value} is not a whole number from 1`);
  }
  return `session ${client} ${sequence} ${command}`;
}

/** Parses the text of a command. Gives `malformed` with the error if it is none. */
export function parseSessionCommand(text: string): SessionCommand {
  if (text === openSession) return { kind: "open" };
  const parts = /^session ([^ ]*) ([^ ]*) (.*)$/s.exec(text);
  if (parts === null) {
    const start = JSON.stringify(text.length > 40 ? `${text.slice(0, 40)}...` : text);
    return malformed(`expected open-session or session CLIENT SEQUENCE COMMAND, got ${start}`);
  }
  const [, clientText = "", sequenceText = "", command = ""] = parts;
  const client = countOf(clientText);
  if (client === null) return malformed(notCount("CLIENT", clientText));
  const sequence = countOf(sequenceText);
  if (sequence === null) return malformed(notCount("SEQUENCE", sequenceText));
  return { kind: "command", client, sequence, command };
}

function malformed(error: string): SessionCommand {
  return { kind: "malformed", fault: error };
}

function notCount(name: string, text: string): string {
  return `${name} ${JSON.stringify(text)} is not a whole number from 1 without leading zeros`;
}

function countOf(text: string): number | null {
  const value = Number(text);
  return /^[1-9][0-9]*$/.test(text) && isCount(value) ? value : null;
}
