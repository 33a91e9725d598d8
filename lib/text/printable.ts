/** Makes text that may come from a user's file safe to show in a terminal. */
import { withoutSecrets } from "./secrets.ts";

/** Control characters but tab and LF, and the marks that reorder a line. */
const CONTROL = /[^\P{Cc}\t\n]|[\u202a-\u202e\u2066-\u2069]/gu;
const MAX_LINE = 2000;

/** Escapes control characters as JSON does, so that a JSON text keeps its meaning. */
export function printable(text: string): string {
  return text.replace(CONTROL, (it) => `\\u${it.charCodeAt(0).toString(16).padStart(4, "0")}`);
}

/** An error message, printable, without secrets and without the middle of very long lines. */
export function printableMessage(message: string): string {
  const short = (line: string): string =>
    line.length <= MAX_LINE ? line : `${line.slice(0, 400)} ... ${line.slice(-400)}`;
  return printable(withoutSecrets(message).split("\n").map(short).join("\n"));
}
