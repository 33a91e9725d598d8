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

it.each(["", ", y <- y"])(
  "ENABLED binds a variable that keeps its name: WITH a <- 0%s",
  async (rest) => {
    const lines = [
      "---- MODULE Namesake ----",
      "VARIABLES a, y",
      "CanDiffer(v) == ENABLED (y' = 0 /\\ v' = 1)",
      "Own == CanDiffer(y)",
      "====",
      "VARIABLES x, y",
      `I == INSTANCE Namesake WITH a <- 0${rest}`,
      START,
      "Next == UNCHANGED <<x, y>>",
      "Inv == I!CanDiffer(y) /\\ ~I!Own",
    ];
    const model = await inlineModel(lines, "INIT Init NEXT Next INVARIANT Inv");
    expect((await explore(model)).verdict).toBe("exhausted");
  },
);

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

describe("a recursion reads an argument in the state where it is used", () => {
  const sum = (term: string) =>
    `RECURSIVE Sum(_, _) Sum(F(_), S) == IF S = {} THEN 0 ELSE
       LET i == CHOOSE j \\in S : TRUE IN ${term} + Sum(F, S \\ {i})`;
  const most = `RECURSIVE Most(_, _, _) Most(F(_), n, m) ==
    IF n = 0 THEN m ELSE Most(F, n - 1, IF F(n) > m THEN F(n) ELSE m)`;
  const closure = (name: string, body: string) =>
    `${name}(F(_), v) == LET RECURSIVE R(_, _) R(n, w) == ${body} IN R(2, v)`;
  const mutual = `At(F(_), v) == LET RECURSIVE A(_, _), B(_, _) B(n, w) == A(n - 1, w)
    A(n, w) == IF n > 0 THEN B(n, w) ELSE F(w) IN A(2, v) + B(2, v)`;

  // Here x is 0, and x' is 1.
  it.each([
    ["Sum(LAMBDA k : (x + k)', 1..2) = 5", sum("F(i)")],
    ["Sum(LAMBDA k : k', {x}) = 1", sum("F(i)")],
    ["Sum(LAMBDA k : k' - k, x..(x + 59)) = 60", sum("F(i)")],
    ["Sum(LAMBDA k : k', {1}) = 2", sum("F(i + x)")],
    ["Sum(LAMBDA m : Sum(LAMBDA k : k', {m}), {x}) = 1", sum("F(i)")],
    ["Sum(LAMBDA k : IF ENABLED (x' = 2 /\\ x' > k) THEN x' ELSE 0, 1..2) = 1", sum("F(i)")],
    ["Most(LAMBDA k : (x + k)', 60, 0) = 61", most],
    ["At(LAMBDA k : k', x) = 1", closure("At", "IF n = 0 THEN F(w) ELSE R(n - 1, w)")],
    ["At(LAMBDA k : k', x) = 2", mutual],
    ["Do(LAMBDA k : k' = 2, y) /\\ y' = 2", closure("Do", "IF n = 0 THEN F(w) ELSE R(n - 1, w)")],
    ["~Do(LAMBDA k : UNCHANGED k, x)", closure("Do", "IF n = 0 THEN F(w) ELSE R(n - 1, w)")],
    ["R(x' = 2) = TRUE", "RECURSIVE R(_) R(A) == ~A /\\ ENABLED A"],
    ["E(0, x)'", "RECURSIVE E(_, _) E(n, a) == n = 0 /\\ ENABLED (x' = 3 /\\ x' > a)"],
    [
      "At(LAMBDA k : k', x) = 1",
      closure("At", "LET g[k \\in 0..1] == IF k = 0 THEN F(w) ELSE g[0] IN g[1]"),
    ],
  ])("%s", async (condition, definition) => {
    expect(await verdictOf(`ENABLED (x' = 1 /\\ ${condition})`, definition)).toBe("exhausted");
  });
});

it("a recursive function with an ENABLED computes each value once", async () => {
  const f =
    "f[n \\in 0..60] == IF n = 0 \\/ ENABLED (x' = 1 /\\ x = n) THEN 1 ELSE f[n - 1] * f[n - 1]";
  expect(await verdictOf("f[60] = 1", f)).toBe("exhausted");
});

it("a recursive function is evaluated again under its own ENABLED", async () => {
  const f = "f[n \\in 0..1] == IF n = 0 THEN x' = 1 ELSE f[0] /\\ ENABLED (x' = 2 /\\ ~f[0])";
  expect(await verdictOf("ENABLED (x' = 1 /\\ f[1] = TRUE)", f)).toBe("exhausted");
});
