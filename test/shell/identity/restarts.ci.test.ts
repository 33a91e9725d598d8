/** A server that restarts at once may say hello before its last connection has been closed. */
import { expect, it } from "vitest";
import { newFolder } from "../../tools/folders.ts";
import { sum } from "../api/servers.ts";
import { siteOf } from "../api/set-ups.ts";

it("no server that restarts is taken for a copy of itself", async () => {
  await using site = await siteOf(newFolder(), {}, () => sum);
  const leader = await site.restart(["n1", "n2", "n3"]);
  const followers = [...site.running.keys()].filter((id) => id !== leader.id);
  for (let round = 0; round < 30; round++) {
    await leader.session().propose("1");
    for (const id of followers) {
      await site.running.get(id)!.stop();
      await site.start(id);
    }
    for (const server of site.running.values()) await server.ready();
  }
  expect(site.logged.filter((it) => it.code === "refused-peer")).toEqual([]);
});
