/** The logical meaning of the functions in `spec/statement/logic.ts`, and of a cluster's `Past`. */
import {
  app,
  eq,
  not,
  ONE,
  sub,
  sumsAreExact,
  type Term,
  TRUE,
  within,
  ZERO,
} from "../smt/terms.ts";
import type { Execution } from "../symbolic/execution.ts";
import { field } from "../symbolic/operators.ts";
import { all, count, first, namesOf } from "../symbolic/searching.ts";
import { sum } from "../symbolic/sums.ts";
import { type Callable, type Rec, rec, truthy, type Value } from "../symbolic/values.ts";
import { contentOf } from "./vector.ts";

export function logicModel(run: Execution): Readonly<Record<string, Value>> {
  const int = (value: Value): Term => run.expect(value, "Int");
  const names = (value: Value): Term => namesOf(run, run.expect(value, "Arr"));
  return {
    first: (from, to, holds) => first(run, int(from), int(to), holds as Callable),
    all: (from, to, holds) => all(run, int(from), int(to), holds as Callable),
    some: (from, to, holds) =>
      not(all(run, int(from), int(to), (k) => not(truthy((holds as Callable)(k))), "last")),
    count: (length, holds) => count(run, int(length), holds as Callable, run.countsAs),
    sum: (from, to, valueAt) => sum(run, int(from), int(to), valueAt as Callable),
    sumsAreExact: () => (run.unrolling === null ? sumsAreExact() : TRUE),
    at(list, position) {
      const array = run.expect(run.dereferenced(list), "Arr");
      run.demand(within(ZERO, int(position), array.length), "a list has the position");
      return array.at(int(position));
    },
    entryAt(log, index) {
      const { start, length, at } = contentOf(run.expect(field(run, log, "entries"), "Rec"));
      const position = sub(int(index), ONE);
      run.demand(within(start, position, length), "the log has the index");
      return at(position);
    },
    sameNames: (a, b) => eq(names(a), names(b)),
  };
}

/** A `Past` of which nothing is known. */
export function anyPast(run: Execution): Rec {
  const about = (id: Value, term: Value): Term[] => [
    run.expect(id, "Str"),
    run.expect(term, "Int"),
  ];
  return rec({
    stored: (id, term) => app("stored", "Int", about(id, term)),
    voted: (id, term) => app("voted", "Bool", about(id, term)),
  });
}
