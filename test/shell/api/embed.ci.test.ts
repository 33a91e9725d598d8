/** Servers embedded by promises, and as services of an Effect program. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import * as Context from "effect/Context";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Layer from "effect/Layer";
import * as Scope from "effect/Scope";
import { afterEach, describe, expect, test } from "vitest";
import type { Configuration } from "../../../kernel/index.ts";
import {
  Journal,
  JournalError,
  LocalCluster,
  LocalNetwork,
  type LogFields,
  MachineFailed,
  memoryStorage,
  NotLeader,
  OutcomeUnknown,
  Refused,
  type Server,
  type StartOptions,
  Stopped,
  Storage,
  StorageError,
  serverLayer,
  sqliteStorage,
  startServer,
  TransportError,
  tcpTransport,
} from "../../../shell/index.ts";
import { restored } from "../../../shell/snapshots/snapshot-contents.ts";
import { SnapshotError, type StateMachine } from "../../../state-machine/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { until } from "../../tools/until.ts";
import { asLocal, storeOf, withStore } from "../parts.ts";
import { plain } from "../transport/network.ts";

/** Holds the commands in order. */
const list: StateMachine<readonly string[], number> = {
  initial: [],
  apply: (all, command) => ({ state: [...all, command], response: all.length + 1 }),
  snapshot: (all) => JSON.stringify(all),
  restore: (text) => {
    if (!text.startsWith("[")) throw new SnapshotError(`no list: ${text}`);
    return JSON.parse(text) as readonly string[];
  },
};

const alone: Configuration = { voters: ["n1"], outgoingVoters: [], learners: [] };
const three = ["n1", "n2", "n3"];

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

function single(
  storage: StartOptions<never, never>["storage"] = memoryStorage(alone),
  network = new LocalNetwork(),
  stateMachine: typeof list = list,
) {
  const options = { id: "n1", peers: new Map(), stateMachine };
  return startServer({ ...options, storage, transport: network.transport("n1") });
}

async function clusterOf(ids: readonly string[]) {
  const cluster = new LocalCluster({ ids, stateMachine: list });
  closing.push(() => cluster.stop());
  await cluster.startAll();
  return cluster;
}

const failureOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    () => "nothing",
    (error: unknown) => error,
  );

describe("startServer", () => {
  test("proposes, reads and compacts, and continues where it stopped", async () => {
    const storage = memoryStorage(alone);
    const first = await single(storage);
    await until(() => first.status().role === "leader");
    expect(await first.propose("a")).toBe(1);
    expect(await first.read()).toEqual(["a"]);
    // The server's own outcome record may be applied meanwhile.
    const { appliedIndex } = first.status();
    const { lastIndex } = await first.takeSnapshot();
    expect(lastIndex).toBeGreaterThanOrEqual(appliedIndex);
    expect(lastIndex).toBeLessThanOrEqual(first.status().appliedIndex);
    expect(first.counters()["snapshots_taken"]).toBe(1);
    expect(await first.propose("b")).toBe(2);
    await first.stop();
    await first.stop();
    expect(await first.failed).toBeInstanceOf(Stopped);

    const second = await single(storage);
    closing.push(second.stop);
    await until(() => second.status().role === "leader");
    expect(await second.propose("c")).toBe(3);
    expect(second.stale()).toEqual(["a", "b", "c"]);
  });

  test("says who leads, to the program and in its log, and when it is ready", async () => {
    const network = new LocalNetwork();
    const log: LogFields[] = [];
    const note = (_: string, fields: LogFields): void => void log.push(fields);
    const heard = new Map<string, (string | null)[]>(three.map((id) => [id, []]));
    const start = (id: string) =>
      startServer({
        id,
        peers: new Map(three.map((peer) => [peer, "here"])),
        stateMachine: list,
        storage: memoryStorage({ voters: three, outgoingVoters: [], learners: [] }),
        transport: network.transport(id),
        logger: { info: note, warn: note, error: note },
        onLeader: (leader) => void heard.get(id)?.push(leader),
      });
    const servers = await Promise.all(three.map(start));
    closing.push(() => Promise.all(servers.map((server) => server.crash())));
    await Promise.all(servers.map((server) => server.ready()));
    /** Whom these servers all follow, as they announced it last; null if they do not agree. */
    const leaderOf = (ids: readonly string[]): string | null => {
      const latest = new Set(ids.map((id) => heard.get(id)?.at(-1)));
      return latest.size === 1 ? ([...latest][0] ?? null) : null;
    };
    await until(() => leaderOf(three) !== null);
    const first = leaderOf(three) as string;
    const others = three.filter((id) => id !== first);
    network.isolate(first);
    await until(() => leaderOf(others) !== null && leaderOf(others) !== first);
    await until(() => heard.get(first)?.at(-1) === null);
    const elected = log.filter((it) => it.event === "leader" && it.server === it["leader"]);
    expect(elected.map(({ server }) => server)).toEqual(
      expect.arrayContaining([first, leaderOf(others)]),
    );
    const [server] = servers as [(typeof servers)[number]];
    await server.stop();
    expect(await failureOf(server.ready())).toBeInstanceOf(Stopped);
  });

  test("closes what it opened where it cannot start", async () => {
    const network = new LocalNetwork();
    const holder = await single(memoryStorage(alone), network);
    closing.push(holder.stop);
    const storage = sqliteStorage({
      directory: newFolder(),
      cluster: "test",
      server: "n1",
      founding: alone,
    });
    const options = { id: "n1", peers: new Map(), stateMachine: list, storage: asLocal(storage) };
    const taken = startServer({ ...options, transport: network.transport("n1") });
    expect(await failureOf(taken)).toBeInstanceOf(TransportError);
    const free = new LocalNetwork().transport("n1");
    await (await startServer({ ...options, transport: free })).stop();
  });

  test("runs on a disk, by a layer that is closed with the server", async () => {
    const storage = sqliteStorage({
      directory: newFolder(),
      cluster: "test",
      server: "n1",
      founding: alone,
    });
    for (const turn of [1, 2]) {
      const transport = tcpTransport(plain("n1"));
      const options = { id: "n1", peers: new Map(), stateMachine: list };
      const server = await startServer({ ...options, storage, transport });
      await until(() => server.status().role === "leader");
      expect(await server.propose("again")).toBe(turn);
      await server[Symbol.asyncDispose]();
    }
  });

  test("rejects with the original errors", async () => {
    const cluster = await clusterOf(three);
    const leader = await cluster.leader();
    await cluster.propose("a");
    const other = cluster.servers.find(({ id }) => id !== leader.id) as typeof leader;
    await until(() => other.status().leaderId !== null);
    const notLeader = await failureOf(other.propose("b"));
    expect(notLeader).toBeInstanceOf(NotLeader);
    expect(notLeader).toMatchObject({
      leaderId: leader.id,
      message: `not the leader: ask ${leader.id}`,
    });

    const refused = await failureOf(leader.propose("\ud800"));
    expect(refused).toBeInstanceOf(Refused);
    expect(refused).toMatchObject({ reason: "malformed" });

    cluster.network.isolate(leader.id);
    const unknown = failureOf(leader.propose("c"));
    // A longer log would not show that: the server appends records of its own.
    await until(() => leader.counters()["requests_pending"] === 1);
    await leader.crash();
    expect(await unknown).toBeInstanceOf(OutcomeUnknown);
    expect(await failureOf(leader.propose("d"))).toBeInstanceOf(Stopped);
    expect(await failureOf(leader.read())).toBeInstanceOf(Stopped);
  });

  test("rejects where it cannot start, and leaves nothing behind", async () => {
    const network = new LocalNetwork();
    const server = await single(memoryStorage(alone), network);
    expect(await failureOf(single(memoryStorage(alone), network))).toEqual(
      new TransportError({ message: "another server has the name n1" }),
    );
    await server.stop();
    await (await single(memoryStorage(alone), network)).stop();

    const timing = { electionTimeout: 10, heartbeatInterval: 10, leaseDuration: 5 };
    const bad = { id: "n1", peers: new Map(), stateMachine: list, timing };
    const start = startServer({
      ...bad,
      storage: memoryStorage(alone),
      transport: network.transport("n1"),
    });
    expect(await failureOf(start)).toEqual(
      new RangeError("heartbeatInterval: 10 is more than half of electionTimeout"),
    );
  });

  test("continues with an immutable state while a snapshot is made of the earlier one", async () => {
    const madeAfter: number[] = [];
    let answered = 0;
    const stateMachine: typeof list = {
      ...list,
      isImmutable: true,
      snapshotParts: function* (all) {
        for (let i = 0; i < 100; i++) {
          madeAfter.push(answered);
          yield " ".repeat(1 << 18);
        }
        yield JSON.stringify(all);
      },
      restore: (text) => list.restore(text.trimStart()),
    };
    const storage = memoryStorage(alone);
    const server = await single(storage, undefined, stateMachine);
    await until(() => server.status().role === "leader");
    await server.propose("before");
    const events = server.subscribe();
    const taken = server.takeSnapshot();
    let isTaken = false;
    void taken.then(() => {
      isTaken = true;
    });
    while (!isTaken) answered = await server.propose("beside");
    const snapshot = await taken;
    await server.stop();
    expect(madeAfter.at(-1)).toBeGreaterThan(10);
    const data = await storeOf(storage).readSnapshot(snapshot);
    const { length } = restored(stateMachine, snapshot, data).state;
    let included = 1;
    for await (const { index } of events) if (index <= snapshot.lastIndex) included++;
    expect(length).toBe(included);
    const again = await single(storage, undefined, stateMachine);
    closing.push(again.stop);
    await until(() => again.status().role === "leader");
    expect(await again.read()).toHaveLength(answered);
  });

  test("leaves nothing half-written where it is stopped while it makes a snapshot", async () => {
    let made = 0;
    const stateMachine: typeof list = {
      ...list,
      snapshotParts: function* (all) {
        while (all.length > 0) {
          made++;
          yield " ".repeat(1 << 18);
        }
      },
    };
    const place = join(newFolder(), "n1");
    const storage = { directory: place, cluster: "c", server: "n1", founding: alone };
    const server = await startServer({
      ...{ id: "n1", peers: new Map(), stateMachine },
      storage: sqliteStorage(storage),
      transport: tcpTransport(plain("n1", { cluster: "c" })),
    });
    await until(() => server.status().role === "leader");
    await server.propose("a");
    const taken = failureOf(server.takeSnapshot());
    const files = (): readonly string[] => readdirSync(join(place, "snapshots"));
    await until(() => made > 3 && files().length > 0);
    await server.stop();
    expect(await taken).toBeInstanceOf(Stopped);
    expect(files()).toEqual([]);
    const madeThen = made;
    await new Promise((resolve) => setImmediate(resolve));
    expect(made).toBe(madeThen);
  });

  test("tells the machine where in the log a command is", async () => {
    const stateMachine: typeof list = {
      ...list,
      apply: (all, command, index) => ({ state: [...all, command], response: index }),
    };
    const storage = memoryStorage(alone);
    const server = await single(storage, undefined, stateMachine);
    closing.push(server.stop);
    await until(() => server.status().role === "leader");
    for (const command of ["a", "b"]) {
      const index = await server.propose(command);
      const { entries } = storeOf(storage).load();
      expect(entries[index - 1]).toMatchObject({ index, payload: { command } });
    }
  });

  test.each<[string, unknown, string]>([
    ["an error", new Error("no stock"), "no stock"],
    ["anything else", "no stock", "no stock"],
    ["nothing", undefined, "undefined"],
  ])("tells the caller what the machine threw, if that is %s", async (_, thrown, expected) => {
    const stateMachine: typeof list = {
      ...list,
      apply: () => {
        throw thrown;
      },
    };
    const server = await single(undefined, undefined, stateMachine);
    closing.push(server.stop);
    await until(() => server.status().role === "leader");
    const message = `the state machine threw at entry 2: ${expected}`;
    expect(await failureOf(server.propose("a"))).toEqual(new MachineFailed({ message }));
  });

  test("every `crash` resolves only after the storage is closed", async () => {
    let close = (): void => {};
    let isClosed = false;
    const slow = Effect.callback<void>((resume) => {
      close = () => {
        isClosed = true;
        resume(Effect.void);
      };
    });
    const storage = Layer.effect(
      Storage,
      Effect.as(
        Effect.addFinalizer(() => slow),
        memoryStorage(alone),
      ),
    );
    const transport = new LocalNetwork().transport("n1");
    const options = { id: "n1", peers: new Map(), stateMachine: list };
    const server = await startServer({ ...options, storage, transport });
    const first = server.crash();
    await server.failed;
    const wasClosed = server.crash().then(() => isClosed);
    await Promise.race([first, wasClosed, new Promise((resolve) => setImmediate(resolve))]);
    close();
    expect(await wasClosed).toBe(true);
    await first;
  });

  test("refuses to store a snapshot with a lone surrogate", async () => {
    const stateMachine: typeof list = { ...list, snapshot: () => "a\ud800b" };
    const server = await single(undefined, undefined, stateMachine);
    closing.push(server.stop);
    await until(() => server.status().role === "leader");
    await server.propose("a");
    const message = expect.stringContaining("the snapshot has a lone surrogate");
    expect(await failureOf(server.takeSnapshot())).toMatchObject({ message });
  });

  test("transfers leadership before it stops", async () => {
    const cluster = await clusterOf(three);
    await cluster.propose("a");
    const leader = await cluster.leader();
    const { term } = leader.status();
    const next = () =>
      cluster.servers.filter((it) => {
        return it !== leader && it.status().role === "leader" && it.status().term > term;
      });
    const stopping = leader.stop();
    expect(leader.stop()).toBe(stopping);
    await stopping;
    expect(next()).toHaveLength(1);
    expect(await leader.failed).toBeInstanceOf(Stopped);
  });

  test("crashes without a leadership transfer", async () => {
    // Long enough that nobody is elected by the time that this is looked at.
    const timing = { electionTimeout: 1500 };
    const cluster = new LocalCluster({ ids: three, stateMachine: list, timing });
    closing.push(() => cluster.stop());
    await cluster.startAll();
    await cluster.propose("a");
    const leader = await cluster.leader();
    const { term } = leader.status();
    await leader.crash();
    const others = cluster.servers.filter((it) => it !== leader);
    const followers = ["follower", "follower"];
    expect(others.map((it) => it.status().role)).toEqual(followers);
    expect(others.map((it) => it.status().term)).toEqual([term, term]);
  });

  test("is stopped at once by a crash during a leadership transfer", async () => {
    const cluster = await clusterOf(three);
    await cluster.propose("a");
    const leader = await cluster.leader();
    cluster.network.isolate(leader.id);
    const stopping = leader.stop();
    await leader.crash();
    await stopping;
    expect(await leader.failed).toBeInstanceOf(Stopped);
  });

  test("transfers leadership to the named server, and reports a failure", async () => {
    const cluster = await clusterOf(three);
    await cluster.propose("a");
    const leader = await cluster.leader();
    const [one, other] = cluster.servers.filter((it) => it !== leader) as [
      typeof leader,
      typeof leader,
    ];
    await leader.transfer(other.id);
    expect(leader.status().leaderId).toBe(other.id);
    expect(await failureOf(leader.transfer(one.id))).toEqual(new NotLeader({ leaderId: other.id }));
    await until(() => other.status().role === "leader");
    expect(await failureOf(other.transfer(other.id))).toMatchObject({ reason: "already-leader" });
    expect(await failureOf(other.transfer("n9"))).toMatchObject({ reason: "not-a-voter" });
    cluster.network.isolate(one.id);
    expect(await failureOf(other.transfer(one.id))).toBeInstanceOf(OutcomeUnknown);
  });

  test("adds a server whose address it knows, and removes one", async () => {
    const network = new LocalNetwork();
    const none: Configuration = { voters: [], outgoingVoters: [], learners: [] };
    const firstServer = await single(memoryStorage(alone), network);
    closing.push(firstServer.stop);
    const newcomer = await startServer({
      id: "n2",
      peers: new Map([["n1", "here"]]),
      stateMachine: list,
      storage: memoryStorage(none),
      transport: network.transport("n2"),
    });
    closing.push(newcomer.stop);
    await until(() => firstServer.status().role === "leader");
    await firstServer.propose("a");
    expect(
      await failureOf(firstServer.changeMembers({ voters: ["n1"], learners: [] })),
    ).toMatchObject({
      reason: "unchanged",
    });
    await firstServer.changeMembers({ voters: ["n1"], learners: ["n2"] });
    // It was not told where that one is: nothing arrives there.
    await until(() => firstServer.status().peers.some(({ mode }) => mode === "probe"));
    expect(newcomer.stale()).toEqual([]);
    firstServer.setPeers(new Map([["n2", "here"]]));
    await until(() => newcomer.stale().length === 1);
    const learners = firstServer.status().peers.find(({ id }) => id === "n2");
    await until(
      () => (firstServer.status().peers.find(({ id }) => id === "n2")?.matchIndex ?? 0) >= 3,
    );
    expect(learners).toBeDefined();
    await firstServer.changeMembers({ voters: ["n1", "n2"], learners: [] });
    expect(firstServer.status().configuration).toMatchObject({
      voters: ["n1", "n2"],
      learners: [],
    });
    expect(await firstServer.propose("b")).toBe(2);
    await firstServer.changeMembers({ voters: ["n1"], learners: [] });
    await newcomer.crash();
    expect(await firstServer.propose("c")).toBe(3);
  });

  test("says why where the storage fails", async () => {
    const fault = new StorageError({ message: "the disk is full" });
    const storage = withStore(memoryStorage(alone), () => ({ write: () => Promise.reject(fault) }));
    const server = await single(storage);
    closing.push(server.stop);
    expect((await server.failed).message).toBe(
      "the storage failed: the disk is full [server-failed]",
    );
  });

  test("says why where the journal fails, without a stack trace", async () => {
    let steps = 0;
    const journal = Layer.succeed(Journal, {
      started: () => {},
      stepped: () => void steps++,
      flush: () => {
        if (steps > 0) throw new JournalError({ message: "the disk is full" });
      },
    });
    const transport = new LocalNetwork().transport("n1");
    const options = { id: "n1", peers: new Map(), stateMachine: list, transport, journal };
    const server = await startServer({ ...options, storage: memoryStorage(alone) });
    closing.push(server.stop);
    expect((await server.failed).message).toBe(
      "the journal failed: the disk is full [server-failed]",
    );
  });
});

describe("serverLayer", () => {
  class List extends Context.Service<List, Server<readonly string[], number>>()("test/List") {}

  test("gives the server as a service", async () => {
    const layer = serverLayer(List, { id: "n1", peers: new Map(), stateMachine: list }).pipe(
      Layer.provide(Layer.succeed(Storage, memoryStorage(alone))),
      Layer.provide(new LocalNetwork().transport("n1")),
    );
    const program = Effect.gen(function* () {
      const server = yield* List;
      while ((yield* server.status).role !== "leader") yield* Effect.sleep(1);
      yield* server.propose("a");
      return { server, read: yield* server.read };
    });
    const { server, read } = await Effect.runPromise(Effect.provide(program, layer));
    expect(read).toEqual(["a"]);
    const after = Effect.flip(server.read);
    expect(await Effect.runPromise(after)).toBeInstanceOf(Stopped);
  });
});

test("a server layer transfers leadership before it closes", async () => {
  class List extends Context.Service<List, Server<readonly string[], number>>()("test/List") {}
  const network = new LocalNetwork();
  const bootstrap = { voters: ["n1", "n2"], outgoingVoters: [], learners: [] };
  const peers = new Map(bootstrap.voters.map((id) => [id, "here"]));
  const scopes = bootstrap.voters.map(() => Scope.makeUnsafe());
  const servers = await Promise.all(
    bootstrap.voters.map(async (id, at) => {
      const layer = serverLayer(List, { id, peers, stateMachine: list }).pipe(
        Layer.provide(Layer.succeed(Storage, memoryStorage(bootstrap))),
        Layer.provide(network.transport(id)),
      );
      const scope = scopes[at] as Scope.Closeable;
      const context = await Effect.runPromise(Layer.buildWithScope(layer, scope));
      return Context.get(context, List);
    }),
  );
  const leader = () => servers.findIndex(({ status }) => Effect.runSync(status).role === "leader");
  await until(() => leader() >= 0);
  const first = leader();
  const close = (at: number) => Effect.runPromise(Scope.close(scopes[at] as never, Exit.void));
  await close(first);
  const { role } = Effect.runSync((servers[1 - first] as (typeof servers)[0]).status);
  expect(role).toBe("leader");
  await close(1 - first);
});

describe("LocalCluster", () => {
  test("continues without its leader, which catches up by a snapshot when it is back", async () => {
    const cluster = await clusterOf(three);
    expect(await cluster.propose("a")).toBe(1);
    const { id } = await cluster.leader();
    await cluster.crash(id);
    expect(cluster.servers).toHaveLength(2);
    expect(await cluster.propose("b", { repeatable: true })).toBe(2);
    await (await cluster.leader()).takeSnapshot();
    expect(await cluster.read()).toEqual(["a", "b"]);

    const back = await cluster.start(id);
    await until(() => back.stale().length === 2);
    // The state is there at once, but the snapshot counts as installed only after a write.
    await until(() => back.counters()["snapshots_installed"]);
    expect(back.counters()["snapshots_installed"]).toBe(1);
  });

  test("reads from the next leader if the first is cut off before it answers", async () => {
    const cluster = await clusterOf(three);
    await cluster.propose("a");
    cluster.network.isolate((await cluster.leader()).id);
    expect(await cluster.read()).toEqual(["a"]);
  });

  test("asks again where the outcome is unknown, if it may", async () => {
    const cluster = await clusterOf(three);
    await cluster.propose("a");
    const leader = await cluster.leader();
    cluster.network.isolate(leader.id);
    const once = failureOf(cluster.propose("once"));
    const repeated = cluster.propose("repeated", { repeatable: true });
    // A record of the server's own may lie beside the two commands.
    await until(() => leader.counters()["requests_pending"] === 2);
    await until(() => leader.status().lastIndex >= leader.status().commitIndex + 2);
    await cluster.crash(leader.id);
    expect(await once).toBeInstanceOf(OutcomeUnknown);
    expect(await repeated).toBe(2);
    expect(await cluster.read()).toEqual(["a", "repeated"]);
  });

  test("does not wait for a leader where no server is up", async () => {
    const cluster = await clusterOf(["n1"]);
    await cluster.stop();
    await expect(cluster.read()).rejects.toThrow("no server of this cluster runs");
  });

  test("names a server that it cannot start", async () => {
    const cluster = await clusterOf(["n1"]);
    await expect(cluster.start("n9")).rejects.toThrow("n9 is not a server of this cluster");
    await expect(cluster.start("n1")).rejects.toThrow("n1 runs already");
  });
});
