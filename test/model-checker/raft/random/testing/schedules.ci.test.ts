/**
 * A few adversarial schedules of real kernels, drawn by the seed of the run. `QUORATE_RUNS` makes
 * them more.
 */

import { fuzzKernel, realKernel, withProperties } from "quorate/testing";
import { expect, it } from "vitest";
import { configurationOf, isVoter } from "../../../../../kernel/index.ts";
import { parseTrace, replay, type Trace } from "../../../../../model-checker/index.ts";
import { invariant } from "../../../../../spec/index.ts";
import { RUNS_IN_CI } from "../../../../tools/methods.ts";
import { SEED } from "../../../../tools/seed.ts";
import { report } from "./report.ts";

const RUNS = Number(process.env["QUORATE_RUNS"] ?? RUNS_IN_CI.schedules);

it.each([3, 5, 7])("%i voters violate nothing and converge", (voters) => {
  const { violation } = fuzzKernel(realKernel, { runs: RUNS, seed: SEED, servers: [voters] });
  if (violation !== null) expect.fail(report(violation, `schedule-${voters}-${SEED}`));
});

it("a change of members demotes the target of a transfer, and that run replays", () => {
  const isTargetVoter = invariant("server", "Target Votes", "", (_, { state }) => {
    const target = state?.role.kind === "leader" ? state.role.transferTo : null;
    return state === null || target === null || isVoter(configurationOf(state), target);
  });
  const kernel = withProperties(realKernel, [isTargetVoter]);
  const { violation } = fuzzKernel(kernel, { runs: 1000, seed: 1, properties: "own" });
  const trace = parseTrace(violation?.traceText() ?? "") as Trace;
  expect(replay(trace, kernel)).toMatchObject({ ok: true, violation: "Target Votes" });
});
