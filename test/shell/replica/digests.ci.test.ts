/** A difference of states is an alarm. Only a quorum stops a replica, by the program's digest. */

import { describe, expect, it } from "vitest";
import { emptyLedger } from "../../../shell/outcomes/ledger.ts";
import { Checkpoints } from "../../../shell/replica/checkpoints.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { until } from "../../tools/until.ts";
import { cluster } from "./cluster.ts";

const counter = (step: number): StateMachine<number, number> => ({
  initial: 0,
  apply: (n) => ({ state: n + step, response: n + step }),
  snapshot: String,
  restore: Number.parseInt,
});
const [right, wrong] = [counter(1), counter(2)];
const timing = { electionTimeout: 150, heartbeatInterval: 20 };
const ids = ["n1", "n2", "n3"] as const;
type Cluster = Awaited<ReturnType<typeof cluster<number, number>>>;

/** Ends when all have taken two more digests, so each has compared the first. */
async function compared({ all, atLeader }: Pick<Cluster, "all" | "atLeader">): Promise<void> {
  const counts = () => ids.map((id) => all[id].counters()["digests"] ?? 0);
  const before = counts();
  await until(async () => {
    await atLeader((it) => it.propose("x")).catch(() => {});
    return counts().filter((count, at) => count >= before[at]! + 2).length >= 2;
  });
}

describe("by default, a difference", () => {
  it("is an alarm on all that see it, which ends with its cause", async () => {
    const { all, alarmed, troubled, errors, start } = await cluster([right, right, wrong]);
    await all.n1.propose("x");
    await until(() => alarmed().length === 3);
    expect(all.n3.status().alarms).toEqual([
      expect.stringMatching(/after entry \d+ differs from that of n[12]/),
    ]);
    expect([await all.n3.read(), troubled()]).toEqual([2, []]);
    expect(errors.filter((it) => it.startsWith("n1 raises an alarm"))).toHaveLength(1);
    await start("n3", right);
    await until(() => alarmed().length === 0);
  });

  it("is seen in a state that changes in place, and that no clone can copy", async () => {
    class Sum {
      value = 0;
      text() {
        return String(this.value);
      }
    }
    const boxed = (step: number): StateMachine<{ sum: Sum }, null> => ({
      initial: { sum: new Sum() },
      apply: (state) => {
        state.sum.value += step;
        return { state, response: null };
      },
      snapshot: ({ sum }) => sum.text(),
      restore: (text) => ({ sum: Object.assign(new Sum(), { value: Number(text) }) }),
    });
    const { all, alarmed, errors } = await cluster([1, 1, 2].map(boxed));
    await all.n1.propose("x");
    await until(() => alarmed().length === 3 || errors.join().includes("cannot compare"));
    expect(alarmed()).toHaveLength(3);
  });

  it("in the text of equal states stops nobody, even if all differ", async () => {
    const padded = (n: number) => ({ ...right, snapshot: (it: number) => `${it}${" ".repeat(n)}` });
    const { all, alarmed, troubled } = await cluster([0, 1, 2].map(padded));
    await all.n1.propose("x");
    await until(() => alarmed().length === 3);
    expect([await all.n1.propose("x"), troubled()]).toEqual([2, []]);
  });
});

describe("with the program's digest", () => {
  it("a quorum stops the replica that differs, and only that, until it has the right code", async () => {
    const { all, troubled, start, errors } = await cluster([right, right, wrong], {
      digest: String,
    });
    await (await start("n2", right)).ready();
    await all.n1.propose("x");
    await until(() => troubled().length > 0);
    await expect(all.n3.read()).rejects.toThrow(
      /differs from that of a quorum; restart it with the code/,
    );
    await (await start("n3", right)).ready();
    expect(await all.n3.read()).toBe(1);
    expect(errors.filter((it) => /^n[12] serves nobody/.test(it))).toEqual([]);
  });

  it("one that has compacted a wrong state is replaced under a new name", async () => {
    const { all, troubled, start } = await cluster([right, right, wrong], { digest: false });
    await all.n1.propose("x");
    await all.n3.read().then(() => all.n3.takeSnapshot());
    await all.n1.propose("x").then(() => all.n3.read());
    for (const id of ids) await start(id, right, { digest: String });
    await until(() => troubled().join() === "n3");
    expect(all.n3.status().trouble).toContain("replace n3 by a server with an empty directory");
    await start("n9", right, { digest: String });
    await all.n1.changeMembers({ voters: ["n1", "n2"], learners: ["n9"] });
    await all.n9.ready();
    expect(await all.n9.read()).toBe(2);
  });

  it("two that differ both serve, so the wrong one can be removed", async () => {
    const { all, troubled, alarmed } = await cluster([right, wrong], { digest: String });
    await all.n1.propose("x");
    await until(() => alarmed().length === 2);
    expect(troubled()).toEqual([]);
    await all.n1.changeMembers({ voters: ["n1"], learners: [] });
    await until(() => all.n1.status().alarms === undefined);
  });

  it.each([
    ["introduced", {}],
    ["changed", { digest: (n: number) => `${n}` }],
  ])("that is %s by a rolling upgrade accuses nobody", async (_, before) => {
    const it = await cluster([right, right, right], { ...before, timing });
    for (const id of ids) {
      await it.start(id, right, { digest: (n) => ["#", `${n}`] });
      await compared(it);
    }
    expect(it.errors).toEqual([]);
  });

  it("two versions with different snapshots agree", async () => {
    const padded = { ...right, snapshot: (n: number) => ` ${n}` };
    const it = await cluster([right, right, padded], { digest: String, timing });
    await compared(it);
    expect(it.errors).toEqual([]);
  });
});

describe("a server says that it cannot compare", () => {
  it("snapshots that carry a stamp", async () => {
    let stamp = 0;
    const stamped = { ...right, snapshot: (n: number) => `${n} ${stamp++}` };
    const { all, errors, alarmed } = await cluster([stamped, stamped, stamped]);
    await all.n1.propose("x");
    await until(() => errors.length === 3);
    for (const error of errors) expect(error).toContain("one state gives different texts");
    expect(alarmed()).toEqual([]);
  });

  it("by a `digest` that gives no text", async () => {
    await expect(cluster([right], { digest: true as never })).rejects.toThrow("digest: expected");
    const { all, errors } = await cluster([right, right], { digest: Number as never });
    await all.n1.propose("x");
    await until(() => errors.length > 0);
    expect(errors[0]).toContain("expected a text, got number");
  });
});

it("a replica spends 2 % of its time on digests, and skips to the latest checkpoint", () => {
  const begun: number[] = [];
  const digesting = {
    scheme: () => "s",
    isBinding: true,
    begin: (at: { index: number }) => begun.push(at.index),
  };
  const checkpoints = new Checkpoints<null>(digesting, 100, 0);
  for (let index = 1, now = 0; index <= 200; index++, now += 1000) {
    checkpoints.applied({
      at: { index, term: 1, state: null, ledger: emptyLedger },
      mark: "checkpoint",
    });
    checkpoints.work(now);
    if (begun.at(-1) === index) checkpoints.digested({ index, digest: "short", ms: 1500 }, now);
  }
  expect(begun).toEqual([1, 76, 151]);
});
