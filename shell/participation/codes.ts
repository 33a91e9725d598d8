/** Looks a message up in the table of reasons, and gives it its code. */
import { REASONS } from "./reasons.ts";
import type { Case, Reason } from "./vocabulary.ts";

export interface Row extends Case {
  readonly reason: Reason;
}

export const ROWS: readonly Row[] = Object.entries(REASONS).flatMap(([reason, { cases }]) =>
  cases.map((it) => ({ ...it, reason: reason as Reason })),
);

/** The row of a `trouble`, an alarm, a line of the log or an error; null if it has none. */
export function rowOf(message: string): Row | null {
  const matching = ROWS.filter(({ fragments }) => fragments.some((it) => contains(message, it)));
  matching.sort((a, b) => (b.precedence ?? 0) - (a.precedence ?? 0));
  return matching[0] ?? null;
}

/** For a server that does not start, or stops, with a message that has no row. */
const FALLBACKS = ["cannot-start", "server-failed"] as const;
export const CODES: readonly string[] = [...new Set(ROWS.map((it) => it.code)), ...FALLBACKS];
const TAGS = new RegExp(` \\[(?:${CODES.join("|")})\\]`, "g");

/** `message` with its code at the end, and without the codes of the messages that it quotes. */
export function withCode(message: string, otherwise?: (typeof FALLBACKS)[number]): string {
  const code = rowOf(message)?.code ?? otherwise;
  return code === undefined ? message : `${message.replace(TAGS, "")} [${code}]`;
}

function contains(message: string, fragment: string): boolean {
  let from = 0;
  for (const piece of fragment.split(" … ")) {
    const at = message.indexOf(piece, from);
    if (at < 0) return false;
    from = at + piece.length;
  }
  return true;
}
