/** Compares the prover's results with Node's, on inputs that the solver makes. */
import { expect } from "vitest";
import type { Z3Package } from "../../lib/z3.ts";
import { findInputs } from "../../prover/inputs.ts";
import type { Case } from "../../prover/raft/cases.ts";
import { explore } from "../../prover/raft/prove-case.ts";
import { kernelOf, sourcesOf } from "../../prover/raft/sources.ts";
import type { Model } from "../../prover/smt/search.ts";
import { and, eq, not, str, type Term, TRUE, ZERO } from "../../prover/smt/terms.ts";
import { concrete } from "../../prover/symbolic/concrete.ts";
import { Execution } from "../../prover/symbolic/execution.ts";
import { field } from "../../prover/symbolic/operators.ts";
import { Arr, casesOf } from "../../prover/symbolic/values.ts";
import { judgeCall } from "../../spec/properties/calls.ts";

const SIZE = 2;
const sources = sourcesOf();

const isBuilt = (t: Term): boolean => t.op === "app" && /^text/.test(`${t.data}`);

function subtermsOf(roots: readonly Term[]): readonly Term[] {
  const all = new Set(roots);
  for (const { args } of all) for (const it of args) all.add(it);
  return [...all];
}

/**
 * `recover` tolerates one error, by its text. The proof also covers that a built message equals it,
 * which none does, so Node cannot agree on such an input.
 */
function noBuiltErrorIsTolerated({ facts }: Execution): Term {
  const tolerated = str("there are no voters");
  const tests = subtermsOf(facts.map(({ term }) => term)).filter(
    (t) => t.op === "=" && t.args.includes(tolerated),
  );
  return and(
    ...subtermsOf(tests)
      .filter(isBuilt)
      .map((it) => not(eq(it, tolerated))),
  );
}

/** The prover claims nothing about a string that the program builds. */
function withoutBuiltStrings(model: Model): Model {
  const value: Model = (t) => {
    if (t.sort !== "Str") return model(t);
    if (t.op === "ite") return value(t.arg(model(t.arg(0)) ? 1 : 2));
    return isBuilt(t) ? expect.any(String) : model(t);
  };
  return value;
}

/** The server that an element of a list stands for, or goes to. */
function serverOf(it: unknown): unknown {
  return typeof it === "string" ? it : (Object(it).id ?? Object(it).message?.to);
}

/**
 * Nor does it claim an order of a set of names, or of sorted ones. So in each list the elements
 * about servers are sorted among their own places. Those about one server keep their order.
 */
function byServer(value: unknown): unknown {
  if (Array.isArray(value)) {
    const isNamed = (it: unknown) => typeof serverOf(it) === "string";
    const named = value
      .filter(isNamed)
      .sort((a, b) => `${serverOf(a)}`.localeCompare(`${serverOf(b)}`));
    return value.map((it) => byServer(isNamed(it) ? named.shift() : it));
  }
  if (value?.constructor !== Object) return value;
  return Object.fromEntries(Object.entries(value).map(([key, it]) => [key, byServer(it)]));
}

/** For any input of the case, and one for each effect that it can have. Returns how many. */
export async function expectAgreement(z3: Z3Package, it: Case, seed: number): Promise<number> {
  const kernel = await kernelOf(sources, "agreement");
  const { run, result, callIn } = explore(sources, it, new Execution(SIZE));
  const paths = new Set([TRUE, ...run.outputs.map(({ when }) => when)]);
  const isReal = noBuiltErrorIsTolerated(run);
  const wishes = [...paths].map((term) => ({ term: and(term, isReal), facts: run.facts.length }));
  let compared = 0;
  findInputs(z3, run, wishes, { size: SIZE, steps: 5e6, seed }, (model) => {
    const call = callIn(model);
    const judged = judgeCall(kernel, call);
    expect(judged, JSON.stringify(call)).toMatchObject({ unmet: [], broken: [] });
    if (call.name !== "step") expect(concrete(result, model)).toEqual(judged.result);
    else {
      const { state, effects } = judged.result as { state: object; effects: object[] };
      const emitted = run.outputs.filter(({ when }) => model(when));
      const known = withoutBuiltStrings(model);
      // A step without a write returns the list of its transition, which is no `Arr`.
      const all = casesOf(field(run, result, "effects")).find(([when]) => model(when))?.[1];
      const hasWrite = all instanceof Arr && model(all.length) !== emitted.length;
      const write = hasWrite ? [all.at(ZERO)] : [];
      const symbolic = [field(run, result, "state"), ...write, ...emitted.map((it) => it.value)];
      const [after, ...outputs] = symbolic.map((it) => concrete(it, known));
      expect(byServer([state, effects]), JSON.stringify(call)).toEqual(byServer([after, outputs]));
    }
    compared += 1;
    return null;
  });
  return compared;
}
