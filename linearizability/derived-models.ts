/** Models that a program derives from a built-in one, as in `{ ...register, step }`. */
import type { Model } from "./model.ts";
import { casRegister, keyValue, lock, queue, register } from "./models.ts";

export const BUILT_IN = [register, casRegister, keyValue, queue, lock];

const MEMBERS: readonly string[] = [
  "name",
  "initial",
  "step",
  "partition",
  "isReadOnly",
  "stateAfter",
  "lookahead",
  "equal",
  "hash",
] satisfies (keyof Model<unknown, unknown, unknown>)[];

/**
 * A misspelt override would leave the built-in `lookahead` in force. That prunes by the rules of
 * the built-in `step`, so the check could refute a history that the derived model allows.
 * @throws TypeError if `model` has a built-in `lookahead`, and a member that no model has.
 */
export function assertKnownMembers<S, I, O>(model: Model<S, I, O>): void {
  const { name, lookahead } = model;
  if (lookahead === undefined || !BUILT_IN.some((it) => Object.is(it.lookahead, lookahead))) return;
  const stray = Object.keys(model).find((it) => !MEMBERS.includes(it));
  if (stray === undefined) return;
  throw new TypeError(`the model ${name}: there is no ${stray}; there are ${MEMBERS.join(", ")}`);
}
