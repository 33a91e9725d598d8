/** A run fails if a request stays open, although its client got an answer from another server. */
import { afterEach, expect, it, vi } from "vitest";
import { Assumptions } from "../../shell/driver/assumptions.ts";
import { RequestBatcher } from "../../shell/driver/request-batcher.ts";
import type { Plan } from "../../simulator/plan.ts";
import { runPlan } from "../../simulator/run.ts";
import { counter } from "./machines.ts";

afterEach(() => void vi.restoreAllMocks());

/** The leader is cut off just before it gets commands. */
const plan: Plan = {
  seed: 1,
  servers: 3,
  leases: false,
  faults: [{ kind: "partition", at: 1500, lasts: 2000, pick: 0 }],
  orders: [0, 1, 2, 3].map((client) => ({ at: 1510, client, command: "up" })),
};

it("finds a host that forgets the proposals that it cannot commit", () => {
  expect(runPlan({ machine: counter }, plan).finding).toBeNull();
  // The bug: the client of a proposal that a later leader has displaced hears nothing.
  vi.spyOn(Assumptions.prototype, "displaced").mockImplementation((answer) => {
    Object.assign(answer, { ticket: { answer: () => {} } });
  });
  vi.spyOn(RequestBatcher.prototype, "expire").mockReturnValue();
  expect(runPlan({ machine: counter }, plan).finding).toMatchObject({
    rule: "Progress",
    what: expect.stringContaining("leaves a request open"),
  });
});
