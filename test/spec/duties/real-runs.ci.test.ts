/** The steps of the model checker do their duties. */
import { expect, it } from "vitest";
import { step } from "../../../kernel/index.ts";
import { bugs } from "../../../model-checker/raft/catalog/bugs/index.ts";
import { kernelWith } from "../../../model-checker/raft/catalog/bugs/load.ts";
import { messageOf } from "../../../spec/contract/terms.ts";
import { sent } from "../../../spec/progress/terms.ts";
import { neglectedIn, stepsOf, type Taken } from "./steps.ts";

const SCOPES = ["stale-answers", "snapshot", "reads", "membership", "backtracking", "features"];

/** A few steps for each role, event and list of effects. The slow test takes all. */
function sampleOf(all: readonly Taken[]): readonly Taken[] {
  const groups = Map.groupBy(all, ({ config, s, event }) => {
    const effects = step(config, s, event).effects.map((it) => sent(it)?.kind ?? it.kind);
    return [s.role.kind, messageOf(event)?.kind ?? event.kind, ...effects].join();
  });
  return [...groups.values()].flatMap((it) => [...new Set([it[0], it.at(-1)])] as Taken[]);
}

const steps = sampleOf((await Promise.all(SCOPES.map((it) => stepsOf(it, 2000)))).flat());

it("a sample of the steps does its duties", () => {
  expect([...new Set(steps.flatMap((it) => neglectedIn(it)))]).toEqual([]);
  expect(steps.length).toBeGreaterThan(100);
});

it.each([
  ["heartbeat-is-not-armed-again", "heartbeatTimerRuns"],
  ["uncommitted-count-never-falls", "charsAreCounted"],
  ["new-term-keeps-vote", "bestLogGetsVote"],
])("the bug %s neglects %s", async (name, duty) => {
  const kernel = await kernelWith(bugs.find((it) => it.name === name) as never);
  expect(steps.some((it) => neglectedIn(it, kernel).includes(duty))).toBe(true);
});
