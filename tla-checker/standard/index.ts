/** The standard modules, and the operators that need none. */
import { bags } from "./bags.ts";
import { bitwise } from "./bitwise.ts";
import { finiteSets } from "./finite-sets.ts";
import { integers, reals } from "./integers.ts";
import { naturals } from "./naturals.ts";
import { notEvaluated } from "./not-evaluated.ts";
import type { StandardModule } from "./operator.ts";
import { sequences } from "./sequences.ts";
import { tlc } from "./tlc.ts";

export { applyFunction, baseOperators, domainOf, isElement } from "./base.ts";
export { replacementOf } from "./folds.ts";
export { BUILT_IN, type ModuleWords, standardWords } from "./identifier-order.ts";
export { library } from "./library.ts";
export type { Operator, StandardModule, StandardOperator } from "./operator.ts";
export { run, tlcGetNext } from "./run.ts";
export { FailedAssertion, setPrintSink } from "./tlc.ts";

export const standardModules: ReadonlyMap<string, StandardModule> = new Map([
  ...notEvaluated,
  ["Naturals", naturals],
  ["Integers", integers],
  ["Reals", reals],
  ["Sequences", sequences],
  ["FiniteSets", finiteSets],
  ["Bags", bags],
  ["Bitwise", bitwise],
  ["TLC", tlc],
]);
