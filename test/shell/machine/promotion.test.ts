/** A learner gets a vote only with evidence that it computes the leader's state. */

import { expect, it, onTestFinished, vi } from "vitest";
import type { EmbeddedServer } from "../../../shell/index.ts";
import { Seals } from "../../../state-machine/seals/seals.ts";
import { until } from "../../tools/until.ts";
import { sum } from "../api/servers.ts";
import { cluster } from "./cluster.ts";

type Server = EmbeddedServer<number, number>;

const digest = (total: number) => String(total);
const ignoresRefunds: typeof sum = {
  ...sum,
  apply: (total, amount, index) => sum.apply(total, String(Math.max(0, Number(amount))), index),
};

async function shop(options: Parameters<typeof cluster<number, number>>[1] = { digest }) {
  const made = await cluster([sum, sum, sum], options);
  const n1 = made.all.n1 as Server;
  await n1.propose("100");
  await until(() => /^quorate_digests_total [1-9]/m.test(n1.metrics()));
  for (const amount of ["50", "-30", "5"]) await n1.propose(amount);
  return { ...made, n1, voters: () => n1.status().configuration.voters };
}

it("a wrong build does not replace a voter, and the right one then does", async () => {
  const { n1, start, voters } = await shop();
  await start("n9", ignoresRefunds);
  await expect(n1.replaceMember("n2", "n9", "n9")).rejects.toThrow(/differs from|diverged/);
  const byHand = n1.changeMembers({ voters: ["n1", "n3", "n9"], learners: [] });
  await expect(byHand).rejects.toMatchObject({ reason: "not-caught-up" });
  expect(voters()).toEqual(["n1", "n2", "n3"]);
  const right = await start("n9", sum);
  await n1.replaceMember("n2", "n9", "n9");
  expect(voters()).toEqual(["n1", "n3", "n9"]);
  expect(await right.read()).toBe(125);
});

it("the evidence of a learner's earlier run does not count, but `force` needs none", async () => {
  const { n1, start, voters } = await shop();
  await start("n9", sum);
  await n1.addMember("n9", "n9");
  await n1.changeMembers({ voters: ["n1", "n2", "n3"], learners: ["n9"] });
  await start("n9", ignoresRefunds);
  await expect(n1.promoteMember("n9")).rejects.toThrow(/differs from|diverged/);
  await n1.promoteMember("n9", { force: true });
  expect(voters()).toContain("n9");
});

it("a learner is not promoted while it replays a log at whose end it will stop", async () => {
  let costMs = 0;
  const old: typeof sum = {
    ...sum,
    apply(total, amount, index) {
      if (amount === "2") throw new Error("unknown command");
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, costMs);
      return sum.apply(total, amount, index);
    },
  };
  const { all, start } = await cluster([sum, old], {}, ["n2"]);
  await Promise.all(Array.from({ length: 400 }, () => all.n1.propose("1")));
  await all.n1.propose("2");
  await until(() => all.n2.status().trouble);
  costMs = 2;
  await start("n2", old);
  await expect((all.n1 as Server).promoteMember("n2")).rejects.toThrow("stopped or diverged");
  expect(all.n1.status().configuration.voters).toEqual(["n1"]);
});

it("a promotion says that it waits for a comparison", async () => {
  const { all, n1, start } = await shop();
  await start("n9", sum);
  await n1.addMember("n9", "n9", { learner: true });
  let hasRestarted = false;
  const prepare = Seals.prototype.prepare;
  const earlier = new WeakSet<object>();
  // The restarted learner makes no seal for now.
  const stalled = vi.spyOn(Seals.prototype, "prepare").mockImplementation(function (
    this: Seals<unknown>,
    ...given
  ) {
    if (!hasRestarted) earlier.add(this);
    return earlier.has(this) ? prepare.apply(this, given) : true;
  });
  onTestFinished(() => stalled.mockRestore());
  await n1.propose("1");
  await Promise.all([all.n2.read(), all.n3.read()]);
  hasRestarted = true;
  await start("n9", sum);
  const refusal = () => n1.promoteMember("n9", { waitMs: 0 }).then(() => expect.fail(), String);
  await until(async () => (await refusal()).includes("waits until its state is compared"));
  stalled.mockRestore();
  await n1.promoteMember("n9");
});

it.each([
  ["only snapshots differ", {}, {}],
  ["the leader's digest throws", { digest: () => JSON.parse("") }, {}],
  ["it has another digest", { digest }, { digest: (total: number) => `${total} cents` }],
  ["it has no digest", { digest }, { digest: false as const }],
])("a healthy learner is promoted if %s", async (_, common, own) => {
  const { n1, start, voters } = await shop(common);
  await start("n9", { ...sum, snapshot: (total) => ` ${total}` }, own);
  await n1.addMember("n9", "n9");
  expect(voters()).toContain("n9");
});
