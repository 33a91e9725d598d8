/** Single steps from the whole contract, as a property of fast-check and as one call. */
import * as fc from "fast-check";
import { baseIndex, type KernelConfig, lastIndex } from "../../../../kernel/index.ts";
import { sometimes } from "../../../../spec/index.ts";
import { staleArrivals } from "../../../../spec/properties/stale-messages.ts";
import { readSpecification } from "../../conformance/conformance.ts";
import { KERNEL_INVARIANTS } from "../../model/evaluate.ts";
import type { Kernel } from "../../model/kernel.ts";
import type { Process, ServerEvent } from "../../model/process.ts";
import { type HostStep, hostStep, type Setup } from "../steps/host.ts";
import {
  brokenRule,
  ofReadableLog,
  refusalFinding,
  StepConformance,
  storageFinding,
} from "../steps/judge.ts";
import { LongRun, type Stepper } from "../steps/long-run.ts";
import { type Coverage, coverageOf } from "./coverage.ts";
import { checked, moves, type PropertyOf, type SeededRuns } from "./moves.ts";
import { refuseOwnProperties, refuseUncalled, requireKernel } from "./options.ts";
import { StepViolation } from "./step-violation.ts";

/** The moves of one run. Each is a fault or a request, and some dozen steps. */
export const MOVES = 40;

const SITUATIONS = [...sometimes, ...staleArrivals].filter((it) => it.over === "step");

/** What the runs so far have reached. */
export interface StepCoverage extends Coverage {
  /** The steps that were compared with `tla/Raft.tla`: those whose numbers TLA+ can hold. */
  readonly conforming: number;
  /** The most servers in a cluster, and the most entries in a log. */
  readonly servers: number;
  readonly entries: number;
}

/** A property for `fc.assert`, which also tells what its runs reached. */
export type StepProperty = PropertyOf<readonly number[]> & {
  coverage(): StepCoverage;
};

/**
 * The property that every step of `kernel` keeps the rules of `quorate/spec` on one step and one
 * server, and is a step of `tla/Raft.tla`. A failing run throws a `StepViolation`.
 * @throws TypeError for an incomplete kernel.
 */
export async function stepProperty(kernel: Kernel): Promise<StepProperty> {
  requireKernel(kernel);
  refuseOwnProperties(kernel, "stepProperty");
  refuseUncalled(kernel, "stepProperty", (name) => name !== "withSessions");
  const conformance = new StepConformance(await readSpecification());
  const counts = { runs: 0, steps: 0, servers: 0, entries: 0 };
  let unreached = SITUATIONS;
  const judged = (setup: Setup, ...[config, before, event, isInvalid]: Parameters<Stepper>) => {
    const step = taken(setup, config, before, event);
    const finding = ofReadableLog(step, () =>
      isInvalid
        ? refusalFinding(step)
        : (brokenRule(step) ??
          storageFinding(step) ??
          conformance.findingOf(step, setup.overtakes)),
    );
    if (finding !== null) throw new StepViolation(finding, step);
    counts.steps += 1;
    const { call } = step;
    if (call === null || isInvalid) return step;
    const { log } = call.before;
    counts.entries = Math.max(counts.entries, lastIndex(log) - baseIndex(log));
    unreached = unreached.filter((it) => !it.reached(call));
    return step;
  };
  const property = fc.property(moves(MOVES), ([first = 0, ...rest]) => {
    const run = new LongRun(kernel, first, (setup) => judged.bind(null, setup));
    counts.runs += 1;
    counts.servers = Math.max(counts.servers, run.names.length);
    for (const seed of rest) run.move(seed);
  });
  const coverage = (): StepCoverage => {
    const reached = new Set(
      SITUATIONS.filter((it) => !unreached.includes(it)).map((it) => it.name),
    );
    return {
      ...counts,
      ...coverageOf(counts, SITUATIONS, reached),
      conforming: conformance.compared,
    };
  };
  return Object.assign(property, { coverage });
}

function taken(setup: Setup, config: KernelConfig, before: Process, event: ServerEvent): HostStep {
  try {
    return hostStep(setup, config, before, event);
  } catch (error) {
    const finding = { property: KERNEL_INVARIANTS, explanation: `The kernel throws ${error}` };
    throw new StepViolation(finding, { config, before, event });
  }
}

/** The coverage up to the violation, or of all runs. */
export interface StepsResult extends StepCoverage {
  readonly violation: StepViolation | null;
}

/** Checks `stepProperty`, and returns a violation instead of throwing it. */
export async function fuzzSteps(kernel: Kernel, options: SeededRuns): Promise<StepsResult> {
  const property = await stepProperty(kernel);
  const violation = checked(property, options, StepViolation);
  return { ...property.coverage(), violation };
}
