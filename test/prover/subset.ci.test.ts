/** The prover gives a program the meaning that Node gives it, or refuses it. */
import { afterAll, describe, expect, test } from "vitest";
import { loadZ3 } from "../../lib/z3.ts";
import { discharge } from "../../prover/discharge.ts";
import { Program } from "../../prover/interpreter/program.ts";
import { sourcesOf } from "../../prover/raft/sources.ts";
import { Subject } from "../../prover/raft/subject.ts";
import { Effects } from "../../prover/raft/transition.ts";
import { Script } from "../../prover/smt/script.ts";
import { app, FALSE, forgetTerms } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { limit, optional } from "../../prover/symbolic/shapes.ts";
import { INFINITY, isType, truthy, Unsupported } from "../../prover/symbolic/values.ts";
import { type Arguments, anyGrowingBody, anyLateBody, largeArguments } from "./subset-programs.ts";
import { checkPrograms, checkProof, checkUnrolled, explore } from "./subset-runs.ts";

const z3 = await loadZ3();
afterAll(z3.close);

const ARGS: Arguments = { a: 4, b: 0, xs: [3, 1, 2], ns: ["v", "u"], r: { p: 1, o: null } };

describe("random programs", () => {
  test("an unrolled run has Node's result", async () => {
    await checkPrograms((body, args) => checkUnrolled(z3, body, args), { depth: 2, numRuns: 12 });
  });

  test("no proof excludes Node's result", async () => {
    await checkPrograms((body, args) => checkProof(z3, body, args), { depth: 2, numRuns: 8 });
  });

  test("nor does one with a loop that changes its behaviour late", async () => {
    // Many of these programs are meant to be refused.
    const sample = { bodies: anyLateBody, inputs: largeArguments, share: 1 / 8 };
    await checkPrograms((body, args) => checkProof(z3, body, args), {
      ...sample,
      depth: 1,
      numRuns: 50,
    });
  });

  test("nor does one with large numbers", async () => {
    const sample = { bodies: anyGrowingBody, inputs: largeArguments, depth: 1, numRuns: 50 };
    await checkPrograms(
      (body, args) => checkProof(z3, body, args, "const seen = (n) => n"),
      sample,
    );
  });
});

describe("a number is read back from its template", () => {
  const body = (pattern: string) =>
    `const [, digits] = /${pattern}/.exec(\`lease \${a}\`) ?? []; return Number(digits) === a;`;
  const PATTERN = String.raw`^lease (\d{1,16})$`;
  const powers = Array.from({ length: 16 }, (_, k) => 10 ** k);

  test("as in Node, for each length and sign", () => {
    for (const a of [-1, ...powers.flatMap((it) => [it - 1, it]), Number.MAX_SAFE_INTEGER])
      expect(checkProof(z3, body(PATTERN), { ...ARGS, a })).toBe("compared");
  });

  test.each([
    [PATTERN, true],
    [PATTERN.replace("16", "2"), false],
    [PATTERN.replace("lease", "lapse"), false],
  ])("by %s it is proved: %s", (pattern, isProved) => {
    const run = new Execution();
    const { value } = explore(run, body(pattern), { ...ARGS, a: 300 }) ?? {};
    run.require(truthy(value), "it is read back");
    const { open } = discharge(z3, run, { topics: [], steps: 100_000, seed: 0, mostOpen: 1 });
    expect(open.length === 0).toBe(isProved);
  });
});

describe("no proof excludes what Node does with", () => {
  test.each([
    [
      "a variable that is a boolean or a number after a loop",
      `let v = 7; for (const e of xs) v = e > 2 ? false : 7; if (v === true) return [0];
        return [v];`,
      "compared",
    ],
    [
      "fields whose names look like paths",
      `let v = { "p.q": 0, p: { q: 0 } }; for (const e of xs) v = { "p.q": e, p: { q: 0 } };
        return v["p.q"] === v.p.q;`,
      "compared",
    ],
    [
      "an assignment before a declaration",
      `const make = () => { const set = () => { late = 2; }; if (a > 0) return set;
        let late = 1; return set; }; make()(); return 0;`,
      "throws",
    ],
    ["Number without an argument", "return Number() === 0;", "compared"],
    [
      "a function that escapes before a declaration",
      `const make = () => { const get = () => late; if (a > 0) return get; const late = 1;
        return get; }; return make()();`,
      "throws",
    ],
  ])("%s", (_, body, outcome) => {
    expect(checkProof(z3, body, ARGS)).toBe(outcome);
  });
});

describe("is refused, with its place:", () => {
  const counter =
    "const next = (() => { let n = 0; return (c) => { if (c) n = 5; return n; }; })()";
  test.each<[body: string, what: string, top?: string]>([
    ["return xs.reduce(Math.max, 0);", "a callback that takes the array"],
    ...["every", "filter", "find", "findIndex", "findLast", "findLastIndex", "forEach"]
      .concat("map", "some", "toSorted")
      .map((it): [string, string] => [`[].${it}(null);`, "a callback that is no known function"]),
    ["[].reduce(null, 0);", "a callback that is no known function"],
    ["for (const r in r);", "r before its declaration"],
    ["for (const xs of xs);", "xs before its declaration"],
    ["for (let a = a; a < 9; a++);", "a before its declaration"],
    ["for (let a = a; a < 9; a += 2);", "a before its declaration"],
    ["switch (b) { case a: let a; }", "a before its declaration"],
    ["return ((a = a) => a)();", "a before its declaration"],
    ["return xs.map((e, k, all) => all.length);", "a callback that takes the array"],
    [
      "let n = 0; xs.toSorted((p, q) => { n++; return p - q; });",
      "a callback that changes a variable",
    ],
    ["let n = 0; return xs.map(() => n++);", "a callback that changes a variable"],
    ["if (false) { var LIMIT; } return LIMIT;", "a declaration with var", "const LIMIT = 1"],
    ["return Number.isInteger(a > 0 ? a / 2 : 1);", "a test of the type of a quotient"],
    ["return Number(ns[0] ?? '') === Infinity;", "=== on numbers that are no integers"],
    ["return xs.toSorted();", "this array as a list of names"],
    ["xs.push(1);", "push on an array that may have an alias"],
    ["const p = [], q = p; p.push(1); return q;", "push on an array that may have an alias"],
    ["const p = [1]; for (const e of p) p.push(e);", "push on a collection that may have an alias"],
    ["r.p = 1;", "an assignment to a field of a record or an array"],
    ["xs[0] = 1;", "an assignment to this"],
    ["return r === r;", "=== on two objects"],
    ["return { get p() { return 1; } };", "a getter or setter"],
    ["return r.constructor;", "the field constructor, which every object inherits"],
    ["return { __proto__: r };", "a field named __proto__"],
    ["return [1, , 2];", "an array with a hole"],
    ["return a * b;", "a product of two variables"],
    ["return a / b;", "a divisor that is no positive constant"],
    ["return a | 0;", "the operator |"],
    ["return a == b;", "==, unless it compares with null"],
    ["return 'a' < 'b';", "an operator or function of numbers on this"],
    ["return NaN;", "the name NaN"],
    ["return Math.random();", "Math.random"],
    ["return Object.keys(r)[0];", "the order of the keys of this record"],
    ["try { return 1; } catch { return 2; }", "a try statement"],
    [
      "for (let i = 0; i < a; i += 2) xs.map(() => i);",
      "a function that uses the counter of such a loop",
    ],
    ["return /a/g.test('a');", "a regular expression with a state"],
  ])("%s", (body, what, top) => {
    const run = new Execution();
    expect(() => explore(run, body, ARGS, top)).toThrow(new Unsupported(what));
    expect(run.place).toBe("f.js:2");
  });

  test.each([
    ["calls", "return next(a > 9);", counter],
    ["constants", "return first;", `${counter}; const first = next(true)`],
  ])("a variable that lives on between %s", (_, body, top) => {
    const run = new Execution();
    expect(() => explore(run, body, ARGS, top)).toThrow("outlives a call");
    expect(run.place).toBe("f.js:1");
  });

  test("a transition whose list of effects all steps share", () => {
    const [sources, file, run] = [new Map(sourcesOf()), "kernel/transition.ts", new Execution()];
    const text = (sources.get(file) as string).replace("effects: [],", "effects: NONE,");
    sources.set(file, `${text}const NONE = [];`);
    expect(() => new Subject(run, sources)).toThrow("a begin that does not return");
    expect(run.place).toContain(file);
  });

  test("a loop over the effects, which may grow while it runs", () => {
    const run = new Execution();
    const hooks = { models: { "t.js": { effects: new Effects(run, () => {}) } } };
    const text =
      'import { effects } from "./t.js";\nexport function f() { for (const _ of effects); }';
    const program = new Program(run, new Map([["f.js", text]]), hooks);
    program.load("f.js");
    expect(program.function("f.js", "f")).toThrow("a loop over the list of effects");
    expect(run.place).toBe("f.js:2");
  });
});

test("a choice inside a choice keeps all its alternatives", () => {
  forgetTerms();
  expect(isType(optional(limit).any("x", []), INFINITY)).not.toBe(FALSE);
});

test("a symbol cannot have two sorts", () => {
  const script = new Script("proof");
  script.textOf(app("x", "Bool"));
  expect(() => script.textOf(app("x", "Int"))).toThrow("x has two sorts");
});
