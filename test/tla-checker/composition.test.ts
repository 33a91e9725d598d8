/** `A \cdot B`. The results for `Composition.tla` are TLC's. The others follow from §16.2.3. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { explore, loadFile } from "../../tla-checker/index.ts";
import { FOLDERS } from "../tools/tla-cases.ts";
import { graphOf } from "./graph.ts";
import { inlineModel } from "./inline-model.ts";

function load(config: string) {
  return loadFile(join(FOLDERS.corners, "Composition.tla"), join(FOLDERS.corners, config));
}

it("compositions have TLC's graph, and intermediate states count as generated", async () => {
  const model = await load("Composition.cfg");
  const counts = { generated: 101, distinct: 12, depth: 5 };
  expect(await explore(model)).toMatchObject({ verdict: "exhausted", ...counts });
  expect(await graphOf(model)).toEqual({
    states: 12,
    edges: 48,
    hash: "99b2dbded56977857bbed3ed45e0d8aebbde80d0acac206ebbee30a2c2aa4151",
  });
});

it.each([
  ["Composition-enabled.cfg", "NeverOdd"],
  ["Composition-property.cfg", "OnlyWraps"],
])("%s violates %s in one step", async (config, name) => {
  const { violation } = await explore(await load(config));
  expect(violation).toMatchObject({ name, trace: { length: 2 } });
});

/** One step from x = 1 and y = 0. */
async function step(next: string, invariant = "TRUE", ...definitions: readonly string[]) {
  const lines = [
    "VARIABLES x, y",
    "Double == x' = 2 * x /\\ y' = y",
    ...definitions,
    "Init == x = 1 /\\ y = 0",
    `Next == x = 1 /\\ ${next}`,
    `Inv == x = 1 \\/ ${invariant}`,
  ];
  return explore(
    await inlineModel(lines, "INIT Init NEXT Next INVARIANT Inv CHECK_DEADLOCK FALSE"),
  );
}

it.each([
  ["a LET", "LET v == x + 0 IN v = 1 /\\ (Double \\cdot (x' = x /\\ y' = v + v))", 4],
  ["a bound name", "\\E v \\in {x} : Double \\cdot (x' = x /\\ y' = v + v)", 2],
  ["a later conjunct", "(Double \\cdot (x' = x)) /\\ y' = x", 1],
])("%s is read in the state that substitution gives it", async (_, next, y) => {
  const result = await step(next, `(x = 2 /\\ y = ${y})`);
  expect(result).toMatchObject({ verdict: "exhausted", distinct: 2 });
});

it("an intermediate state may lack a variable, unless that is read", async () => {
  const unread = await step("((x' = 2) \\cdot (x' = x /\\ y' = 3))", "y = 3");
  expect(unread).toMatchObject({ verdict: "exhausted", distinct: 2 });
  for (const second of ["Double", "(UNCHANGED <<x, y>>)"]) {
    const { violation } = await step(`((x' = 2) \\cdot ${second})`);
    expect(violation?.error?.message).toContain("y is read before it is assigned");
  }
});

it("a composition in a RECURSIVE operator is refused", async () => {
  const power = "Power(n) == IF n = 1 THEN Double ELSE Double \\cdot Power(n - 1)";
  await expect(step("Power(2)", "TRUE", "RECURSIVE Power(_)", power)).rejects.toThrow(
    "\\cdot in a RECURSIVE operator or a function is not supported",
  );
});
