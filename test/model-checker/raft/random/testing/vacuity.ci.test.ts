/** A property of `quorate/testing` that passes has checked what its user believes. */
import * as fc from "fast-check";
import {
  type Kernel,
  kernelProperty,
  realKernel,
  sessionProperty,
  stepProperty,
  withProperties,
} from "quorate/testing";
import { describe, expect, it } from "vitest";
import * as kernelModule from "../../../../../kernel/index.ts";
import { invariant, reachable } from "../../../../../spec/index.ts";
import { runDetailsOf } from "../../../../tools/run-details.ts";

const SMALL = { servers: [3], tactics: 8 };

/** A view as a program in JavaScript may read it. */
type Untyped = { readonly term?: number; readonly lastIndex?: number } & object;
type Own = Parameters<typeof withProperties>[1];

/** The message of the failure of one run with only these properties, or null. */
async function failureOf(own: Own, kernel = realKernel, options = {}): Promise<string | null> {
  const all = { ...SMALL, properties: "own", ...options } as const;
  const property = kernelProperty(withProperties(kernel, own), all);
  const { failed, errorInstance } = await runDetailsOf(property, { seed: 1, numRuns: 1 });
  return failed ? (errorInstance as Error).message : null;
}

const termsRise = <View extends "step" | "restart">(view: View) =>
  invariant(view, `Terms Rise At A ${view}`, "", (_, { after }) => after.currentTerm >= 0);
const fewLeaders = (most: number) =>
  reachable("cluster", "Leaders", "", (all) => {
    return all.filter(({ state }) => state?.role.kind === "leader").length > most;
  });

describe("one run of the user's own properties", () => {
  it("passes if they are sound, also with a view or a field that is seldom seen", async () => {
    const rare = invariant("step", "Rare", "", (_, { event }) => {
      return (event as Untyped).lastIndex !== -1;
    });
    expect(
      await failureOf([termsRise("step"), termsRise("restart"), rare, fewLeaders(9)]),
    ).toBeNull();
    expect(await failureOf([fewLeaders(1)])).toBeNull();
  });

  it("goes on until an invariant has seen its view", async () => {
    expect(await failureOf([invariant("restart", "False", "", () => false)])).toMatch(
      /^False is viol/,
    );
  });

  it("fails if an invariant reads a field that nothing has", async () => {
    const blind = invariant("step", "Blind", "", (_, { before, after }) => {
      return (before as Untyped).term === (after as Untyped).term;
    });
    expect(await failureOf([blind])).toMatch(
      /^Incomplete.*before\.term, which is always undefined/,
    );
  });

  it("fails if the kernel does nothing", async () => {
    const idle: Kernel = { ...realKernel, step: (_, state) => ({ state, effects: [] }) };
    expect(await failureOf([termsRise("step")], idle)).toMatch(
      /^Incomplete.*no leader has committed/,
    );
  });

  it("fails if they are only goals, and one is not reached", async () => {
    expect(await failureOf([fewLeaders(9)])).toMatch(/^Incomplete.*no run reaches "Leaders"/);
  });
});

describe("a changed function that would never be called is refused", () => {
  const step: Kernel["step"] = (...given) => realKernel.step(...given);
  const withSessions = realKernel.withSessions.bind(null) as Kernel["withSessions"];

  it("if the real kernel is spread over it", () => {
    const copy = { ...kernelModule, step, isVoter: kernelModule.isVoter.bind(null) };
    expect(() => kernelProperty({ ...realKernel, ...copy })).not.toThrow();
    expect(() => kernelProperty({ ...copy, ...realKernel })).toThrow("yours must come last");
  });

  it("by the test of sessions", () => {
    expect(() => sessionProperty({ ...realKernel, step, withSessions })).not.toThrow();
    expect(() => sessionProperty({ ...realKernel, step })).toThrow("never calls your step");
  });

  it("by the test of single steps", async () => {
    const changed = { ...realKernel, withSessions };
    await expect(stepProperty(changed)).rejects.toThrow("never calls your withSessions");
  });
});

describe("runs that fast-check takes for equal are equal", () => {
  const options = { seed: 1, numRuns: 10, plugins: [fc.ignoreEqualValues()] };

  it("for schedules", async () => {
    const property = kernelProperty(realKernel, SMALL);
    await fc.assert(property, options);
    expect(property.coverage().runs).toBe(10);
  });

  it("for moves", async () => {
    let runs = 0;
    const counting = sessionProperty(realKernel);
    const { run } = counting;
    counting.run = (moves, context) => {
      runs++;
      return run.call(counting, moves, context);
    };
    await fc.assert(counting, options);
    expect(runs).toBe(10);
  });
});
