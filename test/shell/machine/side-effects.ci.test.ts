/** Correct state machines whose `restore` changes more than the state that it returns. */
import { join } from "node:path";
import { DatabaseSync } from "node:sqlite";
import { describe, expect, it } from "vitest";
import { backupDirectory, backupServer, startServer } from "../../../shell/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { freeMembers } from "../../compatibility/embedded-fixtures.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { owned } from "../api/servers.ts";

/** Each counts the sales of an item, and responds with that count. */
type Shop = StateMachine<unknown, number>;

function withOuterIndex() {
  type Item = { name: string; sold: number; since: Date };
  let byName = new Map<string, Item>();
  return {
    initial: [] as Item[],
    apply(items: Item[], name: string) {
      if (!byName.has(name)) {
        items.push({ name, sold: 0, since: new Date(0) });
        byName.set(name, items.at(-1)!);
      }
      return { state: items, response: ++byName.get(name)!.sold };
    },
    snapshot: JSON.stringify,
    restore(text: string) {
      const items: Item[] = JSON.parse(text, (key, it) => (key === "since" ? new Date(it) : it));
      byName = new Map(items.map((it) => [it.name, it]));
      return items;
    },
  };
}

function withOneDatabase() {
  let current: DatabaseSync | undefined;
  const open = (sales: string[]) => {
    current?.close();
    current = new DatabaseSync(":memory:");
    current.exec("create table sales (name text)");
    for (const name of sales) current.prepare("insert into sales values (?)").run(name);
    return { db: current };
  };
  type State = ReturnType<typeof open>;
  const salesIn = ({ db }: State) => db.prepare("select name from sales").all();
  return {
    initial: open([]),
    apply(state: State, name: string) {
      state.db.prepare("insert into sales values (?)").run(name);
      return { state, response: salesIn(state).filter((it) => it["name"] === name).length };
    },
    snapshot: (state: State) => JSON.stringify(salesIn(state).map((it) => it["name"])),
    restore: (text: string) => open(JSON.parse(text)),
  };
}

function site(members: Record<string, string>) {
  const folder = newFolder();
  const errors: string[] = [];
  const logger = { info() {}, warn() {}, error: (text: string) => errors.push(text) };
  const start = async (id: string, machine: Shop) => {
    const options = { id, cluster: "c", members, dataDir: join(folder, id), machine, logger };
    const server = owned(
      await startServer({ ...options, create: true, snapshots: { trailing: 0 } }),
    );
    return { server, options, sell: () => server.session().propose("tea") };
  };
  return { folder, errors, start };
}

describe.each([withOuterIndex, withOneDatabase] as (() => Shop)[])("%o", (make) => {
  it("keeps every sale through backups, a snapshot and a restart", async () => {
    const { folder, errors, start } = site({ n1: "127.0.0.1:0" });
    const first = await start("n1", make());
    for (let sold = 1; sold <= 5; sold++) {
      expect(await first.sell()).toBe(sold);
      await backupServer(join(folder, `backup-${sold}`), first.server, first.options);
    }
    await first.server.takeSnapshot();
    await first.sell();
    await first.server.stop();
    await backupDirectory(join(folder, "of-the-directory"), { ...first.options, machine: make() });
    expect([await (await start("n1", make())).sell(), errors]).toEqual([7, []]);
  });

  it("catches up by a snapshot while commands go on, and then leads", async () => {
    const { errors, start } = site(await freeMembers());
    const [n1, n2, old] = await Promise.all(["n1", "n2", "n3"].map((id) => start(id, make())));
    await old!.sell();
    await old!.server.stop();
    let sold = await n1!.sell();
    for (const { server } of [n1!, n2!]) await server.read().then(() => server.takeSnapshot());
    const n3 = await start("n3", make());
    await until(async () => {
      sold = await n1!.sell();
      return n3.server.status().snapshotIndex > 0;
    });
    await until(async () => {
      const leader = [n1!, n2!].find(({ server }) => server.status().role === "leader");
      await leader?.server.transfer("n3").catch(() => {});
      return n3.server.status().role === "leader";
    });
    expect([await n3.sell(), errors]).toEqual([sold + 1, []]);
  });
});

describe("a follower whose restore throws half-way", () => {
  const till = (isBroken = () => false) => ({
    total: 0,
    initial: null,
    apply(state: unknown) {
      return { state, response: ++this.total };
    },
    snapshot() {
      return String(this.total);
    },
    restore(text: string) {
      this.total = Number(text);
      if (isBroken() && this.total > 0) throw new Error("no such format");
      return null;
    },
  });

  /** The follower has missed the second sale, and only the leader has dropped its log. */
  async function refusing(isBroken: () => boolean) {
    const { start } = site(await freeMembers());
    const [leader, other, old] = await Promise.all(
      ["n1", "n2", "n3"].map((id) => start(id, till())),
    );
    await old!.sell();
    await old!.server.stop();
    await other!.sell();
    await until(async () => {
      await other!.server.transfer("n1").catch(() => {});
      return leader!.server.status().role === "leader";
    });
    await leader!.server.read();
    await leader!.server.takeSnapshot();
    const machine = till(isBroken);
    const { server } = await start("n3", machine);
    await until(() => /no such format.*wrong-machine/.test(`${server.status().alarms}`));
    expect(server.status()).toMatchObject({ role: "follower", snapshotIndex: 0 });
    const total = async () => {
      await other!.sell();
      await server.ready();
      await server.read();
      expect(server.status().alarms).toBeUndefined();
      return machine.total;
    };
    return { leader: leader!.server, total };
  }

  it("keeps its log, and takes the snapshot once restore works", async () => {
    let isBroken = true;
    const { total } = await refusing(() => isBroken);
    isBroken = false;
    expect(await total()).toBe(3);
  });

  it("rebuilds its state before it applies the entries of another leader", async () => {
    const { leader, total } = await refusing(() => true);
    await leader.stop();
    expect(await total()).toBe(3);
  });
});
