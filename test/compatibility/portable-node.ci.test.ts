/** Servers of `quorate/portable/node` of the latest release work beside those of this tree. */
import { join } from "node:path";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import type * as Portable from "../../portable/index.ts";
import type * as OnNode from "../../portable/node/index.ts";
import { list, THREE } from "../portable/cluster.ts";
import { commit } from "../portable/node/leaders.ts";
import { secret } from "../portable/node/links.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { until } from "../tools/until.ts";
import { exportRelease, REPOSITORY } from "./clone.ts";
import { LATEST_RELEASE } from "./releases.ts";

const roots = { "the latest release": suiteFolder(), "this tree": REPOSITORY };
beforeAll(() => exportRelease(LATEST_RELEASE, roots["the latest release"]));

type List = Portable.Server<string[], number>;
type Kind = keyof typeof roots;

async function starter() {
  const [port, folder] = [await freePort(), newFolder()];
  const addressOf = (id: string) => `127.0.0.1:${port + THREE.indexOf(id)}`;
  return async (kind: Kind, id: string, create?: string[]): Promise<List> => {
    const entry: typeof OnNode = await import(join(roots[kind], "portable/node/index.ts"));
    const names = { id, cluster: "test", onAlarm() {} };
    const options = { ...names, create, machine: list, snapshots: { every: 50 } };
    return entry.startNodeServer({ ...options, directory: join(folder, id), secret, addressOf });
  };
}

it.each<[Kind, Kind]>([
  ["the latest release", "this tree"],
  ["this tree", "the latest release"],
])("%s leads %s, sends it a snapshot and entries, and hands it its files", async (one, other) => {
  const start = await starter();
  const founders = await Promise.all(THREE.map((id) => start("the latest release", id, THREE)));
  await Promise.all(founders.map((it) => it.stop()));
  const servers = [await start(one, "a"), await start(one, "b")];
  onTestFinished(async () => void (await Promise.all(servers.map((it) => it.stop()))));
  const acknowledged: string[] = [];

  /** A burst, so that messages are as full as the leader makes them. Then one long command. */
  async function write(name: string): Promise<void> {
    const burst = Array.from({ length: 600 }, (_, at) => `${name} ${at} \n\t\u2028\ud800😀>`);
    // On a busy machine, a change of the leader may lose the burst, and then no snapshot is due.
    for (const enough = acknowledged.length + 100; acknowledged.length < enough;) {
      await commit(servers, `${name} begins`);
      const leader = servers.find((it) => it.status().role === "leader");
      await Promise.allSettled(
        burst.map((it) => leader?.propose(it).then(() => acknowledged.push(it))),
      );
    }
    const long = `${name} ${acknowledged.length}`.padEnd(200_000, "é");
    await commit(servers, long);
    acknowledged.push(long);
  }

  async function expectAgreement(): Promise<void> {
    const last = acknowledged.at(-1) as string;
    await until(() => servers.every((it) => it.stale((state) => state.includes(last))));
    const [first = [], ...others] = servers.map((it) => it.stale());
    expect(acknowledged.filter((it) => !first.includes(it))).toEqual([]);
    for (const state of others) expect(state).toEqual(first);
    for (const server of servers) expect(server.status().alarms).toEqual([]);
  }

  // A leader keeps its log for the absent c until a second snapshot is due.
  while (servers.some((it) => it.status().snapshotIndex === 0)) await write("before");
  servers.push(await start(other, "c"));
  await expectAgreement();
  await write("mixed");
  await expectAgreement();

  for (const [at, id] of ["a", "b"].entries()) {
    await servers[at]?.stop();
    servers[at] = await start(other, id);
    expect(servers[at].stale()).toContain("before begins");
    await write(`after ${id}`);
    await expectAgreement();
  }
});
