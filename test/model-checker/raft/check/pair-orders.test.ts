/** Log Matching is not symmetric, so every evaluator must try a pair property in both orders. */
import { describe, expect, it } from "vitest";
import type { AnyProtocol } from "../../../../model-checker/engine/auxiliary-state.ts";
import { checkProtocol } from "../../../../model-checker/index.ts";
import {
  clusterProtocol,
  networkBounds,
} from "../../../../model-checker/raft/check/cluster-protocol.ts";
import { defaultBounds } from "../../../../model-checker/raft/model/bounds.ts";
import { violationOf } from "../../../../model-checker/raft/model/evaluate.ts";
import {
  environmentStep,
  initialWorld,
  perform,
  type World,
} from "../../../../model-checker/raft/model/world.ts";
import { violationAfter } from "../../../../model-checker/raft/random/adversary/simulate.ts";
import { parseAction } from "../../../../model-checker/raft/trace/schedule.ts";
import { invariant, type LogView } from "../../../../spec/index.ts";

const bounds = { ...defaultBounds, preVote: false, storage: "synchronous" } as const;
const RULES = [
  invariant(
    "pair",
    "first",
    "The first is no longer.",
    (_, a, b) => a.entries.length <= b.entries.length,
  ),
  invariant(
    "pair",
    "second",
    "The second is no longer.",
    (_, a, b) => b.entries.length <= a.entries.length,
  ),
];

function after(world: World, line: string) {
  const action = parseAction(world, line);
  const outcome = "fault" in action ? action : perform(world, action);
  if (!("world" in outcome)) throw new Error(`${line}: ${JSON.stringify(outcome)}`);
  return outcome;
}

describe.each(["n1", "n3"])("when %s becomes leader, and has the only entry", (leader) => {
  const campaigning = after(initialWorld(bounds), `timeout ${leader}`).world;
  const before = after(campaigning, `deliver ${leader} n2 request-vote`).world;
  const outcome = after(before, `deliver n2 ${leader} request-vote-response`);

  it.each(RULES)("a replay and the adversary see that the $name log is longer", (rule) => {
    expect(violationOf(environmentStep(before), [rule])).toBeNull();
    expect(violationOf(outcome, [rule])).toBe(rule.name);
    expect(violationAfter(before, outcome, [rule])).toBe(rule.name);
  });

  it.each(RULES)("the search sees that the $name log is longer", async (rule) => {
    const holds = (one: LogView, other: LogView): boolean => rule.holds(one.log, other.log);
    const protocol = {
      ...clusterProtocol(outcome.world),
      always: { rule: { over: "pair", holds } },
    };
    const { violation } = await checkProtocol(protocol as AnyProtocol, networkBounds(bounds), {
      symmetry: false,
    });
    expect(violation?.steps).toEqual([]);
  });
});
