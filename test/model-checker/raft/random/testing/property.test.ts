import * as fc from "fast-check";
import {
  fuzzKernel,
  type Kernel,
  KernelViolation,
  kernelProperty,
  realKernel,
  runSchedule,
  schedules,
} from "quorate/testing";
import { describe, expect, it, vi } from "vitest";
import * as kernelModule from "../../../../../kernel/index.ts";
import { parseTrace, replay } from "../../../../../model-checker/index.ts";
import { always, sometimes } from "../../../../../spec/index.ts";
import { runDetailsOf } from "../../../../tools/run-details.ts";

const small = { servers: [3], tactics: 20 };
const forgetful: Kernel = {
  ...realKernel,
  step: (config, state, event) => realKernel.step(config, { ...state, votedFor: null }, event),
};

const spread = (mine: object): Kernel => ({ ...realKernel, ...mine });

function replayed(violation: KernelViolation | null, kernel: Kernel) {
  const trace = parseTrace(violation?.traceText() ?? "");
  if ("fault" in trace) throw new Error(trace.fault);
  return replay(trace, kernel);
}

describe("kernelProperty", () => {
  it("fails with a shrunk chart, which the seed and path of fast-check reproduce", async () => {
    const first = await runDetailsOf(kernelProperty(forgetful, small), { seed: 1 });
    const violation = first.errorInstance as KernelViolation;
    expect(violation).toBeInstanceOf(KernelViolation);
    expect(violation.trace.actions.length).toBeLessThan(5);
    expect(violation.message).toMatch(/is violated by \d actions?\..*n1 +n2 +n3/s);
    expect(replayed(violation, forgetful)).toMatchObject({ violation: violation.property });
    const again = { seed: first.seed, path: first.counterexamplePath ?? "" };
    expect((await runDetailsOf(kernelProperty(forgetful, small), again)).errorInstance).toEqual(
      violation,
    );
  });

  it("passes the real kernel, and tells what it did and did not reach", async () => {
    const property = kernelProperty(realKernel, small);
    expect(property.coverage().reached).toEqual([]);
    await fc.assert(property, { seed: 1, numRuns: 3 });
    const { runs, reached, unreached, summary } = property.coverage();
    expect([runs, reached.includes("command committed")]).toEqual([3, true]);
    expect(summary).toContain(`Not reached: ${unreached[0]}`);
  });

  it("reports a kernel that never elects as a violation of liveness", () => {
    const idle: Kernel = {
      ...realKernel,
      step: (config, state, event) => {
        const isVote =
          event.kind === "message" && "voteGranted" in event.message && event.message.voteGranted;
        return isVote ? { state, effects: [] } : realKernel.step(config, state, event);
      },
    };
    const { violation } = fuzzKernel(idle, { ...small, runs: 1, seed: 1 });
    expect(violation?.message).toMatch(/^Liveness is violated by 0 actions.*no leader/s);
  });

  it("accepts the other exports of a kernel's module", () => {
    expect(() => kernelProperty(spread(kernelModule))).not.toThrow();
    expect(() => kernelProperty(spread({ step: forgetful.step, steps: 0 }))).not.toThrow();
  });

  it("fails a kernel that does nothing", () => {
    const idle: Kernel = { ...realKernel, step: (_, state) => ({ state, effects: [] }) };
    expect(fuzzKernel(idle, { ...small, runs: 1, seed: 1 }).violation).not.toBeNull();
  });

  it.each([
    [() => kernelProperty({ step: realKernel.step } as Kernel), "lacks recover"],
    [() => kernelProperty(Promise.resolve(realKernel) as never), "await it"],
    [() => kernelProperty(spread({ setp: forgetful.step })), "did you mean step?"],
    [() => kernelProperty(spread({ ...forgetful, durable_after() {} })), "mean durableAfter?"],
    [() => kernelProperty(spread({ default: forgetful })), "default would not be checked"],
    [() => kernelProperty(spread({ myStep: forgetful.step })), "replaces none of step"],
    [() => kernelProperty(realKernel, { runs: 1 } as never), 'no option "runs"'],
    [() => kernelProperty(realKernel, { servers: [] }), "servers must be"],
    [() => kernelProperty(realKernel, { tactics: 0 }), "tactics must be"],
    [() => fuzzKernel(realKernel, { runs: 0, seed: 1 }), "runs must be"],
  ])("refuses bad arguments: %#", (call, message) => {
    expect(call).toThrow(message);
  });
});

describe("a property that throws", () => {
  const options = { ...small, runs: 5, seed: 1 };
  const throwing = (): never => {
    throw new Error("planted");
  };

  it("is named, and its trace replays", ({ onTestFinished }) => {
    const property = always.find((it) => it.over === "step");
    if (property === undefined) throw new Error("there are step rules");
    const spy = vi.spyOn(property, "holds").mockImplementation(throwing);
    onTestFinished(() => spy.mockRestore());
    const { violation } = fuzzKernel(realKernel, options);
    expect(violation?.property).toBe(property.name);
    expect(replayed(violation, realKernel)).toMatchObject({ ok: true, violation: property.name });
  });

  it("is named if it is a witness, too", ({ onTestFinished }) => {
    const witness = sometimes.find((it) => it.over === "step");
    if (witness === undefined) throw new Error("there are witnesses of steps");
    const spy = vi.spyOn(witness, "reached").mockImplementation(throwing);
    onTestFinished(() => spy.mockRestore());
    const { violation } = fuzzKernel(realKernel, options);
    expect(violation?.message).toContain(`"${witness.name}" throws on this state: planted`);
    expect(replayed(violation, realKernel)).toMatchObject({ ok: true });
  });
});

it("a plan of `schedules` runs on any kernel", async () => {
  const plans = await fc.sample(schedules(small), { seed: 1, numRuns: 2 });
  expect(plans.map((plan) => runSchedule(plan).violation)).toEqual([null, null]);
  expect(plans.map((plan) => runSchedule(plan, forgetful).violation)).not.toContain(null);
});
