/** Copies of disks, founders that lose theirs, and removed servers, beside a healthy cluster. */

import { describe, expect, it } from "vitest";
import type { StoredIdentity } from "../../../shell/interfaces/identity.ts";
import { until } from "../../tools/until.ts";
import { NO_ELECTION, Site, THREE } from "./hosts.ts";

/** Disk snapshots of `ids` run as a cluster of their own, in a later term, and stop. */
async function rehearse(real: Site, ids: readonly string[], writes: number): Promise<Site> {
  const copy = await Site.of(real.ids);
  for (const id of ids) real.copy(id, copy.path(id));
  await copy.start(ids);
  await copy.write(writes);
  await copy.stop();
  return copy;
}

/** The copies of `ids` start with the real servers' addresses, beside them. */
async function stray(copy: Site, real: Site, ids: readonly string[]): Promise<void> {
  for (const id of ids) {
    await copy.start([id], { members: { ...real.addresses, [id]: copy.addresses[id]! } });
  }
}

describe("stray copies that ran on stop no real server", () => {
  it.each([
    { size: 3, strays: ["n1"], rehearsed: 1, since: 20 },
    { size: 3, strays: ["n1", "n2"], rehearsed: 20, since: 0 },
    { size: 2, strays: ["n1"], rehearsed: 20, since: 1 },
    { size: 5, strays: ["n1", "n2", "n3"], rehearsed: 20, since: 1 },
  ])("$strays of $size, with $rehearsed writes against $since", async (given) => {
    const real = await Site.serving([...THREE, "n4", "n5"].slice(0, given.size));
    const copy = await rehearse(real, real.ids, given.rehearsed);
    await real.write(given.since);
    const before = await real.serves();
    await stray(copy, real, given.strays);
    for (const id of given.strays) await real.alarmOf(real.ids.at(-1)!, `that runs as ${id}`);
    expect(await real.serves()).toBe(before);
    await real.write(0);
    await real.start(real.ids);
    expect(await real.serves()).toBe(before);
    expect(real.log.join("\n")).not.toContain("takes no part: the data");
  });

  it("nor if they dial a copy, where a server was that has been down since", async () => {
    const real = await Site.serving(THREE);
    await real.stop(["n1"]);
    const copy = await rehearse(real, ["n1", "n3"], 20);
    await real.write();
    const before = await real.serves(["n2", "n3"]);
    await copy.start(["n1"], { members: real.addresses });
    await real.alarmOf("n2", "n1 has run with copies of other members");
    await real.alarmOf("n3", "if n1 is a stray copy, stop it and start the real n1");
    expect(await real.serves(["n2", "n3"])).toBe(before);
    await copy.stop();
    await real.start(["n1"]);
    expect(await real.serves()).toBe(before);
  });
});

it("an old copy forms no majority with a peer that knows less than its accuser", async () => {
  const site = await Site.serving(THREE);
  await site.stop(["n2"]);
  site.copy("n3", site.path("old"));
  await site.write();
  const before = await site.serves(["n1", "n3"]);
  await site.start(["n3"], { disk: "old" });
  await site.troubleOf("n3");
  await site.stop();
  await site.start(["n2"]);
  await site.start(["n3"], { disk: "old" });
  await site.alarmOf("n2", "n3 takes no part");
  expect(await site.troubleOf("n3")).toContain("is an old copy");
  await site.start(["n1"]);
  expect(await site.serves(["n1", "n2"])).toBe(before);
});

it("a leader that contradicts a committed entry is refused, and condemns nobody", async () => {
  const site = await Site.serving(THREE);
  await site.stop(["n2"]);
  site.copy("n3", site.path("old"));
  // Without the marks by which n1 and n2 would refuse each other at once.
  const forgetful = (stored: StoredIdentity) => ({ ...stored, peers: {} });
  await site.stop(["n1"]);
  site.edit("n1", forgetful);
  await site.start(["n1"]);
  await site.write();
  const kept = await site.serves(["n1", "n3"]);
  await site.stop(["n3"]);
  // Apart from n1, n2 and an old copy of n3 put other entries in the place of its own.
  const apart = await Site.of(THREE);
  site.copy("n2", apart.path("n2"));
  site.copy("old", apart.path("n3"));
  // Entries of the same index and term look alike, so they elect only in a term beyond that of n1.
  const { term } = site.server("n1").status();
  await apart.start(["n2", "n3"], { kernel: { preVote: false }, loses: (it) => it.term <= term });
  await apart.serves(["n2", "n3"]);
  await apart.stop();
  apart.edit("n2", forgetful);
  await apart.start(["n3"], NO_ELECTION);
  await apart.start(["n2"], { members: { ...site.addresses, n3: apart.addresses["n3"]! } });
  expect(await site.alarmOf("n1", "contradicts the log")).toContain("stop it and replace n2");
  expect(site.server("n1").status().trouble).toBeUndefined();
  await site.start(["n1", "n3"]);
  expect(await site.serves(["n1", "n3"])).toBe(kept);
  await apart.stop();
  await site.replace("n2");
  expect(await site.serves()).toBe(kept);
});

describe("a founder whose directory is made anew before the first term takes part", () => {
  it("after it has promised", async () => {
    const site = await Site.of(THREE);
    await site.start(["n1"]);
    await site.start(["n2"], { disk: "wrong" });
    await until(() => site.server("n1").status().awaits?.join() === "n3");
    await until(() => site.stored("wrong").promised);
    await site.stop(["n2"]);
    await site.start(["n3"]);
    await until(() => site.server("n1").status().awaits?.join() === "n2");
    await site.start(["n2"]);
    expect(await site.serves()).toBe(0);
  });

  it.each(["n1", "n2"])("after the bootstrap has bound %s", async (id) => {
    const site = await Site.of(THREE, NO_ELECTION);
    const haveId = () => THREE.every((it) => site.server(it).status().clusterId);
    await site.start(THREE);
    await until(haveId);
    await site.start([id], { disk: "anew" });
    await until(haveId);
    await site.start([id], { disk: "anew", timing: { electionTimeout: 300 } });
    expect(await site.serves()).toBe(0);
  });
});

it.each([
  { preVote: true, checkQuorum: true },
  { preVote: false, checkQuorum: true },
  { preVote: false, checkQuorum: false },
])("a voter learns that it was removed while it was down, with %o", async (kernel) => {
  const site = await Site.serving(THREE, { kernel });
  await site.stop(["n3"]);
  const voters = ["n1", "n2"];
  await site.atLeader((it) => it.changeMembers({ voters, learners: [] }));
  await site.serves(voters);
  await site.start(["n3"]);
  await until(() => site.server("n3").status().removedAt !== null);
  expect(site.server("n3").status().removedAt).toBeGreaterThan(
    site.server("n3").status().lastIndex,
  );
  await site.serves(voters);
});
