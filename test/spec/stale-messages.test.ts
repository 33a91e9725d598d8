/** A message of an earlier term changes nothing, and the rule can fail. */
import { expect, it } from "vitest";
import { staleArrivals, staleMessagesChangeNothing } from "../../spec/properties/stale-messages.ts";
import { leaderOf, oneOfEach, server } from "../kernel/build.ts";
import { receiptOf, sending, tampered } from "./build.ts";

const { holds } = staleMessagesChangeNothing;
const states = [server({ log: [1, 2], leaderId: "n2" }), leaderOf(3, { log: [1, 2] })];
const steps = states.flatMap((state) =>
  oneOfEach.map((it) => receiptOf(state, { ...it, term: state.currentTerm - 1 })),
);

it("holds of every kind, at a follower and at a leader", () => {
  expect(steps.filter((it) => !holds(it))).toEqual([]);
  const reached = staleArrivals.filter((it) => it.over === "step" && steps.some(it.reached));
  expect(reached).toHaveLength(steps.length);
});

it("fails if the state changes, a timer starts, or another server is told", () => {
  const other = sending({ kind: "timeout-now-request", from: "n1", to: "n9", term: 2 });
  for (const step of steps) {
    expect(holds(tampered(step, { leaderContact: !step.after.leaderContact }))).toBe(false);
    expect(holds(tampered(step, {}, [{ kind: "reset-timer", timer: "election" }]))).toBe(false);
    expect(holds(tampered(step, {}, [other]))).toBe(false);
  }
});
