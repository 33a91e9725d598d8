/** `explore` as users get it: a search that has checked nothing does not pass. */

import { BlindReads } from "../../lib/reads/blind-reads.ts";
import { assertKnownOptions } from "../../state-machine/known-options.ts";
import { describeValue } from "../protocol/plain-data.ts";
import { type Exploration, type Model, explore as search } from "../search/reference-search.ts";

const MEMBERS = { initial: true, steps: true, violation: true, sometimes: true, encode: true };

/**
 * Explores `model` breadth first, up to `maxStates` distinct states.
 * @throws TypeError where a state is no plain data, and the model has no `encode`; where the model
 * changes a state in place; and where a function returns another type than it should.
 * @throws Error if the search was vacuous, for example because no step leads to a new state.
 */
export function explore<S, A = string>(
  model: Model<S, A>,
  maxStates = Number.POSITIVE_INFINITY,
): Exploration<S, A> {
  // An instance of a class may have fields of its own.
  if (Object.getPrototypeOf(model) === Object.prototype)
    assertKnownOptions("model", model, MEMBERS);
  const { encode, sometimes = {} } = model;
  const reads = new BlindReads({
    title: "`violation`",
    call: (...values) => Reflect.apply(model.violation, model, values),
    parameters: ["state", "previous", "action"],
    mayReadNothing: true,
  });
  let hasStep = false;
  const checked: Model<S, A> = {
    initial: model.initial,
    steps: (state) => model.steps(state),
    violation(state, previous, action) {
      const property = model.violation(state, previous, action);
      if (property === undefined) throw new TypeError("violation returns nothing: return null");
      hasStep ||= previous !== null;
      reads.offer([state, previous, action]);
      return property;
    },
    sometimes: Object.fromEntries(
      Object.entries(sometimes).map(([name, it]) => [name, returning("boolean", name, it)]),
    ),
    ...(encode && { encode: returning("string", "encode", encode) }),
  };
  const result = search(checked, maxStates);
  if (result.verdict !== "exhausted") return result;
  const gaps = [...idleGaps(result.distinct, hasStep), ...reads.gaps];
  if (gaps.length === 0) return result;
  throw new Error(`Incomplete: ${gaps.join("; and ")}`);
}

function idleGaps(distinct: number, hasStep: boolean): readonly string[] {
  if (distinct === 0) return ["there is no initial state"];
  if (!hasStep) return ["nothing ever happens: `steps` yields no step"];
  return distinct === 1 ? ["no step leads to a new state: check `steps` and `encode`"] : [];
}

function returning<S, R>(type: string, name: string, call: (state: S) => R): (state: S) => R {
  return (state) => {
    const result = call(state);
    if (typeof result === type) return result;
    throw new TypeError(`${name} must return a ${type}, and returns ${describeValue(result)}`);
  };
}
