import * as Effect from "effect/Effect";
import { expect, it } from "vitest";
import { systemHandlers } from "../../../service/api/system-handlers.ts";

const SECOND = "n3~directory:2";

/** What /ready says at a server that has caught up. */
function ready(id: string, third: string, learners: string[]) {
  const configuration = { voters: ["n1", "n2", third], outgoingVoters: [], learners };
  const server = { whyNot: () => null, route: () => ({ id, configuration, leaderId: "n1" }) };
  const context = { server, stopped: () => null, upToDate: Effect.void };
  return Effect.runPromise(systemHandlers.ready(context as never, {} as never));
}

it.each([
  ["a learner", "n4", "n3", ["n4", SECOND]],
  ["a voter whose directory has come back", "n3", "n3", [SECOND]],
  ["a new directory that votes", SECOND, SECOND, []],
])("%s is ready", async (_, id, third, learners) => {
  await expect(ready(id, third, learners)).resolves.toBeDefined();
});

it("a new directory is not ready while the lost one has its vote", async () => {
  await expect(ready(SECOND, "n3", [SECOND])).rejects.toMatchObject({
    code: "not-ready",
    detail: expect.stringContaining("n3 does not vote yet"),
  });
});
