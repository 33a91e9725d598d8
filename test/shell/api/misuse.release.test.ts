/** Programs that pass the wrong thing, machines that throw, and disks that hang. */

import { constants } from "node:buffer";
import * as Effect from "effect/Effect";
import * as Schema from "effect/Schema";
import { afterEach, describe, expect, test } from "vitest";
import type { Configuration, Message } from "../../../kernel/index.ts";
import {
  LocalNetwork,
  MachineFailed,
  memoryStorage,
  Refused,
  type StartOptions,
  Stopped,
  sqliteStorage,
  startServer,
  tcpTransport,
} from "../../../shell/index.ts";
import type { Receiver } from "../../../shell/interfaces/link.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { until } from "../../tools/until.ts";
import { asLocal, storeOf, withLink, withStore } from "../parts.ts";

const get = (): never => {
  throw new Error("no message");
};

/** An object that throws whatever is done with it, such as a draft of Immer after its end. */
function revoked(): never {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  return proxy as never;
}

/** Counts commands. Some of them throw. */
const counter: StateMachine<number, number> = {
  initial: 0,
  apply: (count, command) => {
    if (command.startsWith("{")) JSON.parse(command);
    const endless = (): number => endless() + 1;
    if (command === "endless") endless();
    if (command === "later") return Promise.reject(new Error("nobody waits")) as never;
    if (command === "nothing") return { response: 1 } as never;
    if (command === "nameless") throw Object.create(null);
    if (command === "speechless") throw Object.defineProperty(new Error(), "message", { get });
    if (command === "causeless") throw Object.defineProperty(new Error("why"), "cause", { get });
    if (command === "revoked") throw revoked();
    if (command === "gone") return revoked();
    if (command === "once") {
      let asked = 0;
      return {
        response: 1,
        get state() {
          return asked++ === 0 ? count : get();
        },
      };
    }
    if (command === "full") throw new RangeError("memory cell 9 is taken");
    return { state: count + 1, response: count + 1 };
  },
  snapshot: String,
  restore: Number,
};

const alone: Configuration = { voters: ["n1"], outgoingVoters: [], learners: [] };
const three = ["n1", "n2", "n3"];

const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0).reverse()) await close();
});

const failureOf = (promise: Promise<unknown>): Promise<unknown> =>
  promise.then(
    () => "nothing",
    (error: unknown) => error,
  );

async function single(
  stateMachine = counter,
  more: object = {},
  storage: StartOptions<never, never>["storage"] = memoryStorage(alone),
) {
  const transport = new LocalNetwork().transport("n1");
  const options = { id: "n1", peers: new Map(), stateMachine, storage, transport, ...more };
  const server = await startServer(options);
  closing.push(server.crash);
  await until(() => server.status().role === "leader");
  return server;
}

describe("a caller", () => {
  test("that passes no text, or no names, is refused, and the server continues", async () => {
    const server = await single();
    const wrong = [undefined, null, 5, { by: 1 }, ["a"], Symbol("a"), 5n] as unknown[];
    for (const value of wrong) {
      expect(await failureOf(server.propose(value as string))).toMatchObject({
        reason: "malformed",
        message: expect.stringContaining("expected a text"),
      });
      const names = { voters: value as string[], learners: [] };
      if (!Array.isArray(value)) {
        expect(await failureOf(server.changeMembers(names))).toBeInstanceOf(Refused);
        expect(await failureOf(server.transfer(value as string))).toBeInstanceOf(Refused);
      }
      const inList = { voters: [value as string, "n1"], learners: [] };
      expect(await failureOf(server.changeMembers(inList))).toBeInstanceOf(Refused);
    }
    const names = ["n1", "n2"];
    const turning = new Proxy(names, {
      get: (target, name) => (name === "length" ? 2 : (revoked() ?? target)),
    });
    for (const voters of [revoked(), turning, [revoked()], [{ toString: get }]]) {
      const members = { voters: voters as unknown as string[], learners: [] };
      expect(await failureOf(server.changeMembers(members))).not.toBe("nothing");
    }
    expect(await failureOf(server.transfer(revoked()))).not.toBe("nothing");
    expect(await server.propose("a")).toBe(1);
  });

  test("whose onApplied throws is warned, and the server continues", async () => {
    const warnings: string[] = [];
    const onApplied = (): never => {
      throw new Error("no room");
    };
    const error = (text: string): never => {
      warnings.push(text);
      throw new Error("the log is full");
    };
    const logger = { info: () => Promise.reject(new Error("later")), warn: error, error };
    const server = await single(counter, { onApplied, logger });
    expect(await server.propose("a")).toBe(1);
    expect(warnings[0]).toBe("n1 called onApplied, which threw: no room");
    const later = await single(counter, { onApplied: async () => onApplied() });
    expect(await later.propose("a")).toBe(1);
  });
});

describe("a machine", () => {
  test.each([
    ["{bad", "the state machine threw at entry N"],
    ["later", "apply returned a promise"],
    ["nothing", "apply returned only { response }"],
    ["nameless", "the state machine threw at entry N"],
    ["speechless", "the state machine threw at entry N"],
    ["full", "memory cell 9 is taken"],
    ["causeless", "the state machine threw at entry N: why"],
    ["revoked", "the state machine threw at entry N"],
    ["gone", "the state machine threw at entry N"],
    ["once", "the state machine threw at entry N"],
  ])("that cannot take the command %s leaves the state alone", async (command, message) => {
    const storage = memoryStorage(alone);
    const server = await single(counter, {}, storage);
    expect(await server.propose("a")).toBe(1);
    const failure = await failureOf(server.propose(command));
    expect(failure).toBeInstanceOf(MachineFailed);
    const { entries } = storeOf(storage).load();
    const { index } = entries.find(({ payload }) => Object(payload).command === command)!;
    const expected = message.replace("entry N", `entry ${index}`);
    expect(failure).toMatchObject({ message: expect.stringContaining(expected) });
    expect(await server.propose("b")).toBe(2);
    await server.stop();
    const again = await single(counter, {}, storage);
    expect(await again.propose("c")).toBe(3);
  });

  test.each([
    ["throws when it is looked at", revoked, 0],
    ["fails later", () => Promise.reject(new Error("nobody waits")), 7],
  ])("whose answer %s does not stop its server", async (_, answer, state) => {
    const apply = () => ({ state: 7, response: answer() });
    const server = await single({ ...counter, apply } as unknown as typeof counter);
    expect(await failureOf(server.propose("a"))).toBeInstanceOf(Error);
    expect(await server.read()).toBe(state);
  });

  test.each([
    ["a promise", () => Promise.resolve("later")],
    ["an object", () => ({ why: 1 })],
    ["what cannot be looked at", revoked],
    ["nothing", () => undefined],
  ])("whose check returns %s does not stop its server", async (_, check) => {
    const server = await single({ ...counter, check } as unknown as typeof counter);
    await failureOf(server.propose("a"));
    expect(server.status().role).toBe("leader");
    expect(await server.read()).toBeTypeOf("number");
  });

  test("that runs out of stack fails the command, and goes on", async () => {
    const server = await single();
    await expect(server.propose("endless")).rejects.toThrow("threw at entry 3: Maximum call stack");
    expect(await server.propose("a")).toBe(1);
  });

  test("that checks commands is never given a bad one", async () => {
    const depthOf = (value: unknown): number =>
      Array.isArray(value) ? 1 + depthOf(value[0] ?? 0) : 0;
    const nested: StateMachine<number, number> = {
      ...counter,
      check: (command) => (depthOf(JSON.parse(command)) > 1e6 ? "too deep" : null),
      apply: (_, command) => ({ state: 0, response: depthOf(JSON.parse(command)) }),
    };
    const server = await single(nested);
    expect(await failureOf(server.propose("{"))).toMatchObject({ reason: "malformed" });
    // Somewhere in between, the stack is just deep enough.
    for (let depth = 1000; depth < 20_000; depth += 250) {
      const command = "[".repeat(depth) + "]".repeat(depth);
      await failureOf(server.propose(command));
    }
    expect(await server.propose("[[]]")).toBe(2);
  });

  test.each([
    [{ apply: async () => ({ state: 0, response: 0 }) }, "`apply` is async"],
    [{ initial: undefined }, "`initial` is undefined"],
    [{ restore: undefined }, "no function `restore`"],
  ])("that cannot work is refused at the start", async (change, message) => {
    const machine = { ...counter, ...change } as unknown as typeof counter;
    expect(await failureOf(single(machine))).toMatchObject({
      name: "TypeError",
      message: expect.stringContaining(message),
    });
  });

  test.each([
    () => {
      throw new Error("a bigint is not JSON");
    },
    () => Promise.resolve("later") as never,
    () => undefined as never,
  ])("that gives no snapshot keeps its log, and its server goes on", async (snapshot) => {
    const snapshots = { every: 1, trailing: 0, expansion: 0 };
    const server = await single({ ...counter, snapshot }, { snapshots });
    for (let i = 1; i < 5; i++) expect(await server.propose("a")).toBe(i);
    expect(await failureOf(server.takeSnapshot())).toBeInstanceOf(MachineFailed);
    expect(server.status()).toMatchObject({ role: "leader", snapshotIndex: 0 });
  });
});

test("large commands are compacted by their size, and not by their number", async () => {
  const server = await single(counter, { snapshots: { maxLogChars: 1_000_000 } });
  for (let i = 0; i < 100; i++) await server.propose("x".repeat(100_000));
  const kept = (): number => server.status().lastIndex - server.status().snapshotIndex;
  // Commands go on while a snapshot is being stored.
  await until(() => kept() < 30);
  expect(kept()).toBeLessThan(30);
});

describe("names", () => {
  test("of a storage and a transport must be those of the server", async () => {
    const storage = (server: string) =>
      sqliteStorage({ directory: newFolder(), cluster: "a", server, founding: alone });
    const base = { id: "n1", peers: new Map(), stateMachine: counter };
    const transport = tcpTransport({
      ...{ id: "n1", cluster: "b", tls: null, insecure: "loopback" },
      listen: { host: "127.0.0.1", port: 0 },
    });
    expect(await failureOf(startServer({ ...base, storage: storage("n2"), transport }))).toEqual(
      new RangeError("storage: it is of server n2, not of n1"),
    );
    expect(await failureOf(startServer({ ...base, storage: storage("n1"), transport }))).toEqual(
      new RangeError("transport: it is of cluster b, but the storage of a"),
    );
  });

  test("or anything else that is missing in the simple form is named", async () => {
    const all = { id: "n1", cluster: "c", dataDir: "d", members: { n1: "127.0.0.1:0" } };
    for (const [options, message] of [
      [undefined, "id: expected a text"],
      [{ ...all, id: 1 }, "id: expected a text"],
      [{ ...all, cluster: undefined }, "cluster: expected a text"],
      [{ ...all, dataDir: "" }, "dataDir: expected a text"],
      [{ ...all, members: new Map() }, "members: expected an object such as"],
      [all, "machine: expected a state machine"],
    ] as const) {
      const failure = await failureOf(startServer(options as never));
      expect(failure).toMatchObject({ message: expect.stringContaining(message) });
    }
  });

  test("are given once in the simple form, and commands may have types", async () => {
    const command = Schema.toStandardSchemaV1(Schema.Struct({ by: Schema.Int }));
    const members = { n1: `127.0.0.1:${await freePort()}` };
    const server = await startServer({
      id: "n1",
      cluster: "counters",
      members,
      create: true,
      dataDir: newFolder(),
      machine: {
        command,
        initial: 0,
        apply: (count: number, { by }) => ({ state: count + by, response: count + by }),
      },
    });
    closing.push(server.crash);
    await until(() => server.status().role === "leader");
    expect(await server.propose({ by: 5 })).toBe(5);
    expect(await failureOf(server.propose({ by: "6" } as never))).toMatchObject({
      reason: "malformed",
      message: expect.stringContaining("by: "),
    });
    expect(await server.propose({ by: 1 })).toBe(6);
    expect((await server.takeSnapshot()).lastIndex).toBeGreaterThan(0);
  });
});

test("a leader whose writes hang lets another lead, and participates when they end", async () => {
  const bootstrap = { ...alone, voters: three };
  const network = new LocalNetwork();
  const hung = new Map<string, Promise<void>>();
  const told: string[] = [];
  const note = (_: string, { event }: { event: string }): void => void told.push(event);
  const servers = await Promise.all(
    three.map((id) => {
      const storage = withStore(memoryStorage(bootstrap), (real) => ({
        async write(write) {
          await hung.get(id);
          return real.write(write);
        },
      }));
      return startServer({
        ...{ id, stateMachine: counter, storage },
        peers: new Map(three.map((it) => [it, "here"])),
        transport: network.transport(id),
        logger: { info: () => {}, warn: note, error: note },
      });
    }),
  );
  for (const server of servers) closing.push(server.crash);
  const leader = () => servers.find((it) => it.status().role === "leader");
  await until(() => leader() !== undefined);
  const old = leader() as (typeof servers)[0];
  expect(await old.propose("a")).toBe(1);
  const { promise, resolve } = Promise.withResolvers<void>();
  hung.set(old.id, promise);
  expect(await failureOf(old.propose("b"))).toMatchObject({ _tag: "OutcomeUnknown" });
  expect(await failureOf(old.read())).toBeInstanceOf(Stopped);
  expect(old.status().trouble).toContain("the disk has not finished a write");
  await until(() => leader() !== undefined && leader() !== old);
  hung.delete(old.id);
  resolve();
  await until(() => old.status().trouble === undefined && old.status().leaderId !== null);
  expect(await old.read()).toBeGreaterThan(0);
  expect(told).toEqual(expect.arrayContaining(["disk", "slow-disk"]));
});

test("a server whose leader contradicts committed entries keeps them, and says so", async () => {
  const place = newFolder();
  let receiver: Receiver | null = null;
  const sent: Message[] = [];
  const transport = withLink(new LocalNetwork().transport("n1"), () => ({
    start: (it) =>
      Effect.sync(() => {
        receiver = it;
      }),
    send: (message) => void sent.push(message),
  }));
  const bootstrap = { ...alone, voters: three };
  const options = { directory: place, cluster: "c", server: "n1", founding: bootstrap };
  const start = () =>
    startServer({
      ...{ id: "n1", peers: new Map(), stateMachine: counter, transport },
      storage: asLocal(sqliteStorage(options)),
      timing: { electionTimeout: 1e6 },
    });
  const server = await start();
  closing.push(server.crash);
  const append = (from: string, term: number, command: string) =>
    receiver?.receive({
      kind: "message",
      message: {
        ...{ kind: "append-entries-request", from, to: "n1", term, leaderCommit: 1 },
        ...{ prevLogIndex: 0, prevLogTerm: 0 },
        entries: [{ index: 1, term, payload: { kind: "command", command } }],
      } as Message,
    });
  append("n2", 1, "a");
  await until(() => server.stale() === 1);
  append("n3", 2, "b");
  await until(() => server.status().trouble !== undefined);
  const why = "n3, as leader of term 2, contradicts the log: entry 1 is committed";
  expect(server.status().trouble).toContain(why);
  expect(await failureOf(server.read())).toMatchObject({ message: expect.stringContaining(why) });
  const before = sent.length;
  append("n3", 3, "b");
  await new Promise((resolve) => setImmediate(resolve));
  expect(sent).toHaveLength(before);
  await server.crash();
  expect(await failureOf(start())).toMatchObject({ message: expect.stringContaining(why) });
});

test("a server keeps the log where a snapshot would be longer than any server could read", async () => {
  let isLong = true;
  const stateMachine: typeof counter = {
    ...counter,
    snapshotParts: function* (count) {
      for (let length = 0; isLong && length <= constants.MAX_STRING_LENGTH; length += 1 << 18) {
        yield " ".repeat(1 << 18);
      }
      yield String(count);
    },
  };
  const storage = memoryStorage(alone);
  // What comes of it is not kept: it has half a gigabyte.
  const drain = (chunks: Iterable<Uint8Array>): void => {
    for (const _ of chunks);
  };
  const draining = withStore(storage, (real) => ({
    saveSnapshot: async (snapshot, chunks, signal) =>
      isLong ? drain(chunks) : real.saveSnapshot(snapshot, chunks, signal),
  }));
  const server = await single(stateMachine, {}, draining);
  await server.propose("a");
  const refused = await failureOf(server.takeSnapshot());
  expect(refused).toMatchObject({ _tag: "Refused", reason: "too-large" });
  const message = `the snapshot is too large: the limit is ${constants.MAX_STRING_LENGTH} bytes`;
  expect(refused).toHaveProperty("message", message);
  expect(await server.propose("b")).toBe(2);
  expect(server.status().snapshotIndex).toBe(0);
  expect(server.counters()["snapshots_too_large"]).toBe(1);
  isLong = false;
  const { appliedIndex } = server.status();
  expect((await server.takeSnapshot()).lastIndex).toBeGreaterThanOrEqual(appliedIndex);
});
