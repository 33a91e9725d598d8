/** Names the field that a changed kernel has added to its state. No verdict rests on the name. */
import { type Sentence, sentence } from "../argument/argument.ts";
import { TRUE, ZERO } from "../smt/terms.ts";
import type { Shape } from "../symbolic/shapes.ts";
import { Arr, casesOf, Rec, type Value } from "../symbolic/values.ts";

export const LACKS_FIELD = ", which lacks the field ";

/** That `value` fits `shape`. The label names a field that may keep it from fitting. */
export function hasItsType(name: string, value: Value, shape: Shape): Sentence {
  const fits = shape.fits(value);
  const field = fits === TRUE ? undefined : newFieldIn(value, shape);
  return sentence(`${name} has its type${field === undefined ? "" : LACKS_FIELD + field}`, fits);
}

export function newFieldIn(value: Value, shape: Shape): string | undefined {
  return furtherFields(value, shape.any("declared", []))[0]?.join(".");
}

/** The paths of the fields that `value` may have and `declared` has not. */
function furtherFields(value: Value, declared: Value): readonly (readonly string[])[] {
  const known = casesOf(declared).find(([, it]) => it instanceof Rec || it instanceof Arr)?.[1];
  return casesOf(value).flatMap(([, it]) => {
    if (it instanceof Arr && known instanceof Arr)
      return furtherFields(it.at(ZERO), known.at(ZERO));
    if (!(it instanceof Rec && known instanceof Rec)) return [];
    const names = it.keys.filter((key) => /^\w+$/.test(key));
    return names.flatMap((key) => {
      const below = known.keys.includes(key) ? furtherFields(it.raw(key), known.raw(key)) : [[]];
      return below.map((path) => [key, ...path]);
    });
  });
}
