/** Time limits and Ctrl-C end work that would take years. */
import { describe, expect, it } from "vitest";
import { file, quorateJson, reportOf } from "../run.ts";

function endless(name: string, units: string, next = "x' = x"): string {
  file(`${name}.cfg`, "INIT Init NEXT Next INVARIANT Inv");
  return file(
    `${name}.tla`,
    `---- MODULE ${name} ----
EXTENDS Integers, TLC
VARIABLE x
TypeOK == x \\in Nat  Init == x \\in 0..1
${units}
Next == ${next}
====`,
  );
}

const SUMS = "\\A a, b, c \\in 1..100000 : a + b + c > x";
const evaluation = endless("LongEvaluation", `Inv == PrintT(x) /\\ ${SUMS}`);
const constant = endless("LongConstant", `Long == ${SUMS.replace("x", "0")}  Inv == Long`);
const loading = endless(
  "LongLoading",
  "Inv == TRUE  Set(i) == x' = i",
  `\\E i \\in {j \\in 1..2 : ${SUMS.replace("x", "j")}} : Set(i)`,
);
const doublings = Array.from({ length: 60 }, (_, i) => `D${i + 1} == D${i} /\\ D${i}`);
const translation = endless(
  "LongTranslation",
  `D0 == x < 2\n${doublings.join("\n")}\nInv == ~~D60`,
);
const cubes = endless("LongSolving", "Inv == \\A a, b, c \\in Nat \\ {0} : a*a*a + b*b*b # c*c*c");
const solving = ["prove", cubes, "--steps", "4000000000"];

describe("--max-seconds", () => {
  it.each([
    ["one evaluation of a search", ["check", evaluation]],
    ["one evaluation of a simulation", ["check", constant, "--simulate"]],
    ["the solver", solving],
  ])("ends %s", async (_what, words) => {
    const result = await quorateJson(["tla", ...words, "--max-seconds", "1"]);
    expect(result).toMatchObject({ code: 3, stoppedBy: "seconds" });
  });

  it.each([
    ["an evaluation while the model is loaded", ["check", loading]],
    ["the translation of a proof", ["prove", translation]],
  ])("ends %s, with the usual report", async (_what, words) => {
    expect(await reportOf(["tla", ...words, "--max-seconds", "1"])).toMatchSnapshot();
  });
});

describe("Ctrl-C", () => {
  it.each([
    ["one evaluation", ["check", evaluation]],
    ["the solver", solving],
  ])("ends %s", async (_what, words) => {
    const result = await quorateJson(["tla", ...words], { signal: "SIGINT" });
    expect(result).toMatchObject({ code: 130, stoppedBy: "interrupted" });
  });
});
