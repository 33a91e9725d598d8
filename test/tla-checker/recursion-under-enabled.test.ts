import { expect, it } from "vitest";
import { inlineModel } from "./inline-model.ts";

it("a function may apply itself under the ENABLED of two instances in turn", async () => {
  const lines = [
    ...["---- MODULE N ----", "VARIABLE v", "Can(A) == ENABLED (v' = v /\\ A)", "===="],
    "VARIABLE x",
    "I == INSTANCE N WITH v <- x + 1",
    "J == INSTANCE N WITH v <- x + 2",
    "f[n \\in 0..5] == IF n = 0 THEN x # 2 ELSE x # n + 4 /\\ I!Can(J!Can(f[n - 1]))",
    "Init == x \\in 1..5",
    "Next == UNCHANGED x",
    "Inv == ENABLED f[5]",
  ];
  const model = await inlineModel(lines, "INIT Init NEXT Next INVARIANT Inv");
  const values = [1, 2, 3, 4, 5].map((x) => model.invariants[0]?.holds([x], null));
  expect(values).toEqual([true, false, true, true, false]);
});
