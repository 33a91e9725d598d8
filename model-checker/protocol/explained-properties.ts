/** A sentence that says why a ready-made property over the history is false. */

type Explain = (history: never) => string | null;

/** The page of a user's protocol has a copy of this module, so the key must be a global one. */
const EXPLAIN = Symbol.for("quorate.explain");

/** `holds` with a way to explain its failure. That stays with it if a user renames the property. */
export function explained<Holds extends object>(holds: Holds, explain: Explain): Holds {
  return Object.assign(holds, { [EXPLAIN]: explain });
}

/** Whether `holds` is ready-made. */
export function isExplained(holds: object): boolean {
  return EXPLAIN in holds;
}

/** Why `property` is false of `history`, or null if it has no explanation. */
export function explanationOf(
  property: { readonly holds: object } | undefined,
  history: unknown,
): string | null {
  const explain: Explain | undefined = property && Reflect.get(property.holds, EXPLAIN);
  return explain?.(history as never) ?? null;
}
