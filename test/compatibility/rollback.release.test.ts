/** Embedded servers with sessions go from the latest release to this tree and back, under load. */
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { beforeAll, expect, it, onTestFinished } from "vitest";
import type * as Shell from "../../shell/index.ts";
import * as machines from "../../state-machine/index.ts";
import { owned } from "../shell/api/servers.ts";
import { newFolder, suiteFolder } from "../tools/folders.ts";
import { until } from "../tools/until.ts";
import { exportRelease, REPOSITORY } from "./clone.ts";
import { freeMembers } from "./embedded-fixtures.ts";
import { LATEST_RELEASE } from "./releases.ts";

type Server = Shell.EmbeddedServer<unknown, unknown>;
type Orders = Map<string, { readonly at: Date; runs: number }>;

const IDS = ["n1", "n2", "n3"];
const roots = { earlier: suiteFolder(), today: REPOSITORY };
beforeAll(() => exportRelease(LATEST_RELEASE, roots.earlier));

/** It works in place, has the default snapshot, and counts how often each order has run. */
const orders = () => ({
  initial: new Map() as Orders,
  apply(state: Orders, name: string) {
    const runs = (state.get(name)?.runs ?? 0) + 1;
    state.set(name, { at: new Date(name.length), runs });
    return { state, response: { name, position: state.size } };
  },
});

/** Three servers on their disks, each of which can start from either release. */
async function newCluster(wraps: boolean) {
  const [folder, members] = [newFolder(), await freeMembers()];
  const servers = new Map<string, Server>();
  const errors: string[] = [];
  const start = async (release: keyof typeof roots, id: string): Promise<Server> => {
    const shell: typeof Shell = await import(join(roots[release], "shell/index.ts"));
    const own: typeof machines = await import(join(roots[release], "state-machine/index.ts"));
    const machine = wraps ? own.withSessions(orders(), { maxSessions: 100 }) : orders();
    const server = await shell.startServer({
      ...{ id, cluster: "c", members, dataDir: join(folder, id) },
      ...(release === "today" && !servers.has(id) && { create: true }),
      machine: machine as machines.TextMachineOptions<unknown, unknown>,
      forwardProposals: true,
      snapshots: { every: 50, trailing: 0, expansion: 0 },
      logger: { info() {}, warn() {}, error: (text) => errors.push(text) },
    });
    servers.set(id, owned(server));
    return server;
  };
  let turn = 0;
  const next = (): Server => [...servers.values()][turn++ % servers.size]!;
  return { servers, errors, start, next };
}

/** Sends an order, and gives its response. Null if the server could give none. */
type Client = (name: string) => Promise<unknown>;

/** Sends each command of `withSessions` to one server after another, until it has two answers. */
async function numberingClient(next: () => Server, signal: AbortSignal): Promise<Client> {
  const send = async (command: string): Promise<unknown> => {
    for (; ; await sleep(10, undefined, { signal })) {
      const response = await next().propose(command).catch(asNoAnswer);
      if (response !== null) return response;
    }
  };
  const { client } = (await send(machines.openSession)) as { client: number };
  let sequence = 0;
  return async (name) => {
    const command = machines.sessionCommand(client, ++sequence, name);
    const [first, retry] = [await send(command), await send(command)];
    expect(first).toMatchObject({ kind: "answered" });
    expect(retry).toEqual(first);
    return (first as { response: unknown }).response;
  };
}

/** Null for an error of the cluster. Any other, such as `MachineFailed`, fails the test. */
function asNoAnswer(error: { _tag?: string }): null {
  if (["Stopped", "NotLeader", "Refused", "OutcomeUnknown"].includes(error._tag ?? "")) return null;
  throw error;
}

it.for(["server.session()", "withSessions"])(
  `a cluster of ${LATEST_RELEASE} with %s is upgraded and rolled back, and runs each command once`,
  async (kind, { signal }) => {
    const wraps = kind === "withSessions";
    const { servers, errors, start, next } = await newCluster(wraps);
    for (const id of IDS) await start("earlier", id);
    for (const server of servers.values()) await server.ready();
    const answered = new Map<string, unknown>();
    let [count, isOver] = [0, false];
    onTestFinished(() => {
      isOver = true;
    });
    const work = async (): Promise<void> => {
      const send: Client = wraps
        ? await numberingClient(next, signal)
        : (name) => next().session().propose(name).catch(asNoAnswer);
      while (!isOver) {
        const name = `order ${count++}`;
        const response = await send(name);
        if (response === null) await sleep(10);
        else answered.set(name, response);
      }
    };
    const progress = (goal = answered.size + 80) => until(() => answered.size >= goal);
    const operate = async (): Promise<void> => {
      for (const release of ["today", "earlier"] as const) {
        for (const id of IDS) {
          await progress();
          const old = servers.get(id)!;
          servers.delete(id);
          // n2 crashes while it leads, and while the other two run different releases.
          await (id === "n2" ? old.crash() : old.stop());
          // The others shorten their logs meanwhile, so the server catches up by a snapshot.
          await progress();
          await (await start(release, id)).ready();
          for (const leader of id === "n1" ? ["n1", "n2"] : [id]) {
            await lead(servers, leader);
            await progress();
          }
        }
      }
      isOver = true;
    };
    await Promise.all([operate(), ...Array.from({ length: 8 }, work)]);

    const states = await Promise.all([...servers.values()].map((it) => it.read()));
    const [state, ...others] = states.map((it) => [
      ...((wraps ? Object(it).machine : it) as Orders),
    ]);
    expect(others).toEqual([state, state]);
    expect(state).toEqual(state!.map(([name]) => [name, { at: new Date(name.length), runs: 1 }]));
    const positions = new Map(state!.map(([name], at) => [name, at + 1]));
    for (const [name, response] of answered)
      expect(response).toEqual({ name, position: positions.get(name) });
    expect(errors).toEqual([]);
  },
);

function lead(servers: ReadonlyMap<string, Server>, id: string): Promise<void> {
  return until(async () => {
    await Promise.allSettled([...servers.values()].map((it) => it.transfer(id)));
    return servers.get(id)!.status().role === "leader";
  });
}
