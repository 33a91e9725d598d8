/** A model that is derived from a built-in one inherits all that it does not override. */
import { expect, it } from "vitest";
import {
  checkLinearizability,
  type Data,
  type History,
  type RegisterInput,
  register,
} from "../../linearizability/index.ts";

/** A read may return any number, which the register's own `lookahead` does not know. */
const step: typeof register.step = (value, input, output) => {
  if (input.kind === "write") return [input.value];
  return typeof output === "number" ? [value] : [];
};

const ODD_READ: History<RegisterInput, Data> = [
  { process: "a", input: { kind: "write", value: 1 }, invoked: 1, response: { at: 2, output: 1 } },
  { process: "a", input: { kind: "read" }, invoked: 3, response: { at: 4, output: 2 } },
];

it("a derived model can override the lookahead", () => {
  const model: typeof register = { ...register, step, lookahead: (value) => value };
  expect(checkLinearizability(model, ODD_READ).verdict).toBe("linearizable");
});

it("a misspelt override is refused, because the inherited lookahead would refute the history", () => {
  expect(checkLinearizability({ ...register, step }, ODD_READ).verdict).toBe("violated");
  const model = { ...register, step, lookAhead: (value: Data) => value };
  expect(() => checkLinearizability(model, ODD_READ)).toThrow("there is no lookAhead; there are");
});

it("a model that inherits no lookahead may have members of its own", () => {
  const model = { name: "any read", initial: null, step, about: "a test" };
  expect(checkLinearizability(model, ODD_READ).verdict).toBe("linearizable");
});
