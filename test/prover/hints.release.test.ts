/** No hint proves what is false: random ones, of any form, for a loop that miscounts. */
import * as fc from "fast-check";
import { afterAll, expect, it } from "vitest";
import { discharge } from "../../prover/discharge.ts";
import { HINTS, KERNEL, Subject } from "../../prover/raft/subject.ts";
import { app, forgetTerms, le, type Term, ZERO } from "../../prover/smt/terms.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { names } from "../../prover/symbolic/shapes.ts";
import { SEED } from "../tools/seed.ts";
import { close, real, z3 } from "./chain.ts";

afterAll(close);

interface Trial {
  /** Where the count begins. Unless it is 0, the count may exceed the length. */
  readonly start: string;
  /** What the path knows of the list after this decides how a hint is simplified. */
  readonly guard: string;
  readonly loop: string;
  readonly lemma: string;
}

function isProved({ start, guard, loop, lemma }: Trial): boolean {
  const code = `export function step(items, flag) {
    ${guard}
    let n = ${start};
    for (const it of items) if (it !== "") n += 1;
    return excess(n, items.length, flag);
  }
  function excess(n, round, flag) { return n - round; }`;
  const hints = `function fail() { throw new Error(); }
    export const loops = { "step 1": ({ round, now: [n], args: [, flag] }) => (${loop}) };
    export const lemmasBefore = { excess: (n, round, flag) => (${lemma}) };
    export const lemmasAfter = { excess: (_, n, round, flag) => (${lemma}) };`;
  // Outside kernel/, a step may have other parameters.
  const sources = new Map(real).set(HINTS, hints);
  sources.set(KERNEL, 'export { step } from "../counting.ts";');
  forgetTerms();
  const run = new Execution();
  const subject = new Subject(run, sources.set("counting.ts", code));
  const excess = subject.kernel("step")(names.any("items", []), app("flag", "Bool"));
  run.require(le(excess as Term, ZERO), "the count is at most the length");
  return discharge(z3, run, { topics: [], steps: 100_000, seed: 0, mostOpen: 1 }).open.length === 0;
}

const NOT_EMPTY = "if (items.length === 0) return 0;";
const BOUND = "{ a: n <= round }";

it.each([BOUND, `round === 0 ? { b: n === 0 } : ${BOUND}`])("a true hint helps: %s", (loop) => {
  expect(isProved({ start: "0", guard: "", loop, lemma: loop })).toBe(true);
  expect(isProved({ start: "0", guard: "", loop: "{}", lemma: "{}" })).toBe(false);
});

it.each(["null", "{}", "{ a: 1 }", "fail()"])("a false hint that is %s at first", (first) => {
  const loop = `round === 0 ? ${first} : ${BOUND}`;
  expect(isProved({ start: "1", guard: NOT_EMPTY, loop, lemma: "{}" })).toBe(false);
});

const when = fc.constantFrom("round === 0", "round !== 0", "round > 0", "round === 1", "flag");
const odd = fc.constantFrom("null", "undefined", "0", "1", "[]", "{}", "true", "fail()");
const choice = (a: fc.Arbitrary<string>, b: fc.Arbitrary<string>) =>
  fc.tuple(when, a, b).map(([c, yes, no]) => `(${c} ? ${yes} : ${no})`);
const claim = fc.constantFrom("n <= round", "false", "round > 0");
const record = fc
  .tuple(fc.constantFrom("a", "b", '"is defined"'), fc.oneof(claim, choice(odd, claim)))
  .map(([key, value]) => `{ ${key}: ${value} }`);
const anyHint = fc.oneof(
  record,
  choice(odd, record),
  choice(record, odd),
  choice(record, record),
  fc.tuple(when, record).map(([c, it]) => `{ ...(${c} && ${it}) }`),
);

it.each(["loop", "lemma"])("random hints of a %s prove nothing false", async (key) => {
  const trials = fc.record({
    start: fc.constantFrom("1", "flag ? 1 : 0"),
    guard: fc.constantFrom("", NOT_EMPTY, "if (!flag) return 0;"),
    hint: anyHint,
  });
  const isSound = fc.property(
    trials,
    (it) => !isProved({ ...it, loop: "{}", lemma: "{}", [key]: it.hint }),
  );
  await fc.assert(isSound, { numRuns: 60, seed: SEED });
});
