/** A rolling upgrade under load from the latest release, which is built from git's history. */
import { join } from "node:path";
import { expect, it } from "vitest";
import { newFolder } from "../tools/folders.ts";
import { buildRelease } from "./clone.ts";
import { LATEST_RELEASE } from "./releases.ts";
import { FOUNDERS, serviceCluster, startClients, until } from "./service-cluster.ts";

it("a cluster of the latest release is upgraded under load, and rolled back", async ({
  signal,
}) => {
  const root = newFolder();
  buildRelease(LATEST_RELEASE, root);
  const cluster = await serviceCluster(join(root, "dist/cli/main.js"));
  const { run, stop, ask, statusOf, urlOf } = cluster;
  const isWell = async (ids: readonly string[]): Promise<void> => {
    await Promise.all(ids.map(cluster.ready));
    await clients.progress(100);
    // An election may come between.
    await until(async () => (await ask("status")).code !== 1);
    for (const { stdout, stderr } of [await ask("status"), await ask("members")]) {
      for (const id of ids) expect(stdout, stderr).toContain(urlOf(id));
    }
  };

  await Promise.all(FOUNDERS.map((id) => run(id, "earlier")));
  const clients = startClients(urlOf, signal);
  await isWell(FOUNDERS);
  const { clusterId } = await statusOf("n1");
  expect(clusterId).toBeDefined();
  for (const id of FOUNDERS) {
    await run(id, "today");
    await isWell(FOUNDERS);
  }

  // A rollback of all servers makes the release lead on today's log.
  for (const release of ["earlier", "today"] as const) {
    for (const id of ["n2", "n1", "n3"]) {
      if (release === "earlier" && id === "n3") await stop(id, "SIGKILL");
      await run(id, release);
      await isWell(FOUNDERS);
    }
  }
  await clients.finishCounting();
  await run("n3", "today", "empty");
  await until(async () => (await statusOf("n3"))["trouble"]);
  await run("n4", "today");
  await until(async () => (await ask("members", "replace", "n3", cluster.itemOf("n4"))).code === 0);
  await stop("n3");
  await isWell(["n1", "n2", "n4"]);
  for (const id of ["n2", "n4"]) expect(await statusOf(id)).toMatchObject({ clusterId });
  await clients.expectLinearizable();
});
