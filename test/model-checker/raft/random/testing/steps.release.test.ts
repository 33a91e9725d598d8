/** The random steps of the quick plan pass, and catch bugs that need inputs which no scope makes. */
import * as fc from "fast-check";
import { kernelWith, realKernel, StepViolation, stepProperty } from "quorate/testing";
import { expect, it } from "vitest";
import { step } from "../../../../../kernel/index.ts";
import { messageKinds } from "../../../../../spec/properties/stale-messages.ts";
import { planWith } from "../../../../cli/verify/reports.ts";

const parts = planWith({ plan: "quick", only: ["steps"] }).selected;

it.each(parts)("$id passes, and reaches its witnesses", async ({ compute }) => {
  const outcome = await compute!();
  expect(outcome.result, JSON.stringify(outcome, null, 2)).toBe("passed");
});

/** As in the quick plan. */
const PUBLISHED = { numRuns: 100, seed: 20140522 };

/** The run that catches a bug. Those before it repeat the real kernel's steps, so they come last. */
const CAUGHT_BY: Readonly<Record<string, number>> = {
  "a quorum of at most four": 14,
  "reads told apart by name alone": 8,
  "a position of 32 bits": 3,
  "a stored promise of 0 ms dropped": 6,
  "request-vote-request": 2,
  "request-vote-response": 2,
  "append-entries-rejected": 4,
  "heartbeat-response": 3,
  "read-index-response": 20,
};

/** A violation in one of the published runs, which do not depend on each other. */
async function violationOf(kernel: typeof realKernel, name: string): Promise<StepViolation | null> {
  const property = await stepProperty(kernel);
  const runs = await fc.sample(property, { ...PUBLISHED, noPredicateExecution: true });
  const first = CAUGHT_BY[name] ?? 0;
  for (const run of [...runs.slice(first), ...runs.slice(0, first)]) {
    const failure = await property.run(run, {});
    if (failure === null) continue;
    const { error } = failure as fc.PropertyFailure;
    if (error instanceof StepViolation) return error;
    throw error;
  }
  return null;
}

it.each([
  [
    "a quorum of at most four",
    "present * 2 > voters.length",
    "(present * 2 > voters.length || present > 3)",
  ],
  ["indexes sorted as text", ".sort((a, b) => b - a)", ".sort().reverse()"],
  ["a promise of at most four digits", "{1,16}", "{1,4}"],
  [
    "reads told apart by name alone",
    "a.origin === b.origin && a.read === b.read",
    "a.read === b.read",
  ],
  [
    "at most twelve reads that wait",
    "[...reads.waiting, name]",
    "[...reads.waiting, name].slice(-12)",
  ],
  [
    "no read at a follower whose settings lack the limit",
    "role.reads.length >= mostPending(t.config)",
    "!(role.reads.length < t.config.maxPendingReads)",
  ],
  ["names of reads cut short", "a.read === b.read", "a.read.slice(0, 32) === b.read.slice(0, 32)"],
  ["a context of at most four reads", "? reads : [own]", "? reads.slice(0, 4) : [own]"],
  ["reads told apart as objects", "isSame(name, b[at] as ReadName)", "name === b[at]"],
  [
    "a position of 32 bits",
    "Math.floor(position / power(shift)) & MASK",
    "(position >>> shift) & MASK",
  ],
  ["a stored promise of 0 ms dropped", "leasePromise === undefined ? {} :", "!leasePromise ? {} :"],
  ["a list of the caller sorted in place", "[...voters].sort()", "voters.sort()"],
])("%s is caught", async (name, find, replace) => {
  const violation = await violationOf(await kernelWith({ name, find, replace }), name);
  expect(violation?.message).toContain("is violated by one step");
});

// A stale pre-vote request or refusal is handled like one of the current term.
const kinds = messageKinds.filter((kind) => !kind.startsWith("pre-vote"));

it.each(kinds)("a kernel that takes a stale %s for a current one is caught", async (kind) => {
  const lenient: typeof step = (config, state, event) => {
    const isStale =
      event.kind === "message" &&
      event.message.kind === kind &&
      event.message.term < state.currentTerm;
    if (!isStale) return step(config, state, event);
    return step(config, state, {
      ...event,
      message: { ...event.message, term: state.currentTerm },
    });
  };
  const violation = await violationOf({ ...realKernel, step: lenient }, kind);
  expect(violation?.event).toMatchObject({ message: { kind } });
});
