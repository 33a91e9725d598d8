/** Random walks check what a search checks, witnesses included, and are repeatable. */
import { describe, expect, it } from "vitest";
import { explore, show, simulate, type TlaState } from "../../tla-checker/index.ts";
import { inlineModel } from "./inline-model.ts";

/** Each way to branch: a disjunction, nested or not, `\E` over one set or two, and `\in`. */
const GRID = [
  "VARIABLES x, y",
  "Init == x \\in {0, 1} /\\ y = 0",
  "Right == (x' = x + 1 \\/ \\E n \\in {x + 2, x + 3} : x' = n) /\\ y' = y",
  "Up == x' = x /\\ y' \\in y..(y + 2)",
  "Jump == \\E a \\in {0, x}, b \\in {0, y} : x' = b /\\ y' = a",
  "Next == Right \\/ Up \\/ Jump",
  "Bound == x < 4 /\\ y < 3 /\\ ENABLED Up",
];
const NEXT = "INIT Init NEXT Next";
const grid = (p = "TRUE", keyword = "INVARIANT") =>
  inlineModel([...GRID, `P == ${p}`], `${NEXT} CONSTRAINT Bound ${keyword} P`);
const counter = (next: string, config = "") =>
  inlineModel(
    ["VARIABLE x", "Init == x = 0", `Next == ${next}`, "Small == x < 3", "Large == x > 9"],
    `${NEXT} ${config}`,
  );
const FEW = { seed: 1, walks: 20, depth: 20 };

describe("a simulation", () => {
  it("generates all steps that a search generates, and no other", async () => {
    const model = await grid();
    const recording = (steps: Set<string>) => {
      const holds = (a: TlaState, b: TlaState) => steps.add([...a, ...b].map(show).join()).size > 0;
      return { ...model, stepGoals: [{ name: "record", holds }] };
    };
    const [searched, walked] = [new Set<string>(), new Set<string>()];
    const result = await simulate(recording(walked), { ...FEW, walks: 200 });
    await explore(recording(searched));
    expect(result).toMatchObject({ verdict: "simulated", walks: 200, steps: 3800, depth: 20 });
    expect(walked).toEqual(searched);
  });

  it.each([
    ["invariant", "x + y < 5", "INVARIANT"],
    ["invariant", "x < 6", "INVARIANT"],
    ["property", "[][x' # 3 \\/ y' < y + 2]_y", "PROPERTY"],
    ["property", "x = 0", "PROPERTY"],
    ["assertion", 'Assert(x + y < 5, "far")', "INVARIANT"],
    ["error", "10 \\div (3 - x) < 11", "INVARIANT"],
  ])("finds the %s in %s, and repeats it in one walk", async (kind, p, keyword) => {
    const model = await grid(p, keyword);
    const { verdict, violation, repeat } = await simulate(model, { ...FEW, walks: 200 });
    expect([verdict, violation?.kind]).toEqual([kind === "error" ? kind : "violated", kind]);
    expect(repeat.walks).toBe(1);
    expect((await simulate(model, repeat)).violation?.trace).toEqual(violation?.trace);
  });

  it("draws a seed that repeats it, and takes other walks with another seed", async () => {
    const model = await grid();
    const { actions, repeat } = await simulate(model, { walks: 3 });
    expect((await simulate(model, repeat)).actions).toEqual(actions);
    const other = await simulate(model, { ...FEW, seed: 99 });
    expect((await simulate(model, FEW)).actions).not.toEqual(other.actions);
  });

  it.each([
    ["x < 2 /\\ x' = x + 1", "", "deadlock"],
    ["x < 2 /\\ x' = x + 1", "CHECK_DEADLOCK FALSE", null],
    ["x' = IF x < 2 THEN x + 1 ELSE x", "", null],
    ["x' = x + 1", "CONSTRAINT Small", null],
    ["x' = x + 1 + 0 \\div (2 - x)", "", "error"],
  ])("of %s %s ends after three states, with violation %s", async (next, config, kind) => {
    const { violation, depth } = await simulate(await counter(next, config), FEW);
    expect([violation?.kind ?? null, depth]).toEqual([kind, 3]);
  });

  it.each([
    ["x # 9", "violated"],
    ["x # 8", "simulated"],
  ])("checks %s in an initial state outside the constraint: %s", async (invariant, verdict) => {
    const lines = ["VARIABLE x", "Init == x \\in {0, 9}", "Next == x' = x", "Small == x < 5"];
    const model = await inlineModel(
      [...lines, `Inv == ${invariant}`],
      `${NEXT} CONSTRAINT Small INVARIANT Inv`,
    );
    expect((await simulate(model, FEW)).verdict).toBe(verdict);
  });

  it("answers TLCGet with its mode and the position in the walk", async () => {
    const model = await counter(
      `TLCGet("config").mode = "simulate" /\\ x' = TLCGet("level") /\\ x' = x + 1`,
    );
    expect(await simulate(model, FEW)).toMatchObject({ verdict: "simulated", depth: 20 });
    expect((await explore(model)).violation?.kind).toBe("deadlock");
  });

  it.each([
    ["seconds", { maxSeconds: 0 }],
    ["interrupted", { signal: AbortSignal.abort() }],
  ])("that stops early (%s) neither passes nor blames a witness", async (stoppedBy, options) => {
    const result = await simulate(await grid("x = 9", "_POSSIBLE"), options);
    expect(result).toMatchObject({ verdict: "limit", stoppedBy, violation: null });
  });

  it.each([
    ["TRUE", "POSTCONDITION"],
    ["x = 0 => [](y < 9)", "PROPERTY"],
  ])("refuses %s as a %s", async (p, keyword) => {
    await expect(simulate(await grid(p, keyword))).rejects.toThrow("a simulation cannot check");
  });

  it("fails with a false assumption, and without an initial state", async () => {
    expect((await simulate(await counter("x' = x\nASSUME 1 > 2"))).violation?.kind).toBe(
      "assumption",
    );
    expect((await simulate(await counter("x' = x", "CONSTRAINT Large"))).verdict).toBe("error");
  });

  it.each([{ walks: 0 }, { depth: 1.5 }, { seed: 2 ** 32 }, { maxSeconds: Number.NaN }])(
    "refuses the option %o",
    async (options) => {
      await expect(simulate(await grid(), options)).rejects.toThrow(RangeError);
    },
  );
});

describe("a witness, in a search and in a simulation", () => {
  it.each([
    ["x = 3", true],
    ["x' = x + 2", true],
    ['TLCGet("level") = 1', true],
    // Generated, but beyond the constraint.
    ["x = 4", false],
    ["x' = 4", false],
  ])("%s is reached: %s", async (p, reached) => {
    const model = await grid(p, "_POSSIBLE");
    for (const result of [await explore(model), await simulate(model, FEW)]) {
      expect(result.witnesses).toMatchObject([{ name: "P", reached }]);
      expect(result.verdict === "violated").toBe(!reached);
      expect(result.violation?.kind).toBe(reached ? undefined : "witness");
    }
  });

  it("cannot be a temporal formula", async () => {
    await expect(grid("<>(x = 1)", "_POSSIBLE")).rejects.toThrow("a state predicate or an action");
  });
});
