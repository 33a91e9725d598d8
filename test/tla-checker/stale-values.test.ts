/** A value that is kept is used only in the states for which it was computed. */
import { describe, expect, it } from "vitest";
import { explore } from "../../tla-checker/index.ts";
import { inlineModel } from "./inline-model.ts";

const INNER = [
  "---- MODULE Inner ----",
  "VARIABLES a, b",
  "Inc == a < 2 /\\ a' = a + 1",
  "Can(A) == ENABLED A",
  "CanInc == Can(Inc)",
  "Frozen == a' = a /\\ b' = b + 1",
  "CanFreeze == Can(Frozen)",
  "Through(F(_)) == ENABLED F(Frozen)",
  "Fair(A) == WF_a(A)",
  "Twice == Inc \\cdot Inc",
  "Later == ENABLED (a' = 0 /\\ (ENABLED Inc)')",
  "====",
  "---- MODULE Middle ----",
  "VARIABLES a, b",
  "J == INSTANCE Inner",
  "====",
];

const check = async (lines: readonly string[], config = "") =>
  explore(
    await inlineModel(
      [...INNER, "VARIABLES x, y", ...lines],
      `INIT Init NEXT Next CHECK_DEADLOCK FALSE ${config}`,
    ),
  );

const START = "Init == x = 0 /\\ y = 0";

/** The verdict on an invariant in the one state x = y = 0. */
const verdictOf = async (invariant: string, ...definitions: readonly string[]) => {
  const lines = [...definitions, START, "Next == UNCHANGED <<x, y>>", `Inv == ${invariant}`];
  return (await check(lines, "INVARIANT Inv")).verdict;
};

describe("each successor gets its own value of", () => {
  const choose = "x' \\in 0..2";
  it.each([
    [
      "a primed argument of a RECURSIVE action",
      `RECURSIVE R(_, _) R(n, v) == IF n = 0 THEN ${choose} /\\ v # 1 /\\ y' = 0 ELSE R(n - 1, v)`,
      "R(1, x')",
    ],
    [
      "a LET that applies an operator parameter of a RECURSIVE action",
      `RECURSIVE R(_) R(F(_)) == LET v == F(1) IN ${choose} /\\ v /\\ y' = 0`,
      "R(LAMBDA i : x' # i)",
    ],
    [
      "a recursive function that is an action",
      `f[n \\in 0..1] == IF n = 0 THEN x' # 1 ELSE ${choose} /\\ y' = 0 /\\ f[0] = TRUE`,
      "f[1]",
    ],
    [
      "an operator that has primes only by mutual recursion",
      "RECURSIVE A(_), B(_) B(n) == A(n) A(n) == IF n = 0 THEN x' ELSE B(n - 1)",
      `LET u == A(0) v == B(0) IN ${choose} /\\ u < 3 /\\ v # 1 /\\ y' = 0`,
    ],
  ])("%s", async (_, definition, next) => {
    const lines = [definition, START, `Next == ${next}`, "Inv == x # 1"];
    expect(await check(lines, "INVARIANT Inv")).toMatchObject({
      verdict: "exhausted",
      distinct: 2,
    });
  });
});

describe("a lazy value reads the state in which it was made", () => {
  it.each([
    ["{p \\in (0..1) \\X {0} : p[1] = x}", "<<0, 0>> \\in v"],
    ["[f |-> {p \\in SUBSET {0} : x = 0}]", "{} \\in v.f"],
  ])("%s", async (value, test) => {
    const steps = `(x' = 1 /\\ y' = 0) \\cdot (${test} /\\ UNCHANGED <<x, y>>)`;
    const next = `Next == \\E v \\in {${value}} : ${steps}`;
    expect((await check([START, next])).distinct).toBe(2);
  });
});

it("ENABLED in an initial predicate gives no value to a variable", async () => {
  const init = "Init == x = 0 /\\ ENABLED (y = 1) /\\ y = 0";
  expect((await check([init, "Next == UNCHANGED <<x, y>>"])).verdict).toBe("error");
});

describe("ENABLED in an instance whose two variables are both x", () => {
  const instance = "INSTANCE Inner WITH a <- x, b <- x";
  const named = [`I == ${instance}`, "K == INSTANCE Middle WITH a <- x, b <- x"];

  it.each([
    "I!CanFreeze",
    "I!CanInc",
    "I!Can(I!Inc)",
    "I!Can(x' = 1)",
    "I!Through(LAMBDA A : A)",
    "~I!Can(I!Frozen)",
    "~I!Through(LAMBDA A : I!Frozen)",
    "~I!Through(I!Can)",
    "~K!J!Can(K!J!Frozen)",
  ])("binds its own variables, not those of an argument: %s", async (invariant) => {
    expect(await verdictOf(invariant, ...named)).toBe("exhausted");
  });

  it("does so if the instance has no name", async () => {
    expect(await verdictOf("CanFreeze /\\ ~Can(Frozen)", instance)).toBe("exhausted");
  });

  it("does so in WF", async () => {
    const lines = [...named, START, "Next == UNCHANGED <<x, y>>"];
    const verdict = async (action: string) =>
      (await check([...lines, `P == I!Fair(${action})`], "PROPERTY P")).verdict;
    expect(await verdict("I!Inc")).toBe("violated");
    expect(await verdict("I!Inc /\\ I!Frozen")).toBe("exhausted");
  });

  it.each([
    ["ENABLED I!Twice", /\\cdot in a module that is instantiated/],
    ["I!Later", /a primed ENABLED under/],
  ])("refuses %s", async (invariant, message) => {
    await expect(verdictOf(invariant, ...named)).rejects.toThrow(message);
  });
});

describe("a recursion refuses to read a value in another state", () => {
  it.each([
    ["RECURSIVE R(_) R(A) == A /\\ ENABLED A", "ENABLED (x' = 1 /\\ R(x' = 1))", /passing primes/],
    [
      "RECURSIVE R(_, _) R(F(_), v) == F(v)",
      "ENABLED (x' = 1 /\\ R(LAMBDA v : v' = 1, x))",
      /a prime on v/,
    ],
  ])("%s", async (definition, invariant, message) => {
    await expect(verdictOf(invariant, definition)).rejects.toThrow(message);
  });
});

describe("an operator that a recursion applies may prime", () => {
  const rest = "S \\ {i}";
  const sum = (term: string, others = `Sum(F, ${rest})`) =>
    `RECURSIVE Sum(_, _) Sum(F(_), S) == IF S = {} THEN 0 ELSE
       LET i == CHOOSE j \\in S : TRUE IN ${term} + ${others}`;
  const fold = `RECURSIVE Fold(_, _) Fold(F(_, _), S) == IF S = {} THEN 0 ELSE
    LET i == CHOOSE j \\in S : TRUE IN F(i, Fold(F, ${rest}))`;
  const verdict = (condition: string, ...definitions: string[]) =>
    verdictOf(`ENABLED (x' = 1 /\\ ${condition})`, ...definitions);

  it.each([
    [sum("F(i)"), "Sum(LAMBDA k : (x + k)', 1..2) = 5"],
    [sum("F(i)"), "\\A T \\in {{x + 1, 2}} : Sum(LAMBDA k : (x + k)', T) = 5"],
    [fold, "Fold(LAMBDA k, total : (x + k)' + total, 1..2) = 5"],
  ])("constants: %s %s", async (definition, condition) => {
    expect(await verdict(condition, definition)).toBe("exhausted");
  });

  it.each([
    [sum("F(i)"), "Sum(LAMBDA k : k', {x})"],
    [sum("F(i + x)"), "Sum(LAMBDA k : k', {1})"],
    [sum("F(i)", "Sum(F, (S \\ {i}) \\cap {x})"), "Sum(LAMBDA k : k', {0, 1})"],
    [sum("(LET G(v) == F(v) IN G(x))"), "Sum(LAMBDA k : k', {1})"],
    [sum("[<<x>> EXCEPT ![1] = F(@)][1]"), "Sum(LAMBDA k : k', {1})"],
    [`At(G(_)) == G(x) ${sum("At(F)")}`, "Sum(LAMBDA k : k', {1})"],
    [sum("F(i)"), "Sum(LAMBDA m : Sum(LAMBDA k : k', {m}), {x})"],
    [fold, "Fold(LAMBDA k, total : x + total', 1..2)"],
  ])("nothing else: %s %s", async (definition, value) => {
    await expect(verdict(`${value} = 1`, definition)).rejects.toThrow(/a prime on/);
  });
});

it("a recursive function is evaluated again under its own ENABLED", async () => {
  const f = "f[n \\in 0..1] == IF n = 0 THEN x' = 1 ELSE f[0] /\\ ENABLED (x' = 2 /\\ ~f[0])";
  expect(await verdictOf("ENABLED (x' = 1 /\\ f[1] = TRUE)", f)).toBe("exhausted");
});
