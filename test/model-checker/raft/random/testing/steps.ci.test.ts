/** Single steps from the whole contract, and sessions against their model. */
import {
  fuzzSessions,
  fuzzSteps,
  type Kernel,
  realKernel,
  type StepViolation,
} from "quorate/testing";
import { describe, expect, it } from "vitest";
import { type Event, lastIndex, step } from "../../../../../kernel/index.ts";
import { withSessions } from "../../../../../state-machine/index.ts";
import { RUNS_IN_CI } from "../../../../tools/methods.ts";
import { SEED } from "../../../../tools/seed.ts";

const RUNS = Number(process.env["QUORATE_RUNS"] ?? RUNS_IN_CI.steps);

function expectNone(violation: Error | null) {
  if (violation !== null) expect.fail(`${violation.message}\n\nAgain with QUORATE_SEED=${SEED}`);
}

describe("single steps", () => {
  it("of the real kernel keep every rule, and conform", async () => {
    const { violation, runs, steps } = await fuzzSteps(realKernel, { runs: RUNS, seed: SEED });
    expectNone(violation);
    expect(runs).toBe(RUNS);
    expect(steps).toBeGreaterThan(RUNS * 40);
  });

  it("judge a leader that installs a snapshot beyond its log", async () => {
    expect((await fuzzSteps(realKernel, { runs: 6, seed: 1177440584 })).violation).toBeNull();
  });

  it("show a wrong step with all that it takes to repeat it", async () => {
    const forgetful: Kernel["step"] = (config, state, event) =>
      step(config, lastIndex(state.log) > 1000 ? { ...state, votedFor: null } : state, event);
    const { violation } = await fuzzSteps(
      { ...realKernel, step: forgetful },
      { runs: 50, seed: 1 },
    );
    const { config, state, event, message } = violation as StepViolation;
    expect(message).toMatch(/is violated by one step\.\n[\s\S]*\n {2}event: /);
    expect(message.length).toBeLessThan(6000);
    const run = (kernelStep: Kernel["step"]) => () => kernelStep(config, state!, event as Event);
    expect(run(step)).not.toThrow();
    expect(lastIndex(state!.log)).toBeGreaterThan(1000);
  });

  it("refuse a message of recover, which they would not deliver", async () => {
    const recover: Kernel["recover"] = (config, durable) => {
      const { state, effects } = realKernel.recover(config, durable);
      return { state, effects: [...effects, { kind: "send" } as never] };
    };
    const { violation } = await fuzzSteps({ ...realKernel, recover }, { runs: 1, seed: 1 });
    expect(violation?.message).toContain("recover returns the effect send");
  });

  it("refuse options that nothing would read", async () => {
    const options = { runs: 1, seed: 1, servers: [3] };
    await expect(fuzzSteps(realKernel, options)).rejects.toThrow('no option "servers"');
  });
});

describe("sessions", () => {
  it("agree with their model", () => {
    expectNone(fuzzSessions(realKernel, { runs: RUNS * 5, seed: SEED }).violation);
  });

  it("differ from it if a snapshot is restored only where it was taken", () => {
    const wrong: typeof withSessions = (inner, options) => {
      const machine = withSessions(inner, options);
      let last = machine.initial;
      const snapshot: typeof machine.snapshot = (state) => {
        last = state;
        return machine.snapshot(state);
      };
      return { ...machine, snapshot, restore: () => last };
    };
    const kernel = { ...realKernel, withSessions: wrong };
    expect(fuzzSessions(kernel, { runs: 5, seed: 1 }).violation).not.toBeNull();
  });

  it.each<[string, (text: string) => string]>([
    ["trim commands", (text) => text.replace(/(?<=\d .+) $/s, "")],
    [
      "cut client numbers to 32 bits",
      (text) => text.replace(/(?<=^session )[1-9]\d*/, (it) => `${Number(it) >>> 0}`),
    ],
    ["cut long commands", (text) => text.slice(0, 65_536)],
  ])("differ from it if they %s", (_, changed) => {
    const wrong: typeof withSessions = (inner, options) => {
      const machine = withSessions(inner, options);
      return {
        ...machine,
        apply: (state, text, index) => machine.apply(state, changed(text), index),
      };
    };
    const { violation } = fuzzSessions(
      { ...realKernel, withSessions: wrong },
      { runs: 50, seed: 1 },
    );
    expect(violation?.message).toMatch(/^With maxSessions \d+, .* in the model /);
  });
});
