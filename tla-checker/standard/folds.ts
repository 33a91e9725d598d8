/**
 * Operators of the community modules that TLC evaluates by code of its own, whatever the text of
 * the module says. Its folds take the elements in another order than that text does, which shows
 * where the operation does not commute.
 */
import {
  asFunction,
  asSet,
  asTuple,
  EvaluationError,
  enumerated,
  finiteSet,
  show,
  truth,
  tuple,
  type Value,
} from "../values/index.ts";
import { argumentError, type Operator, operator, type StandardOperator } from "./operator.ts";
import { subSequence } from "./sequences.ts";
import { arrangements } from "./tlc.ts";

/** `op(last, ... op(first, base))`. */
function fold(op: Operator, base: Value, elements: readonly Value[]): Value {
  let result = base;
  for (const element of elements) result = op(element, result);
  return result;
}

function valuesOf(f: Value, name: string): readonly Value[] {
  return enumerated(asFunction(f, name)).values;
}

function sequence(s: Value, name: string): readonly Value[] {
  const found = asTuple(s);
  if (found === null) throw argumentError("third", name, "a sequence", s);
  return found.elements;
}

/** `op(... op(base, first), last)`. */
function foldLeft(op: Operator, base: Value, elements: readonly Value[]): Value {
  return elements.reduce((result, element) => op(result, element), base);
}

function foldBag(op: Operator, base: Value, bag: Value): Value {
  const { values } = enumerated(asFunction(bag, "FoldBag"));
  const elements = asFunction(bag, "FoldBag").domain().elements();
  return elements.reduce((before, element, i) => {
    const copies = values[i];
    if (typeof copies !== "number" || copies <= 0) {
      throw new EvaluationError(`FoldBag needs a bag, not ${show(bag)}`);
    }
    return foldLeft(op, before, Array<Value>(copies).fill(element));
  }, base);
}

/** The place in the whole sequence, not in the part from `m` to `n` as in the text. */
function selectInPart(find: "findIndex" | "findLastIndex") {
  return (s: Value, m: Value, n: Value, test: Operator): Value => {
    const part = sequence(subSequence(s, m, n), "SubSeq");
    const at = part[find]((element) => truth(test(element), "the test of a sequence"));
    return at === -1 ? 0 : (m as number) + at;
  };
}

const indexes = (elements: readonly Value[]): readonly Value[] => elements.map((_, i) => i + 1);

const REPLACED: Readonly<Record<string, readonly StandardOperator[]>> = {
  FiniteSetsExt: [
    operator("FoldSet", [2, 0, 0], (op: Operator, base: Value, set: Value) =>
      fold(op, base, asSet(set, "FoldSet").elements()),
    ),
  ],
  Functions: [
    operator("FoldFunction", [2, 0, 0], (op: Operator, base: Value, f: Value) =>
      fold(op, base, valuesOf(f, "FoldFunction")),
    ),
    operator(
      "FoldFunctionOnSet",
      [2, 0, 0, 0],
      (op: Operator, base: Value, f: Value, on: Value) => {
        const applied = asFunction(f, "FoldFunctionOnSet");
        const indexes = asSet(on, "FoldFunctionOnSet").elements();
        return fold(
          op,
          base,
          indexes.map((index) => applied.apply(index)),
        );
      },
    ),
  ],
  SequencesExt: [
    operator("FoldSeq", [2, 0, 0], (op: Operator, base: Value, s: Value) =>
      fold(op, base, valuesOf(s, "FoldSeq")),
    ),
    operator("FoldLeft", [2, 0, 0], (op: Operator, base: Value, s: Value) =>
      foldLeft(op, base, sequence(s, "FoldLeft")),
    ),
    operator("FoldRight", [2, 0, 0], (op: Operator, s: Value, base: Value) =>
      fold(op, base, sequence(s, "FoldRight").toReversed()),
    ),
    operator("FoldLeftDomain", [2, 0, 0], (op: Operator, base: Value, s: Value) =>
      foldLeft(op, base, indexes(sequence(s, "FoldLeftDomain"))),
    ),
    operator("FoldRightDomain", [2, 0, 0], (op: Operator, s: Value, base: Value) =>
      fold(op, base, indexes(sequence(s, "FoldRightDomain")).toReversed()),
    ),
    operator("SelectInSubSeq", [0, 0, 0, 1], selectInPart("findIndex")),
    operator("SelectLastInSubSeq", [0, 0, 0, 1], selectInPart("findLastIndex")),
    operator("SetToSeq", 1, (set: Value) => tuple(asSet(set, "SetToSeq").elements())),
    operator("SetToSeqs", 1, (set: Value) =>
      finiteSet(arrangements(asSet(set, "SetToSeqs").elements()).map(tuple)),
    ),
  ],
  BagsExt: [operator("FoldBag", [2, 0, 0], foldBag)],
};

/** The built-in override of a definition with this arity, or undefined. */
export function replacementOf(
  module: string,
  name: string,
  parameters: number,
): StandardOperator | undefined {
  return REPLACED[module]?.find((one) => one.name === name && one.parameters.length === parameters);
}
