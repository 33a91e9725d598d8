/** A server starts only on a storage and a transport that together give it every protection. */
import { existsSync } from "node:fs";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { Context, Effect, Layer } from "effect";
import { expect, it } from "vitest";
import { initialDurable } from "../../../kernel/index.ts";
import * as shell from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { plain } from "../transport/network.ts";
import { owned, sum } from "./servers.ts";

const IDS = ["n1", "n2", "n3"];
const founding = { voters: IDS, outgoingVoters: [], learners: [] };
const options = { id: "n1", stateMachine: sum, peers: new Map(IDS.map((it) => [it, "here"])) };

/** With these, a server could vote from an empty disk, or revive a command that had failed. */
const ownStorage = {
  load: Effect.succeed(initialDurable(founding)),
  write: () => expect.unreachable("it is written"),
};
const ownTransport = { start: () => expect.unreachable("it is started"), send() {}, setPeers() {} };

const STORAGES = {
  own: () => ownStorage,
  "own layer": () => Layer.succeed(shell.Storage, ownStorage as never),
  wrapped: () => ({ ...shell.memoryStorage(founding), write: ownStorage.write }),
  memory: () => shell.memoryStorage(founding),
  directory: (directory: string) =>
    shell.sqliteStorage({ directory, cluster: "test", server: "n1", founding }),
};
const TRANSPORTS = {
  own: () => Layer.succeed(shell.Transport, ownTransport as never),
  local: () => new shell.LocalNetwork().transport("n1"),
  tcp: () => shell.tcpTransport(plain("n1")),
};

class Counter extends Context.Service<Counter, shell.Server<number, number>>()("Counter") {}

it.each([
  ["own", "tcp", "importStorage"],
  ["own layer", "tcp", "importStorage"],
  ["own", "own", "importStorage"],
  ["wrapped", "local", "importStorage"],
  ["directory", "own", "tcpTransport on the same data directories"],
  ["memory", "own", "tcpTransport on the same data directories"],
  ["directory", "local", "sqliteStorage with tcpTransport"],
  ["memory", "tcp", "sqliteStorage with tcpTransport"],
] as const)("the storage %s with the transport %s is refused", async (disk, network, advice) => {
  const directory = join(newFolder(), "n1");
  const [storage, transport] = [STORAGES[disk](directory), TRANSPORTS[network]()];
  const layer = Layer.isLayer(storage) ? storage : Layer.succeed(shell.Storage, storage as never);
  const services = Layer.merge(layer as Layer.Layer<shell.Storage>, transport);
  const starts = [
    () => shell.startServer({ ...options, storage: storage as never, transport }),
    () =>
      Effect.runPromise(
        Effect.provide(Effect.void, Layer.provide(shell.serverLayer(Counter, options), services)),
      ),
  ];
  for (const start of starts) {
    const error = await start().then(() => expect.unreachable("it starts"), String);
    expect(error).toContain("quorate/portable");
    expect(error).toContain(advice);
  }
  expect(existsSync(directory)).toBe(false);
});

it("on a LocalNetwork, a server with a new storage under an old name loses no command", async () => {
  const network = new shell.LocalNetwork();
  const disks = new Map(IDS.map((id) => [id, shell.memoryStorage(founding)]));
  const start = async (id: string) =>
    owned(
      await shell.startServer({
        ...options,
        id,
        storage: disks.get(id)!,
        transport: network.transport(id),
        timing: { electionTimeout: 100 },
        logger: { info() {}, warn() {}, error() {} },
      }),
    );
  const first = await Promise.all(IDS.map(start));
  await first[2]!.crash();
  await first[0]!.ready();
  await first[0]!.session().propose("5");
  await Promise.all(first.map((it) => it.crash()));
  // The last messages of the leader arrive in the next turn, and must find no new server.
  await setImmediate();

  disks.set("n2", shell.memoryStorage(founding));
  const [empty, behind] = [await start("n2"), await start("n3")];
  expect(behind.status().alarms).toEqual([expect.stringContaining("n2 had another storage")]);
  await until(() => [empty, behind].every((it) => it.counters()["kernel_steps"]! > 10));
  expect([empty.status().term, behind.status().leaderId]).toEqual([0, null]);
  await start("n1");
  await behind.ready();
  expect(await behind.read()).toBe(5);
});
