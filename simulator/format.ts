/** Commands and states as text, for display. */
import { inspect } from "node:util";

/** Longer texts are shown around their first difference only. */
const MAX_CHARS = 400;
const CONTEXT = 100;

/** A command in quotes, unless it has quotes of its own, as JSON does. */
export function quoted(command: string): string {
  return command.includes('"') ? command : `"${command}"`;
}

/** The command of an entry, as its client wrote it: sessions add two numbers. */
export function commandTextOf(entry: string): string {
  return quoted(entry.replace(/^session \d+ \d+ /, ""));
}

export function shown(state: unknown): string {
  const inOneLine = { compact: true, breakLength: Number.POSITIVE_INFINITY };
  return inspect(state, { ...inOneLine, depth: 8, maxArrayLength: null });
}

/** Two texts to compare. If they are long, only the part where they begin to differ. */
export function diffExcerpts(a: string, b: string): readonly [string, string] {
  if (Math.max(a.length, b.length) <= MAX_CHARS) return [a, b];
  let at = 0;
  while (at < a.length && a[at] === b[at]) at++;
  const start = Math.max(0, at - CONTEXT);
  const part = (text: string): string => {
    const end = start + MAX_CHARS;
    const before = start > 0 ? "... " : "";
    return `${before}${text.slice(start, end)}${text.length > end ? " ..." : ""}`;
  };
  return [part(a), part(b)];
}
