/** Equality of plain data. A kernel may copy its state, so no rule asks for the same object. */

type Fields = Readonly<Record<string, unknown>>;

/** Whether `a` and `b` hold the same values, in any order of fields. */
export function sameData(a: unknown, b: unknown): boolean {
  if (a === b) return true;
  if (typeof a !== "object" || typeof b !== "object" || a === null || b === null) return false;
  const names = Object.keys(a);
  return (
    names.length === Object.keys(b).length &&
    names.every((name) => name in b && sameData((a as Fields)[name], (b as Fields)[name]))
  );
}
