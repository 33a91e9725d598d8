/** No snapshot has a back reference while a member runs the latest release. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import * as today from "quorate/shell";
import { beforeAll, describe, expect, it } from "vitest";
import { startServer } from "../../portable/index.ts";
import { Cluster, THREE } from "../portable/cluster.ts";
import { owned } from "../shell/api/servers.ts";
import { type Board, board } from "../state-machine/board.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { checkoutAt, importEntry } from "./checkout.ts";
import { exportRelease } from "./clone.ts";
import { freeMembers } from "./embedded-fixtures.ts";
import { LATEST_RELEASE } from "./releases.ts";

const root = suiteFolder();
beforeAll(() => exportRelease(LATEST_RELEASE, root));

const isShared = ({ byName, ranking }: Board) => byName["rum"] === ranking.at(-1);
const withSet = () => board({ history: new Set() as never });
const GATE = "once no member runs quorate 0.10.0";

describe("portable servers", () => {
  async function halfUpgraded(machine: ReturnType<typeof board>) {
    const startOld = (await import(join(root, "portable/index.ts"))).startServer;
    const cluster = new Cluster(machine, { snapshots: { every: 1 } });
    const restart = (id: string, isOld: boolean) => {
      cluster.startServer = isOld ? startOld : startServer;
      return cluster.restart(id);
    };
    const vote = async (name: string) => {
      await cluster.wait((await cluster.leader()).propose(name));
      await cluster.run(1000);
    };
    cluster.startServer = startOld;
    await cluster.found();
    for (const id of ["a", "b"]) await restart(id, false);
    await vote("tea");
    const alarms = () => ["a", "b"].map((id) => cluster.at(id).status().alarms);
    return { cluster, restart, vote, alarms };
  }

  it("write copies until the last is upgraded, and remember that across a restart", async () => {
    const { cluster, restart, vote, alarms } = await halfUpgraded(board());
    expect(alarms()).toEqual(Array(2).fill([expect.stringContaining(GATE)]));
    expect((await restart("a", true)).stale().ranking).toEqual([{ votes: 1 }]);
    for (const id of ["a", "c"]) await restart(id, false);
    for (const name of ["gin", "gin"]) await vote(name);
    expect(alarms()).toEqual([[], []]);
    for (const id of THREE) await cluster.wait(cluster.at(id).stop());
    for (const id of ["a", "b"]) await cluster.start(id);
    // The leader stores a snapshot only at the next one, because it waits for c.
    for (const name of ["rum", "rum"]) await vote(name);
    for (const id of ["a", "b"]) expect(isShared((await restart(id, false)).stale())).toBe(true);
  });

  it("keep their logs until then, if the state is more than plain JSON", async () => {
    const { restart, vote, alarms } = await halfUpgraded(withSet());
    expect(alarms()).toEqual(Array(2).fill([expect.stringMatching(`whole log.*${GATE}`)]));
    await restart("c", false);
    for (const name of ["tea", "rum"]) await vote(name);
    expect(alarms()).toEqual([[], []]);
    expect(isShared((await restart("a", false)).stale())).toBe(true);
  });
});

it("full servers write copies until the last is upgraded, even while it is down", async () => {
  const old = await importEntry<typeof today>(checkoutAt(root), "quorate/shell");
  const [folder, members] = [newFolder(), await freeMembers()];
  const running = new Map<string, today.EmbeddedServer<Board, number[]>>();
  const start = async (shell: typeof today, id: string) => {
    await running.get(id)?.stop();
    const logger = { info() {}, warn() {}, error() {} };
    const place = { id, cluster: "board", members, dataDir: join(folder, id) };
    const options = { ...place, logger, timing: { electionTimeout: 300 }, machine: board() };
    running.set(id, owned(await shell.startServer(options)));
    return running.get(id)!;
  };
  const voteAndSnapshot = async (name: string) => {
    const server = running.get("n1")!;
    await server.ready();
    await server.session().propose(name);
    await server.read();
    await server.takeSnapshot();
  };
  for (const id of Object.keys(members)) await start(old, id);
  await voteAndSnapshot("tea");
  const peersOfN1 = (): Record<string, { readsReferences?: boolean }> => {
    const line = readFileSync(join(folder, "n1", "peers.json"), "utf8");
    return JSON.parse(line.slice(line.indexOf(" "))).peers;
  };
  await until(() => "n3" in peersOfN1());
  await running.get("n3")!.stop();
  for (const id of ["n1", "n2"]) await start(today, id);
  await voteAndSnapshot("gin");
  expect((await start(old, "n1")).stale().ranking).toEqual([{ votes: 1 }, { votes: 1 }]);

  for (const id of ["n1", "n3"]) await start(today, id);
  await until(() => Object.values(peersOfN1()).every((it) => it.readsReferences));
  await running.get("n3")!.stop();
  await start(today, "n1");
  await voteAndSnapshot("rum");
  expect(isShared((await start(today, "n1")).stale())).toBe(true);
});
