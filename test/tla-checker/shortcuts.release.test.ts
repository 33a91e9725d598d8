/** Backjumping and memoisation skip evaluations, and change no result. */
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { explore } from "../../tla-checker/index.ts";
import { setPrintSink } from "../../tla-checker/standard/index.ts";
import { SEED } from "../tools/seed.ts";
import { inlineModel } from "./inline-model.ts";

const OPERATORS = [
  "RECURSIVE Pick(_, _)",
  "Pick(n, v) == IF n = 0 THEN v ELSE Pick(n - 1, v)",
  "Twice(v) == v + v",
];
const verdictOf = async (formula: string) =>
  (await explore(await inlineModel([...OPERATORS, `ASSUME ${formula}`], ""))).verdict;

describe("a quantifier over several names", () => {
  const term = fc.constantFrom(
    "a",
    "b",
    "c",
    "1",
    "2",
    "sum",
    "Twice(b)",
    "Pick(a, c)",
    "[n \\in Nat |-> b][0]",
    "2 \\div (2 - c)",
  );
  const atom = fc.tuple(term, fc.constantFrom("=", "#", "<"), term).map((it) => it.join(" "));
  const joined = (part: fc.Arbitrary<string>) =>
    fc.tuple(part, fc.constantFrom("/\\", "\\/", "=>"), part).map((it) => `(${it.join(" ")})`);

  it("has the value or the error of nested quantifiers, which skip nothing", async () => {
    const agrees = async (q: string, formula: string) => {
      const body = `LET sum == a + c IN ${formula}`;
      const nested = await verdictOf(
        `${q} a \\in 0..2 : ${q} b \\in 0..2 : ${q} c \\in 0..2 : ${body}`,
      );
      expect(await verdictOf(`${q} a, b, c \\in 0..2 : ${body}`)).toBe(nested);
    };
    await fc.assert(fc.property(fc.constantFrom("\\A", "\\E"), joined(joined(atom)), agrees), {
      seed: SEED,
      numRuns: 300,
    });
  });

  it("prints for every combination", async () => {
    const printed: string[] = [];
    setPrintSink((text) => printed.push(text));
    await verdictOf("\\A a, b \\in 1..2 : PrintT(a)");
    expect(printed).toEqual(["1", "1", "2", "2"]);
  });

  it("fails at an element that does not fit a pattern that is never read", async () => {
    expect(await verdictOf("\\A a \\in {1}, <<b, c>> \\in {<<1, 2>>, <<1, 2, 3>>} : a = 1")).toBe(
      "error",
    );
  });
});

describe("a property is violated after it held for the same value of x", () => {
  it.each([
    "[][x' # 2]_x",
    "[][x # 2]_x",
    "[][x' # 1 \\/ y' < 3]_x",
    "[][x' # x]_y",
    "[](x = 1 => y < 3)",
    '[](x = 1 => TLCGet("level") < 3)',
    "[](x = 0 => ENABLED Next)",
  ])("%s", async (p) => {
    const next = "Next == y < 7 /\\ y' = y + 1 /\\ x' = <<1, 0, 1, 0, 2, 0, 0>>[y']";
    const lines = ["VARIABLES x, y", "Init == x = 0 /\\ y = 0", next, `P == ${p}`];
    const { violation } = await explore(await inlineModel(lines, "INIT Init NEXT Next PROPERTY P"));
    expect(violation?.name).toBe("P");
  });
});
