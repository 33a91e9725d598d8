import { expect, it } from "vitest";
import { rollbackWarnings } from "../../cli/server/rollback-warnings.ts";
import { migrateStorage, startServer } from "../../shell/index.ts";
import { inMemory } from "../shell/storage/directories.ts";

it("a rollback is warned of sessions, in the log and in the snapshot", async () => {
  const { directory: dataDir } = inMemory();
  const machine = {
    initial: 0,
    apply: (count: number) => ({ state: count + 1, response: null }),
    snapshot: String,
    restore: Number,
  };
  const start = () =>
    startServer({
      id: "n1",
      timing: { electionTimeout: 50 },
      cluster: "c",
      members: { n1: "127.0.0.1:0" },
      dataDir,
      machine,
      snapshots: { trailing: 0 },
    });
  const after = async (work: (it: Awaited<ReturnType<typeof start>>) => Promise<unknown>) => {
    const server = await start();
    await server.ready();
    await work(server);
    await server.stop();
    migrateStorage(dataDir, 1);
    return rollbackWarnings(dataDir);
  };
  const refusal = [expect.stringContaining("releases before 0.4.0 will refuse")];
  expect(await after((it) => it.propose("plain"))).toEqual([]);
  expect(await after((it) => it.session().propose("once"))).toEqual(refusal);
  expect(await after((it) => it.takeSnapshot())).toEqual(refusal);
});
