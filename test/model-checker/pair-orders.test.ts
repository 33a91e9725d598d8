/** Log Matching is not symmetric, so every evaluator must ask a rule over pairs in both orders. */
import { describe, expect, it } from "vitest";
import { violationAfter } from "../../model-checker/adversary/simulate.ts";
import type { AnyProtocol } from "../../model-checker/engine/surroundings.ts";
import { checkProtocol } from "../../model-checker/index.ts";
import { parseAction } from "../../model-checker/schedule/schedule.ts";
import { defaultBounds } from "../../model-checker/world/bounds.ts";
import { clusterProtocol, networkBounds } from "../../model-checker/world/cluster-protocol.ts";
import { violationOf } from "../../model-checker/world/evaluate.ts";
import { initialWorld, perform, quietly, type World } from "../../model-checker/world/world.ts";
import { type LogView, must } from "../../spec/index.ts";

const bounds = { ...defaultBounds, preVote: false, storage: "synchronous" } as const;
const RULES = [
  must(
    "pair",
    "first",
    "The first is no longer.",
    (_, a, b) => a.entries.length <= b.entries.length,
  ),
  must(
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
    expect(violationOf(quietly(before), [rule])).toBeNull();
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
