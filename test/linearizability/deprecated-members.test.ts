/** A model's lookahead works under its deprecated name `outlook`, also in a derived model. */
import { expect, it } from "vitest";
import { lookaheadOf } from "../../linearizability/deprecated-members.ts";
import { register } from "../../linearizability/index.ts";

const own: NonNullable<typeof register.lookahead> = (state) => state;
const { lookahead, outlook, ...neither } = register;

it("a built-in model has its lookahead under both names", () => {
  expect(lookahead).toBeTypeOf("function");
  expect([outlook, lookaheadOf(register)]).toEqual([lookahead, lookahead]);
});

it.each(["lookahead", "outlook"] as const)("a model can set, replace or remove %s", (name) => {
  const { [name]: _, ...removed } = register;
  expect(lookaheadOf({ name: "own", initial: null, step: neither.step, [name]: own })).toBe(own);
  expect(lookaheadOf({ ...register, [name]: own })).toBe(own);
  expect(lookaheadOf(removed)).toBeUndefined();
  expect(lookaheadOf(neither)).toBeUndefined();
});
