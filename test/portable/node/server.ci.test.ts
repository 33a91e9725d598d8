/** `startNodeServer` on real files and sockets. */
import { rmSync, statSync, truncateSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { startNodeServer } from "../../../portable/node/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { list, THREE } from "../cluster.ts";
import { commit } from "./leaders.ts";
import { secret } from "./links.ts";

async function cluster() {
  const [port, folder] = [await freePort(), newFolder()];
  async function start(id: string, more = {}) {
    const server = await startNodeServer({
      ...{ id, cluster: "test", secret, machine: list, snapshots: { every: 4 } },
      directory: join(folder, id),
      addressOf: (name) => `127.0.0.1:${port + THREE.indexOf(name)}`,
      onAlarm() {},
      ...more,
    });
    onTestFinished(server.stop);
    return server;
  }
  return { start, folder };
}

it("three servers replicate, catch up by a snapshot, and free their ports and files", async () => {
  const { start } = await cluster();
  const first = [await start("a", { create: THREE }), await start("b", { create: THREE })];
  const founder = await start("c", { create: THREE });
  await founder.ready();
  await founder.stop();
  // A leader keeps its log for a follower that it takes to be alive.
  const followers = () => first.flatMap((it) => it.status().followers ?? []);
  await until(() => followers().some(({ id, isSilent }) => id === "c" && isSilent));
  const commands = Array.from({ length: 20 }, (_, at) => `${at}\n\t\ud800`.padEnd(30_000, "é"));
  for (const command of commands) await commit(first, command);
  await Promise.all(first.map((it) => it.stop()));
  await start("a");
  const late = await start("c");
  await until(() => late.stale().length === commands.length);
  expect(late.stale()).toEqual(commands);
  expect(late.status().snapshotIndex).toBeGreaterThan(0);
});

it("a start that is refused, and a server that has failed, free the port and the files", async () => {
  const { start, folder } = await cluster();
  await expect(start("a")).rejects.toThrow("the store of a is empty");
  await expect(start("a", { secret: "" })).rejects.toThrow("secret");
  await expect(start("a", { store: {} })).rejects.toThrow("store: there is no such option");
  const server = await start("a", { create: ["a"] });
  await expect(start("a")).rejects.toThrow("another server may use it");
  await expect(start("a", { directory: newFolder() })).rejects.toThrow("EADDRINUSE");
  await server.ready();
  rmSync(join(folder, "a/log"));
  await expect(server.propose("lost")).rejects.toThrow();
  expect((await server.failed).message).toContain("was deleted");
  await expect(start("a", { create: ["a"] })).rejects.toThrow("has lost writes");
});

it("a log that is cut short is refused, and both ways out of the message work", async () => {
  const { start, folder } = await cluster();
  // Without seals, the last record of the log is a command.
  const lone = await start("a", { create: ["a"], snapshots: {}, digest: false });
  for (const command of "123456") await commit([lone], command);
  await lone.stop();
  const log = join(folder, "a/log");
  truncateSync(log, statSync(log).size - 10);
  await expect(start("a")).rejects.toThrow(/under a new name.*one server, delete `log.mark`/);
  rmSync(join(folder, "a/log.mark"));
  const again = await start("a");
  await again.ready();
  expect(again.stale().join("")).toBe("12345");

  const second = await start("b", { create: [] });
  await again.changeMembers({ voters: ["a"], learners: ["b"] });
  await second.ready();
  await second.stop();
  truncateSync(join(folder, "b/log"), statSync(join(folder, "b/log")).size - 10);
  await expect(start("b")).rejects.toThrow("under a new name");
  const third = await start("c", { create: [] });
  await again.changeMembers({ voters: ["a"], learners: ["c"] });
  await third.ready();
  expect(third.stale().join("")).toBe("12345");
});
