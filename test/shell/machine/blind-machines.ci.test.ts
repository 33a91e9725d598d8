/**
 * A language model wrote these state machines without sight of the default snapshot. On both
 * servers, each must answer as a plain run of `apply` does, even if its snapshots are refused.
 */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import {
  backupServer,
  type EmbeddedServer,
  restoreDirectory,
  startServer,
} from "../../../shell/index.ts";
import { Monitor } from "../../../shell/machine/monitor.ts";
import type { TextMachineOptions } from "../../../state-machine/index.ts";
import { Cluster, THREE } from "../../portable/cluster.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { owned } from "../api/servers.ts";
import { FAST } from "../storage/directories.ts";
import { MACHINES } from "./blind-machines.ts";

type Machine = TextMachineOptions<unknown, unknown>;

/** The machines whose snapshots are refused, and what the refusal says. */
const REFUSED: Record<string, RegExp> = {
  "inventory class": /state is an instance of Inventory/,
  "auctions as instances in a Map": /state.get.* is an instance of Auction/,
};
const COMMANDS_PER_ROUND = 20;

const machineOf = (name: string) => MACHINES[name]!.make() as Machine;

/** Runs `apply` without a server. Each response shows the whole state, with its orders. */
class PlainRun {
  state: unknown;
  readonly #name: string;
  #count = 0;

  constructor(name: string) {
    this.#name = name;
    this.state = machineOf(name).initial;
  }

  next() {
    const command = MACHINES[this.#name]!.command(this.#count++);
    const { state, response } = machineOf(this.#name).apply(this.state, command, this.#count);
    this.state = state;
    return { command, response };
  }
}

function expectRefusals(name: string, refusals: readonly string[]) {
  if (!REFUSED[name]) return expect([...new Set(refusals)]).toEqual([]);
  expect(refusals).not.toEqual([]);
  for (const text of refusals) {
    expect(text).toMatch(REFUSED[name]);
    expect(text).toContain("write your own `snapshot` and `restore`");
  }
}

/** Three servers on directories and TCP. */
async function fullCluster(cluster: string, machineAt: (id: string) => Machine, errors: string[]) {
  const [folder, port] = [newFolder(FAST), await freePort()];
  const members = Object.fromEntries(THREE.map((id, at) => [id, `127.0.0.1:${port + at}`]));
  const running = new Map<string, EmbeddedServer<unknown, unknown>>();
  const optionsOf = (id: string) => ({
    ...{ id, cluster, members, dataDir: join(folder, id), machine: machineAt(id) },
    timing: { electionTimeout: 80 },
    snapshots: { trailing: 0 },
    logger: { info() {}, warn() {}, error: (text: string) => void errors.push(text) },
  });
  return {
    ...{ running, optionsOf, at: (id: string) => running.get(id)! },
    async start(ids: readonly string[]) {
      for (const id of ids) {
        const options = optionsOf(id);
        const create = !existsSync(options.dataDir);
        running.set(id, owned(await startServer({ ...options, create })));
      }
      for (const id of ids) await running.get(id)!.ready();
    },
    async crash(ids: readonly string[]) {
      await Promise.all(ids.map((id) => running.get(id)!.crash()));
      for (const id of ids) running.delete(id);
    },
  };
}

type FullCluster = Awaited<ReturnType<typeof fullCluster>>;

/** On a loaded machine, an election may interrupt a read. */
const stateAt = (server: EmbeddedServer<unknown, unknown>) =>
  vi.waitFor(() => server.read(), { timeout: 30_000 });

/** Proposes at the server `id`. Returns its applied index from just before the last command. */
async function round(cluster: FullCluster, id: string, plain: PlainRun) {
  const session = cluster.at(id).session();
  let index = 0;
  for (let count = 0; count < COMMANDS_PER_ROUND; count++) {
    const { command, response } = plain.next();
    index = cluster.at(id).status().appliedIndex;
    expect(await session.propose(command)).toEqual(response);
  }
  for (const server of cluster.running.values())
    expect(await stateAt(server)).toStrictEqual(plain.state);
  return index;
}

/** The different seals that the three servers have for one entry after `index`. */
async function sealsAfter(index: number) {
  const reported = vi.spyOn(Monitor.prototype, "reported");
  onTestFinished(() => reported.mockRestore());
  const complete = () => {
    const sent = reported.mock.calls.flatMap(([, peer, { seals }]) => {
      const seal = seals?.answer?.seal ?? seals?.call?.verdict?.seal;
      return seal ? { peer, at: seal.at, text: JSON.stringify([seal.sum, seal.fields]) } : [];
    });
    return [...Map.groupBy(sent, (it) => it.at)].find(
      ([at, all]) => at > index && new Set(all.map((it) => it.peer)).size === THREE.length,
    )?.[1];
  };
  await until(complete);
  return new Set(complete()!.map((it) => it.text));
}

/** Each server takes a snapshot, or refuses it and keeps its log. */
async function takeSnapshots(cluster: FullCluster, errors: string[]) {
  for (const server of cluster.running.values()) {
    const { snapshotIndex } = server.status();
    await server.takeSnapshot().then(
      () => until(() => server.status().snapshotIndex > snapshotIndex),
      (error) => {
        errors.push(error.message);
        expect(server.status().snapshotIndex).toBe(snapshotIndex);
      },
    );
  }
}

describe("on the full server", () => {
  it.each(Object.keys(MACHINES))("%s is right, or clearly refused", async (name) => {
    const [plain, errors] = [new PlainRun(name), [] as string[]];
    const old = await fullCluster("old", () => machineOf(name), errors);
    await old.start(THREE);
    await round(old, "a", plain);
    await old.crash(["c"]);
    await round(old, "b", plain);
    await takeSnapshots(old, errors);
    await old.start(["c"]);
    // Only `c` has restored a snapshot, so the digests compare a restored state with original ones.
    const index = await round(old, "c", plain);
    if (!REFUSED[name]) {
      expect(old.at("c").status().snapshotIndex).toBeGreaterThan(2 * COMMANDS_PER_ROUND);
      expect((await sealsAfter(index)).size).toBe(1);
    }
    await takeSnapshots(old, errors);
    await round(old, "a", plain);
    await old.crash(THREE);
    await old.start(THREE);
    await round(old, "b", plain);

    const file = join(newFolder(FAST), "backup");
    const backup = await backupServer(file, old.at("a"), old.optionsOf("a")).catch(
      (error) => void errors.push(error.message),
    );
    for (const server of old.running.values()) errors.push(...(server.status().alarms ?? []));
    await old.crash(THREE);
    if (backup) {
      const restored = await fullCluster("restored", () => machineOf(name), errors);
      for (const id of THREE) await restoreDirectory(file, restored.optionsOf(id));
      await restored.start(THREE);
      await round(restored, "c", plain);
    }
    expectRefusals(name, errors);
  });

  it("a state that really differs has another digest, and raises the alarm", async () => {
    const errors: string[] = [];
    const nameAt = (id: string) => (id === "c" ? "locks with waiters" : "LRU cache");
    const cluster = await fullCluster("mixed", (id) => machineOf(nameAt(id)), errors);
    await cluster.start(THREE);
    const [session, { command }] = [cluster.at("a").session(), new PlainRun("LRU cache").next()];
    await session.propose(command);
    await stateAt(cluster.at("a"));
    const { appliedIndex } = cluster.at("a").status();
    await session.propose(command);
    expect((await sealsAfter(appliedIndex)).size).toBe(2);
    await until(() => errors.some((it) => it.includes("differs from that of c")));
  });
});

describe("on the portable server", () => {
  it.each(Object.keys(MACHINES))("%s is right, or clearly refused", async (name) => {
    const [plain, errors] = [new PlainRun(name), [] as string[]];
    const cluster = new Cluster(machineOf(name), { snapshots: { every: 7 } });
    const running = () => [...cluster.servers.values()].filter((it) => !it.status().trouble);
    const portableRound = async () => {
      for (let count = 0; count < COMMANDS_PER_ROUND; count++) {
        const { command, response } = plain.next();
        expect(await cluster.wait((await cluster.leader()).propose(command))).toEqual(response);
        await cluster.run(100);
        errors.push(...running().flatMap((it) => it.status().alarms));
        expect(running()).toHaveLength(cluster.servers.size);
      }
      await cluster.leader();
      for (const server of running())
        expect(await cluster.wait(server.read())).toStrictEqual(plain.state);
    };

    const leader = await cluster.found().catch((error) => void errors.push(error.message));
    if (!leader) return expectRefusals(name, errors);
    await portableRound();
    await cluster.wait(cluster.at("c").stop());
    cluster.servers.delete("c");
    await portableRound();
    await cluster.wait((await cluster.start("c")).ready());
    if (!REFUSED[name]) expect(cluster.transfers).toBeGreaterThan(0);
    await cluster.run(1000);
    await cluster.wait((await cluster.leader()).transfer("c"));
    await portableRound();
    for (const id of THREE) await cluster.restart(id);
    await portableRound();
    expectRefusals(name, errors);
  });
});
