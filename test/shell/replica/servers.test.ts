/** Embedded servers whose state machines differ, as during the upgrade of a program. */
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import {
  LocalNetwork,
  memoryStorage,
  type PromiseServer,
  type ServerOptions,
  startServer,
} from "../../../shell/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { owned } from "../embed/servers.ts";

const ids = ["n1", "n2", "n3"];
type Machine = StateMachine<number, number>;
type Server = PromiseServer<number, number>;

const machineOf = (tenfold: (n: number) => number): Machine => ({
  initial: 1,
  apply: (n) => ({ state: tenfold(n), response: tenfold(n) }),
  snapshot: String,
  restore: Number,
});
const newer = machineOf((n) => n * 10);
const ignoring = machineOf((n) => n);
const older = machineOf(() => {
  throw new Error("unknown command");
});

async function until(isTrue: () => unknown): Promise<void> {
  while (!(await isTrue())) await sleep(5);
}

/** n1 leads. The others never campaign by themselves, however slow the machine is. */
async function cluster(
  machines: readonly Machine[],
  more: Partial<ServerOptions<number, number>> = {},
) {
  const network = new LocalNetwork();
  const bootstrap = { voters: ids, outgoingVoters: [], learners: [] };
  const disks = new Map(ids.map((id) => [id, memoryStorage(bootstrap)]));
  const errors: string[] = [];
  const start = async (id: string, stateMachine: Machine): Promise<Server> =>
    owned(
      await startServer({
        ...{ id, stateMachine, peers: new Map(ids.map((it) => [it, it])) },
        storage: disks.get(id)!,
        transport: network.transport(id),
        kernel: { checkQuorum: false },
        timing: { electionTimeout: id === "n1" ? 100 : 600_000, heartbeatInterval: 20 },
        logger: { info() {}, warn() {}, error: (text) => errors.push(text) },
        ...more,
      }),
    );
  const servers = await Promise.all(ids.map((id, at) => start(id, machines[at]!)));
  await Promise.all(servers.map((server) => server.ready()));
  return { servers: servers as [Server, Server, Server], start, errors };
}

it("old code serves no read, stores no snapshot, says why, and heals after its upgrade", async () => {
  const { servers, start, errors } = await cluster([newer, newer, older]);
  const [n1, , n3] = servers;
  const events = n3
    .subscribe()
    [Symbol.asyncIterator]()
    .next()
    .catch((error) => error);
  expect(await n1.propose("tenfold")).toBe(10);
  const why = /has diverged: the state machine threw at entry \d+: unknown command, but not on n/;
  await expect(n3.read()).rejects.toThrow(why);
  await expect(n3.takeSnapshot()).rejects.toThrow(why);
  expect(await events).toMatchObject({ _tag: "Stopped" });
  expect([n3.status().trouble, ...errors]).toEqual([
    expect.stringMatching(why),
    expect.stringMatching(why),
  ]);
  // It still stores entries, so the cluster survives the loss of another server.
  await servers[1].crash();
  expect(await n1.propose("tenfold")).toBe(100);
  await n3.crash();
  const upgraded = await start("n3", newer);
  await upgraded.ready();
  expect(await upgraded.read()).toBe(100);
});

it("a leader that alone throws claims no failure, and transfers leadership", async () => {
  const { servers } = await cluster([older, newer, newer]);
  await expect(servers[0].propose("tenfold")).rejects.toMatchObject({ _tag: "OutcomeUnknown" });
  await until(() => servers.slice(1).some((it) => it.status().role === "leader"));
  await servers[1].ready();
  expect(await servers[1].read()).toBe(10);
});

it("a snapshot that is asked for waits for the digests, and is not stored if they differ", async () => {
  const { servers } = await cluster([newer, newer, ignoring]);
  const [n1, n2, n3] = servers;
  await n1.propose("tenfold");
  await Promise.all([n2.read(), n3.read().catch(() => {})]);
  await expect(n3.takeSnapshot()).rejects.toThrow(/its state after entry \d+ differs from that of/);
  expect(n3.counters()["snapshots_taken"]).toBeUndefined();
  expect(await n2.takeSnapshot()).toMatchObject({ lastIndex: n2.status().appliedIndex });
});

it("snapshots that carry a stamp stop nobody, and the server says that it cannot compare", async () => {
  let stamp = 0;
  const stamped = {
    ...newer,
    snapshot: (n: number) => `${n} ${stamp++}`,
    restore: Number.parseInt,
  };
  const { servers, errors } = await cluster([stamped, stamped, stamped]);
  await servers[0].propose("tenfold");
  await until(() => errors.length === 3);
  await servers[2].takeSnapshot();
  expect(await Promise.all(servers.map((it) => it.read()))).toEqual([10, 10, 10]);
  for (const error of errors) expect(error).toContain("cannot compare its state");
});

it("a `digest` that gives no text is no silent success", async () => {
  await expect(cluster([newer, newer, newer], { digest: true as never })).rejects.toThrow(
    "digest: expected",
  );
  const { errors } = await cluster([newer, newer, newer], { digest: Number as never });
  await until(() => errors.length > 0);
  expect(errors[0]).toContain("expected a text, got number");
});

it("`digest` lets two versions with different snapshots agree", async () => {
  const padded = { ...newer, snapshot: (n: number) => ` ${n}` };
  const { servers, errors } = await cluster([newer, newer, padded], { digest: String });
  await servers[0].propose("tenfold");
  await Promise.all(servers.map((it) => it.read()));
  await servers[2].takeSnapshot();
  expect([await servers[2].read(), errors]).toEqual([10, []]);
  expect(servers[2].counters()["digests"]).toBeGreaterThan(0);
});
