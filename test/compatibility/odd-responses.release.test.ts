/** Responses that 0.8.0 refuses after `apply` has returned, in a cluster with this tree, over TCP. */
import { join } from "node:path";
import { beforeAll, expect, it, vi } from "vitest";
import type * as Shell from "../../shell/index.ts";
import type * as Machines from "../../state-machine/index.ts";
import { openSession, sessionCommand } from "../../state-machine/index.ts";
import { owned } from "../shell/embed/servers.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { freePort } from "../tools/free-port.ts";
import { exportSources, REPOSITORY } from "./clone.ts";

const roots = { earlier: suiteFolder(), today: REPOSITORY };
beforeAll(() => exportSources("0f6911d1", roots.earlier));

const IDS = ["n1", "n2", "n3"];
const logger = { info() {}, warn() {}, error() {} };

it.each([false, true])("no server differs in silence; isImmutable: %s", async (isImmutable) => {
  const members: Record<string, string> = {};
  for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
  const folder = newFolder();
  const apply = (old: string[], command: string) => {
    const state = isImmutable ? [...old] : old;
    state.push(command);
    return { state, response: (command === "date" ? new Date(0) : -0) as number };
  };
  const start = async (root: string, id: string) => {
    const shell: typeof Shell = await import(join(root, "shell/index.ts"));
    const { withSessions }: typeof Machines = await import(join(root, "state-machine/index.ts"));
    const machine = withSessions({ initial: [], isImmutable, apply }, { maxSessions: 9 });
    const dataDir = join(folder, id);
    return owned(await shell.startServer({ id, cluster: "c", members, dataDir, machine, logger }));
  };
  const servers = await Promise.all(IDS.map((id) => start(roots.earlier, id)));
  const restart = async (at: number, root: string) => {
    await servers[at]!.stop();
    servers[at] = await start(root, IDS[at]!);
  };
  const lead = (at: number) =>
    vi.waitUntil(async () => {
      await Promise.allSettled(servers.map((it) => it.transfer(IDS[at]!)));
      return servers[at]!.status().role === "leader";
    }, 60_000);
  let sequence = 0;
  const outcomeOf = (at: number, text: string) =>
    servers[at]!.session()
      .propose(text)
      .then(
        (it) => it.kind,
        (error) => error._tag,
      );
  const sendTwice = async (at: number, command: string) => {
    const text = sessionCommand(1, ++sequence, command);
    return [await outcomeOf(at, text), await outcomeOf(at, text)];
  };
  const commonState = async () => {
    const texts = await Promise.all(servers.map((it) => vi.waitFor(() => it.read(), 60_000)));
    for (const it of texts) expect(it).toEqual(texts[0]);
    return [...texts[0]!.machine];
  };

  await servers[0]!.session().propose(openSession);
  expect(await sendTwice(0, "date")).toEqual(["MachineFailed", "MachineFailed"]);
  const before = await commonState();
  await restart(0, roots.today);
  expect(await commonState()).toEqual(before);
  await lead(0);
  expect(await sendTwice(0, "refund")).toEqual(["MachineFailed", "MachineFailed"]);
  const mixed = await commonState();

  for (const at of [1, 2]) await restart(at, roots.today);
  await lead(1);
  expect(await commonState()).toEqual(mixed);
  await vi.waitUntil(async () => (await sendTwice(1, "refund"))[0] === "answered", 60_000);
  const upgraded = await commonState();
  expect(await sendTwice(1, "date")).toEqual(["answered", "refused"]);
  expect(await sendTwice(1, "refund")).toEqual(["answered", "answered"]);
  expect(await commonState()).toEqual([...upgraded, "date", "refund"]);

  await restart(2, roots.earlier);
  await vi.waitUntil(() => servers[2]!.status().trouble?.includes("not plain JSON"), 60_000);
});
