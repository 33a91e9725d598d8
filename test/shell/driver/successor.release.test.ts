/** Whom a running leader chooses, by what its followers report. */
import { expect, it } from "vitest";
import { successorOf } from "../../../shell/driver/successors.ts";
import { until } from "../../tools/until.ts";
import { sum } from "../api/servers.ts";
import { cluster } from "../machine/cluster.ts";
import { withLink } from "../parts.ts";

/** The followers vote for n1 after its restart, though they never time out. */
const common = { kernel: { checkQuorum: false, preVote: false } };
const throwing: typeof sum = { ...sum, apply: (total) => sum.apply(total, "anything", 0) };

it("a follower with a backlog of commands to apply is passed over", async () => {
  const pause = new Int32Array(new SharedArrayBuffer(4));
  const slow: typeof sum = {
    ...sum,
    apply: (...given) => {
      Atomics.wait(pause, 0, 0, 20);
      return sum.apply(...given);
    },
  };
  const { all, start } = await cluster([sum, slow, sum], common);
  await (await start("n1", sum, { timing: { electionTimeout: 2000 } })).ready();
  await Promise.all(Array.from({ length: 3000 }, () => all.n1.propose("1")));
  await all.n3.ready();
  let status = all.n1.status();
  await until(() => {
    status = all.n1.status();
    const [n2, n3] = ["n2", "n3"].map((id) => status.peers.find((it) => it.id === id)!);
    const areAlike = n2!.matchIndex === n3!.matchIndex && !n2!.silentMs && !n3!.silentMs;
    return areAlike && n2!.appliedIndex! < n3!.appliedIndex!;
  });
  expect(successorOf(status)).toBe("n3");
});

it("a leader that has diverged does not hand back to its predecessor", async () => {
  const { all, start, settled } = await cluster([sum, sum, sum]);
  await all.n1.propose("1");
  await settled();
  await start("n2", throwing);
  await until(() => all.n1.status().peers.find(({ id }) => id === "n2")?.hasDiverged);
  expect(successorOf(all.n1.status())).toBe("n3");
  await all.n1.transfer("n2").catch(() => {});
  await until(() => all.n3.status().role === "leader");
  expect(await all.n3.propose("2")).toBe(3);
});

it("a leader that has diverged tries its sound followers in turn", async () => {
  const { all, start, settled, network } = await cluster([sum, sum, sum], common);
  await all.n1.propose("1");
  await settled();
  const asked = new Set<string>();
  const transport = withLink(network.transport("n1"), (real) => ({
    send(message) {
      if (message.kind === "timeout-now-request") asked.add(message.to);
      else real.send(message);
    },
  }));
  await start("n1", throwing, { transport } as object);
  await until(() => asked.size === 2);
  expect([...asked].sort()).toEqual(["n2", "n3"]);
});
