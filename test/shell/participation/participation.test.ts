/** The pure state of participation. */
import { expect, it } from "vitest";
import {
  type Fact,
  fullParticipation,
  next,
  whyNot,
} from "../../../shell/participation/participation.ts";

const after = (...facts: Fact[]) => facts.reduce(next, fullParticipation);
const hangs: Fact = { reason: "hanging", message: "hangs" };
const diverges: Fact = { reason: "diverged", message: "diverges" };

it("names the first reason of the table that forbids an activity, whichever came first", () => {
  const state = after(diverges, hangs);
  expect(state).toEqual(after(hangs, diverges));
  expect(whyNot(state, "serve")?.message).toBe("hangs");
  expect(whyNot(state, "reveal")?.message).toBe("diverges");
  expect(whyNot(state, "receive")).toBeNull();
});

it("the end of one reason leaves the others", () => {
  const state = after(diverges, hangs, { reason: "hanging", message: null });
  expect(whyNot(state, "send")).toBeNull();
  expect(whyNot(state, "serve")?.message).toBe("diverges");
});

it.each(["stopped", "quarantined"] as const)("%s never ends, and keeps its message", (reason) => {
  const state = after(...["first", "second", null].map((message) => ({ reason, message })));
  expect(whyNot(state, "run")?.message).toBe("first");
});

it("a known fact gives the same state", () => {
  const state = after(hangs);
  expect(next(state, hangs)).toBe(state);
  expect(next(state, { reason: "blank", message: null })).toBe(state);
});
