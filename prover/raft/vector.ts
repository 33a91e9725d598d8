/**
 * The model of `kernel/vector.ts`: a function from positions to values. The proof trusts that the
 * vector behaves like this model, and tests compare it with an array. The proof does show that no
 * call is out of bounds.
 */
import { add, and, le, max, ONE, sub, type Term, within, ZERO } from "../smt/terms.ts";
import type { Execution } from "../symbolic/execution.ts";
import {
  Arr,
  CONTENT,
  concat,
  list,
  NOTHING,
  type Rec,
  rec,
  refuse,
  type Value,
} from "../symbolic/values.ts";

export interface Content {
  readonly start: Term;
  readonly length: Term;
  readonly at: (position: Term) => Value;
}

export function vectorOf(start: Term, length: Term, at: Content["at"]): Rec {
  return rec({ start, length, [CONTENT]: new Arr(length, at) });
}

export function contentOf(vector: Rec): Content {
  const content = vector.raw(CONTENT);
  if (!(content instanceof Arr) || !vector.keys.includes("start"))
    return refuse("a vector that vector.ts did not make");
  return {
    start: vector.raw("start") as Term,
    length: vector.raw("length") as Term,
    at: content.at,
  };
}

/** The exports of the module. */
export function vectorModel(run: Execution): Readonly<Record<string, Value>> {
  const int = (value: Value): Term => {
    run.noteUse("exact", value);
    return run.expect(value, "Int");
  };
  const inside = (isInside: Term): void =>
    run.demand(isInside, "a vector is used inside its bounds");
  const on =
    (f: (content: Content, ...args: Value[]) => Value) =>
    (vector: Value, ...args: Value[]): Value =>
      f(contentOf(run.expect(vector, "Rec")), ...args);
  const appended = ({ start, length, at }: Content, values: Arr): Value => {
    const whole = concat(new Arr(length, at), values);
    return vectorOf(start, whole.length, whole.at);
  };
  return {
    emptyVector(start = ZERO) {
      inside(le(ZERO, int(start)));
      run.noteUse("start of a vector", start);
      return vectorOf(int(start), int(start), () => NOTHING);
    },
    at: on(({ start, length, at }, position) => {
      inside(within(start, int(position), length));
      return at(int(position));
    }),
    slice: on(({ start, length, at }, first, end) => {
      const [from, to] = [int(first), int(end)];
      inside(and(le(start, from), le(to, length)));
      const part = new Arr(max(ZERO, sub(to, from)), (k) => at(add(from, k)));
      part.offset = from;
      return part;
    }),
    append: on((content, value) => appended(content, list([value]))),
    appendAll: on((content, values) => appended(content, run.expect(values, "Arr"))),
    truncate: on(({ start, length, at }, to) => {
      inside(within(start, int(to), add(length, ONE)));
      return vectorOf(start, int(to), at);
    }),
    dropBefore: on(({ start, length, at }, from) => {
      inside(within(start, int(from), add(length, ONE)));
      return vectorOf(int(from), length, at);
    }),
  };
}
