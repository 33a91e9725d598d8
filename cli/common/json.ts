/** JSON has no infinity, so an unlimited value is written `unlimited`, as in traces. */
import { boundText } from "../../model-checker/raft/trace/trace.ts";

/** The text of `value`, indented. */
export function jsonText(value: unknown): string {
  const unlimited = Number.POSITIVE_INFINITY;
  const replaced = (_: string, it: unknown): unknown =>
    it === unlimited ? boundText(unlimited) : it;
  return JSON.stringify(value, replaced, 2);
}
