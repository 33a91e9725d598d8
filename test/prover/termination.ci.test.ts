/** A program that may run for ever is not proved, and its replay ends. */
import { afterAll, expect, test } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { discharge } from "../../prover/discharge.ts";
import { withRoundLimit } from "../../prover/interpreter/round-limit.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { explore } from "./subset-runs.ts";

const z3 = await loadZ3();
afterAll(z3.close);

function openIn(body: string): readonly string[] {
  const run = new Execution();
  explore(run, body, { a: 4, b: 0, xs: [3, 1, 2], ns: ["v", "u"], r: { p: 1, o: null } });
  const { open } = discharge(z3, run, { topics: [], steps: 100_000, seed: 0, mostOpen: 1 });
  return open.map(({ label }) => label);
}

test.each([
  "while (b < a) b += 1;",
  "while (a >= b && xs.length > 0) a -= 2;",
  "for (let i = 0; i <= a; i += 3) if (i > 1) continue;",
  "while (xs.length > 0) xs = xs.slice(1);",
  "while (b < a) { let i = 0; while (i < b) i++; b++; }",
  "for (;;) return 1;",
])("it is proved that this ends: %s", (body) => {
  expect(openIn(body)).toEqual([]);
});

const ENDLESS = [
  "for (;;);",
  "while (true) if (a < 0) break;",
  "while (b < a) b -= 1;",
  "while (b < a) { b += 1; a += 1; }",
  "while (b < a) { if (b === 2) continue; b += 1; }",
  "while (b < a || a > 0) b += 1;",
  "while (b !== a) b += 3;",
  "while (b < Infinity) b += 1;",
  "for (let i = 0; i < a; i++) i -= 1;",
  "for (let i = 0; i < a; i++) a += 1;",
  "const p = [1]; for (let i = 0; i < p.length; i++) p.push(i);",
  "const back = () => { b -= 1; }; while (b < a) { b += 1; back(); }",
  "while (b < a) { b += 1; if (b === 3) { while (a > 0); break; } }",
  "while (b < a) while (a > 0);",
];

test.each(ENDLESS)("it is not proved that this ends: %s", (body) => {
  expect(openIn(body)).toEqual([expect.stringContaining("it ends")]);
});

test.each(ENDLESS)("a replay stops this: %s", (body) => {
  const text = withRoundLimit(new Map([["f.js", body]])).get("f.js") as string;
  expect(() => new Function("a", "b", text)(4, 0)).toThrow("the loop at f.js:1 was stopped");
});

test.each([
  ["const p = [1]; for (const [, e] of p.entries()) p.push(e);", "may have an alias"],
  ["const p = [1]; for (const e of a > 0 ? p : []) p.push(e);", "may have an alias"],
  ["const p = [1]; for (const e of p.reverse()) p.push(e);", "may have an alias"],
  ["const p = [1], grow = () => p.push(1); for (const e of p) grow();", "may have an alias"],
  ["const p = new Set(ns); for (const e of p) { p.delete(e); p.add(e); }", "may have an alias"],
  ["xs.some(() => { for (;;); });", "such a loop inside a callback"],
  ["for (const e of xs) while (e > 0);", "such a loop inside a callback"],
  ["do {} while (true);", "a do while statement"],
  ["const g = (n) => (n > 0 ? g(n + 1) : 0); g(a);", "a recursion that does not end"],
  ["const g = (h) => h(h); g(g);", "a recursion that does not end"],
])("this is refused: %s", (body, reason) => {
  expect(() => openIn(body)).toThrow(reason);
});
