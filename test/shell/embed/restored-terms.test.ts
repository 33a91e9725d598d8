/** The term of `whileLeader` is a fencing token, so it must rise across each restore. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { backupServer, restoreDirectory, startServer } from "../../../shell/index.ts";
import { defaultLimits } from "../../../shell/transport/options.ts";
import { newFolder } from "../../tools/folders.ts";
import { sum } from "./servers.ts";

/** Clusters of one server. Each has the backup that was taken at its first start. */
async function clusters() {
  const folder = newFolder();
  const optionsOf = (cluster: string) => {
    const place = { id: "n1", cluster, dataDir: join(folder, cluster) };
    return {
      ...place,
      members: { n1: "127.0.0.1:0" },
      machine: sum,
      timing: { electionTimeout: 20 },
    };
  };
  const backupOf = (cluster: string): string => join(folder, `${cluster}.backup`);
  const nextToken = async (cluster: string): Promise<number> => {
    const server = await startServer(optionsOf(cluster));
    const token = await new Promise<number>((resolve) => {
      server.whileLeader(async (_, term) => resolve(term));
    });
    if (!existsSync(backupOf(cluster)))
      await backupServer(backupOf(cluster), server, optionsOf(cluster));
    await server.stop();
    return token;
  };
  const lastToken = async (cluster: string): Promise<number> => {
    for (let left = 2; left > 0; left--) await nextToken(cluster);
    return nextToken(cluster);
  };
  const restore = async (from: string, cluster: string, at: string): Promise<void> => {
    const clock = vi.spyOn(Date, "now").mockReturnValue(Date.parse(at));
    onTestFinished(() => clock.mockRestore());
    await restoreDirectory(backupOf(from), optionsOf(cluster)).finally(() => clock.mockRestore());
  };
  return { optionsOf, nextToken, lastToken, restore, oldToken: await lastToken("old") };
}

it("tokens rise across a restore, and across another restore of the same backup", async () => {
  const { nextToken, lastToken, restore, oldToken } = await clusters();
  await restore("old", "first", "2030-01-01T12:00:00Z");
  expect(await nextToken("first")).toBeGreaterThan(oldToken);
  const last = await lastToken("first");
  await restore("old", "second", "2030-01-01T12:01:00Z");
  expect(await nextToken("second")).toBeGreaterThan(last);
});

it.each(["2030-01-01", "2027-01-01"])(
  "tokens rise when a cluster of 2030-01-01 is restored again, and the clock says %s",
  async (day) => {
    const { nextToken, lastToken, restore } = await clusters();
    await restore("old", "first", "2030-01-01");
    const last = await lastToken("first");
    await restore("first", "second", day);
    expect(await nextToken("second")).toBeGreaterThan(last);
  },
);

it("an absurd clock is refused, and no other gives a term that an empty server refuses", async () => {
  const { optionsOf, nextToken, restore } = await clusters();
  for (const day of ["1970-01-01", "2055-01-01"]) {
    await expect(restore("old", "new", day)).rejects.toThrow(/set the clock, and restore again/);
    expect(existsSync(optionsOf("new").dataDir)).toBe(false);
  }
  await restore("old", "new", "2054-12-31");
  expect(await nextToken("new")).toBeLessThan(defaultLimits.maxTermJump);
});
