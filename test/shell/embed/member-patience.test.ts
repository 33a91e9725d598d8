/** Under steady writes, a membership call waits only while its learner gets closer to serving. */
import * as Effect from "effect/Effect";
import { expect, it, onTestFinished, vi } from "vitest";
import { membershipOf } from "../../../shell/runtime/membership.ts";

const ATTEMPTS = 8;

/** Each attempt takes 20 seconds, and finds the learner caught up. The last one succeeds. */
function addMember(appliedAt: (attempt: number) => number) {
  let attempts = 0;
  const clock = vi.spyOn(performance, "now").mockImplementation(() => 20_000 * attempts);
  onTestFinished(() => clock.mockRestore());
  const attempt = () => {
    if (++attempts === ATTEMPTS) return Effect.succeed(null);
    const lastIndex = 1000 * attempts;
    const position = { lastIndex, matchIndex: lastIndex, appliedIndex: appliedAt(attempts) };
    return Effect.succeed({ reason: "not-caught-up", detail: "n4 cannot serve", ...position });
  };
  const parts = { queue: { stage: "open" }, transport: {}, electionTimeout: 100 };
  const members = membershipOf(parts as never, { define: () => attempt } as never);
  return Effect.runPromise(members.addMember("n4", "here"));
}

it.each([1, 900])("the call waits for a learner that applies %i of 1,000 entries", async (rate) => {
  await expect(addMember((attempt) => rate * attempt)).resolves.toBeUndefined();
});

it("the call gives up on a learner that stores each entry, and gets no further", async () => {
  await expect(addMember(() => 0)).rejects.toThrow("n4 cannot serve: it stays a learner");
});
