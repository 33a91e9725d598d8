/** What a verdict on liveness rests on: constraints, views, limits, errors and mappings. */
import { describe, expect, it } from "vitest";
import { explore, gapsOf, simulate, withReductionsTested } from "../../tla-checker/index.ts";
import type { CompiledFormula } from "../../tla-checker/temporal/formula.ts";
import { holdsOn } from "../../tla-checker/temporal/lasso-check.ts";
import { inlineModel } from "./inline-model.ts";

const SPEC = "SPECIFICATION Spec PROPERTY P CHECK_DEADLOCK FALSE";

async function run(lines: readonly string[], config = "", options = {}) {
  const model = await inlineModel(lines, `${SPEC} ${config}`);
  const result = await explore(model, options);
  const xs = result.violation?.trace.map(({ state }) => state[0]) ?? [];
  return { ...result, model, xs, gaps: gapsOf(model, result) };
}

function system(next: string, fairness: string, property: string) {
  const spec = `Spec == x = 0 /\\ [][Next]_x /\\ ${fairness}`;
  return ["VARIABLE x", `Next == ${next}`, spec, `P == ${property}`];
}

describe("a constraint", () => {
  const small = "Small == x < 3";

  it("that leaves no fair behaviour makes the verdict incomplete", async () => {
    const lines = [...system("x' = x + 1", "WF_x(Next)", "<>(x > 100 /\\ x < 100)"), small];
    const { liveness, gaps } = await run(lines, "CONSTRAINT Small");
    expect(liveness).toEqual({ hasFairBehaviour: false, cutOff: 1 });
    expect(gaps).toEqual([expect.stringContaining("no fair behaviour within the constraints")]);
  });

  it.each([
    ["CONSTRAINT Small", 1],
    ["ACTION_CONSTRAINT Slow", 2],
    ["CONSTRAINT Wide", 0],
  ])("%s cuts off steps of %d states", async (config, cutOff) => {
    const lines = system("x' \\in {0, (x + 1) % 4}", "WF_x(Next)", "[]<>(x = 0)");
    const bounds = [small, "Slow == x' < 3 /\\ (x = 1 => x' # 0)", "Wide == x < 4"];
    const { liveness, gaps } = await run([...lines, ...bounds], config);
    expect({ liveness, gaps }).toEqual({ liveness: { hasFairBehaviour: true, cutOff }, gaps: [] });
  });

  it("is named when it cuts off a violation of P => []Q", async () => {
    const lines = [...system("x' = x + 1", "TRUE", "x = 0 => [](x < 3)"), small];
    const { liveness } = await run(lines, "CONSTRAINT Small");
    expect(liveness).toEqual({ hasFairBehaviour: null, cutOff: 1 });
  });

  it("does not hide a prefix that violates P => []Q", async () => {
    const lines = [...system("x' = x + 1", "WF_x(Next)", "x = 0 => [](x < 2)"), small];
    expect((await run(lines, "CONSTRAINT Small")).xs).toEqual([0, 1, 2]);
  });
});

describe("fairness that is not machine closed", () => {
  it("may leave no behaviour at all", async () => {
    const { gaps } = await run(system("x = 0 /\\ x' = 1", "WF_x(x' = 2)", "<>(x = 5)"));
    expect(gaps).toEqual(["there is no fair behaviour, so liveness holds vacuously"]);
  });

  it("is not hidden behind a safety property", async () => {
    const { gaps } = await run(system("x = 0 /\\ x' = 1", "<>(x = 2)", "x = 0 => [](x = 0)"));
    expect(gaps).toEqual([expect.stringContaining("no fair behaviour")]);
  });

  it("excludes a prefix that no fair behaviour has, as in TLC", async () => {
    const lines = system("x < 3 /\\ x' = x + 1", "[]<>(x = 0)", "x = 0 => [](x < 2)");
    expect((await run(lines)).verdict).toBe("exhausted");
  });

  it("excludes it also where only a state far from it shows that", async () => {
    const next = "(x = 0 /\\ x' = 5000) \\/ (x \\in 0..2999 /\\ x' = x + 1)";
    const lines = system(next, "WF_x(Next) /\\ WF_x(x = 3000 /\\ x' = 0)", "x = 0 => [](x # 2)");
    expect(await run(lines)).toMatchObject({ verdict: "exhausted", gaps: [] });
  });
});

describe("a search that does not end", () => {
  const endless = (property: string) => system("x' \\in {0, x + 1}", "WF_x(Next)", property);

  it("finds a fair cycle among the first states", async () => {
    const { xs, violation } = await run(endless("<>(x = 2)"));
    expect({ xs, backTo: violation?.loop?.backTo }).toEqual({ xs: [0, 1], backTo: 1 });
  });

  it("takes no unexpanded state for the end of a behaviour", async () => {
    const { verdict, liveness } = await run(endless("<>(x = 1)"), "", { maxStates: 50 });
    expect({ verdict, liveness }).toEqual({ verdict: "limit", liveness: undefined });
  });

  it("finds a violation of P => []Q early", async () => {
    const { xs, distinct, violation } = await run(endless("x = 0 => [](x < 2)"));
    expect({ xs, distinct }).toEqual({ xs: [0, 1, 2], distinct: 1025 });
    expect(violation?.mayBeUnfair).toBeUndefined();
  });

  it("says that a violation of P => []Q may be unfair, if it sees no fair cycle", async () => {
    const rising = system("x' = x + 1", "WF_x(Next)", "x = 0 => [](x < 2)");
    const finite = { trace: { length: 3 }, mayBeUnfair: true };
    expect(await run(rising)).toMatchObject({ violation: finite, distinct: 16_385 });
    expect((await run(rising, "", { maxStates: 9 })).violation).toMatchObject(finite);
    const constrained = await run([...rising, "Small == x < 5"], "CONSTRAINT Small");
    expect(constrained.violation).toMatchObject(finite);
  });

  it("does not verify P => []Q where a constraint cuts off all fair violations", async () => {
    const fairness = "WF_x(x > 0 /\\ Next) /\\ []<>(x % 2 = 0)";
    const lines = [...system("x' = x + 1", fairness, "x = 0 => [](x < 3)"), "Small == x < 5"];
    const { violation } = await run(lines, "CONSTRAINT Small");
    expect(violation).toMatchObject({ trace: { length: 4 }, mayBeUnfair: true });
  });

  it("looks for cycles when it stops at its limit of states", async () => {
    expect((await run(endless("<>(x = 2)"), "", { maxStates: 5 })).xs).toEqual([0, 1]);
  });
});

describe("size", () => {
  it("a cycle of 20,000 states is found and confirmed", async () => {
    const { xs } = await run(system("x' = (x + 1) % 20000", "SF_x(Next)", "<>[](x > 0)"));
    expect(xs).toHaveLength(20_000);
  });

  it("40 conditions of strong fairness, some under a constant guard, are not multiplied", async () => {
    const next = "IF x = 0 THEN x' \\in 1..41 ELSE x' = 0";
    const fairness = "WF_x(Next) /\\ \\A i \\in 1..41 : i # 7 => SF_x(x = 0 /\\ x' = i)";
    const visits = (set: string) => system(next, fairness, `\\A i \\in ${set} : []<>(x = i)`);
    expect((await run(visits("8..41"))).verdict).toBe("exhausted");
    const { xs } = await run(visits("1..41"));
    expect([new Set(xs).size, xs.includes(7)]).toEqual([41, false]);
  });

  it.each([
    ["\\A i \\in 1..20 : x # i => Visits(i)", "exhausted"],
    ["<>[](x < 50) => \\A i \\in 1..20 : Visits(i)", "exhausted"],
    ["\\E S \\in {1..15, 5..20} : \\A i \\in S : Visits(i)", "exhausted"],
    ["\\E S \\in {1..15, 8..20} : \\A i \\in S : Visits(i)", "violated"],
  ])("nor are those of %s", async (fairness, verdict) => {
    const next = "IF x = 0 THEN x' \\in 1..20 ELSE x' = 0";
    const [variable = "", ...rest] = system(next, `WF_x(Next) /\\ (${fairness})`, "[]<>(x = 7)");
    const visits = "Visits(i) == SF_x(x = 0 /\\ x' = i)";
    expect((await run([variable, visits, ...rest])).verdict).toBe(verdict);
  });
});

describe("SYMMETRY", () => {
  const lines = (property: string) => [
    "CONSTANT S",
    "VARIABLE x",
    "Spec == x \\in S /\\ [][x' \\in S]_x /\\ WF_x(x' \\in S)",
    "Perms == Permutations(S)",
    `P == ${property}`,
  ];
  const config = "CONSTANT S = {a, b} SYMMETRY Perms";

  it("is refused with liveness, at its place", async () => {
    const refused = run(lines("\\A s \\in S : <>(x = s)"), config);
    await expect(refused).rejects.toThrow(/M\.cfg:1:\d+: property P .* modulo SYMMETRY/);
  });

  it("does not hide a violation of P => []Q", async () => {
    const { xs, distinct } = await run(lines("\\A s \\in S : x = s => [](x = s)"), config);
    expect([xs.length, distinct]).toEqual([2, 1]);
  });
});

describe("a VIEW", () => {
  const counting = (property: string) => [
    ...system("x' = x + 1", "WF_x(Next)", property),
    "Parity == x % 2",
  ];

  it("closes a cycle of real steps, and says so", async () => {
    const { xs, violation } = await run(counting("<>[](x % 2 = 0)"), "VIEW Parity");
    expect(xs).toEqual([0, 1]);
    expect(violation?.loop).toMatchObject({ backTo: 1, isUpToView: true });
  });

  it("that hides a violation is noticed", async () => {
    const lines = [
      ...system("x < 4 /\\ x' = x + 1", "WF_x(Next)", "[]<>(x % 2 = 1)"),
      "V == x % 2",
    ];
    const { model, ...reduced } = await run(lines, "VIEW V");
    expect(reduced.verdict).toBe("exhausted");
    const { violation } = await withReductionsTested(model, reduced, {});
    expect(violation?.loop).toMatchObject({ backTo: 5, action: null });
  });
});

describe("a condition without a value", () => {
  const next = "x < 3 /\\ x' = x + 1";

  it.each([
    ["<>(<<1, 2>>[x + 1] = 5)", [0, 1, 2]],
    ["<><<<<1, 2>>[x'] = 5>>_x", [0, 1, 2, 3]],
  ])("in %s is reported with the way there", async (property, expected) => {
    const { verdict, xs, violation } = await run(system(next, "WF_x(Next)", property));
    expect({ verdict, xs }).toEqual({ verdict: "error", xs: expected });
    expect(violation?.error?.at?.line).toBe(6);
  });

  it("is no error behind a guard", async () => {
    const property = "[](x = 3 => <>(<<1>>[x - 2] = 1))";
    expect((await run(system(next, "WF_x(Next)", property))).verdict).toBe("exhausted");
  });
});

describe("ENABLED", () => {
  const toggle = [
    "---- MODULE Toggle ----",
    "VARIABLES a, b",
    "Flip == a' = 1 - a /\\ UNCHANGED b",
    "Fair == WF_<<a, b>>(Flip)",
    "====",
  ];
  const refines = (mapping: string, next: string) => [
    ...toggle,
    "VARIABLE x",
    `Next == ${next}`,
    "Spec == x = 0 /\\ [][Next]_x /\\ WF_x(Next)",
    `T == INSTANCE Toggle WITH ${mapping}`,
    "P == T!Fair",
  ];

  it.each([
    ["a <- x \\div 2, b <- 0", "x' = (x + 1) % 4", "exhausted"],
    ["a <- x \\div 2, b <- 0", "x' = (x + 1) % 2", "violated"],
    ["a <- 0, b <- x", "x' = (x + 1) % 2", "violated"],
    ["a <- x, b <- x", "x' = (x + 1) % 2", "violated"],
  ])(
    "chooses the variables of its own module: %s under %s is %s",
    async (mapping, next, verdict) => {
      expect((await run(refines(mapping, next))).verdict).toBe(verdict);
    },
  );

  it("lets a variable change that the action says nothing of", async () => {
    const lines = system("FALSE", "TRUE", "WF_x(x = 0)");
    expect((await run(lines)).violation?.loop).toMatchObject({ action: null });
  });

  it("chooses them too if it is written in a module that the instance imports", async () => {
    const library = ["---- MODULE Library ----", "Weak(A, v) == WF_v(A)", "===="];
    const lines = refines("a <- 0, b <- 0", "x' = 1 - x").map((line) =>
      line.replace("Fair == WF_<<a, b>>(Flip)", "L == INSTANCE Library Fair == L!Weak(Flip, a)"),
    );
    expect((await run([...library, ...lines])).verdict).toBe("violated");
  });

  it.each([
    ["[][(ENABLED Next)']_x", [0, 1, 2]],
    ["LET E(v) == ENABLED (x' = 0 /\\ v = 2) IN [][E(x)' <=> x' = 2]_x", []],
    ["[][LET u == x IN u < 2 /\\ ((ENABLED (x' = 0 /\\ u = 2))' <=> x' = 2)]_x", []],
    ["LET Can(A) == ENABLED A IN [](x = 2 => Can(Next))", [0, 1, 2]],
    ["[](x = 2 => LET A == Next IN ENABLED A)", [0, 1, 2]],
    ["LET Can(A) == ENABLED A IN Can(Next) /\\ <>(x = 0)", []],
  ])("speaks of the right state in %s", async (property, expected) => {
    const { xs, verdict } = await run(system("x < 2 /\\ x' = x + 1", "TRUE", property));
    expect([verdict, xs]).toEqual([expected.length === 0 ? "exhausted" : "violated", expected]);
  });
});

describe("forms of a formula", () => {
  const cycle = (fairness: string, property: string) =>
    system("x' = (x + 1) % 3", fairness, property);

  it.each([
    ["LET Each(F(_)) == F(1) /\\ F(5) IN Each(LAMBDA i : <>(x = i))", "violated"],
    ["LET Each(F(_)) == F(1) /\\ F(2)  At(i) == <>(x = i) IN Each(At)", "exhausted"],
    ["\\A i \\in Upto(2) : []<>(x = i)", "exhausted"],
    ["\\A i \\in Upto(3) : []<>(x = i)", "violated"],
  ])("%s: %s", async (property, verdict) => {
    const upto = ["RECURSIVE Upto(_)", "Upto(n) == IF n = 0 THEN {} ELSE {n} \\cup Upto(n - 1)"];
    expect((await run([...upto, ...cycle("WF_x(Next)", property)])).verdict).toBe(verdict);
  });

  it.each([
    ["~<><<Next>>_x", "<>(x = 1)", "should have the form"],
    ["\\A i \\in <<{}>>[0] : WF_x(Next)", "<>(x = 1)", "M.tla:5:"],
    ["WF_x(Next)", "<>(\\A i \\in {x} : <>(x = i))", "property P cannot be checked"],
    ["\\A i \\in {x} : WF_x(Next)", "<>(x = 1)", "liveness cannot be checked under Spec"],
  ])("%s with %s is refused", async (fairness, property, message) => {
    await expect(run(cycle(fairness, property))).rejects.toThrow(message);
  });

  it("<>[]P \\/ <>[]Q is more than <>[](P \\/ Q)", async () => {
    const rests = "\\E i \\in 0..2 : <>[](x = i)";
    expect((await run(cycle(rests, "<>[][FALSE]_x"))).verdict).toBe("exhausted");
  });

  it("a simulation refuses liveness", async () => {
    const model = await inlineModel(cycle("WF_x(Next)", "<>(x = 1)"), SPEC);
    await expect(simulate(model)).rejects.toThrow("cannot check the liveness of property P");
  });
});

describe("the check of a counterexample", () => {
  const is = (n: number): CompiledFormula => ({
    kind: "state",
    condition: { holds: ([x]) => x === n },
  });
  const often = (demand: CompiledFormula): CompiledFormula => ({
    kind: "always",
    demand: { kind: "eventually", demand },
  });

  it("tells the stem from the cycle", () => {
    const lasso = { states: [[0], [1], [2], [1]], loop: 1 };
    expect([0, 1, 2, 3].map((n) => holdsOn(often(is(n)), lasso))).toEqual([
      false,
      true,
      true,
      false,
    ]);
  });

  it("withholds a lasso that does not violate the property", async () => {
    const model = await inlineModel(system("FALSE", "TRUE", "<>(x = 1)"), SPEC);
    let calls = 0;
    const fickle = { kind: "state", condition: { name: "P", holds: () => calls++ > 0 } } as const;
    const livenessGoals = [{ name: "P", demand: { kind: "eventually", demand: fickle } }] as const;
    await expect(explore({ ...model, livenessGoals })).rejects.toThrow("does not hold up");
  });
});
