/** The graph of premises and goals, on small arguments with planted faults. */
import { globSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { expect, it } from "vitest";
import { faultsOf, type Proof, proofData } from "../../cli/prove/report.ts";
import { Argument, by, type Formula, sentence } from "../../prover/argument/argument.ts";
import { CONCLUSIONS } from "../../prover/argument/formulas.ts";
import { Graph } from "../../prover/argument/graph.ts";
import {
  ABOVE,
  assumed,
  DEFINITION,
  type Ground,
  hypothesis,
  proved,
  side,
} from "../../prover/argument/grounds.ts";
import { CHAIN } from "../../prover/chain.ts";
import { emptyResult } from "../../prover/raft/prove-case.ts";
import { app, implies } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { rec, refuse } from "../../prover/symbolic/values.ts";

type Work = (argument: Argument) => unknown;

const atom = (name: string) => app(name, "Bool");
const claim = (name: string) => sentence(name, atom(name));
const given =
  (name: string, ground: Ground = proved()): Work =>
  (it) =>
    it.given(claim(name), ground);
const show =
  (name: string): Work =>
  (it) =>
    it.show(claim(name));
const base =
  (name: string, baseOf = "time"): Work =>
  (it) =>
    it.show(claim(name), { baseOf });
const BEFORE = hypothesis("time");

function linesOf(works: readonly Work[], run = new Execution()) {
  const argument = new Argument(run, refuse);
  for (const work of works) work(argument);
  return argument.lines;
}

const faults = (cases: Work[][]) =>
  new Graph(cases.map((it, at) => ({ title: `case ${at}`, lines: linesOf(it) }))).faults([]);

function formula(...clauses: string[]): Formula {
  const callable = () => rec(Object.fromEntries(clauses.map((it) => [it, atom(it)])));
  return { file: "f.ts", name: "f", args: [], callable };
}

it("accepts each kind of ground", () => {
  const cases = [
    [given("x", DEFINITION), given("y", assumed("names")), base("a")],
    [given("a", BEFORE), show("b"), given("b", ABOVE), show("c")],
    [given("c"), given("z", side("z", true)), show("a")],
    [given("d", proved("case 1", claim("c"))), given("z", side("z", false)), show("a")],
  ];
  expect(faults(cases)).toEqual([]);
});

it.each<[string, ...Work[][]]>([
  ["proof", [given("a")], [given("a", DEFINITION)]],
  ["proof", [given("a", proved("case 2"))], [show("a")]],
  ["proof", [given("a", ABOVE), show("a")], [show("a")]],
  ["proof", [(it) => it.show(claim("b"), { from: [by(claim("a"), proved())] })]],
  ["proof", [(it) => it.given(formula("p", "q"), proved())], [(it) => it.show(formula("p"))]],
  ["base", [given("a", BEFORE), show("a")], [base("a", "length")]],
  ["step", [given("a", BEFORE)], [base("a")]],
  ["other side", [given("a", side("a", true))]],
  ["printed assumption", [given("a", assumed("luck" as never))]],
])("finds a premise without its %s (%#)", (what, ...cases) => {
  expect(faults(cases)).toEqual([
    expect.stringMatching(`^a loose end: . in "case 0" has no ${what}$`),
  ]);
});

it.each<[string, ...Work[][]]>([
  ["one case", [given("a"), show("a")]],
  ["three cases", [given("a"), show("b")], [given("b"), show("c")], [given("c"), show("a")]],
  ["one of two proofs", [show("a")], [given("a"), show("b")], [given("b"), show("a")]],
  ["a goal that is set again", [show("a"), given("b"), show("a")], [given("a"), show("b")]],
  ["a base", [given("b"), base("a")], [given("a", BEFORE), show("b"), show("a")]],
  [
    "the bases of two inductions",
    [given("b", hypothesis("length")), base("a"), show("b")],
    [given("a", BEFORE), base("b", "length"), show("a")],
  ],
])("finds a cycle through %s", (_, ...cases) => {
  expect(faults(cases)).toEqual([expect.stringMatching(/^a cycle: /)]);
});

it("a goal that is used again keeps its condition", () => {
  const run = new Execution();
  linesOf([(it) => it.given(it.show(claim("a"), { when: claim("b") }), ABOVE)], run);
  const both = [run.conditions[0]?.goal, run.facts[0]?.term];
  expect(both).toEqual(Array(2).fill(implies(atom("b"), atom("a"))));
});

it("a fault costs the theorem, though each case is proved", () => {
  const all = CONCLUSIONS.map(
    (name): Work =>
      (it) =>
        it.show({ ...name, clauses: [] }),
  );
  const dataFor = (...works: Work[]) => {
    const results = CHAIN.map(({ title, link }, at) => {
      const lines = at === 0 ? linesOf(works) : [];
      return { ...emptyResult(title), verdict: "proved" as const, link, solver: "", lines };
    });
    const sizes = { selected: CHAIN.length, all: CHAIN.length };
    return proofData({ ...sizes, results, faults: faultsOf(results) } as Partial<Proof> as Proof);
  };
  const none = { verdict: "unknown", theorem: null };
  expect(dataFor(...all)).toMatchObject({ verdict: "proved", theorem: expect.anything() });
  expect(dataFor(...all.slice(1))).toMatchObject(none);
  expect(dataFor(given("a"), ...all)).toMatchObject(none);
  expect(dataFor(given("a"), show("a"), ...all)).toMatchObject(none);
});

it("only Argument and the model of JavaScript give the solver a fact", () => {
  const cwd = fileURLToPath(new URL("../../prover/", import.meta.url));
  const stating = globSync("**/*.ts", { cwd })
    .filter((path) => !/^(smt|symbolic|interpreter)\//.test(path))
    .filter((path) =>
      /\.(assume|state|define|learn|facts\.push)\(/.test(readFileSync(cwd + path, "utf8")),
    );
  // `inputs.ts` looks for refutations. `transition.ts` models a list, whose length is not negative.
  expect(stating.sort()).toEqual(["argument/argument.ts", "inputs.ts", "raft/transition.ts"]);
});
