/** What `simulate` and `clusterProperty` both need to shrink a failed run. */
import { unlessThrows } from "../shell/base/error-message.ts";
import { type Finished, runDraft } from "./drafts.ts";
import { type Plan, tokenOf } from "./plan.ts";
import { runPlan } from "./run.ts";
import { sizeOf } from "./shrink.ts";
import type { SystemUnderTest } from "./system-under-test.ts";

/**
 * Repeats a failed run. Returns a note if it ends in another way. It must then not be shrunk: a
 * shorter run may fail only because of what earlier runs have left behind.
 */
export function notesOnRepeat<S, R>(
  system: SystemUnderTest<S, R>,
  { plan, run }: Finished,
): readonly string[] {
  if (runPlan(system, plan).finding?.what === run.finding?.what) return [];
  return [
    "The same run ended in another way when it was repeated. So something outside of the state " +
      "has an effect, such as a variable of your module. A new process may show it again.",
  ];
}

/**
 * The smallest run that breaks the same rule as `first`. Fewer commands lead to other states, so
 * it is best to shrink the draft. But a function with a counter makes other commands each time.
 */
export function shrunkRun<S, R>(
  system: SystemUnderTest<S, R>,
  first: Finished,
  shrink: (plan: Plan, fails: (plan: Plan) => boolean) => Plan,
): Finished {
  let last = first;
  // A script of commands may throw once it has run out.
  const attempt = (draft: Plan): Finished | undefined =>
    unlessThrows(() => runDraft(system, draft));
  const again = attempt(first.draft);
  const repeats = again !== undefined && tokenOf(again.plan) === tokenOf(first.plan);
  shrink(repeats ? first.draft : first.plan, (draft) => {
    const finished = attempt(draft);
    if (!finished || finished.run.finding?.rule !== first.run.finding?.rule) return false;
    last = finished;
    return true;
  });
  return last;
}

export function noteOnShrinking(shrunk: Plan, first: Plan): string {
  return `This run has ${sizeOf(shrunk)}. The first that failed had ${sizeOf(first)}.`;
}
