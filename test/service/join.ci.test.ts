/** Servers that join a cluster with an incomplete list of its members. */
import * as Effect from "effect/Effect";
import { afterEach, expect, it, vi } from "vitest";
import { Unknown } from "../../service/client/index.ts";
import type { Service } from "../../service/service.ts";
import { RequestBatcher } from "../../shell/driver/request-batcher.ts";
import { cleanUp, clientOf, freeAddress, newFolder, run, runStoppable } from "./in-process.ts";

afterEach(cleanUp);

async function ready(service: Service): Promise<unknown> {
  return (await fetch(`${service.api.url}/ready`)).json();
}

it("a server joins though it was told nothing of the leader", async () => {
  const [n5, n6, gone] = [await freeAddress(), await freeAddress(), await freeAddress()];
  const leader = await run("n5", { n5 });
  const joiner = await run("n6", { n1: gone, n6 }, { join: true });
  expect(await ready(joiner)).toMatchObject({
    code: "not-ready",
    detail: expect.stringContaining("n6 has not joined yet"),
  });
  const client = clientOf([leader, joiner], 50_000);
  await client.members.replace("n5", { id: "n6", ...n6 });
  // It is alone now, and leads.
  await client.put("a", "1");
  expect(await ready(joiner)).toEqual({ done: true });
  const metrics = await (await fetch(`${joiner.api.url}/metrics`)).text();
  expect(metrics).toMatch(/^quorate_transport_addresses_claimed_total [1-9]/m);
  const { configuration } = await Effect.runPromise(joiner.server.status);
  expect(configuration).toMatchObject({ voters: ["n6"], outgoingVoters: [], learners: [] });
});

it("a replacement by a server that is not there says what is so, and what to do", async () => {
  const [n5, n6] = [await freeAddress(), await freeAddress()];
  const leader = await run("n5", { n5 });
  const client = clientOf([leader], 4000);
  await client.put("a", "1");
  const message = expect.stringMatching(
    /n6 was added as a learner, then: it has 0 of \d+ entries so far and did not catch up in time/,
  );
  const replaced = client.members.replace("n5", { id: "n6", ...n6 });
  await expect(replaced).rejects.toMatchObject({ _tag: "Unknown", message });
  expect(await client.members.list()).toMatchObject({ voters: ["n5"], learners: ["n6"] });
});

it("a leader that joined by a snapshot knows who was removed, and forgets where they were", async () => {
  const [n1, n2, n3] = [await freeAddress(), await freeAddress(), await freeAddress()];
  const first = await run("n1", { n1 });
  const second = await run("n3", { n1, n3 }, { join: true });
  const client = clientOf([first, second], 50_000);
  await client.members.add({ id: "n2", ...n2 });
  await client.members.remove("n2");
  await client.snapshot();
  // The leader is replaced, so it cannot remove its own address.
  // On a slow machine it may lose its lead over this, and never hear how the change ended.
  await client.members.replace("n1", { id: "n3", ...n3 }).catch((error: unknown) => {
    if (!(error instanceof Unknown)) throw error;
  });
  const later = clientOf([second], 50_000);
  // It leads now.
  await later.put("a", "1");
  // Only the driver sees ids.
  const take = vi.spyOn(RequestBatcher.prototype, "take");
  await later.members.add({ id: "n2", ...n2 });
  expect(take).toHaveBeenCalledWith(expect.objectContaining({ learners: ["n2~directory:2"] }));
  take.mockRestore();
  await later.members.remove("n2");
  for (;;) {
    const { voters, addresses } = await later.members.list();
    expect(voters).toEqual(["n3"]);
    if (addresses.length === 1) return expect(addresses).toEqual([{ id: "n3", ...n3 }]);
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
});

/** Waits until /health fails, and returns its message. */
async function healthErrorOf({ api }: Service): Promise<string> {
  for (;;) {
    const health = await fetch(`${api.url}/health`);
    if (health.status === 503) return ((await health.json()) as { detail: string }).detail;
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
}

it("a leader that removes itself is not healthy afterwards, also when it is started again", async () => {
  const members = { n1: await freeAddress(), n2: await freeAddress() };
  const dataDir = newFolder();
  const first = await runStoppable("n1", members, { dataDir });
  const n2 = await run("n2", members);
  const client = clientOf([first.service, n2], 50_000);
  await client.transfer("n1").catch(() => {});
  // It may not hear how that ended, if it was not in time.
  await client.members.remove("n1").catch((error: unknown) => {
    if (!(error instanceof Unknown)) throw error;
  });
  expect(await healthErrorOf(first.service)).toContain("n1 was removed from the cluster: stop it");
  await first.stop();
  const again = await run("n1", members, { dataDir });
  expect(await healthErrorOf(again)).toContain("n1 was removed from the cluster: stop it");
});

it("a server that is removed while it runs says so, as does one that was never added", async () => {
  const members = { n1: await freeAddress(), n2: await freeAddress() };
  const [n1, n2] = await Promise.all([run("n1", members), run("n2", members)]);
  const client = clientOf([n1, n2], 50_000);
  await client.put("a", "1");
  const { id } = await client.status();
  const [stays, leaves] = id === "n1" ? [n1, n2] : [n2, n1];
  await client.members.remove(leaves.server.id);
  expect(await healthErrorOf(leaves)).toContain("was removed from the cluster");
  const n3 = await freeAddress();
  // Its operator forgot --join.
  const early = await run("n3", { [id]: members[id as "n1"], n3 });
  expect(await healthErrorOf(early)).toContain("n3 is not a member of the cluster, say the others");
  const metrics = await (await fetch(`${early.api.url}/metrics`)).text();
  expect(metrics).toMatch(/^quorate_in_trouble 1$/m);
  await clientOf([stays], 50_000).members.add({ id: "n3", ...n3 });
  while (!(await fetch(`${early.api.url}/health`)).ok);
});
