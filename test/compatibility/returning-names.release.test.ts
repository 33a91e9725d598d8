/** A name returns only once no member runs 0.4.0, which could not talk to it. */
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import * as today from "../../shell/index.ts";
import { owned, sum } from "../shell/embed/servers.ts";
import { suiteFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { until } from "../tools/until.ts";
import { exportSources } from "./clone.ts";

const folder = suiteFolder();

it("the call names the member to upgrade, and 0.4.0 then refuses the directories", async () => {
  exportSources("59d6afc", join(folder, "0.4.0"));
  const earlier: typeof today = await import(join(folder, "0.4.0/shell/index.ts"));
  const address = async () => `127.0.0.1:${await freePort()}`;
  const members = { n1: await address(), n2: await address(), n3: await address() };
  const logger = { info() {}, warn() {}, error() {} };
  const start = async (release: typeof today, id: string, disk = id, electionTimeout = 10_000) => {
    const timing = { electionTimeout, heartbeatInterval: 50 };
    const options = { id, cluster: "c", members, machine: sum, timing, logger };
    return owned(await release.startServer({ ...options, dataDir: join(folder, disk) }));
  };
  // With the shortest timeout, it leads.
  const n1 = await start(today, "n1", "n1", 1000);
  const [n2, n3] = [await start(earlier, "n2"), await start(earlier, "n3")];
  expect(await n3.session().propose("1")).toBe(1);
  await n3.crash();
  const empty = await start(today, "n3", "empty");
  await expect(n1.replaceMember("n3", "n3", members.n3)).rejects.toMatchObject({
    _tag: "Refused",
    message: expect.stringContaining("release 0.5.0 or a later one: upgrade n2,"),
  });
  await n2.stop();
  await (await start(today, "n2")).ready();
  await n1.replaceMember("n3", "n3", members.n3);
  expect(await empty.session().propose("1")).toBe(2);

  // A newcomer of 0.4.0 applies each write, but cannot become a voter. So the call must end.
  const n4 = await address();
  const joining = { id: "n4", cluster: "c", members: { ...members, n4 }, machine: sum, logger };
  owned(await earlier.startServer({ ...joining, join: true, dataDir: join(folder, "n4") }));
  await n1.addMember("n4", n4, { learner: true });
  await until(() => n1.status().peers.find(({ id }) => id === "n4")?.appliedIndex);
  const writes = setInterval(() => n1.propose("0").catch(() => {}), 200);
  onTestFinished(() => clearInterval(writes));
  await expect(n1.promoteMember("n4")).rejects.toThrow("n4 must run release 0.5.0");
  expect(n1.status().configuration.learners).toEqual(["n4"]);
  await n1.crash();
  await expect(start(earlier, "n1")).rejects.toThrow("[wrong-release]");
});
