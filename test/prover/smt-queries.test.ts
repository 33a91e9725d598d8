import { expect, it } from "vitest";
import { conclusionOf } from "../../cli/prove/confirm-report.ts";
import { fileOf } from "../../cli/prove/smt-folder.ts";
import { conditionsIn } from "../../cli/prove/smt-queries.ts";
import { CHAIN } from "../../prover/chain.ts";

const queriesIn = (script: string) =>
  [...conditionsIn(script)].map((it) => [
    it.label,
    ...it.queries.map((query) => query.replaceAll("\n", "")),
  ]);

it("a query has the assertions that are in force, and none that is later, popped or reset", () => {
  const script = `(assert a)
    ; "first (of three"
    (push 1)(assert b)(check-sat)(pop 1)(assert c)
    ; "second"
    (push 1)(assert d)(check-sat)(pop 1)(reset)
    ; "third"
    (assert e)(check-sat)(reset)(assert f)(check-sat)`;
  expect(queriesIn(script)).toEqual([
    ["first (of three", "(assert a)(assert b)(check-sat)"],
    ["second", "(assert a)(assert c)(assert d)(check-sat)"],
    ["third", "(assert e)(check-sat)", "(assert f)(check-sat)"],
  ]);
});

it("a query has only the definitions that it uses, however a name is quoted", () => {
  const used = '(declare-const |a ;(" b| Int)(define-fun |t| () Int |a ;(" b|)';
  const unused = "(declare-fun c () Int)(define-fun u () Int (+ c t))";
  const goal = "(assert (< t t))(check-sat)";
  expect(queriesIn(`; "x"\n${used}${unused}${goal}`)).toEqual([["x", used + goal]]);
});

it("no two cases share a file", () => {
  expect(new Set(CHAIN.map(({ title }) => fileOf(title).toLowerCase())).size).toBe(CHAIN.length);
});

it.each([
  [1000, 1000, 0, 0, 0],
  [1000, 999, 1, 0, 3],
  [1000, 999, 0, 1, 1],
  [1000, 999, 0, 0, 3],
  [0, 0, 0, 0, 3],
])(
  "of %i conditions, %i confirmed, %i undecided and %i satisfiable give exit code %i",
  (conditions, confirmed, open, sat, code) => {
    const named = (count: number) => Array(count).fill({ title: "a", number: 1, label: "b" });
    const found = { conditions, confirmed, undecided: named(open), satisfiable: named(sat) };
    const tallies = { safety: found, progress: { conditions: 0, confirmed: 0 } };
    const result = { ...found, ...tallies, solvers: [], solverSeconds: 1, seconds: 1 };
    expect(conclusionOf(result, true).exitCode).toBe(code);
  },
);
