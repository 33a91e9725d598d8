/** From symbolic values to those of JavaScript. */
import type { Model } from "../smt/search.ts";
import { num, Term } from "../smt/terms.ts";
import {
  ABSENT,
  Arr,
  CONTENT,
  FRACTION,
  INFINITY,
  Opaque,
  OTHER_FIELDS,
  Quotient,
  Rec,
  Union,
  type Value,
} from "./values.ts";

/** What `value` is in `model`. A vector is `{ start, items }`. */
export function concrete(value: Value, model: Model): unknown {
  const itemsOf = ({ length, at }: Arr, from: number): unknown[] =>
    Array.from({ length: (model(length) as number) - from }, (_, k) =>
      concrete(at(num(from + k)), model),
    );
  if (value instanceof Term) return model(value);
  if (value instanceof Opaque) return model(value.number);
  if (value instanceof Quotient) return (model(value.dividend) as number) / value.divisor;
  if (value instanceof Arr) return itemsOf(value, 0);
  if (value instanceof Union)
    return concrete(value.cases.find(([when]) => model(when))?.[1], model);
  if (value instanceof Rec && value.keys.includes(CONTENT) && value.keys.includes("start")) {
    const start = concrete(value.raw("start"), model) as number;
    return { start, items: itemsOf(value.raw(CONTENT) as Arr, start) };
  }
  if (value instanceof Rec) {
    const keys = value.keys.filter((it) => it !== OTHER_FIELDS);
    const fields = keys.map((key) => [
      key === CONTENT ? "content" : key,
      concrete(value.raw(key), model),
    ]);
    return Object.fromEntries(fields.filter(([, it]) => it !== ABSENT));
  }
  return value === INFINITY ? Number.POSITIVE_INFINITY : value === FRACTION ? Number.NaN : value;
}
