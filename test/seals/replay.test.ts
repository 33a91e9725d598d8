/** A replay must reproduce the stored seal. Each way out is taken by the words of the refusal. */
import { describe, expect, it } from "vitest";
import { ok } from "./corpus/program.ts";
import type { Cluster } from "./lives/cluster.ts";
import { inCluster } from "./lives/lives.ts";
import { inMemory } from "./lives/sites.ts";
import { sleep } from "./lives/virtual-time.ts";
import {
  accepted,
  alarmsOf,
  building,
  expectNoRead,
  KINDS,
  refusing,
  restart,
  serverOf,
  till,
} from "./wrong.ts";

async function deposit(cluster: Cluster, build = till(0)) {
  await cluster.start(build);
  await cluster.send(build, 10);
  await cluster.check();
}

describe.each(KINDS)("on $kind servers", ({ site }) => {
  it.each([1, 3] as const)("a new fee is refused by %i, until the old code is back", (size) =>
    inCluster({ site, size }, async (cluster) => {
      await deposit(cluster);
      await restart(cluster, till(1));
      expect(await refusing(cluster)).toHaveLength(size);
      await expectNoRead(cluster, "a", /`state.total` is not what it was.*start the earlier code/);
      expect(() => serverOf(cluster, "a").stale()).toThrow("`state.total` is not what it was");
      // A second start must not take the new results for the old ones.
      await restart(cluster, till(1));
      expect(await refusing(cluster)).toHaveLength(size);
      await restart(cluster, till(0));
      expect(await refusing(cluster)).toEqual([]);
      expect(await cluster.read("a")).toEqual({ total: 1000 });
    }),
  );

  it("one option accepts the fee, and may stay without hiding the next mistake", () =>
    inCluster({ site, size: 1 }, async (cluster) => {
      await deposit(cluster);
      await restart(cluster, till(1));
      await refusing(cluster);
      const options = accepted(cluster, "a");
      await restart(cluster, till(1, options));
      expect(await refusing(cluster)).toEqual([]);
      expect(await cluster.read("a")).toEqual({ total: 990 });
      await restart(cluster, till(2, options));
      expect(await refusing(cluster)).toEqual(["a"]);
    }));

  it("a rolling deploy of the fee stops each new server, and two do not outvote the last", () =>
    inCluster({ site, size: 3 }, async (cluster) => {
      await deposit(cluster);
      await restart(cluster, till(1), ["a", "b"]);
      expect(await refusing(cluster)).toEqual(["a", "b"]);
      await cluster.send(till(0), 1);
      expect(await refusing(cluster)).toEqual(["a", "b"]);
      expect(await cluster.read("c")).toEqual({ total: 1100 });
    }));

  it("a kill loses only the seal of the last second", () =>
    inCluster({ site, size: 1 }, async (cluster) => {
      await deposit(cluster);
      await sleep(2000);
      await cluster.end("kill");
      await cluster.launch("a", till(1));
      expect(await refusing(cluster)).toEqual(["a"]);
    }));

  it("an `initial` with many rows may gain a field, and a fee still shows", () =>
    inCluster({ site, size: 1 }, async (cluster) => {
      const rows = () => Array.from({ length: 500 }, (_, at) => [`account ${at}`, 0]);
      const bank = (fee: number, more = {}) =>
        building(() => ({
          initial: { ...Object.fromEntries(rows()), ...more },
          apply: (all, cents) =>
            ok({ ...all, "account 7": all["account 7"] + Number(cents) - fee }),
        }));
      await deposit(cluster, bank(0));
      await restart(cluster, bank(0, { notes: [] }));
      expect(await refusing(cluster)).toEqual([]);
      await restart(cluster, bank(1, { notes: [] }));
      expect(await refusing(cluster)).toEqual(["a"]);
    }));

  const own = (fee: number, responds: boolean) =>
    building(() => ({
      initial: 0,
      apply: (sum, cents) => ok(sum + Number(cents) - fee, responds ? sum : null),
      snapshot: String,
      restore: Number,
    }));

  it.each([true, false])("an own snapshot is refused only if a response differs: %s", (responds) =>
    inCluster({ site, size: 1 }, async (cluster) => {
      await deposit(cluster, own(0, responds));
      await restart(cluster, own(1, responds));
      expect(await refusing(cluster)).toEqual(responds ? ["a"] : []);
      if (responds) await expectNoRead(cluster, "a", /the response to entry \d+ is not what/);
      else expect(alarmsOf(cluster, "a")).toMatch(/the text of its snapshot is not what it was/);
    }),
  );

  it("data from before seals only raises an alarm, until one replay has agreed", () =>
    inCluster({ site, size: 1 }, async (cluster) => {
      await deposit(cluster, till(0, { digest: false }));
      await restart(cluster, till(0));
      expect(await refusing(cluster)).toEqual([]);
      await restart(cluster, till(1));
      expect(await refusing(cluster)).toEqual([]);
      expect(alarmsOf(cluster, "a")).toMatch(/`state.total`.*has not agreed once yet/);
      await cluster.send(till(1), 1);
      await restart(cluster, till(1));
      expect([await refusing(cluster), alarmsOf(cluster, "a")]).toEqual([[], ""]);
      await restart(cluster, till(2));
      expect(await refusing(cluster)).toEqual(["a"]);
    }));
});

it("a `version` keeps the old results, and no snapshot is taken of the wrong ones", () =>
  inCluster({ site: inMemory, size: 1 }, async (cluster) => {
    await deposit(cluster);
    await restart(cluster, till(1));
    await expect(serverOf(cluster, "a").takeSnapshot()).rejects.toThrow();
    await refusing(cluster);
    expect(serverOf(cluster, "a").status().snapshotIndex).toBe(0);
    await expectNoRead(cluster, "a", /declare a `version`/);
    const versioned = building(() => ({
      initial: { total: 0 },
      version: 1,
      apply: (state, cents, _, version) => ok({ total: state.total + Number(cents) - version }),
    }));
    await restart(cluster, versioned);
    expect(await refusing(cluster)).toEqual([]);
    await cluster.send(versioned, 1);
    expect(await cluster.read("a")).toEqual({ total: 1099 });
  }));
