/**
 * Behaviours that violate a temporal property, or reach an evaluation error. Each row has TLC's
 * verdict, and the number of states that TLC prints.
 */
import { describe, expect, it } from "vitest";
import { explore, type TlaResult } from "../../tla-checker/exploration/explore.ts";
import type { ModelOptions } from "../../tla-checker/exploration/model.ts";
import { inlineModel } from "./inline-model.ts";

async function run(
  lines: readonly string[],
  config: string,
  options: ModelOptions = {},
): Promise<TlaResult> {
  return explore(await inlineModel(lines, config, options));
}

/** Two ways that never meet: 0 to 3, and 10 to 13. */
const TWO_WAYS = [
  "VARIABLE x",
  "Init == x \\in {0, 10}",
  "Next == x < 13 /\\ x # 3 /\\ x' = x + 1",
  "Spec == Init /\\ [][Next]_x",
  "Not(i) == [](x # i)",
];
const SPEC = "SPECIFICATION Spec PROPERTY P CHECK_DEADLOCK FALSE";

/** Properties violated by a state, by a step, or only by a path. */
const BROKEN: readonly (readonly [property: string, states: number])[] = [
  ["x = 0 => [](x < 2)", 3],
  ["TRUE => [](x < 2)", 1],
  ["[](x = 1 => [](x < 3))", 4],
  ["~<>(x = 2)", 3],
  ["\\A i \\in {2, 3} : x = 0 => [](x < i)", 3],
  ["\\A i \\in {0, 1} : [][x' > i]_x", 2],
  ["\\A i \\in {1, 2} : \\A j \\in i..4 : [](x # i + j \\/ x > 3) /\\ [][x' # j]_x", 2],
  ["\\E i \\in {3, 12} : [](x <= i)", 4],
  ["IF x = 0 THEN [](x < 2) ELSE [](x >= 10)", 3],
  ["[][x < 2]_x", 2],
  ["[][x = 0]_<<x>>", 2],
  ["LET Q(i) == [](x # i) IN Q(2) /\\ Q(5)", 3],
  ["Not(5) /\\ Not(2)", 3],
  ["[](\\A i \\in {1, 2} : x = i => [](x >= i + 1))", 2],
  // TLC does not evaluate this one: an action below an implication.
  ["x = 0 => [][x' < 3]_x", 4],
];

const KEPT = [
  "x = 0 => [](x < 4)",
  "[](x < 5) \\/ [](x > 5)",
  "\\E i \\in {3, 13} : [](x <= i)",
  "\\A i \\in {1, 2}, j \\in {3, 4} : [](x # i + j)",
  "[](x = 10 => [][x' > 10]_x)",
  "[][x < 13 /\\ x # 3]_x",
];

describe("a property that a finite behaviour can break is checked", () => {
  it.each(BROKEN)("TLC finds %s broken by %d states, and so do we", async (property, states) => {
    const { verdict, violation } = await run([...TWO_WAYS, `P == ${property}`], SPEC);
    expect(verdict).toBe("violated");
    expect(violation).toMatchObject({ name: "P", error: null });
    expect(violation?.trace).toHaveLength(states);
  });

  it.each(KEPT)("%s holds, in all 8 states", async (property) => {
    const { verdict, distinct } = await run([...TWO_WAYS, `P == ${property}`], SPEC);
    expect({ verdict, distinct }).toEqual({ verdict: "exhausted", distinct: 8 });
  });

  it("without liveness, the rest of the property is still checked", async () => {
    const mixed = [...TWO_WAYS, "P == [](x < 2 /\\ <>(x = 3))"];
    const { verdict, violation } = await run(mixed, SPEC, { withoutLiveness: true });
    expect(verdict).toBe("violated");
    expect(violation?.trace).toHaveLength(1);
  });

  it.each([
    ["\\A i \\in {x} : [](x >= i)", "a quantifier over a set that is infinite or depends on"],
    ["CASE x = 0 -> [](x < 2) [] OTHER -> TRUE", "a case formula"],
    ["[x' > x]_x", "speaks of one step"],
  ])("%s is refused, as by TLC, even without liveness", async (property, message) => {
    const refused = run([...TWO_WAYS, `P == ${property}`], SPEC, { withoutLiveness: true });
    await expect(refused).rejects.toThrow(message);
  });
});

it("a property whose arguments are used 2^36 times loads", async () => {
  const lines = [
    "VARIABLES x, y",
    "D(a) == IF x = y THEN a ELSE a",
    "E(a) == D(D(D(D(D(D(a))))))",
    "Spec == x = 0 /\\ y = 0 /\\ [][x' = 1 - x /\\ y' = y]_<<x, y>>",
    "P == [][x' = 1 - E(E(E(E(E(E(x + 0))))))]_<<x, y>>",
  ];
  expect(await run(lines, SPEC)).toMatchObject({ verdict: "exhausted", distinct: 2 });
});

it.each(["LET Gt(v) == v' > v IN Gt(x)", "LET v == x IN v' > v"])(
  "%s is evaluated anew for each successor",
  async (up) => {
    const next = "Next == LET u == Up IN x' \\in {0, 1} /\\ u = TRUE";
    const lines = ["VARIABLE x", `Up == ${up}`, next, "Init == x = 0"];
    expect((await run(lines, "INIT Init NEXT Next CHECK_DEADLOCK FALSE")).distinct).toBe(2);
  },
);

it.each([
  ["Low", "s"],
  ["Pairs \\ High", "s"],
  ["Pairs \\cap Low", "s"],
  ["[set |-> {} \\cup Low]", "s.set"],
  ["[i \\in {1} |-> UNION {Low}]", "s[1]"],
])("a variable that holds %s keeps its elements in later states", async (value, set) => {
  const lines = [
    "VARIABLES x, s",
    "Pairs == {0, 1} \\X {0, 1}",
    "Low == {p \\in Pairs : p[1] = x}  High == {p \\in Pairs : p[1] # x}",
    `Init == x = 0 /\\ s = ${value}`,
    "Next == x' = 1 /\\ UNCHANGED s",
    `I == <<0, 0>> \\in ${set} /\\ <<x, 2>> \\notin ${set} /\\ <<1, x>> \\notin ${set}`,
  ];
  const result = await run(lines, "INIT Init NEXT Next INVARIANT I");
  expect(result).toMatchObject({ verdict: "exhausted", distinct: 2 });
});

it("a subscript that is no tuple may lack a variable too", async () => {
  const spec = "Spec == x = 0 /\\ y = 0 /\\ [][UNCHANGED <<x, y>>]_[a |-> x]";
  const model = await inlineModel(["VARIABLES x, y", spec], "SPECIFICATION Spec");
  expect(model.freeVariables).toEqual(["y"]);
});

const COUNT = ["VARIABLE x", "Init == x = 0", "Next == x' = x + 1", "Spec == Init /\\ [][Next]_x"];
const RUN = "INIT Init NEXT Next";

type ErrorCase = readonly [
  what: string,
  lines: readonly string[],
  config: string,
  kind: "assertion" | "error",
  states: number,
];

const ERROR_CASES: readonly ErrorCase[] = [
  [
    "an Assert in an action",
    ["VARIABLE x", "Init == x = 0", 'Next == x\' = x + 1 /\\ Assert(x < 2, "big")'],
    RUN,
    "assertion",
    3,
  ],
  [
    "an index out of range in an action",
    ["VARIABLE x", "Init == x = 0", "Next == x' = x + <<1, 1>>[x + 1]"],
    RUN,
    "error",
    3,
  ],
  [
    "an Assert in an invariant",
    [...COUNT, "I == Assert(x < 2, x)"],
    `${RUN} INVARIANT I`,
    "assertion",
    3,
  ],
  [
    "a CHOOSE of nothing in an invariant",
    [...COUNT, "I == (CHOOSE y \\in {0, 1} : y = x) >= 0"],
    `${RUN} INVARIANT I`,
    "error",
    3,
  ],
  [
    "an Assert in a constraint",
    [...COUNT, "C == Assert(x < 2, x)"],
    `${RUN} CONSTRAINT C`,
    "assertion",
    3,
  ],
  [
    "an index out of range in an action constraint",
    [...COUNT, "C == <<1, 2>>[x'] > 0"],
    `${RUN} ACTION_CONSTRAINT C`,
    "error",
    4,
  ],
  [
    "an index out of range in a property of steps",
    [...COUNT, "P == [][<<1, 2>>[x'] > 0]_x"],
    "SPECIFICATION Spec PROPERTY P",
    "error",
    4,
  ],
  [
    "an index out of range in a property of behaviours",
    [...COUNT, "P == x = 0 => [](<<1, 2>>[x + 1] > 0)"],
    "SPECIFICATION Spec PROPERTY P",
    "error",
    3,
  ],
  [
    "an index out of range in the initial predicate",
    ["VARIABLE x", "Init == x \\in 0..3 /\\ <<1, 2>>[x + 1] > 0", "Next == x' = x"],
    RUN,
    "error",
    0,
  ],
];

describe("what has no value is found with the behaviour that leads there", () => {
  it.each(ERROR_CASES)("%s", async (_what, lines, config, kind, states) => {
    const { verdict, violation } = await run(lines, config);
    expect(verdict).toBe(kind === "assertion" ? "violated" : "error");
    expect(violation?.kind).toBe(kind);
    expect(violation?.error?.at?.line).toBeGreaterThan(3);
    expect(violation?.trace).toHaveLength(states);
  });
});

/** Level 1 is that of initial states; a step has the level of the state before it. */
const LEVELS = [
  "VARIABLE x",
  "Init == x = 0",
  "Next == x' = (x + 1) % 5 \\/ (TLCGet(\"level\") = 3 /\\ x' = 7) \\/ x' = x",
  'Inside == TLCGet("level") < 9',
  'Early == TLCGet("level") < 7',
  'View == <<x, TLCGet("level")>>',
  'Late == x # 4 \\/ TLCGet("level") > 5',
];

describe("a model may ask for the number of a state in its behaviour", () => {
  const config = `${RUN} CONSTRAINT Inside ACTION_CONSTRAINT Early VIEW View CHECK_DEADLOCK FALSE`;

  it("the counts are TLC's", async () => {
    const { verdict, generated, distinct, depth } = await run(LEVELS, config);
    expect({ verdict, generated, distinct, depth }).toEqual({
      verdict: "exhausted",
      generated: 62,
      distinct: 29,
      depth: 7,
    });
  });

  it("an invariant that asks is violated after as many states as in TLC", async () => {
    const { violation } = await run(LEVELS, `${config} INVARIANT Late`);
    expect(violation).toMatchObject({ kind: "invariant", name: "Late" });
    expect(violation?.trace).toHaveLength(5);
  });

  it("a temporal formula may not ask, but may stand beside those that do", async () => {
    const check = (property: string) =>
      run([...LEVELS, `P == ${property}`], `${config} PROPERTY P`);
    expect(await check("x = 0 => [](x < 9)")).toMatchObject({ verdict: "exhausted", distinct: 29 });
    const { violation } = await check("x = 0 => []Late");
    expect(violation?.error?.message).toContain('"level" in a temporal formula');
  });
});

describe("a postcondition is asked once every state was visited", () => {
  const lines = ["VARIABLE x", "Init == x = 0", "Next == x' = (x + 1) % 5"];

  it.each([
    ['TLCGet("distinct") = 5 /\\ TLCGet("generated") = 6', "exhausted"],
    ['TLCGet("stats").diameter = 5', "exhausted"],
    ['TLCGet("distinct") = 4', "violated"],
  ])("%s: %s", async (condition, expected) => {
    const { verdict, violation } = await run(
      [...lines, `P == ${condition}`],
      `${RUN} POSTCONDITION P`,
    );
    expect(verdict).toBe(expected);
    expect(violation?.kind).toBe(expected === "violated" ? "postcondition" : undefined);
  });

  it("reading a variable there is an error, for there is no state", async () => {
    const { violation } = await run([...lines, "P == x = 0"], `${RUN} POSTCONDITION P`);
    expect(violation).toMatchObject({ kind: "error", trace: [] });
  });
});
