/**
 * A command of `withSessions` that has failed uses up its number, if its outcome record says so. A
 * server of 0.10.0 would run the retry, and so halts at such an outcome record. A leader therefore
 * writes one only under an opening with `judge.usesUpNumbers`, for which all members must know this
 * rule.
 */
import type { StateMachine } from "../../state-machine/index.ts";
import { keptFailure, withReportedFailure } from "../../state-machine/session-failures.ts";
import { applyCommand, type Step } from "./apply-entry.ts";
import { withStrictness } from "./strictness.ts";

/** Reports the failure of `step` to the sessions of `machine`. It throws only a local error. */
export function withUsedNumber<S, R>(machine: StateMachine<S, R>, step: Step<S, R>): Step<S, R> {
  const { outcome } = step;
  if (!outcome?.failure) return step;
  const report = (): Step<S, R> => applyCommand(machine, step.at, outcome.command);
  const failure = keptFailure(outcome.failure.message);
  const { at } = withStrictness("lax", () => withReportedFailure(failure, report));
  return { ...step, at, usesNumber: true };
}
