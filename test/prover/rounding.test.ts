/** The prover refuses code in which JavaScript might round, and leaves other code alone. */
import { expect, test } from "vitest";
import { defaultTiming } from "../../host/index.ts";
import { kernelConfig } from "../../kernel/index.ts";
import { KERNEL_BOUNDS, LEMMA_BOUNDS } from "../../prover/raft/input-bounds.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { floorAt } from "../../shell/identity/record.ts";
import { ASSUMPTIONS_WITH_HOST } from "../../spec/statement/assumptions.ts";
import { type Arguments, anyGrowingBody, largeArguments } from "./subset-programs.ts";
import { checkPrograms, demandExact, explore, inNode } from "./subset-runs.ts";

const INDEX = 2 ** 44;
const ARGS = { a: INDEX, b: 1000, xs: Array(40).fill(INDEX), ns: [], r: { p: 1, o: null } };

function check(body: string, args: Arguments = ARGS) {
  const run = new Execution();
  explore(run, body, args, "const seen = (n) => n");
  demandExact(run, args);
}

test.each([
  "return a * 256 + b;",
  "let x = 0; for (const e of xs) x += e; return x + 1;",
  "let x = 0; for (let i = 0; i < a; i++) x = Math.max(x, i + a); return x + 1;",
  "let x = 0; for (let i = 0; i < a; i++) x = Math.floor((x + a) / 2); return x + 1;",
  "let x = 0; for (const e of xs) for (const f of xs) if (e < f) x++; return x * 2;",
  "let x = 0; for (const n of ns) x += n.length + 16; return x + 1;",
  "let x = 0; for (let i = 0; i < ns.length; i++) x += ns[i].length; return x + 1;",
  "return [...ns, ns[0] ?? ''].reduce((sum, n) => sum + n.length, 0) + 1;",
  "return ns.filter((n) => n !== '').reduce((sum, n) => sum + n.length, 0) + 1;",
  `let low = 0, high = a; while (low < high) { const middle = Math.floor((low + high) / 2);
    if (middle < b) low = middle + 1; else high = middle; } return low - 1;`,
  "return xs.toSorted((m, n) => n - m)[0] + 1;",
  "let x = 0; for (let i = 0; i < 1000; i++) x += 3; return x;",
  "let x = 0; for (let i = 0; i < 2 ** 25; i++) x += b; return x;",
  "return Math.min(a, Number.MAX_SAFE_INTEGER) < b;",
])("%s is exact", (body) => {
  expect(() => check(body)).not.toThrow();
});

test.each([
  "return a * 512;",
  "return -a * 256 - a * 256;",
  "return a + Number.MAX_SAFE_INTEGER - Number.MAX_SAFE_INTEGER;",
  "let x = Math.max(a, Number.MAX_SAFE_INTEGER); x++;",
  "return (b > 0 ? a * 32 : 0) * 32;",
  "return xs.map((e) => ({ p: e * 32 }))[0].p * 32;",
  "let x = 1; for (let i = 0; i < b; i++) x *= 2;",
  "let x = 1, y = 1; for (let i = 0; i < b; i++) { const z = x + y; x = y; y = z; }",
  "let x = 0; for (let i = 0; i < b; i++) x += a;",
  "let x = 0; for (let i = 0; i < b; i++) x += 2 ** 44;",
  "let x = 0, n = 0; while (n < b) { n++; x += a; }",
  "let x = 0; for (const e of xs) for (const f of xs) x += f;",
  "let x = 1; for (const e of xs) { const n = x; for (let i = 0; i < n; i++) x += b; }",
  "let x = 0; for (const e of xs) x = e * 32; return x * 32;",
  "const out = []; for (const e of xs) out.push({ p: e * 32 }); return out[0].p * 32;",
  "return xs.reduce((x) => x + x, a);",
  "return xs.reduce((x, e) => x + e, 0) * 16;",
  "let x = 0; xs.some((e) => { x += e; return false; }); return x * 16;",
  "return xs.toSorted((m, n) => m + (2 ** 52 - 1) * 2 - (n + (2 ** 52 - 1) * 2));",
  "return xs.map((e) => e * 32).toSorted((m, n) => m - n)[0] * 32;",
  "let x = 0; for (let i = 0; i < a; i++) x += (ns[0] ?? '').length;",
  "const n = Number(ns[0] ?? ''); return Number.isSafeInteger(n) ? n + 2 : 0;",
])("%s is refused", (body) => {
  expect(() => check(body)).toThrow("a calculation that could reach 2^53");
});

test("no random program that is accepted leaves the safe integers in Node", async () => {
  const top = "const seen = (n) => { if (!Number.isSafeInteger(n)) throw n; return n; }";
  const isExact = (body: string, args: Arguments) => {
    check(body, args);
    expect(inNode(body, args, top)).toBeInstanceOf(Array);
    return "compared" as const;
  };
  const sample = { bodies: anyGrowingBody, inputs: largeArguments, share: 1 / 4 };
  await checkPrograms(isExact, { ...sample, depth: 2, numRuns: 300 });
});

const boundOf = (name: string) => LEMMA_BOUNDS.of(name) as number;

test("the theorem names the bounds that the prover uses", () => {
  const powers = [...ASSUMPTIONS_WITH_HOST.numbers.matchAll(/2\^(\d+)/g)].map(
    ([, it]) => 2 ** Number(it),
  );
  const fields = ["s.currentTerm", "timing.electionTimeout", "input.voters"].map(boundOf);
  expect(powers).toEqual([...fields, LEMMA_BOUNDS.characters, boundOf("floor")]);
});

test("no input of the kernel has a bound on its voters, whatever its name", () => {
  for (const name of ["event", "input", "renamed"])
    expect(KERNEL_BOUNDS.of(`${name}.voters`)).toBeUndefined();
});

test("the default settings keep those bounds, and so do the clocks of the year 2100", () => {
  const now = Date.UTC(2100, 0);
  expect(now).toBeLessThan(boundOf("clock.wall") / 4);
  expect(floorAt(now)).toBeLessThan(boundOf("floor"));
  const { maxCommandChars: _, ...settings } = { ...kernelConfig("n1"), ...defaultTiming };
  for (const [name, value] of Object.entries(settings))
    if (Number.isFinite(value)) expect(value, name).toBeLessThan(boundOf(`settings.${name}`));
});
