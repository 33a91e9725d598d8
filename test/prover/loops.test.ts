/** Trials only guess what a loop does. An arbitrary round must confirm each guess. */
import { describe, expect, test } from "vitest";
import { Execution } from "../../prover/symbolic/execution.ts";
import { explore } from "./subset-runs.ts";

const ARGS = { a: 4, b: 0, xs: [1, 2, 3, 4, 5], ns: [], r: { p: 1, o: null } };
const START = "const out = [0]; let kept = [0], phase = null, n = 0, x = 0;";

/** The trials stop before they reach `late`. */
const round = (late: string) =>
  `out.push(1); kept = [b]; if (phase === "late") { ${late} } phase = phase === null ? 0 : "late";`;

function runOf(loop: string) {
  const run = new Execution();
  explore(run, `${START} ${loop} return out;`, ARGS);
  return run;
}

describe.each([
  "for (const e of xs) { # }",
  "for (let i = 0; i < a; i++) { # }",
  "while (n < a) { n += 1; # }",
  "xs.forEach(() => { # });",
  "const work = () => { # }; for (const e of xs) work();",
])("in a late round of %s", (loop) => {
  const doing = (late: string) => () => runOf(loop.replace("#", round(late)));

  test("a copy of a growing array is read", () => {
    expect(doing("kept = [...out];")).not.toThrow();
  });

  test.each([
    "kept = out;",
    "kept = { out }.out;",
    "kept = (() => out)();",
    "kept = b > 0 ? out : [0];",
    "kept = out.reverse();",
    "kept = xs.map(() => out)[0] ?? [0];",
    "for (const _ of xs) kept = out;",
  ])("the second name in %s is refused", (late) => {
    expect(doing(late)).toThrow("also gives it a second name");
  });

  test("a change of a further variable is refused", () => {
    expect(doing("x = 1;")).toThrow("a loop whose changes could not be found");
  });
});

test("an inner loop is also confirmed in the round that leaves the outer loop", () => {
  const inner = "let m = 0; while (m < a) m += 1;";
  const { conditions } = runOf(`for (const e of xs) { x = e; ${inner} if (m === e) break; }`);
  expect(conditions.filter(({ label }) => label.includes("f 2: it ends"))).toHaveLength(2);
});
