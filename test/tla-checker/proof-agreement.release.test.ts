/**
 * The prover and the evaluator read the same formulas by different code. Here both read random ones
 * in random states: the prover must prove exactly what the evaluator says.
 */
import * as fc from "fast-check";
import { afterAll, describe, expect, it } from "vitest";
import { loadModel } from "../../tla-checker/exploration/model.ts";
import { obligationsOf } from "../../tla-checker/proof/conditions.ts";
import { problemOf } from "../../tla-checker/proof/problem.ts";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { Sorts } from "../../tla-checker/proof/vocabulary.ts";
import { linkOpen } from "../../tla-checker/scopes/link.ts";
import { parseConfig } from "../../tla-checker/syntax/config.ts";
import { loadParser } from "../../tla-checker/syntax/parser.ts";

const parser = await loadParser();
const solver = await openSolver("package");
afterAll(() => solver.close());

const STEPS = 1_000_000;

/** Random formulas over the variables below, each kind of value with its own operators. */
const { formula } = fc.letrec<Record<"number" | "set" | "sequence" | "formula", string>>((tie) => {
  const number = tie("number");
  const set = tie("set");
  const sequence = tie("sequence");
  const formula = tie("formula");
  const write = (pattern: string, ...parts: readonly fc.Arbitrary<string>[]) =>
    fc.tuple(...parts).map((texts) => texts.reduce((all, text) => all.replace("_", text), pattern));
  // What is bound takes the place of `a`, under a name that nothing inside it has.
  const bound = (pattern: string, body: fc.Arbitrary<string>) =>
    fc.tuple(set, body).map(([from, inner]) => {
      const taken = [...inner.matchAll(/\bx(\d+)\b/g)].map(([, number]) => Number(number));
      const name = `x${Math.max(0, ...taken) + 1}`;
      const text = inner.replace(/\ba\b/g, name);
      return pattern.replaceAll("?", name).replace("SET", from).replace("BODY", text);
    });
  return {
    number: fc.oneof(
      { maxDepth: 3, withCrossShrink: true },
      fc.constantFrom("0", "1", "2", "a", "b", "r.x"),
      write("(_ + _)", number, number),
      write("(_ - _)", number, number),
      write("(_ * _)", number, number),
      write("(_ % 2)", number),
      write("(_ \\div 2)", number),
      write("(IF _ THEN _ ELSE _)", formula, number, number),
      write("Len(_)", sequence),
      write("f[_]", number),
      write("_[_]", sequence, number),
      write("[f EXCEPT ![_] = @ + _][_]", number, number, number),
      write("[r EXCEPT !.x = _].x", number),
    ),
    set: fc.oneof(
      { maxDepth: 3, withCrossShrink: true },
      fc.constantFrom("s", "{}", "{0, 2}", "(DOMAIN f)", "(DOMAIN q)"),
      write("{_}", number),
      write("(_.._)", number, number),
      write("(_ \\cup _)", set, set),
      write("(_ \\cap _)", set, set),
      write("(_ \\ _)", set, set),
      bound("{? \\in SET : BODY}", formula),
      bound("{BODY : ? \\in SET}", number),
    ),
    sequence: fc.oneof(
      { maxDepth: 3, withCrossShrink: true },
      fc.constantFrom("q", "<<1, a>>"),
      write("Append(_, _)", sequence, number),
      write("(_ \\o _)", sequence, sequence),
      write("SubSeq(_, 1, _)", sequence, number),
      write("Tail(_)", sequence),
    ),
    formula: fc.oneof(
      { maxDepth: 4, withCrossShrink: true },
      fc.constantFrom("r.y", "a < b", "a \\in s"),
      write("(_ /\\ _)", formula, formula),
      write("(_ \\/ _)", formula, formula),
      write("(_ => _)", formula, formula),
      write("~_", formula),
      write("(_ <= _)", number, number),
      write("(_ = _)", number, number),
      write("(_ \\in _)", number, set),
      write("(_ \\subseteq _)", set, set),
      write("(_ = _)", set, set),
      write("(_ = _)", sequence, sequence),
      write("(<<_, _>> \\in (_ \\X _))", number, number, set, set),
      bound("(\\A ? \\in SET : BODY)", formula),
      bound("(\\E ? \\in SET : BODY)", formula),
    ),
  };
});

const small = fc.integer({ min: 0, max: 3 });
const state = fc.record({
  a: small,
  b: small,
  s: fc.uniqueArray(small, { maxLength: 3 }),
  f: fc.tuple(small, small, small),
  q: fc.array(small, { maxLength: 3 }),
  y: fc.boolean(),
});
type State = typeof state extends fc.Arbitrary<infer T> ? T : never;

/** A module that starts in the state, with a definition for each formula. */
function moduleOf({ a, b, s, f, q, y }: State, formulas: readonly string[]): string {
  const [f0, f1, f2] = f;
  return `---- MODULE Agree ----
EXTENDS Integers, Sequences
VARIABLES a, b, s, f, q, r
TypeOK == /\\ a \\in Int /\\ b \\in Int /\\ s \\subseteq Int
          /\\ f \\in [0..2 -> Int] /\\ q \\in Seq(Int) /\\ r \\in [x : Int, y : BOOLEAN]
Init == /\\ a = ${a} /\\ b = ${b} /\\ s = {${s}} /\\ q = <<${q}>>
        /\\ f = [i \\in 0..2 |-> IF i = 0 THEN ${f0} ELSE IF i = 1 THEN ${f1} ELSE ${f2}]
        /\\ r = [x |-> ${a}, y |-> ${String(y).toUpperCase()}]
Next == UNCHANGED <<a, b, s, f, q, r>>
${formulas.map((text, i) => `F${i} == ${text}`).join("\n")}
====
`;
}

/** The evaluator's results; null where a formula is undefined, as beyond the end of a sequence. */
function evaluated(text: string, count: number): readonly (boolean | null)[] {
  const module = parser.parseModule("Agree.tla", text, "Agree");
  const names = Array.from({ length: count }, (_, i) => `F${i}`);
  const config = parseConfig("Agree.cfg", `INIT Init NEXT Next INVARIANTS ${names.join(" ")}`);
  const find = (name: string) => (name === "Agree" ? module : undefined);
  const { initialStates, invariants } = loadModel("Agree", find, config);
  const values: (boolean | null)[] = [];
  initialStates((initial) => {
    for (const { holds } of invariants) {
      try {
        values.push(holds(initial, null));
      } catch {
        values.push(null);
      }
    }
    return false;
  });
  return values;
}

/** The formulas whose value the prover does not confirm. */
async function disagreements(state: State, formulas: readonly string[]) {
  const values = evaluated(moduleOf(state, formulas), formulas.length);
  const known = formulas.flatMap((text, i) => (values[i] === null ? [] : [{ text, i }]));
  const claims = known.map(({ text, i }) => (values[i] === true ? text : `~${text}`));
  const module = parser.parseModule("Agree.tla", moduleOf(state, claims), "Agree");
  const linked = linkOpen("Agree", (name) => (name === "Agree" ? module : undefined));
  const invariants = ["TypeOK", ...claims.map((_, i) => `F${i}`)];
  const statement = { init: "Init", next: "Next", invariants, lemmas: null };
  const obligations = obligationsOf(linked, statement, new Sorts());
  const wrong: string[] = [];
  for (const condition of obligations.conditions) {
    if (condition.kind !== "init") continue;
    const { verdict } = await solver.check(problemOf(condition, obligations), STEPS);
    if (verdict !== "unsat")
      wrong.push(`${verdict}: ${condition.goal.name} of ${claims.join("\n")}`);
  }
  return { wrong, count: known.length };
}

describe("the prover and the evaluator", () => {
  it("agree on random formulas in random states", async () => {
    let compared = 0;
    await fc.assert(
      fc.property(state, fc.array(formula, { minLength: 8, maxLength: 8 }), async (s, all) => {
        const { wrong, count } = await disagreements(s, all);
        compared += count;
        expect(wrong).toEqual([]);
      }),
      { numRuns: 20 },
    );
    expect(compared).toBeGreaterThan(60);
  });
});
