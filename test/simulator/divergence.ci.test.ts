/** One simulated server gets another state. Seals must stop that server, and no other. */
import { expect, it } from "vitest";
import { allFaults, drawPlan, type Plan } from "../../simulator/plan.ts";
import { runPlan } from "../../simulator/run.ts";
import { counter } from "./machines.ts";

const SETTINGS = { servers: 3, clients: 3, commands: ["up"], length: 20 };
/** A pick chooses the leader if it is even, and the cause by its eights. */
const CASES = ["other results", "old results", "a reader", "makes up"].flatMap((cause, at) => [
  { cause, server: "leader", pick: 8 * at },
  { cause, server: "any server", pick: 8 * at + 1 },
]);

function planWith(pick: number, faults: Plan["faults"][number]["kind"][] = []): Plan {
  const plan = drawPlan({ ...SETTINGS, faults }, pick + 1);
  const orders = [...plan.orders, { at: 3000, client: 0, command: "up" }];
  const divergence = { kind: "divergence", at: 700, lasts: 1, pick } as const;
  return { ...plan, orders, faults: [divergence, ...plan.faults] };
}

it.each(CASES)("bare drivers sort out $cause on $server", ({ cause, pick }) => {
  const { finding, counts, lines } = runPlan({ machine: counter }, planWith(pick));
  expect(finding).toBeNull();
  expect(lines.map((it) => it.text)).toContainEqual(expect.stringContaining(cause));
  // A rebuild undoes what a reader has done.
  expect(counts["states refused"]).toBe(cause === "a reader" ? undefined : 1);
});

it("a run fails if its servers make no seals", () => {
  const { finding } = runPlan({ machine: counter, bugs: { makesNoSeals: true } }, planWith(0));
  expect(finding?.what).toContain("serve different states");
});

it.each(CASES)("they do so among other faults, with $cause on $server", ({ pick }) => {
  expect(runPlan({ machine: counter }, planWith(pick, [...allFaults])).finding).toBeNull();
});
