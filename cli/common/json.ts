/** JSON has no infinity, so an unlimited value is written `unlimited`, as in traces. */

/** The text of `value`, indented. */
export function jsonText(value: unknown): string {
  const replaced = (_: string, it: unknown): unknown => (it === Infinity ? "unlimited" : it);
  return JSON.stringify(value, replaced, 2);
}
