/** The table of state-machine/README.md, compared with what both servers do. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { backupServer, restoreDirectory, startServer } from "../shell/index.ts";
import { freeMembers } from "./compatibility/embedded-fixtures.ts";
import { Cluster } from "./portable/cluster.ts";
import { inCluster } from "./seals/lives/lives.ts";
import { inMemory, portable, type SiteMaker } from "./seals/lives/sites.ts";
import { building, followersOf, refusing, serverOf } from "./seals/wrong.ts";
import { owned } from "./shell/api/servers.ts";
import { newFolder } from "./tools/folders.ts";
import { until } from "./tools/until.ts";

/** The occasions of one column, each with its functions in the order of their names. */
function documented(column: 1 | 2) {
  const page = readFileSync(new URL("../state-machine/README.md", import.meta.url), "utf8");
  const [, , ...rows] = /^\| When a server.*?(?=\n\n)/ms.exec(page)![0].split("\n");
  const cells = rows.map((row) => row.split("|").slice(1, -1));
  return Object.fromEntries(
    cells
      .filter((row) => row[column]!.trim() !== "does not apply")
      .map((row) => [
        row[0]!.trim().replace(/\[(.*?)\]\(.*?\)/, "$1"),
        (row[column]!.match(/(?<=`)\w+(?=`)/g) ?? []).sort(),
      ]),
  );
}

/** A state machine that notes its calls. Its state has what once made a server try `restore`. */
function recording({ refusesBad = true } = {}) {
  const calls: string[] = [];
  const noting =
    <A extends unknown[], V>(name: string, work: (...given: A) => V) =>
    (...given: A) => {
      calls.push(name);
      return work(...given);
    };
  type State = Map<string, Date>;
  const machine = {
    initial: new Map() as State,
    check: noting("check", () => null),
    apply: noting("apply", (state: State, name: string) => {
      if (name === "bad" && refusesBad) throw new Error("bad");
      return { state: state.set(name, new Date(0)), response: null };
    }),
    snapshot: noting("snapshot", (state: State) => JSON.stringify([...state.keys()])),
    restore: noting(
      "restore",
      (text: string): State => new Map(JSON.parse(text).map((it: string) => [it, new Date(0)])),
    ),
    afterRestore: noting("afterRestore", (state: State) => state),
  };
  /** The calls since the last look. `restore` is listed as often as it was called. */
  const taken = () => {
    const all = calls.splice(0);
    return all.filter((it, at) => it === "restore" || all.indexOf(it) === at).sort();
  };
  return { machine, taken };
}

/** What a follower calls after its seal has differed from that of the others. */
function callsOfARebuild(site: SiteMaker) {
  return inCluster({ site, size: 3 }, async (cluster) => {
    const own = new Map(["a", "b", "c"].map((id) => [id, recording()]));
    const digest = (state: Map<string, Date>) => [...state.keys()].join();
    for (const [id, { machine }] of own)
      await cluster.launch(
        id,
        building(() => machine, { digest }),
      );
    const [id] = (await followersOf(cluster)) as [string];
    await serverOf(cluster, id).read((state: Map<string, Date>) => state.set("stray", new Date(0)));
    own.get(id)!.taken();
    await (await cluster.leader()).server.propose("a");
    expect(await refusing(cluster)).toEqual([]);
    return own.get(id)!.taken();
  });
}

it("the full server calls what the table says", async () => {
  const seen: Record<string, string[]> = {};
  const folder = newFolder();
  const logger = { info() {}, warn() {}, error() {} };
  const alone = { id: "n1", cluster: "c", members: { n1: "127.0.0.1:0" }, logger };
  const start = async (name: string, { machine, taken } = recording(), more = {}) => {
    const options = { ...alone, dataDir: join(folder, name), machine, digest: false as const };
    const server = owned(await startServer({ ...options, ...more }));
    await server.ready();
    await server.read();
    return { server, machine, taken };
  };

  const first = await start("one");
  seen["starts, and has no snapshot yet"] = first.taken();
  await first.server.propose("a");
  await first.server.read();
  seen["takes a command as the leader"] = first.taken();
  await first.server.takeSnapshot();
  seen["stores a snapshot"] = first.taken();
  const backup = join(folder, "backup");
  await backupServer(backup, first.server, { cluster: "c", machine: first.machine });
  seen["writes a backup with `backupServer`"] = first.taken();
  await first.server.stop();
  first.taken();
  const shared = await start("shared", first);
  seen["starts with a state machine that another server of the process has used"] = shared.taken();
  await shared.server.stop();

  const second = await start("one", recording(), { checkSnapshots: "round-trip" });
  seen["starts from its own snapshot"] = second.taken();
  await second.server.read();
  seen["answers a read"] = second.taken();
  await second.server.takeSnapshot();
  seen['stores a snapshot with `checkSnapshots: "round-trip"`'] = second.taken();
  await expect(second.server.propose("bad")).rejects.toThrow("bad");
  await second.server.crash();
  const mended = await start("one", recording({ refusesBad: false }));
  const rebuild = mended.taken();
  // One call of `restore` belongs to the start.
  seen["rebuilds its state after a failed command"] = rebuild.toSpliced(
    rebuild.indexOf("restore"),
    1,
  );

  const restored = { ...alone, cluster: "d", dataDir: join(folder, "restored") };
  await restoreDirectory(backup, { ...restored, machine: recording().machine });
  seen["first starts from a restored backup"] = (
    await start("restored", recording(), restored)
  ).taken();

  const members = await freeMembers();
  const member = (id: string, more = {}) =>
    start(id, recording(), { id, members, create: true, snapshots: { trailing: 0 }, ...more });
  const three = await Promise.all(["n1", "n2", "n3"].map((id) => member(id)));
  const leader = three.find(({ server }) => server.status().role === "leader")!;
  const follower = three.find((it) => it !== leader)!;
  follower.taken();
  await leader.server.session().propose("a");
  await follower.server.read();
  seen["applies a command as a follower"] = follower.taken();
  const { id } = follower.server.status();
  await follower.server.takeSnapshot();
  await follower.server.stop();
  await leader.server.session().propose("b");
  const others = three.filter((it) => it !== follower);
  for (const { server } of others) await server.read().then(() => server.takeSnapshot());
  const late = await member(id, { digest: undefined });
  const catchUp = late.taken();
  expect(late.server.metrics()).toMatch(/^quorate_snapshots_installed_total 1$/m);
  seen["catches up by the leader's snapshot"] = catchUp.toSpliced(catchUp.indexOf("restore"), 1);

  for (const { server } of others) await server.stop();
  const again = others.map(({ server }) =>
    member(server.status().id, { digest: undefined, checkSnapshots: false }),
  );
  const [comparing] = await Promise.all(again);
  comparing!.taken();
  const digests = () => /^quorate_digests_total (\d+)/m.exec(comparing!.server.metrics())?.[1];
  const before = digests();
  await until(async () => {
    await late.server.session().propose("c");
    return digests() !== before;
  });
  seen["makes a seal"] = comparing!.taken().filter((it) => it !== "apply" && it !== "check");

  seen["rebuilds its state after a wrong seal"] = await callsOfARebuild(inMemory);
  expect(seen).toEqual(documented(1));
});

it("the portable server calls what the table says", async () => {
  const seen: Record<string, string[]> = {};
  const own = new Map(["a", "b", "c"].map((id) => [id, recording()]));
  const cluster = new Cluster(recording().machine);
  const start = (id: string, more = {}) =>
    cluster.start(id, { machine: own.get(id)!.machine, digest: false, ...more });
  const restart = async (id: string, more = {}) => {
    await cluster.wait(cluster.at(id).stop());
    own.set(id, recording());
    await start(id, more);
  };
  const taken = (id: string) => own.get(id)!.taken();

  for (const id of own.keys()) await start(id, { create: [...own.keys()] });
  const leader = await cluster.leader();
  const { id } = cluster.follower();
  seen["starts, and has no snapshot yet"] = taken(id);
  taken(leader.id);
  await cluster.wait(leader.propose("a"));
  await cluster.run(200);
  seen["takes a command as the leader"] = taken(leader.id);
  seen["applies a command as a follower"] = taken(id);
  await cluster.wait(leader.read());
  seen["answers a read"] = taken(leader.id);

  await cluster.wait(cluster.at(id).stop());
  // A megabyte of log makes a snapshot due. The state stays small, so trials go on.
  await cluster.load(leader, 100, 0.5, "x".repeat(50_000));
  await cluster.until(() => leader.status().snapshotIndex > 0);
  const withoutCommands = (calls: string[]) =>
    calls.filter((it) => it !== "apply" && it !== "check");
  seen["stores a snapshot"] = withoutCommands(taken(leader.id));
  await start(id);
  seen["starts with a state machine that another server of the process has used"] = taken(id);
  await cluster.until(() => cluster.at(id).status().appliedIndex === leader.status().lastIndex);
  expect(cluster.transfers).toBeGreaterThan(0);
  seen["catches up by the leader's snapshot"] = withoutCommands(taken(id));

  await restart(id, { checkSnapshots: "round-trip", snapshots: { every: 100 } });
  await cluster.run(500);
  seen["starts from its own snapshot"] = withoutCommands(taken(id));
  const { snapshotIndex } = cluster.at(id).status();
  while (cluster.at(id).status().snapshotIndex === snapshotIndex)
    await cluster.wait(leader.propose("y"));
  seen['stores a snapshot with `checkSnapshots: "round-trip"`'] = withoutCommands(taken(id));

  await restart(id, { checkSnapshots: false, digest: undefined });
  for (const other of own.keys()) if (other !== id) await restart(other, { digest: undefined });
  await cluster.run(2000);
  taken(id);
  await cluster.wait((await cluster.leader()).propose("z"));
  await cluster.run(2000);
  seen["makes a seal"] = withoutCommands(taken(id));
  seen["rebuilds its state after a wrong seal"] = await callsOfARebuild(portable);

  expect(seen).toEqual(documented(2));
});
