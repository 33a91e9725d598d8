import { join } from "node:path";
import { setImmediate } from "node:timers/promises";
import { queryObjects } from "node:v8";
import * as Effect from "effect/Effect";
import * as Schema from "effect/Schema";
import { expect, it, onTestFinished, vi } from "vitest";
import {
  backupDirectory,
  type EmbeddedServer,
  LocalNetwork,
  MachineFailed,
  memoryStorage,
  NotLeader,
  OutcomeUnknown,
  Refused,
  restoreDirectory,
  Stopped,
  sqliteMachine,
  startServer,
} from "../../../shell/index.ts";
import type { StateMachine } from "../../../state-machine/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { owned, sum } from "../api/servers.ts";
import { withLink } from "../parts.ts";
import type { Asked } from "../scripts.ts";
import { changedRequest } from "../scripts.ts";

const IDS = ["n1", "n2", "n3"];
const lost = Effect.fail(new OutcomeUnknown({ message: "the answer was lost" }));

/** Three servers. `hooks` change their requests. */
async function cluster<R>(machine: () => StateMachine<number, R>) {
  const network = new LocalNetwork();
  const hooks = { ask: (asked: Asked): Asked => asked };
  const voters = { voters: IDS, outgoingVoters: [], learners: [] };
  const storages = new Map(IDS.map((id) => [id, memoryStorage(voters)]));
  const transport = (id: string) =>
    withLink(network.transport(id), (real) => ({
      ask: (to, it) => changedRequest(real.ask(to, it), hooks.ask),
    }));
  const start = async (id: string): Promise<EmbeddedServer<number, R>> =>
    owned(
      await startServer({
        id,
        stateMachine: machine(),
        peers: new Map(IDS.map((it) => [it, "here"])),
        storage: storages.get(id)!,
        transport: transport(id),
        timing: { electionTimeout: 300 },
        snapshots: { trailing: 0 },
        kernel: { maxCommandChars: 200_000 },
      }),
    );
  const all = await Promise.all(IDS.map(start));
  await Promise.all(all.map((it) => it.ready()));
  const leader = all.find((it) => it.status().role === "leader")!;
  const [follower, third] = all.filter((it) => it !== leader) as [typeof leader, typeof leader];
  return { network, hooks, leader, follower, third, start };
}

/** Moves the clock past the deadline of the calls that have begun. */
function exhaustPatience(): void {
  const now = performance.now.bind(performance);
  const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + 15_000);
  onTestFinished(() => clock.mockRestore());
}

it("thousands of calls at any server count once through the crash of the leader", async () => {
  const { leader, follower, third } = await cluster(() => sum);
  const events = third.subscribe();
  const calls = Array.from({ length: 3000 }, (_, at) =>
    (at % 2 ? follower : third).session().propose("1"),
  );
  await Promise.race(calls);
  await leader.crash();
  const totals = await Promise.all(calls);
  expect(totals.toSorted((a, b) => a - b)).toEqual(calls.map((_, at) => at + 1));
  await follower.session().propose("0.5");
  const commands: string[] = [];
  for await (const event of events) {
    if (event.kind === "applied") commands.push(event.command);
    if (commands.at(-1) === "0.5") break;
  }
  expect(commands).toEqual([...calls.map(() => "1"), "0.5"]);
  expect(await third.read()).toBe(3000.5);
});

it("a command whose answer is lost runs once, also if it throws", async () => {
  const runs: string[] = [];
  const { hooks, follower } = await cluster(() => ({
    ...sum,
    isImmutable: true,
    apply: (total, command, index) => {
      runs.push(command);
      return sum.apply(total, command, index);
    },
  }));
  // Each request arrives twice, and only the second is answered.
  hooks.ask = (asked) => Effect.andThen(asked, asked);
  expect(await follower.session().propose("2")).toBe(2);
  await expect(follower.session().propose("x")).rejects.toThrow(MachineFailed);
  expect(await follower.read()).toBe(2);
  expect(runs.filter((it) => it === "x")).toEqual(["x"]);
});

it("after a lost answer, a response that changes in place shows only its own command", async () => {
  const { hooks, follower } = await cluster(() => {
    const account = { total: 0 };
    const apply = (total: number) => {
      account.total = total + 1;
      return { state: account.total, response: account };
    };
    return { ...sum, apply };
  });
  hooks.ask = (asked) => Effect.andThen(asked, lost);
  const calls = Array.from({ length: 20 }, () => follower.session().propose("1"));
  const totals = (await Promise.all(calls)).map((it) => it.total);
  expect(totals.toSorted((a, b) => a - b)).toEqual(calls.map((_, at) => at + 1));
});

it("no server keeps the response to a call that has ended", async () => {
  class Receipt {}
  const { leader, follower, third } = await cluster(() => ({
    ...sum,
    apply: (state, command) => ({ state, response: command === "pay" ? new Receipt() : null }),
  }));
  const pay = async (at: number): Promise<void> =>
    void (await (at % 2 ? leader : follower).session().propose("pay"));
  await Promise.all(Array.from({ length: 100 }, (_, at) => pay(at)));
  await leader.session().propose("other");
  await Promise.all([follower.read(), third.read()]);
  expect(queryObjects(Receipt, { format: "count" })).toBe(0);
});

it("a snapshot keeps the sessions, and the loss of a response is admitted", async () => {
  const { network, hooks, leader, follower, third, start } = await cluster(() => sum);
  await follower.session().propose("0");
  hooks.ask = (asked) => {
    hooks.ask = (it) => it;
    const forget = async (): Promise<void> => {
      await leader.propose("0");
      await third.read();
      for (const server of [leader, third]) await server.takeSnapshot();
      for (const server of [leader, third]) await server.crash();
      const again = await Promise.all([leader, third].map(({ id }) => start(id)));
      await Promise.all(again.map((it) => it.ready()));
      network.reconnect(follower.id);
    };
    const cut = Effect.sync(() => network.isolate(follower.id));
    return Effect.all([asked, cut], { concurrency: 2 }).pipe(
      Effect.ignore,
      Effect.andThen(
        Effect.promise(() => vi.waitUntil(async () => (await leader.read()) === 5, 60_000)),
      ),
      Effect.andThen(Effect.promise(forget)),
      Effect.andThen(lost),
      Effect.uninterruptible,
    );
  };
  const error = await follower
    .session()
    .propose("5")
    .catch((it: unknown) => it);
  expect(error).toBeInstanceOf(OutcomeUnknown);
  expect(String(error)).toContain("has run once");
  expect(await follower.read()).toBe(5);
});

it("a response that no peer can be sent comes from the server's own machine", async () => {
  class Money {
    cents = 7;
  }
  const responses: Record<string, unknown> = { money: new Money(), function: Number };
  const { follower } = await cluster(() => ({
    ...sum,
    apply: (state, command) => ({ state, response: responses[command] }),
  }));
  expect(await follower.session().propose("money")).toBeInstanceOf(Money);
  expect(await follower.session().propose("function")).toBe(Number);
  expect(await follower.session().propose("nothing")).toBeUndefined();
});

it("a leader looks at only a part of a response, and survives what it cannot read", async () => {
  const { proxy, revoke } = Proxy.revocable({}, {});
  revoke();
  let shared = {};
  for (let depth = 0; depth < 30; depth++) shared = { left: shared, right: shared };
  const responses = [{ proxy }, shared, Array.from({ length: 100_000 }, Number), ["0".repeat(1e7)]];
  const { follower } = await cluster(() => ({
    ...sum,
    isImmutable: true,
    apply: (state, command) => ({ state, response: responses[Number(command)] }),
  }));
  for (const [at, response] of responses.entries()) {
    expect((await follower.session().propose(String(at))) === response).toBe(true);
  }
});

it("bad commands are refused at once, and the header does not count for the limit", async () => {
  const check = (command: string) => (command === "bad" ? "it is bad" : null);
  const { leader, follower } = await cluster(() => ({ ...sum, check }));
  const forged = "quorate-identity/1 session 1 1 0:1";
  for (const { propose } of [leader.session(), follower.session()]) {
    for (const bad of ["bad", "\ud800", 1n as never, forged, "0".repeat(200_001)]) {
      await expect(propose(bad)).rejects.toThrow(Refused);
    }
    expect(await propose("0".repeat(200_000))).toBe(0);
  }
  await expect(leader.propose(forged)).rejects.toThrow(Refused);
});

it("only a call without an attempt in doubt says that nothing happened", async () => {
  const { network, hooks, follower } = await cluster(() => sum);
  hooks.ask = () => {
    hooks.ask = (it) => it;
    network.isolate(follower.id);
    return lost;
  };
  const session = follower.session();
  const outcomes = () => Promise.allSettled([session.propose("1"), session.propose("2")]);
  const reasons = async (all: ReturnType<typeof outcomes>) =>
    (await all).map((it) => it.status === "rejected" && it.reason.constructor);
  // In two turns, or both would be in the request that is lost.
  const first = Promise.allSettled([
    session.propose("1"),
    setImmediate().then(() => session.propose("2")),
  ]);
  await vi.waitUntil(() => follower.status().leaderId === null, 300_000);
  exhaustPatience();
  expect(await reasons(first)).toEqual([OutcomeUnknown, NotLeader]);
  const second = outcomes();
  await follower.crash();
  expect(await reasons(second)).toEqual([Stopped, Stopped]);
});

it("a refusal after a lost answer leaves the outcome unknown", async () => {
  const { hooks, follower } = await cluster(() => sum);
  hooks.ask = () => {
    // So answers a leader that does not serve the call.
    hooks.ask = () => Effect.succeed({ code: "malformed" });
    return lost;
  };
  await expect(follower.session().propose("1")).rejects.toThrow(OutcomeUnknown);
  await expect(follower.session().propose("1")).rejects.toThrow(/does not answer the call/);
});

it("typed commands reach a database, beside plain ones, and a backup has them", async () => {
  const machine = (folder: string) =>
    sqliteMachine({
      file: join(folder, "state.sqlite"),
      schema: "CREATE TABLE deposits (cents INTEGER)",
      command: Schema.toStandardSchemaV1(Schema.Struct({ cents: Schema.Number })),
      apply: (db, { cents }): number => {
        db.prepare("INSERT INTO deposits VALUES (?)").run(cents);
        return Number(db.prepare("SELECT sum(cents) AS total FROM deposits").get()?.["total"]);
      },
    });
  const members = { n1: `127.0.0.1:${await freePort()}` };
  const place = (cluster: string, folder: string) => ({
    id: "n1",
    cluster,
    members,
    dataDir: join(folder, "data"),
    machine: machine(folder),
  });
  const [folder, other] = [newFolder(), newFolder()];
  for (const before of [0, 3]) {
    await using server = await startServer({ ...place("old", folder), create: before === 0 });
    const total: number = await server.session().propose({ cents: 1 });
    expect(total).toBe(before + 1);
    await server.takeSnapshot();
    await server.propose({ cents: 1 });
    await server.session().propose({ cents: 1 }, { signal: new AbortController().signal });
    // @ts-expect-error: the command keeps its type.
    await expect(server.session().propose({ cents: "1" })).rejects.toThrow(Refused);
  }
  const file = join(other, "backup");
  await backupDirectory(file, { ...place("old", folder), scratch: machine(newFolder()) });
  await restoreDirectory(file, place("new", other));
  await using restored = await startServer(place("new", other));
  expect(await restored.session().propose({ cents: 1 })).toBe(7);
});
