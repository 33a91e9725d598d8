/** What `Object.keys` and the like give of a record whose order is not known. */
import { add, FALSE, ite, max, ONE, str, type Term, ZERO } from "../smt/terms.ts";
import type { Execution } from "./execution.ts";
import { all } from "./searching.ts";
import {
  ABSENT,
  Arr,
  Builtin,
  type Callable,
  casesOf,
  FRACTION,
  isType,
  merge,
  OTHER_FIELDS,
  Rec,
  refuse,
  union,
  type Value,
} from "./values.ts";

function anyValue(run: Execution): Value {
  const terms = (["Int", "Str", "Bool"] as const).map((sort) => run.fresh(sort));
  const kinds: Value[] = [...terms, null, undefined, FRACTION, new Builtin("an unknown field")];
  return kinds.reduce((others, it) => merge(run.fresh("Bool"), it, others));
}

/** A list of fields that code can count and filter. Reading an element is refused. */
export class FieldList extends Arr {
  readonly record: Rec;
  readonly elementOf: (key: Term, field: Value) => Value;

  constructor(run: Execution, record: Rec, elementOf: FieldList["elementOf"]) {
    const countOf = (key: string): Term =>
      key === OTHER_FIELDS
        ? max(ZERO, run.fresh("Int", "fields"))
        : ite(isType(record.raw(key), ABSENT), ZERO, ONE);
    super(add(...record.keys.map(countOf)), () => refuse("the order of the keys of this record"));
    this.record = record;
    this.elementOf = elementOf;
  }

  filter(run: Execution, keeps: Callable): FieldList {
    if (keeps.length > 1) refuse("the order of the keys of this record");
    const kept = (key: string): Value => {
      const field = this.record.raw(key);
      if (key === OTHER_FIELDS || field === ABSENT) return field;
      const present = union(casesOf(field).filter(([, it]) => it !== ABSENT));
      const test = (): Value => keeps(this.elementOf(str(key), present));
      // `all` over a single position refuses a callback that changes a variable.
      const isKept = run.branch(
        isType(field, ABSENT),
        () => FALSE,
        () => all(run, ZERO, ONE, test),
      );
      return merge(isKept as Term, present, ABSENT);
    };
    // Node calls `keeps` for the further fields too, where it must neither throw nor change
    // anything.
    if (this.record.keys.includes(OTHER_FIELDS))
      all(run, ZERO, ONE, () => keeps(this.elementOf(run.fresh("Str"), anyValue(run))));
    const fields = new Map(this.record.keys.map((key) => [key, kept(key)]));
    return new FieldList(run, new Rec(this.record.keys, (key) => fields.get(key)), this.elementOf);
  }
}
