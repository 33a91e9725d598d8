/**
 * Recognises objects of Effect 3, which would otherwise fail deep inside Effect 4. Effect 3 marks
 * its objects with symbols, where Effect 4 uses strings.
 */

const MARKS = ["effect/Layer", "effect/Schema", "effect/Context/Tag", "effect/Effect"];

export function isOfEffect3(value: unknown): boolean {
  return MARKS.some((mark) => Symbol.for(mark) in Object(value));
}

/** Throws TypeError if one of `named` is an object of Effect 3. */
export function assertNoEffect3(named: Readonly<Record<string, unknown>>): void {
  const name = Object.keys(named).find((it) => isOfEffect3(named[it]));
  if (name === undefined) return;
  const advice = "Install effect@4, or use the simple options of startServer, which need no Effect";
  throw new TypeError(
    `${name}: it is an object of Effect 3, and quorate needs Effect 4. ${advice}`,
  );
}
