/**
 * Regular expressions. A match is an uninterpreted function of the text. Only for expressions of
 * the form `^word (\d{1,16})$` does the solver learn more: see `readsBack`.
 */
import { and, app, eq, ite, max, not, num, ONE, type Sort, str, type Term } from "../smt/terms.ts";
import type { Execution } from "./execution.ts";
import { Arr, Builtin, merge, type Value } from "./values.ts";

const about = (regex: RegExp, what: string, sort: Sort, ...args: Term[]): Term =>
  app(`pattern!${Buffer.from(`${regex}`).toString("base64url")} ${what}`, sort, args);

/**
 * The fact that `^PREFIX(\d{1,16})$` matches `text`, and that its group is the number `n`. A safe
 * integer has at most 16 digits.
 */
export function readsBack(prefix: string, text: Term, n: Term): Term {
  const regex = new RegExp(`^${prefix}(\\d{1,16})$`);
  const digits = about(regex, "group", "Str", text, ONE);
  return and(
    about(regex, "matches", "Bool", text),
    eq(about(regex, "groups", "Int"), num(2)),
    about(regex, "has", "Bool", text, ONE),
    app("is integer", "Bool", [digits]),
    eq(app("integer", "Int", [digits]), n),
  );
}

export class Pattern extends Builtin {
  readonly #run: Execution;
  readonly #regex: RegExp;

  constructor(run: Execution, regex: RegExp) {
    super("a regular expression");
    this.#run = run;
    this.#regex = regex;
  }

  override call(method: string, [value]: readonly Value[]): Value {
    if (method !== "exec" && method !== "test") return super.call(method, []);
    const [run, regex] = [this.#run, this.#regex];
    const text = run.expect(value, "Str");
    const matches = about(regex, "matches", "Bool", text);
    // The search for concrete inputs lets only one sample text match. Proofs skip this.
    if (run.unrolling !== null) {
      const prefix = /^\^([a-z ]*)\(/.exec(regex.source)?.[1] ?? "";
      const isSample = eq(text, str(`${prefix}7`));
      run.assume(ite(isSample, readsBack(prefix, text, num(7)), not(matches)));
    }
    if (method === "test") return matches;
    const group = (k: Term): Value =>
      merge(about(regex, "has", "Bool", text, k), about(regex, "group", "Str", text, k), undefined);
    return merge(matches, new Arr(max(ONE, about(regex, "groups", "Int")), group), null);
  }
}
