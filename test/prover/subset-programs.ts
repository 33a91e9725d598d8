/** Small programs of the prover's subset, and arguments for them. */
import * as fc from "fast-check";

/** The parameters of every program. */
export interface Arguments {
  readonly a: number;
  readonly b: number;
  readonly xs: readonly number[];
  readonly ns: readonly string[];
  readonly r: { readonly p: number; readonly q?: number; readonly o: { p: number } | null };
}

/** With `anyArguments`, no array that a program searches, and no loop, is longer. */
export const LONGEST = 4;

const small = fc.integer({ min: -3, max: 4 });

export const anyArguments: fc.Arbitrary<Arguments> = fc.record({
  a: small,
  b: small,
  xs: fc.array(small, { maxLength: LONGEST - 1 }),
  ns: fc.array(fc.constantFrom("u", "v", ""), { maxLength: LONGEST - 1 }),
  r: fc.record(
    { p: small, q: small, o: fc.option(fc.record({ p: small })) },
    { requiredKeys: ["p", "o"] },
  ),
});

const large = fc
  .tuple(fc.integer({ min: 38, max: 52 }), fc.constantFrom(1, 1, 1, -1), small)
  .map(([bits, sign, offset]) => sign * 2 ** bits + offset);

/** For loops with more rounds than the prover has trials, and for numbers near 2^53. */
export const largeArguments: fc.Arbitrary<Arguments> = fc.record({
  a: large,
  b: fc.integer({ min: 0, max: 12 }),
  xs: fc.oneof(...[small, large].map((it) => fc.array(it, { minLength: 4, maxLength: 12 }))),
  ns: fc.constant([]),
  r: fc.record({ p: small, o: fc.constant(null) }),
});

/** In a rule, `#X` stands for a text of the kind `X`. The first list of a kind ends a recursion. */
const GRAMMAR: Readonly<Record<string, readonly [leaves: string[], rules: string[]]>> = {
  // Integers. `e` is the element of the nearest loop or callback.
  I: [
    ["a", "b", "x", "y", "e", "e", "0", "1", "2", "(-1)", "r.p", "xs.length"],
    [
      ...["(#I + #I)", "(#I - #I)", "(#I * -2)", "(#I % 3)", "(- #I)", "Math.abs(#I)"],
      ...["Math.floor(#I / 2)", "Math.ceil(#I / 3)", "Math.trunc(#I / 2)", "Math.min(#I, #I)"],
      ...["Math.max(#I, #I)", "Math.min(#I, Infinity)", "(#B ? #I : #I)", "(#I || #I)"],
      ...["(#I && #I)", "(#U ?? #I)", "(#U ?? #I)", "#A.length", "#A.indexOf(#I)", "#R.p"],
      ...["#A.findIndex((e) => #B)", "#A.findLastIndex((e) => #B)", "ns.indexOf(#N)"],
      ...["#A.reduce((sum, e) => sum + e, #I)", "((e, d = #I) => e - d)(#I, #U)"],
      ...["(({ p, q = 7 }) => p - q)(#R)", "Object.keys(#R).length"],
    ],
  ],
  // Integers or undefined.
  U: [
    ["r.q", "r.o?.p", "xs[a]", "xs.at(b)"],
    ["#A[#I]", "#A.at(#I)", "#A.find((e) => #B)", "#A.findLast((e) => #B)", "#R.q"],
  ],
  B: [
    ["(a < b)", "(e > 0)", "(x === e)", "(e <= a)", "(r.o === null)"],
    [
      ...["(#I < #I)", "(#I >= #I)", "(#I === #I)", "(#U !== #U)", "(#U == null)", "(!#I)"],
      ...["(#B && #B)", "(#B || #B)", "(!#B)", "#A.some((e) => #B)", "#A.every((e) => #B)"],
      ...["#A.includes(#I)", "ns.includes(#N)", "seen.has(#N)", '("q" in #R)', "(#N === #N)"],
      ...["(#I / 2 < #I)", '(typeof #U === "number")', "(!#N)", "[...seen].includes(#N)"],
    ],
  ],
  N: [['"u"', '"v"', '""', '(ns[0] ?? "w")'], ['(ns.at(#I) ?? "u")']],
  A: [
    ["xs", "xs", "[a, b]", "[...xs, a]", "[b].concat(xs)"],
    [
      ...["#A.slice(#I)", "#A.slice(#I, #I)", "#A.map((e, k) => #I + k)", "#A.toReversed()"],
      ...["#A.filter((e) => #B)", "(#B ? #A : #A)", "[#I, #I, #I]", "[...#A].reverse()"],
    ],
  ],
  R: [
    ["r", "({ p: a })", "({ p: x, q: undefined })"],
    ["({ ...#R, p: #I })", "({ q: #I, ...#R })", "({ ...#R, ...(#B && { q: #I }) })"],
  ],
  // Statements.
  S: [
    ["x += 1;", "y = x - e;", "out.push(e);", "x = x * 2 + b;"],
    [
      ...["x = #I;", "y += #I;", "y = x++ - #I;", "x ||= #I;", "out.push(#I);", "out.unshift(#I);"],
      ...[
        "if (#B) { #S } else { #S }",
        "if (#B) return [#I];",
        "{ const d = #I; { const e = d; #S } }",
      ],
      ...[
        "{ const all = #A; for (const e of all) { #L #L } }",
        "for (const [k, e] of xs.entries()) { y += k; #L }",
      ],
      ...["for (let e = 0; e < xs.length; e++) { #L }", "for (let e = a; e >= 1; e--) { #L }"],
      ...["{ let n = 0; while (n < b) { n += 1; #L } }", "#A.forEach((e) => { y += #I; });"],
      ...["switch (#I) { case 0: #S case 1: #S break; default: #S case 2: #S }"],
      ...[
        "{ const f = () => x++; y = f() - 2 * f(); }",
        "{ const [h = 5, ...t] = #A; x = h; y = t.length; }",
      ],
      ...["y = xs.toSorted((m, n) => n - m)[#I] ?? 9;", "x = xs.with(#I, #I)[0];"],
      ...["x = r.o.p;", 'if (#B) throw new Error("no");'],
    ],
  ],
  // A loop whose rounds show in the result.
  F: [
    ["for (const e of xs) { if (e % 2) continue; y += e; }"],
    [
      "for (const e of [a, ...xs]) { #L y += 1; }",
      "for (let e = -1; e <= xs.length - 1; e++) { #L y += e; }",
    ],
  ],
  // Statements in a loop.
  L: [
    ["x += 1;", "if (e > a) break;", "if (e < b) continue;", "if (e === b) return [e, x];"],
    ["#S", "if (#B) break;", "if (#B) continue;", "if (#B) { #S break; }", "if (#B) return [e];"],
  ],
  // Integers that may grow. Each calculation passes its result through `seen`.
  G: [
    ["a", "x", "x", "y", "e", "1", "o.p", "(list[0] ?? 0)", "(list.at(-1) ?? 0)"],
    [
      ...["seen(#G + #G)", "seen(#G + #G)", "seen(#G - #G)", "seen(#G * 3)", "seen(#G * -64)"],
      ...["Math.floor(#G / 2)", "(#G % 7)", "Math.max(#G, #G)", "Math.min(#G, #G)", "Math.abs(#G)"],
      ...["(e > b ? #G : #G)", "xs.reduce((x, e) => #G, #G)", "(xs.map((e) => #G)[1] ?? 0)"],
      ...[
        "(xs.find((e) => #G > 0) ?? 0)",
        "((e) => #G)(#G)",
        "(seen(seen(a * 512) + b) > 0 ? 1 : 0)",
      ],
    ],
  ],
  // Statements that keep such integers.
  K: [
    ["x = #G;", "x = seen(x + #G);", "y = #G;", "o = { p: #G };", "list = [...list, #G];"],
    [
      ...["for (const e of xs) { #K #K }", "for (let e = 0; e < b; e++) { #K }", "{ #K #K }"],
      ...["{ let n = 0; while (n < b) { n += 1; #K } }", "xs.forEach((e) => { #K });"],
      ...["xs.some((e) => { x = #G; return false; });", "if (e > 0) { #K } else { #K }"],
      ...["for (const e of xs) { #K if (e === 3) break; }", "x = seen(x + #G);", "y = #G;"],
      "x = xs.toSorted((m, n) => seen(m - n))[0] ?? 0;",
    ],
  ],
  // What a loop does only in a late round, which trials may not reach.
  D: [
    [
      ...["kept = out;", "kept = { list: out }.list;", "kept = ((it) => it)(out);"],
      ...["kept = (() => out)();", "kept = b < 0 ? [0] : out;", "kept = [...out];"],
      ...["kept = out.slice(1);", "x += 1;", "y = 1;", "x = null;", "break;", "kept = [e];"],
    ],
    ["for (const e of xs) { #D }", "if (b >= 0) { #D }"],
  ],
};

function textOf(kind: string, depth: number): fc.Arbitrary<string> {
  const [leaves, rules] = GRAMMAR[kind] as (typeof GRAMMAR)[string];
  const leaf = fc.constantFrom(...leaves).chain((it) => filled(it, 1));
  if (depth === 0) return leaf;
  const inner = fc.constantFrom(...rules).chain((rule) => filled(rule, depth - 1));
  return fc.oneof({ arbitrary: leaf, weight: 1 }, { arbitrary: inner, weight: depth * 2 });
}

function filled(rule: string, depth: number): fc.Arbitrary<string> {
  const parts = rule.split(/#([A-Z])/);
  return fc
    .tuple(...parts.map((it, at) => (at % 2 === 0 ? fc.constant(it) : textOf(it, depth))))
    .map((texts) => texts.join(""));
}

/** The body of a function that returns an array of integers. */
export function anyBody(depth: number): fc.Arbitrary<string> {
  const start = 'let x = a, y = 0; const e = b, out = [], seen = new Set(ns); seen.delete("v");';
  const values = "const values = [#I, #B ? 1 : 0];";
  return filled(`${start} #S #F #S ${values} return [x, y, ...values, ...out];`, depth);
}

/** A body whose numbers may pass 2^53. It needs a function `seen`, which returns its argument. */
export function anyGrowingBody(depth: number): fc.Arbitrary<string> {
  const start = "let x = a, y = 1, o = { p: b }, list = [b]; const e = b;";
  return filled(`${start} #K return [x, y, #G];`, depth);
}

/** A body with a loop that changes its behaviour in the third round. */
export function anyLateBody(depth: number): fc.Arbitrary<string> {
  const start = "let x = 0, y = 0, kept = [0], phase = null; const out = [0];";
  const push = "const size = kept.length; out.push(1); if (kept.length !== size) y = 1;";
  const late = 'kept = [b]; if (phase === "late") { #D } phase = phase === null ? 0 : "late";';
  return filled(`${start} for (const e of xs) { x += 1; ${push} ${late} } return [x, y];`, depth);
}
