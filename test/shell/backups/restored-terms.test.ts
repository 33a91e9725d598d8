/** The term of `whileLeader` is a fencing token, so it must rise across each restore. */
import { existsSync, readdirSync, rmSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { backupServer, restoreDirectory, startServer } from "../../../shell/index.ts";
import { defaultLimits } from "../../../shell/transport/options.ts";
import { newFolder } from "../../tools/folders.ts";
import { sum } from "../api/servers.ts";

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
  return { backupOf, optionsOf, nextToken, lastToken, restore, oldToken: await lastToken("old") };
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

it("tokens rise through restores that follow each other within minutes", async () => {
  const { lastToken, restore } = await clusters();
  const tokens: number[] = [];
  for (const [minute, from] of ["old", "c0", "c0", "old"].entries()) {
    await restore(from, `c${minute}`, `2030-01-01T12:0${minute}:00Z`);
    tokens.push(await lastToken(`c${minute}`));
  }
  expect(tokens).toEqual([...new Set(tokens)].toSorted());
});

it("a server that was added with `join` is not restored as a cluster of its own", async () => {
  const { backupOf, optionsOf } = await clusters();
  const restoring = (join: boolean) =>
    restoreDirectory(backupOf("old"), { ...optionsOf("new"), join });
  await expect(restoring(true)).rejects.toThrow(
    "list all members of the new cluster, or leave out",
  );
  await restoring(false);
});

it("a restore that was interrupted is never taken for an empty directory", async () => {
  const { backupOf, optionsOf } = await clusters();
  const options = optionsOf("new");
  await restoreDirectory(backupOf("old"), options);
  for (const name of readdirSync(options.dataDir)) {
    if (name === "log.sqlite") truncateSync(join(options.dataDir, name));
    else if (name !== "snapshots") rmSync(join(options.dataDir, name), { recursive: true });
  }
  await expect(startServer({ ...options, create: true })).rejects.toThrow("repeat it into a new");
  const again = { ...options, dataDir: `${options.dataDir}2` };
  await restoreDirectory(backupOf("old"), again);
  await (await startServer(again)).stop();
});
