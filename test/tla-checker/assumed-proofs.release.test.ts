/** A proof that assumes another, ENABLED and step properties: by the prover and the checker. */
import { afterAll, describe, expect, it } from "vitest";
import { obligationsOf } from "../../tla-checker/proof/conditions.ts";
import { openSolver } from "../../tla-checker/proof/solver.ts";
import { Sorts } from "../../tla-checker/proof/vocabulary.ts";
import { linkOpen } from "../../tla-checker/scopes/link.ts";
import { parsed, translationVerdict, violationIn } from "./proof-differential.ts";
import {
  EXTENSION_CONFIG,
  extension,
  OF_BASE,
  OF_EXTENSION,
  type Parts,
} from "./random-extensions.ts";

const solver = await openSolver("package");
afterAll(() => solver.close());

const tla = String.raw;

async function verdicts(parts: Parts): Promise<readonly string[]> {
  const find = parsed(extension(parts));
  const violation = await violationIn(find, EXTENSION_CONFIG);
  return [violation, await translationVerdict(find, solver, OF_EXTENSION)];
}

const FALSE: Readonly<Record<string, Parts>> = {
  "an initial state that Base lacks": { init: tla`x = 3 /\ y = 0` },
  "a step that Base lacks": { next: tla`x' = 3 /\ UNCHANGED y` },
  "an argument outside the range of Next": { next: tla`Put(3) /\ UNCHANGED y` },
  "an argument that the action primes": { next: tla`y' = 3 /\ Copy(y)`, inv: "y = 0 \\/ x = 3" },
  "the lemma of an action that is not taken": { next: tla`x' = 2 /\ y' = x`, inv: "y < 2" },
  "a lemma that Base never proves": { next: tla`Outer(0) /\ y' = 1`, inv: "y = 0" },
  "an action that is not always enabled": { lemma: "ENABLED Raise" },
  "an action that is sometimes enabled": { lemma: "~ENABLED Raise" },
  "an effect that an action lacks": { lemma: tla`x < 2 => ENABLED (Raise /\ x' = 1)` },
  "UNCHANGED of a variable that changes": { lemma: tla`x < 2 => ENABLED (Raise /\ UNCHANGED x)` },
  "one choice for all parameters": { lemma: tla`~\A n \in 0..1 : ENABLED (x' \in 0..1 /\ x' = n)` },
  "a parameter that is named like one under ENABLED": {
    next: tla`\E n \in 0..1 : UNCHANGED x /\ y' = n`,
    steps: tla`~(ENABLED \E n \in 0..1 : x' = n /\ n # y)'`,
  },
  "a step property that one action breaks": { steps: "x' >= x" },
  "a lemma without a value": { lemma: "<<1>>[x] = <<1>>[x]" },
  "a step property without a value": { steps: "<<1>>[x'] = <<1>>[x']" },
  "an expression without a value under ENABLED": { lemma: "ENABLED (x' = <<1>>[x])" },
};

const TRUE: Readonly<Record<string, Parts>> = {
  "the invariant of Base": { next: tla`Next /\ y' = x`, inv: "y <= 2" },
  "an argument that is computed": { next: tla`y <= 1 /\ Put(1 - y) /\ y' = x` },
  "a step of Base in other words": { next: tla`x = 0 /\ x' = 1 /\ UNCHANGED y` },
  "ENABLED with an effect": { lemma: tla`x < 2 <=> ENABLED (Raise /\ x' > x /\ UNCHANGED y)` },
  "ENABLED with a choice": {
    lemma: tla`\A n \in 0..3 : n < 2 <=> ENABLED (x' \in 0..1 /\ x' = n)`,
  },
  "a guard under ENABLED": { lemma: tla`x = 1 <=> ENABLED (x = 1 /\ x' = <<1>>[x])` },
  "a step property": { steps: tla`x' <= x + 1 /\ UNCHANGED y` },
};

describe("a proof that assumes that of Base", () => {
  it("rests on a proof", async () => {
    const find = parsed("---- MODULE M ----\nEXTENDS Base\n====");
    expect(await translationVerdict(find, solver, OF_BASE)).toBe("proved");
  });

  it.each(Object.entries(FALSE))("fails with %s", async (_what, parts) => {
    expect(await verdicts(parts)).toEqual([expect.not.stringMatching(/^none$/), "not proved"]);
  });

  it.each(Object.entries(TRUE))("succeeds with %s", async (_what, parts) => {
    expect(await verdicts(parts)).toEqual(["none", "proved"]);
  });

  it.each([
    ["a primed variable that is read before it has a value", "ENABLED (x' > 0 /\\ x' = 1)"],
    ["ENABLED of <<A>>_v", "ENABLED <<Raise>>_x"],
  ])("refuses %s", async (_what, lemma) => {
    const find = parsed(extension({ lemma }));
    expect(await translationVerdict(find, solver, OF_EXTENSION)).toBe("refused");
  });

  it("refuses a module that instantiates Base and does not extend it", () => {
    const text = extension({}).replace("EXTENDS Base", "VARIABLE x\nINSTANCE Base");
    const linked = linkOpen("M", parsed(text));
    expect(() => obligationsOf(linked, OF_EXTENSION, new Sorts())).toThrow(/does not extend it/);
  });

  it("keeps the names and lemmas of the actions of Base, and proves nothing of it again", () => {
    const linked = linkOpen("M", parsed(extension({ inv: "y <= x + 3" })));
    const { conditions } = obligationsOf(linked, OF_EXTENSION, new Sorts());
    const ofPut = conditions.filter(({ action }) => action === "Put");
    expect(ofPut.map(({ kind }) => kind)).toEqual(["refinement", "action", "step property"]);
    expect(ofPut[1]?.hypotheses.map(({ name }) => name)).toEqual(
      expect.arrayContaining(["Inv", "Lemmas", "PutLemma"]),
    );
  });
});
