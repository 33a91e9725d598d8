/** Servers on directories and TCP, whose machines are on disk. */
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { afterEach } from "vitest";
import { type PromiseServer, startServer } from "../../../shell/index.ts";
import type { StoredMachine } from "../../../state-machine/index.ts";
import { cleanUp, freeAddress, newFolder } from "../../service/in-process.ts";

const running = new Set<{ crash: () => Promise<void> }>();

afterEach(async () => {
  for (const server of running) await server.crash();
  running.clear();
  await cleanUp();
});

/** n1 is the only voter at first, so it leads however slow the machine is. */
export async function hosts<R, V>(
  machineOf: (file: string) => StoredMachine<R, V>,
  cluster = "shop",
) {
  const folder = newFolder();
  const ids = ["n1", "n2", "n3"];
  const members = Object.fromEntries(
    await Promise.all(ids.map(async (id) => [id, (await freeAddress()).peer])),
  );
  const all = {} as Record<string, PromiseServer<V, R>>;
  const machines = {} as Record<string, StoredMachine<R, V>>;
  const [errors, calls]: [string[], string[]] = [[], []];
  const fileOf = (id: string) => join(folder, "machines", id);
  const optionsOf = (id: string) => ({
    ...{ id, cluster, dataDir: join(folder, id), join: id !== "n1" },
    members: id === "n1" ? { n1: members.n1 } : members,
  });
  async function start(id: string, more: object = {}, own = machineOf(fileOf(id))) {
    await all[id]?.crash();
    const noted =
      <A extends unknown[], B>(name: string, call: (...given: A) => B) =>
      (...given: A) => {
        calls.push(`${id} ${name}`);
        return call(...given);
      };
    const machine = {
      ...own,
      apply: noted("apply", own.apply),
      capture: noted("capture", own.capture),
      install: noted("install", own.install),
    };
    const logger = { info() {}, warn() {}, error: (text: string) => errors.push(text) };
    const server = await startServer({
      ...optionsOf(id),
      create: true,
      machine,
      logger,
      timing: { electionTimeout: 150 },
      ...more,
    });
    server.setPeers(new Map(Object.entries(members)));
    running.add(server);
    [all[id], machines[id]] = [server, machine];
    return server;
  }
  return {
    ...{ folder, errors, calls, fileOf, optionsOf, start, machines },
    all: all as Record<"n1" | "n2" | "n3", PromiseServer<V, R>>,
    async found(more?: object) {
      await (await start("n1", more)).ready();
      return all["n1"]!;
    },
    async add(...learners: string[]) {
      await all["n1"]!.changeMembers({ voters: ["n1"], learners, force: true });
    },
    /**
     * Crashes a leader that every majority needs, once it has stored its log. If it lost an entry
     * that it has sent, a follower that never campaigns would refuse it its vote for ever.
     */
    async crashWithItsLog(id: string) {
      const server = all[id]!;
      while (server.status().commitIndex < server.status().lastIndex) await setImmediate();
      await server.crash();
    },
    /** Compacts the log of `id`, and waits until that is durable. */
    async compact(id: string) {
      await all[id]!.takeSnapshot();
    },
  };
}
