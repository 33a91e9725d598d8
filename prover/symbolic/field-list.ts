/** What `Object.keys` and the like give of a record whose order is not known. */
import { add, FALSE, ite, max, ONE, type Term, ZERO } from "../smt/terms.ts";
import type { Execution } from "./execution.ts";
import { all } from "./searching.ts";
import {
  ABSENT,
  Arr,
  type Callable,
  casesOf,
  isType,
  merge,
  OTHER_FIELDS,
  Rec,
  refuse,
  union,
  type Value,
} from "./values.ts";

/** A list of fields that code can count and filter. Reading an element is refused. */
export class FieldList extends Arr {
  readonly record: Rec;
  readonly elementOf: (key: string, field: Value) => Value;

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
      const test = (): Value => keeps(this.elementOf(key, present));
      // `all` over a single position refuses a callback that changes a variable.
      const isKept = run.branch(
        isType(field, ABSENT),
        () => FALSE,
        () => all(run, ZERO, ONE, test),
      );
      return merge(isKept as Term, present, ABSENT);
    };
    const fields = new Map(this.record.keys.map((key) => [key, kept(key)]));
    return new FieldList(run, new Rec(this.record.keys, (key) => fields.get(key)), this.elementOf);
  }
}
