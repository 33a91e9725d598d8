/** Runs a program in Node and in the prover, on symbols that are assumed to have Node's values. */
import * as fc from "fast-check";
import { expect } from "vitest";
import type { Z3Package } from "../../lib/z3.ts";
import { discharge } from "../../prover/discharge.ts";
import { findInputs, toBreak } from "../../prover/inputs.ts";
import { Program } from "../../prover/interpreter/program.ts";
import { KERNEL_BOUNDS } from "../../prover/raft/input-bounds.ts";
import { isRefusal } from "../../prover/raft/prove-case.ts";
import {
  and,
  bool,
  eq,
  FALSE,
  forgetTerms,
  not,
  num,
  or,
  str,
  Term,
  TRUE,
} from "../../prover/smt/terms.ts";
import { concrete } from "../../prover/symbolic/concrete.ts";
import { refuseRounding } from "../../prover/symbolic/exactness.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { array, integer, names, nullable, optional, record } from "../../prover/symbolic/shapes.ts";
import { ABSENT, Arr, casesOf, Rec, type Value } from "../../prover/symbolic/values.ts";
import { SEED } from "../tools/seed.ts";
import { type Arguments, anyArguments, anyBody, LONGEST } from "./subset-programs.ts";

const SHAPE = record<Arguments>({
  a: integer,
  b: integer,
  xs: array(integer),
  ns: names,
  r: record<Arguments["r"]>({
    p: integer,
    q: optional(integer),
    o: nullable(record<{ p: number }>({ p: integer })),
  }),
});
const PARAMETERS = "{ a, b, xs, ns, r }";
const THROWS = Symbol("throws");

/** Whether `value` is `real`. */
function is(value: Value, real: unknown): Term {
  const isOne = (it: Value): Term => {
    if (it instanceof Term) {
      const known =
        typeof real === "string"
          ? str(real)
          : typeof real === "boolean"
            ? bool(real)
            : Number.isSafeInteger(real)
              ? num(real as number)
              : null;
      return known?.sort === it.sort ? eq(it, known) : FALSE;
    }
    if (it instanceof Arr && Array.isArray(real))
      return and(eq(it.length, num(real.length)), ...real.map((one, k) => is(it.at(num(k)), one)));
    if (!(it instanceof Rec) || real === null || typeof real !== "object") return bool(it === real);
    const fields = new Map(Object.entries(real));
    return and(
      ...it.keys.map((key) => is(it.raw(key), fields.has(key) ? fields.get(key) : ABSENT)),
    );
  };
  return or(...casesOf(value).map(([when, it]) => and(when, isOne(it))));
}

/** `top` comes before the function, in its module. */
export function inNode(body: string, args: Arguments, top: string): unknown {
  const f = new Function(`"use strict"; ${top}; return (${PARAMETERS}) => { ${body} };`)();
  try {
    return f(args);
  } catch {
    return THROWS;
  }
}

/** The result, or null if no path returns. The body begins in line 2. */
export function explore(
  run: Execution,
  body: string,
  args: Arguments,
  top = "",
): { readonly value: Value } | null {
  forgetTerms();
  const text = `${top}; export function f(${PARAMETERS}) {\n${body} }`;
  const program = new Program(run, new Map([["f.js", text]]));
  program.load("f.js");
  const symbols = SHAPE.any("given", []);
  // As a fact only: the interpreter must not simplify by it.
  run.state(is(symbols, args));
  return run.attempt(() => program.function("f.js", "f")(symbols));
}

/** Refuses a run that could round, for arguments that are no larger than these. */
export function demandExact(run: Execution, { a, b, xs, r }: Arguments): void {
  const values = { a: [a], b: [b], xs: [xs.length], "xs[]": xs, "r.p": [r.p], "r.q": [r.q ?? 0] };
  const bounds = new Map(
    Object.entries({ ...values, "r.o.p": [r.o?.p ?? 0] }).map(([name, all]) => [
      `given.${name}`,
      Math.max(0, ...all.map(Math.abs)),
    ]),
  );
  refuseRounding(run, { ...KERNEL_BOUNDS, of: (name) => bounds.get(name) });
}

/** Else a refusal for rounding could hide a false proof that has another cause. */
const canRound = ({ a }: Arguments): boolean => Math.abs(a) > 2 ** 32;

/** `compared`: all of the program's own conditions hold, so its result was put to the test. */
export type Outcome = "compared" | "throws" | "undecided" | "refused";

/** The prover must not prove that the program is safe and has another result than in Node. */
export function checkProof(z3: Z3Package, body: string, args: Arguments, top = ""): Outcome {
  const [real, run] = [inNode(body, args, top), new Execution()];
  const end = explore(run, body, args, top);
  if (real !== THROWS && end !== null) run.require(not(is(end.value, real)), "it differs");
  const { open } = discharge(z3, run, { topics: [], steps: 100_000, seed: 0, mostOpen: 1 });
  // As in the real proof, rounding is looked for once all conditions hold.
  if (open.length === 0 && canRound(args)) demandExact(run, args);
  expect(open, `a false proof: Node gives ${String(real)}`).toHaveLength(1);
  return real === THROWS ? "throws" : open[0]?.label === "it differs" ? "compared" : "undecided";
}

/** With unrolled loops, the result must be Node's, or a condition must break if Node throws. */
export function checkUnrolled(z3: Z3Package, body: string, args: Arguments): Outcome {
  const [real, run] = [inNode(body, args, ""), new Execution(LONGEST)];
  const end = explore(run, body, args);
  const options = { size: LONGEST, steps: 5_000_000, seed: 0 };
  if (real === THROWS) {
    const wishes = run.conditions.map((it) => toBreak(run, it));
    expect(findInputs(z3, run, wishes, options, () => true)).toBe(true);
    return "throws";
  }
  const wish = { term: TRUE, facts: run.facts.length };
  const found = findInputs(z3, run, [wish], options, (model) => concrete(end?.value, model));
  if (found === null) return "undecided";
  // Nothing in the subset tells -0 from 0.
  expect(JSON.stringify(found)).toBe(JSON.stringify(real));
  return "compared";
}

interface Sample {
  readonly depth: number;
  readonly numRuns: number;
  readonly bodies?: typeof anyBody;
  readonly inputs?: typeof anyArguments;
  /** More than this share must be compared. */
  readonly share?: number;
}

/** Checks random programs, and that enough of them were compared. */
export async function checkPrograms(
  check: (body: string, args: Arguments) => Outcome,
  { depth, numRuns, bodies = anyBody, inputs = anyArguments, share = 1 / 2 }: Sample,
): Promise<void> {
  const outcomes: Outcome[] = [];
  const agrees = (body: string, args: Arguments): void => {
    try {
      outcomes.push(check(body, args));
    } catch (error) {
      if (!isRefusal(error)) throw error;
      outcomes.push("refused");
    }
  };
  await fc.assert(fc.property(bodies(depth), inputs, agrees), {
    numRuns,
    seed: SEED,
    endOnFailure: true,
  });
  expect(outcomes.filter((it) => it === "compared").length).toBeGreaterThan(numRuns * share);
}
