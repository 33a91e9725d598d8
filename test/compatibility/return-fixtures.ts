/** The formats of servers that came with 0.5.0: a returned name, and `undefined` in a snapshot. */
import { cpSync, existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import type * as Shell from "quorate/shell";
import { z } from "zod";
import { type Checkout, importEntry } from "./checkout.ts";
import { freeMembers } from "./embedded-fixtures.ts";

/** The state after these commands. Plain JSON would drop its `undefined` fields. */
export const jobsOf = (...names: string[]) => names.map((name) => ({ owner: undefined, name }));

/** Starts n1, n2 and n3 below `folder`, on new ports. */
export async function startThree(shell: typeof Shell, folder: string) {
  const members = await freeMembers();
  const start = (id: string) =>
    shell.startServer({
      id,
      cluster: "jobs",
      members,
      create: !existsSync(join(folder, id)),
      dataDir: join(folder, id),
      machine: {
        command: z.string(),
        initial: jobsOf(),
        apply: (jobs, name) => ({ state: [...jobs, ...jobsOf(name)], response: null }),
      },
    });
  const servers = { n1: await start("n1"), n2: await start("n2"), n3: await start("n3") };
  const all = () => Object.values(servers);
  await Promise.all(all().map((it) => it.ready()));
  return {
    servers,
    all,
    /** n3 loses its directory, and returns with an empty one. */
    async replaceN3() {
      await servers.n3.stop();
      rmSync(join(folder, "n3"), { recursive: true });
      servers.n3 = await start("n3");
      await servers.n1.replaceMember("n3", "n3", members.n3);
      await servers.n3.ready();
    },
    async [Symbol.asyncDispose]() {
      await Promise.all(all().map((it) => it.crash()));
    },
  };
}

/** Writes `embedded/returned` below `folder`: the return is in the log, and then in a snapshot. */
export async function writeReturnFixtures(checkout: Checkout, folder: string): Promise<void> {
  const shell = await importEntry<typeof Shell>(checkout, "quorate/shell");
  const at = (name: string): string => join(folder, "embedded/returned", name);
  {
    await using cluster = await startThree(shell, at("log"));
    await cluster.servers.n1.session().propose("before");
    await cluster.replaceN3();
    await cluster.servers.n3.session().propose("after");
  }
  cpSync(at("log"), at("snapshot"), { recursive: true });
  await using cluster = await startThree(shell, at("snapshot"));
  for (const server of cluster.all()) await server.takeSnapshot();
}
