/** A short rolling upgrade from the latest release. The release check also rolls it back. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { VERSION } from "../../shell/version.ts";
import { newFolder } from "../tools/folders.ts";
import { exportRelease } from "./clone.ts";
import { fileOf, LATEST_RELEASE } from "./releases.ts";
import { FOUNDERS, serviceCluster, startClients, until } from "./service-cluster.ts";

it("a cluster of the latest release is upgraded under load, and loses nothing", async ({
  signal,
}) => {
  const root = newFolder();
  exportRelease(LATEST_RELEASE, root);
  const cluster = await serviceCluster(join(root, "cli/main.ts"));
  const { run, ready, lead, statusOf, ask } = cluster;
  const addLearner = async (id: string): Promise<void> => {
    const add = ["members", "add", cluster.itemOf(id)];
    await until(async () => (await ask(...add)).code === 0);
    await ready(id);
    await clients.progress(30);
  };

  const first = [...FOUNDERS.map((id) => run(id, "earlier")), run("n4", "today")];
  await Promise.all([...first, run("n5", "earlier")]);
  const clients = startClients(cluster.urlOf, signal);
  await clients.progress(30);
  // Each release adds a learner of the other, and leads a voter of the other.
  await addLearner("n4");
  await run("n1", "today");
  await ready("n1");
  await clients.progress(30);
  await lead("n1");
  await addLearner("n5");
  for (const id of ["n2", "n3"]) {
    if (id === "n3") await cluster.stop(id, "SIGKILL");
    await run(id, "today");
    await ready(id);
    await clients.progress(30);
  }
  await clients.finishCounting();
  await clients.expectLinearizable();

  const earlier = readFileSync(fileOf(LATEST_RELEASE, "version"), "utf8").trim();
  const { clusterId, commitIndex } = await statusOf("n1");
  for (const id of [...FOUNDERS, "n4", "n5"]) {
    await until(async () => Number((await statusOf(id))["appliedIndex"]) >= Number(commitIndex));
    expect(await statusOf(id)).toMatchObject({
      clusterId,
      version: id === "n5" ? earlier : VERSION,
    });
  }
});
