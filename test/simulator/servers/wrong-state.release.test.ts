/** The drill `wrong-state`, with each cause and each form of a state machine. */
import { expect, it } from "vitest";
import { drawPlan, tokenOf } from "../../../simulator/plan.ts";
import { runPlan } from "../../../simulator/run.ts";
import { counter } from "../machines.ts";

const RUNS = 40;

it.each([undefined, counter])("only the wrong server stops, in run set %#", (upgradeFrom) => {
  const reached = new Set<string>();
  for (let seed = 1; seed <= RUNS; seed++) {
    const settings = { servers: 3, clients: 2, commands: ["up"], length: 10, faults: [] };
    const incidents = [{ kind: "wrong-state", at: 0, lasts: 200, pick: seed }] as const;
    const plan = { ...drawPlan(settings, seed), incidents };
    const { finding, lines } = runPlan({ machine: counter, upgradeFrom }, plan);
    expect(finding, tokenOf(plan)).toBeNull();
    const text = lines.map((it) => it.text).join("\n");
    reached.add(`${/that is (.*)/.exec(text)?.[1]}: ${/wrong, through (.*)/.exec(text)?.[1]}`);
  }
  // No reader can change a database.
  expect(reached.size, [...reached].join()).toBe(8);
});
