/** Clusters that the latest release has restored. It let a majority start, without a bootstrap. */
import { rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import * as today from "../../shell/index.ts";
import { sum } from "../shell/api/servers.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { checkoutAt, freePort, importEntry } from "./checkout.ts";
import { exportRelease } from "./clone.ts";
import { LATEST_RELEASE } from "./releases.ts";

type Shell = typeof today;

const THREE = ["n1", "n2", "n3"];
const shared = suiteFolder();
const logger = { info() {}, warn() {}, error() {} };
const common = { machine: sum, timing: { electionTimeout: 300 }, logger };
let earlier: Shell;

beforeAll(async () => {
  const root = join(shared, "release");
  exportRelease(LATEST_RELEASE, root);
  earlier = await importEntry<Shell>(checkoutAt(root), "quorate/shell");
  const place = { id: "n1", cluster: "old", members: { n1: "127.0.0.1:0" } };
  const options = { ...common, ...place, dataDir: join(shared, "old") };
  const server = await earlier.startServer(options);
  await server.session().propose("1");
  await earlier.backupServer(join(shared, "backup"), server, options);
  await server.stop();
});

/** Three directories that `restorer` has restored from a backup of the sum 1. */
async function restoredBy(restorer: Shell) {
  const folder = newFolder();
  const members: Record<string, string> = {};
  for (const id of THREE) members[id] = `127.0.0.1:${await freePort()}`;
  const optionsOf = (id: string) => {
    return { ...common, id, cluster: "new", members, dataDir: join(folder, id), join: true };
  };
  for (const id of THREE) await restorer.restoreDirectory(join(shared, "backup"), optionsOf(id));
  const running = new Map<string, today.EmbeddedServer<number, number>>();
  const server = (id: string) => running.get(id)!;
  const stop = async (...ids: string[]): Promise<void> => {
    await Promise.all(ids.map((id) => running.get(id)?.crash()));
  };
  onTestFinished(() => stop(...running.keys()));
  return {
    members,
    server,
    stop,
    erase: (id: string) => rmSync(optionsOf(id).dataDir, { recursive: true }),
    add: (id: string) => server(id).session().propose("1"),
    async run(shell: Shell, ...ids: string[]): Promise<void> {
      await stop(...ids);
      for (const id of ids) running.set(id, await shell.startServer(optionsOf(id)));
    },
  };
}

it("directories that have never run start with a bootstrap", async () => {
  const { run, add, server } = await restoredBy(earlier);
  await run(today, "n1", "n2");
  await until(() => server("n1").status().awaits?.join() === "n3");
  await run(today, "n3");
  expect(await add("n3")).toBe(2);
});

it("a running majority is upgraded one at a time, and the late member joins it", async () => {
  const { run, add, stop } = await restoredBy(earlier);
  await run(earlier, "n1", "n2");
  expect(await add("n1")).toBe(2);
  await run(today, "n1");
  expect(await add("n1")).toBe(3);
  await run(today, "n3");
  expect(await add("n3")).toBe(4);
  await stop("n2");
  expect(await add("n3")).toBe(5);
  await run(today, "n2");
  expect(await add("n2")).toBe(6);
});

it("a late member that waits for a removed one is replaced, as it says", async () => {
  const { run, add, stop, erase, server, members } = await restoredBy(earlier);
  await run(earlier, "n1", "n2");
  await add("n1");
  members["n4"] = `127.0.0.1:${await freePort()}`;
  await run(today, "n1", "n4");
  await server("n1").replaceMember("n2", "n4", members["n4"]);
  await stop("n2");
  await run(today, "n3");
  await until(() => server("n3").status().awaits?.join() === "n2");
  await stop("n3");
  erase("n3");
  await run(today, "n3");
  await server("n1").replaceMember("n3", "n3", members["n3"]!);
  expect(await add("n3")).toBe(3);
});

it.each(["earlier", "today"])(
  "a voter that has lost its disk does not join a member of %s that has never seen it",
  async (release) => {
    const { run, add, stop, erase, server, members } = await restoredBy(earlier);
    for (const id of ["n3", "n2"]) {
      await run(earlier, "n1", id);
      await add(id);
      await stop("n1", id);
    }
    erase("n2");
    await run(release === "today" ? today : earlier, "n3");
    await run(today, "n2");
    await until(() => server("n2").status().trouble);
    expect(server("n2").status().trouble).toMatch(/voter of a restored cluster.*replaceMember/);
    await run(today, "n1");
    await server("n1").replaceMember("n2", "n2", members["n2"]!);
    expect(await add("n2")).toBe(4);
  },
);

it("the latest release takes the terms of today's restore, also with an empty directory", async () => {
  const { run, add, server, members } = await restoredBy(today);
  await run(today, ...THREE);
  await add("n1");
  members["n4"] = `127.0.0.1:${await freePort()}`;
  await run(earlier, "n3", "n4");
  await server("n1").addMember("n4", members["n4"]);
  expect([await add("n3"), await add("n4")]).toEqual([3, 4]);
});
