/** Looks a message up in the table, as an operator does in the manual. */
import { REASONS } from "../../shell/participation/reasons.ts";
import type { Case, Reason } from "../../shell/participation/vocabulary.ts";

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

function contains(message: string, fragment: string): boolean {
  let from = 0;
  for (const piece of fragment.split(" … ")) {
    const at = message.indexOf(piece, from);
    if (at < 0) return false;
    from = at + piece.length;
  }
  return true;
}
