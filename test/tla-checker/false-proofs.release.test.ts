/** Modules that an inexact translation would prove. The model checker refutes each of them. */
import { afterAll, describe, expect, it } from "vitest";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { parsed, translationVerdict, violationIn } from "./proof-differential.ts";

const solver = await openSolver("package");
afterAll(() => solver.close());

const tla = String.raw;

/** Overrides of a base module in which x stays 0. */
interface Parts {
  /** As a configuration has them. */
  readonly constants?: string;
  readonly units?: string;
  readonly type?: string;
  readonly init?: string;
  readonly next?: string;
  readonly step?: string;
  readonly inv?: string;
  readonly isRefused?: true;
}

async function verdicts(parts: Parts): Promise<readonly string[]> {
  const { constants = "Unused = 0", units = "", type = "Nat", init = "x = 0" } = parts;
  const { next = "UNCHANGED x", step = "Next", inv = "TRUE" } = parts;
  const names = constants.match(/\w+(?= =)/g)?.filter((name) => !units.includes(`${name} ==`));
  const find = parsed(tla`---- MODULE M ----
EXTENDS Integers, Sequences
CONSTANTS ${names}
VARIABLE x
${units}
TypeOK == x \in ${type}
Init == ${init}
Next == ${next}
Spec == Init /\ [][${step}]_x
Inv == ${inv}
====`);
  const config = `CONSTANTS ${constants} SPECIFICATION Spec INVARIANTS TypeOK Inv`;
  return [
    await violationIn(find, `${config} CHECK_DEADLOCK FALSE`),
    await translationVerdict(find, solver),
  ];
}

const isRefused = true;

const FALSE: Readonly<Record<string, Parts>> = {
  "one operator in two conjuncts": { units: "Below(n) == x < n", inv: tla`Below(0) /\ Below(1)` },
  "two types of one variable": { inv: tla`x \in {1} /\ x \in Int` },
  "an empty constant set": { constants: "S = {}", inv: "S # {}" },
  "a set that is assumed empty": { constants: "S = {}", units: "ASSUME S = {}", inv: "x = 1" },
  "an empty set of sets": {
    constants: "S = {a} Q = {}",
    units: tla`ASSUME Q \subseteq SUBSET S`,
    inv: "Q # {}",
  },
  "one bound name in an action and in the invariant": {
    constants: "S = {a, b} T = {a}",
    type: "BOOLEAN",
    init: "x = TRUE",
    next: tla`x' = \A p \in S : p \in T`,
    inv: tla`\A p \in S : p \in T => x`,
  },
  "one CHOOSE for two sets": {
    constants: "S = {a} A = A B = B",
    units: tla`Out(T) == CHOOSE v : v \notin T  A == Out(S)  B == Out(S \cup {A})`,
    inv: "A = B",
    isRefused,
  },
  "a next function of another domain": {
    type: "[{1} -> {0}]",
    init: "x = <<0>>",
    next: tla`x' \in [{1, 2} -> {0}]`,
  },
  "a first function of another domain": { type: "[{1} -> {0}]", init: tla`x \in [{2} -> {0}]` },
  "a next record of other fields": {
    type: "[a : {0}]",
    init: "x = [a |-> 0]",
    next: tla`x' \in [b : {0}]`,
    isRefused,
  },
  "functions of two domains": {
    type: tla`[{1} -> Nat] \cup [{1, 2} -> Nat]`,
    init: "x = <<0, 0>>",
    next: tla`2 \in DOMAIN x /\ x' = <<1>>`,
    inv: "x[1] = 0",
  },
  "IF between constant sets": {
    constants: "S = {a} T = {b} N = 0",
    units: tla`ASSUME N \in Nat /\ S \cap T = {}`,
    inv: tla`(IF N > 0 THEN S ELSE T) \subseteq S`,
  },
  "a set among its own elements": { constants: "S = {a}", inv: tla`S \in S`, isRefused },
  "a model value in Int": { constants: "Nil = Nil", inv: tla`Nil \in Int`, isRefused },
  "a model value in BOOLEAN": { constants: "Nil = Nil", inv: tla`Nil \in BOOLEAN`, isRefused },
  "a sequence in a product": { inv: tla`Append(<<0>>, x) \notin {0} \X {0}` },
  "a pair for a sequence": {
    type: "Seq(Nat)",
    init: "x = <<>>",
    next: tla`x' \in {0} \X {0}`,
    inv: "Len(x) = 0",
  },
  "a prime in an operator argument": {
    units: "Up(v) == v' > v  On(A(_)) == A(x)",
    next: tla`x' \in 0..1 /\ On(Up)`,
    inv: "x = 0",
  },
  "a Spec with more steps than Next": { step: tla`Next \/ x' = 1`, inv: "x = 0", isRefused },
  "a Spec with another action than Next": { units: "Go == x' = 1", step: "Go", inv: "x = 0" },
  "strings that differ in a backslash": { inv: tla`"a\\b" = "a_b"` },
  "a field named like a symbol of the encoding": {
    type: tla`[has : [b : BOOLEAN]] \cup [has : [b : BOOLEAN], b : {0}]`,
    init: tla`x \in [has : [b : BOOLEAN]]`,
    inv: "~x.has.b",
  },
  "UNION of a constant": { constants: "G = {{a}}", inv: tla`\A p \in UNION G : FALSE`, isRefused },
  "a set of sets joined with another constant": {
    constants: "S = {a} Q = {} G = {{b}}",
    units: tla`ASSUME Q \subseteq SUBSET S`,
    inv: tla`\A q \in Q \cup G : q \subseteq S`,
    isRefused,
  },
  "a record that may lack a field": {
    constants: "N = 0",
    units: tla`ASSUME N \in Nat  R == [a |-> 0, b |-> 0]`,
    type: "SUBSET {R}",
    init: tla`x \in SUBSET {R}`,
    inv: tla`R \in x => (IF N > 0 THEN R ELSE [a |-> 0]) \in x`,
    isRefused,
  },
  "an operator that an instance substitutes": {
    constants: "S = {a} T = {}",
    units: tla`---- MODULE Inner ----
CONSTANTS A, Op(_)
Value == Op(A)
====
I == INSTANCE Inner WITH A <- <<T, S>>, Op <- Head`,
    inv: "I!Value = S",
  },
};

const UNDEFINED: Readonly<Record<string, Parts>> = {
  "CASE without a true arm": { next: "x' = CASE x = 1 -> 1 [] x = 2 -> 0" },
  "the head of an empty sequence": { type: "Seq(Nat)", init: "x = <<>>", inv: "Head(x) = 0" },
  "the tail of an empty sequence": { type: "Seq(Nat)", init: "x = <<>>", next: "x' = Tail(x)" },
  "a function outside its domain": { inv: tla`[i \in {1} |-> 0][x] = 0` },
  "a tuple beyond its end, in Init": { init: "x = <<0, 0>>[3]" },
  "a tuple beyond its end, in ASSUME": { units: "ASSUME <<0, 0>>[3] = 0" },
  "a subsequence beyond the end": { inv: "Len(SubSeq(<<0>>, 1, 2)) = 2" },
  "a division by zero": { inv: tla`0 * (1 \div x) = 0` },
  "a missing field": { type: tla`[a : Nat] \cup [b : Nat]`, init: "x = [a |-> 0]", inv: "x.b = 0" },
  "a guard that comes too late": { next: tla`x' = <<1>>[x] /\ x = 1` },
  "a filter of functions": { type: tla`{f \in [{1} -> Nat] : f[2] = 0}`, init: "x = <<0>>" },
};

const TRUE: Readonly<Record<string, Parts>> = {
  "a guard before a partial operator": {
    next: tla`x = 1 /\ x' = <<1>>[x]`,
    inv: tla`x # 1 \/ <<1>>[x] = 1`,
  },
  "EXCEPT outside the domain": { inv: "[<<0>> EXCEPT ![2] = @ + 1] = <<0>>" },
  "an argument that is never read": { units: "First(a, b) == a", inv: "First(TRUE, <<1>>[2])" },
  "a set that is assumed not empty": {
    constants: "S = {a}",
    units: "ASSUME S # {}",
    inv: tla`\E p \in S : TRUE`,
  },
  "a value outside a set": {
    constants: "S = {a} No = No",
    units: tla`No == CHOOSE v : v \notin S`,
    inv: tla`No \notin S`,
  },
  "overlapping arms of CASE": {
    next: tla`x' \in 0..1 /\ CASE x = 0 -> x' = 0 [] x < 1 -> x' = 1`,
    inv: "x = 0",
  },
};

describe("the prover", () => {
  it.each(Object.entries(FALSE))("proves no false invariant with %s", async (_what, parts) => {
    expect(await verdicts(parts)).toEqual([
      "invariant",
      parts.isRefused ? "refused" : "not proved",
    ]);
  });

  it.each(Object.entries(UNDEFINED))("proves nothing that depends on %s", async (_what, parts) => {
    expect(await verdicts(parts)).toEqual(["error", "not proved"]);
  });

  it.each(Object.entries(TRUE))("proves a true invariant with %s", async (_what, parts) => {
    expect(await verdicts(parts)).toEqual(["none", "proved"]);
  });

  it("refuses a number that it would round", async () => {
    const inv = "2000000000 * 2000000000 + 1 = 2000000000 * 2000000000";
    expect((await verdicts({ inv }))[1]).toBe("refused");
  });
});
