/** Proposals that arrive together reach the kernel as one batch. */
import { expect, it } from "vitest";
import { readyCluster } from "../api/servers.ts";

it("proposals of one event-loop turn take a few steps, and each gets its own response", async () => {
  const leader = await (await readyCluster(["n1"])).leader();
  const before = leader.counters()["kernel_steps"]!;
  const totals = await Promise.all(Array.from({ length: 200 }, () => leader.propose("1")));
  expect(totals).toEqual(Array.from({ length: 200 }, (_, at) => at + 1));
  expect(leader.counters()["kernel_steps"]! - before).toBeLessThan(50);
});

it("a command that is refused does not take the others of its batch with it", async () => {
  const leader = await (await readyCluster(["n1"])).leader();
  const commands = ["1", "0".repeat(2 ** 20 + 1), "quorate-identity/1 {}", "2"];
  const outcomes = await Promise.all(
    commands.map((it) => leader.propose(it).catch((error) => error.reason)),
  );
  expect(outcomes).toEqual([1, "too-large", "malformed", 3]);
});
