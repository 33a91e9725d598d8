/** Running servers that differ. Each way out is taken by the words of the refusal. */
import { randomUUID } from "node:crypto";
import { describe, expect, it } from "vitest";
import { type Loose, ok } from "./corpus/program.ts";
import type { Cluster } from "./lives/cluster.ts";
import { inCluster } from "./lives/lives.ts";
import { sleep } from "./lives/virtual-time.ts";
import {
  accepted,
  alarmsOf,
  building,
  expectNoRead,
  followersOf,
  KINDS,
  leaderOf,
  refusing,
  replace,
  restart,
  serverOf,
  till,
} from "./wrong.ts";

/** Each server reads a setting of its own. */
async function startWithFees(cluster: Cluster, options = {}) {
  const fees: Record<string, number> = { a: 0, b: 0, c: 0 };
  const apply = (id: string) => (state: Loose, cents: string) =>
    ok({ total: state.total + Number(cents) - fees[id]! });
  for (const id of cluster.site.founders)
    await cluster.launch(
      id,
      building(() => ({ initial: { total: 0 }, apply: apply(id) }), options),
    );
  await cluster.leader();
  return fees;
}

const orders = (idOf: (item: string) => string, options = {}) =>
  building(
    () => ({
      initial: { ids: [] },
      apply(state, item) {
        state.ids.push(idOf(item));
        return ok(state, state.ids.at(-1));
      },
    }),
    options,
  );

describe.each(KINDS)("on $kind servers", ({ site }) => {
  const inThree = (life: (cluster: Cluster) => Promise<void>) => inCluster({ site, size: 3 }, life);

  it("a wrong follower refuses, also after a restart, but goes on storing", () =>
    inThree(async (cluster) => {
      const fees = await startWithFees(cluster);
      const [wrong, other] = (await followersOf(cluster)) as [string, string];
      fees[wrong] = 1;
      await cluster.send(till(0), 3);
      expect(await refusing(cluster)).toEqual([wrong]);
      await expectNoRead(cluster, wrong, /`state.total` differs from that of a majority/);
      expect(alarmsOf(cluster, await leaderOf(cluster))).toContain(`differs from that of ${wrong}`);
      await cluster.end("stop", [other]);
      await cluster.send(till(0), 1);
      await restart(cluster, till(1), [wrong]);
      expect(await refusing(cluster)).toEqual([wrong]);
      await expectNoRead(cluster, wrong, /Restart this server with the code of the others/);
      await restart(cluster, till(0), [wrong]);
      expect(await refusing(cluster)).toEqual([]);
      expect(await cluster.read(wrong)).toEqual({ total: 400 });
      expect(alarmsOf(cluster, await leaderOf(cluster))).toBe("");
    }));

  it("a wrong leader refuses and hands over, and an empty server replaces it", () =>
    inThree(async (cluster) => {
      const fees = await startWithFees(cluster);
      const wrong = await leaderOf(cluster);
      fees[wrong] = 1;
      await cluster.send(till(0), 3);
      expect(await refusing(cluster)).toEqual([wrong]);
      expect(await leaderOf(cluster)).not.toBe(wrong);
      await expectNoRead(cluster, wrong, /If it differs again, start it on an empty/);
      await replace(cluster, wrong, "d", till(0));
      expect(await refusing(cluster)).toEqual([]);
      expect(await cluster.read("d")).toEqual({ total: 300 });
    }));

  it("a follower that went wrong only once rebuilds its state, and keeps an alarm", () =>
    inThree(async (cluster) => {
      const fees = await startWithFees(cluster);
      const [wrong] = (await followersOf(cluster)) as [string];
      await sleep(1500);
      await cluster.send(till(0), 1);
      await cluster.check();
      const next = [1];
      Object.defineProperty(fees, wrong, { get: () => next.pop() ?? 0 });
      await cluster.send(till(0), 3);
      expect(await refusing(cluster)).toEqual([]);
      expect(await cluster.read(wrong)).toEqual({ total: 400 });
      expect(alarmsOf(cluster, wrong)).toContain("It has rebuilt its state from its log");
    }));

  it("made-up ids stay on the leader through a kill, and reach new followers from there", () =>
    inThree(async (cluster) => {
      await cluster.start(orders(() => randomUUID()));
      const leader = await leaderOf(cluster);
      const followers = await followersOf(cluster);
      const id = await serverOf(cluster, leader).propose("tea");
      expect(await refusing(cluster)).toEqual(followers);
      await expectNoRead(cluster, followers[0]!, /no majority agrees.*Fix the code/);
      await cluster.end("kill", [leader]);
      expect(await refusing(cluster)).toEqual(followers);
      const fixed = orders(String);
      await cluster.launch(leader, fixed);
      expect(await refusing(cluster)).toEqual(followers);
      for (const old of followers) await replace(cluster, old, `${old}2`, fixed);
      expect(await refusing(cluster)).toEqual([]);
      for (const it of cluster.members.keys())
        expect(await cluster.read(it)).toEqual({ ids: [id] });
    }));

  it.each(["stands", "waits for a server that is down"])(
    "a leader that %s saves its ids at a stop",
    (when) =>
      inThree(async (cluster) => {
        await cluster.start(orders(() => randomUUID()));
        const leader = await leaderOf(cluster);
        const [down] = (await followersOf(cluster)) as [string];
        await sleep(1500);
        if (when !== "stands") await cluster.end("stop", [down]);
        const propose = () => serverOf(cluster, leader).propose("tea");
        const ids = [await propose()];
        await sleep(2500);
        ids.push(await propose(), await propose());
        await restart(cluster, orders(String), [leader]);
        expect(await refusing(cluster)).not.toContain(leader);
        expect(await cluster.read(leader)).toEqual({ ids });
      }),
  );

  it("a new leader that has acknowledged nothing yields to the ids of the one before", () =>
    inThree(async (cluster) => {
      await cluster.start(orders(() => randomUUID()));
      const leader = await leaderOf(cluster);
      const followers = await followersOf(cluster);
      await sleep(1500);
      await serverOf(cluster, leader).transfer(followers[0]);
      await sleep(900);
      const id = await serverOf(cluster, followers[0]!).propose("tea");
      await serverOf(cluster, followers[0]!).transfer(leader);
      expect(await refusing(cluster)).toEqual([leader, followers[1]].sort());
      expect(await cluster.read(followers[0]!)).toEqual({ ids: [id] });
    }));

  it("if that leader is lost, one option lets the state of a follower stand", () =>
    inThree(async (cluster) => {
      await cluster.start(orders(() => randomUUID()));
      const leader = await leaderOf(cluster);
      const [heir, other] = (await followersOf(cluster)) as [string, string];
      await serverOf(cluster, leader).propose("tea");
      await refusing(cluster);
      await cluster.end("kill", [leader]);
      await restart(cluster, orders(String, accepted(cluster, heir)), [heir]);
      expect(await refusing(cluster)).toEqual([other]);
      expect(await cluster.read(heir)).toEqual({ ids: ["tea"] });
    }));

  it("one wrong row of a large state is found", () =>
    inThree(async (cluster) => {
      const shop = (cents: number) =>
        building(() => ({
          initial: new Map(),
          apply(rows, command) {
            if (command !== "import") rows.get(command).cents += cents;
            else for (let n = 0; n < 20_000; n++) rows.set(`item${n}`, { cents: n });
            return ok(rows);
          },
        }));
      for (const id of ["a", "b", "c"]) await cluster.launch(id, shop(id === "c" ? 19 : 20));
      await (await cluster.leader()).server.propose("import");
      expect(await refusing(cluster)).toEqual([]);
      await (await cluster.leader()).server.propose("item777");
      expect(await refusing(cluster)).toEqual(["c"]);
    }));

  it("a wrong build is not promoted", () =>
    inCluster({ site, size: 1 }, async (cluster) => {
      await cluster.start(till(0));
      await cluster.send(till(0), 1);
      const server = serverOf(cluster, "a");
      await cluster.launch("d", till(1));
      if (cluster.site.isPortable) await server.changeMembers({ voters: ["a"], learners: ["d"] });
      else await server.addMember("d", "d", { learner: true });
      const promote = () => server.changeMembers({ voters: ["a", "d"], learners: [] });
      while (serverOf(cluster, "d").status().appliedIndex < server.status().lastIndex)
        await sleep(10);
      await expect(promote()).rejects.toMatchObject({ reason: "not-caught-up" });
      expect(await refusing(cluster)).toEqual(["d"]);
      await expect(promote()).rejects.toThrow(/differs|diverged/);
      await restart(cluster, till(0), ["d"]);
      expect(await refusing(cluster)).toEqual([]);
      await promote();
    }));

  it("a difference from before seals is only an alarm, and a later one stops its server", () =>
    inThree(async (cluster) => {
      const fees = await startWithFees(cluster, { digest: false });
      fees["c"] = 1;
      await cluster.send(till(0), 2);
      for (const id of ["a", "b", "c"]) await restart(cluster, till(fees[id]!), [id]);
      expect(await refusing(cluster)).toEqual([]);
      expect(alarmsOf(cluster, "c")).toMatch(/`state.total` differs.*has not agreed once yet/);
      await restart(cluster, till(1), ["a"]);
      expect(await refusing(cluster)).toEqual(["a"]);
    }));

  it("a new `digest` accuses nobody while it is deployed, and then decides", () =>
    inThree(async (cluster) => {
      await cluster.start(till(0, { digest: (it: Loose) => `${it.total}` }));
      const digest = (it: Loose) => ["#", `${Math.round(it.total / 100)}`];
      for (const id of ["a", "b", "c"]) {
        await restart(cluster, till(id === "c" ? 1 : 0, { digest }), [id]);
        await sleep(4000);
        await cluster.send(till(0), 1);
        expect(await refusing(cluster)).toEqual([]);
      }
      await cluster.send(till(0), 50);
      expect(await refusing(cluster)).toEqual(["c"]);
    }));
});
