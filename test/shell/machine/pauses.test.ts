import { expect, it } from "vitest";
import { AnnouncedPauses } from "../../../shell/machine/announced-pauses.ts";

it("an announced pause delays an election only for a needed, silent peer, and not for ever", () => {
  const pauses = new AnnouncedPauses(100);
  const delays = (kind: string, leaderId: string) =>
    [40, 100, 499, 500].filter((now) =>
      pauses.delaysElection({ role: { kind }, leaderId } as never, now),
    );
  pauses.note("n1", true, 0);
  expect(delays("follower", "n1")).toEqual([100, 499]);
  expect(delays("leader", "n2")).toEqual([100, 499]);
  expect(delays("follower", "n3")).toEqual([]);
  pauses.note("n1", false, 0);
  expect(delays("follower", "n1")).toEqual([]);
});
