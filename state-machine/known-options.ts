/** Rejects unknown options: a misspelt one would change nothing, and the test would pass. */

/** Throws RangeError if `options`, passed to `what`, have a name that is not in `known`. */
export function assertKnownOptions(
  what: string,
  options: object,
  known: Record<string, unknown>,
): void {
  if (typeof options !== "object" || options === null) {
    throw new RangeError(`${what}: expected an object with options, got ${String(options)}`);
  }
  const unknown = Object.keys(options).find((it) => !Object.hasOwn(known, it));
  if (unknown === undefined) return;
  const names = Object.keys(known).join(", ");
  throw new RangeError(`${what}: there is no ${unknown}; there are ${names}`);
}
