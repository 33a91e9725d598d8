/** The default snapshot between this tree and 0.7.0, which knows only plain JSON. */
import { join } from "node:path";
import * as fc from "fast-check";
import { beforeAll, expect, it } from "vitest";
import { z } from "zod";
import type * as Shell from "../../shell/index.ts";
import * as machines from "../../state-machine/index.ts";
import { owned } from "../shell/embed/servers.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { SEED } from "../tools/seed.ts";
import { until } from "../tools/until.ts";
import { exportSources, REPOSITORY } from "./clone.ts";

const roots = { earlier: suiteFolder(), today: REPOSITORY };
beforeAll(() => exportSources("998e266f", roots.earlier));
const shellOf = (root: string): Promise<typeof Shell> => import(join(root, "shell/index.ts"));

const machineOf = (itemOf: (id: number) => unknown) => ({
  command: z.number(),
  initial: [] as unknown[],
  apply: (state: unknown[], id: number) => ({ state, response: state.push(itemOf(id)) }),
});

it("what 0.7.0 could store keeps its bytes, and 0.7.0 refuses every other snapshot", async () => {
  const earlier: typeof machines = await import(join(roots.earlier, "state-machine/index.ts"));
  const [old, own] = [
    earlier.typedMachine(machineOf(Number)),
    machines.typedMachine(machineOf(Number)),
  ];
  const values = fc.anything({ withMap: true, withSet: true, withDate: true, withBigInt: true });
  const property = fc.property(values, (value) => {
    const text = own.snapshot([value]);
    try {
      old.snapshot([value]);
    } catch {
      return void expect(() => old.restore(text)).toThrow(earlier.SnapshotError);
    }
    expect(own.snapshot([value, { value }])).toBe(old.snapshot([value, { value }]));
  });
  fc.assert(property, { seed: SEED, numRuns: 3000 });
});

it("a cluster with a plain state is upgraded and rolled back under load, and loses nothing", async () => {
  const [folder, ids] = [newFolder(), ["n1", "n2", "n3"]];
  const members: Record<string, string> = {};
  for (const id of ids) members[id] = `127.0.0.1:${await freePort()}`;
  const servers = new Map<string, Shell.EmbeddedServer<unknown[], number, number, number>>();
  const errors: string[] = [];
  const start = async (root: string, id: string) => {
    const server = await (await shellOf(root)).startServer({
      ...{ id, cluster: "c", members, dataDir: join(folder, id) },
      machine: machineOf((id) => ({ note: undefined, id })),
      snapshots: { every: 20, trailing: 0, expansion: 0 },
      logger: { info() {}, warn() {}, error: (text) => errors.push(text) },
    });
    return servers.set(id, owned(server)).get(id)!;
  };
  await shellOf(roots.today);
  for (const id of ids) await start(roots.earlier, id);
  const acknowledged = new Map<number, number>();
  let [next, isOver] = [0, false];
  const clients = Array.from({ length: 8 }, async () => {
    for (let id = next++; !isOver; id = next++) {
      const server = [...servers.values()][id % servers.size]!;
      await server
        .session()
        .propose(id)
        .then(
          (position) => acknowledged.set(id, position),
          () => {},
        );
    }
  });
  const progress = (goal = acknowledged.size + 150) => until(() => acknowledged.size >= goal);
  for (const root of [roots.today, roots.earlier]) {
    for (const id of ids) {
      await progress();
      const server = servers.get(id)!;
      servers.delete(id);
      await server.takeSnapshot();
      await server.stop();
      // The others shorten their logs meanwhile, so the server catches up by a snapshot.
      await progress();
      await (await start(root, id)).ready();
    }
  }
  isOver = true;
  await Promise.all(clients);
  for (const server of servers.values()) {
    const state = await server.read();
    for (const [id, position] of acknowledged)
      expect(state[position - 1]).toStrictEqual({ note: undefined, id });
  }
  expect(errors).toEqual([]);
});

it("0.7.0 does not start from a snapshot with a date, and leaves it whole", async () => {
  const options = { id: "n1", cluster: "c", members: { n1: "127.0.0.1:0" }, dataDir: newFolder() };
  const start = async (root: string) => {
    const machine = machineOf((time) => new Date(time));
    return owned(await (await shellOf(root)).startServer({ ...options, machine }));
  };
  const first = await start(roots.today);
  await first.session().propose(5);
  await first.takeSnapshot();
  await first.stop();
  await expect(start(roots.earlier)).rejects.toMatchObject({ code: "wrong-machine" });
  const second = await start(roots.today);
  await second.ready();
  expect(await second.read()).toEqual([new Date(5)]);
});
