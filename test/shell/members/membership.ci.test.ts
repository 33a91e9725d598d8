/** The membership calls, on servers that speak TCP and are never told a later address. */
import { readdirSync } from "node:fs";
import { describe, expect, it, vi } from "vitest";
import {
  backupServer,
  type EmbeddedServer,
  LocalNetwork,
  memoryStorage,
  OutcomeUnknown,
  restoreDirectory,
  startServer,
} from "../../../shell/index.ts";
import { readIdentityFile } from "../../../shell/storage/peer-registry.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { owned, sum } from "../api/servers.ts";
import { scriptedTransport } from "../parts.ts";

type Server = EmbeddedServer<number, number>;

const timing = { electionTimeout: 300 };
const freeAddress = async (): Promise<string> => `127.0.0.1:${await freePort()}`;
const until = (check: () => unknown) => vi.waitUntil(check, { timeout: 60_000, interval: 10 });
const refusal = (text: string) => ({ _tag: "Refused", message: expect.stringContaining(text) });

/** Founders are always started with the founders' first addresses, and others with their own. */
async function cluster(...founders: string[]) {
  const at: Record<string, string> = {};
  for (const id of new Set([...founders, "n2", "n3", "n4", "n5"])) at[id] = await freeAddress();
  const first = Object.fromEntries(founders.map((id) => [id, at[id]!]));
  const folders: Record<string, string> = {};
  const running: Record<string, Server> = {};
  const start = async (id: string): Promise<Server> => {
    const join = !founders.includes(id);
    const members = { ...(join ? {} : first), [id]: at[id]! };
    folders[id] ??= newFolder();
    const create = readdirSync(folders[id]).length === 0;
    const own = { id, members, join, dataDir: folders[id], snapshots: { trailing: 0 } };
    running[id] = await startServer({ ...own, create, cluster: "c", machine: sum, timing });
    owned(running[id]);
    return running[id];
  };
  const leader = async (): Promise<Server> => {
    const found = () => Object.values(running).find((it) => it.status().role === "leader");
    return (await until(found)) as Server;
  };
  const follower = async (): Promise<Server> => {
    const { id, status } = await leader();
    return running[status().configuration.voters.find((it) => it !== id)!]!;
  };
  const members = async (): Promise<string> => {
    const { voters, learners } = (await leader()).status().configuration;
    return `${voters} + ${learners}`;
  };
  const stored = (id: string) =>
    Object.fromEntries(
      readIdentityFile(folders[id]!)?.addresses?.map((it) => [it.id, it.address]) ?? [],
    );
  await Promise.all((await Promise.all(founders.map(start))).map((it) => it.ready()));
  return { at, running, start, leader, follower, members, stored };
}

describe("a replicated address", () => {
  it("lets servers that were added later elect a leader, after restarts on compacted logs", async () => {
    const { at, running, start, members } = await cluster("n1");
    await running["n1"]!.propose("5");
    await Promise.all([start("n2"), start("n3")]);
    await running["n1"]!.addMember("n2", at["n2"]!);
    await running["n1"]!.takeSnapshot();
    await running["n2"]!.addMember("n3", at["n3"]!);
    for (const it of Object.values(running)) await it.ready().then(() => it.takeSnapshot());
    await Promise.all(Object.values(running).map((it) => it.crash()));
    const [, n3] = await Promise.all([start("n2"), start("n3")]);
    await n3.ready();
    expect(n3.stale()).toBe(5);
    expect(await members()).toBe("n1,n2,n3 + ");
  });

  it("reaches a server that was down, and then gets a snapshot", async () => {
    const { at, running, start, stored } = await cluster("n1", "n2", "n3");
    await running["n3"]!.crash();
    await start("n4");
    await running["n1"]!.replaceMember("n2", "n4", at["n4"]!);
    for (const id of ["n1", "n4"]) await running[id]!.takeSnapshot();
    await (await start("n3")).ready();
    await until(() => stored("n3")["n4"] === at["n4"]);
  });

  it("follows a move, and a wrong one cuts nobody off", async () => {
    const { at, running, start, leader, stored } = await cluster("n1");
    await start("n2");
    await running["n1"]!.addMember("n2", at["n2"]!);
    at["n2"] = await freeAddress();
    await running["n2"]!.moveMember("n2", at["n2"]);
    expect(await (await leader()).propose("1")).toBe(1);
    expect(stored("n1")["n2"]).toBe(at["n2"]);
    await running["n2"]!.crash();
    await (await start("n2")).ready();
  });

  it("is not restored from a backup", async () => {
    const { at, running } = await cluster("n1");
    await running["n1"]!.addMember("n2", at["n2"]!, { learner: true });
    const [file, dataDir] = [`${newFolder()}/backup`, newFolder()];
    await backupServer(file, running["n1"]!, { cluster: "c", machine: sum });
    const options = { id: "n1", cluster: "d", members: { n1: at["n3"]! }, dataDir, machine: sum };
    await restoreDirectory(file, options);
    await owned(await startServer(options)).ready();
    expect(readIdentityFile(dataDir)?.addresses).toBeUndefined();
  });
});

describe("a membership call", () => {
  it("replaces the leader and removes the server that is called, and can be repeated", async () => {
    const { at, start, leader, follower, members } = await cluster("n1", "n2", "n3");
    const [old, other, n4] = [await leader(), await follower(), await start("n4")];
    for (const it of [old, old, other]) await it.replaceMember(old.id, "n4", at["n4"]!);
    await n4.addMember("n4", at["n4"]!);
    for (const it of [other, other, n4]) await it.removeMember(other.id);
    const [last] = ["n1", "n2", "n3"].filter((id) => id !== old.id && id !== other.id);
    expect(await members()).toBe(`${last},n4 + `);
    await expect(old.removeMember("n4")).rejects.toMatchObject(refusal("was removed"));
    const back = { voters: [last!, "n4"], learners: [old.id] };
    await expect((await leader()).changeMembers(back)).rejects.toThrow("addMember brings it back");
  });

  it("waits for a server that starts late, and outlasts its leader", async () => {
    const { at, running, start, leader, follower, members } = await cluster("n1", "n2", "n3");
    const caller = await follower();
    const added = caller.addMember("n4", at["n4"]!);
    await until(() => caller.status().configuration.learners.length > 0);
    const lost = Object.values(running).find((it) => it.id === caller.status().leaderId);
    await (lost === undefined || lost === caller ? undefined : lost.crash());
    await start("n4");
    await added;
    expect(await members()).toBe("n1,n2,n3,n4 + ");
    expect(await (await leader()).propose("2")).toBe(2);
  });

  it("goes on after an interruption, also at the address of the replaced server", async () => {
    const { at, running, start, members } = await cluster("n1", "n2", "n3");
    const n1 = running["n1"]!;
    await running["n3"]!.crash();
    at["n4"] = at["n3"]!;
    const abort = new AbortController();
    const first = n1.replaceMember("n3", "n4", at["n4"], { signal: abort.signal });
    await until(() => n1.status().configuration.learners.length > 0);
    abort.abort();
    await expect(first).rejects.toThrow(OutcomeUnknown);
    const second = n1.replaceMember("n3", "n4", at["n4"], { waitMs: 2000 });
    await expect(second).rejects.toThrow(/n4 was added as a learner, then: it has 0 of/);
    await start("n4");
    await running["n2"]!.replaceMember("n3", "n4", at["n4"]);
    expect(await members()).toBe("n1,n2,n4 + ");
  });

  it("does not undo another", async () => {
    const { at, running, start, leader, members } = await cluster("n1", "n2", "n3");
    await Promise.all([start("n4"), start("n5")]);
    const [n1, n2] = [running["n1"]!, running["n2"]!];
    await Promise.all([
      n1.addMember("n4", at["n4"]!),
      n2.addMember("n5", at["n5"]!, { learner: true }),
      n2.removeMember("n3"),
    ]);
    expect(await members()).toBe("n1,n2,n4 + n5");
    const waiting = n1.addMember("n6", await freeAddress()).catch((error: unknown) => error);
    await until(() => n1.status().configuration.learners.includes("n6"));
    await n2.removeMember("n6");
    expect(await waiting).toBeInstanceOf(OutcomeUnknown);
    await (await leader()).promoteMember("n5");
    expect(await members()).toBe("n1,n2,n4,n5 + ");
  });

  it("refuses bad input, and changes nothing", async () => {
    const { at, running, leader, follower, members, stored } = await cluster("n1", "n2", "n3");
    const [free, n1] = [at["n5"]!, running["n1"]!];
    await n1.addMember("n4", at["n4"]!, { learner: true });
    await n1.addMember("gone", free, { learner: true });
    await n1.removeMember("gone");
    const caller = await follower();
    const before = stored((await leader()).id);
    const addresses = [
      undefined,
      "",
      "host",
      "a:0",
      "a:70000",
      "a b:1",
      "a:1,b:1",
      "http://a:1",
      1,
    ];
    for (const address of addresses) {
      const call = caller.addMember("n5", address as string);
      await expect(call).rejects.toMatchObject(refusal("the address of n5: expected"));
    }
    const cases: [() => Promise<void>, string][] = [
      [() => caller.addMember("", free), "expected the name"],
      [() => caller.removeMember(undefined as never), "expected the name"],
      [() => caller.addMember("n5", free, { learner: 1 as never }), "learner: expected"],
      [() => caller.addMember("n5", free, { waitMs: Number.NaN }), "waitMs: expected"],
      [() => caller.addMember("n5", at["n2"]!.replace("127.0.0.1", "localhost")), "address of n2"],
      [() => caller.moveMember("n2", at["n4"]!), "is the address of n4"],
      [() => caller.addMember("gone~directory:2", free), "a name cannot contain"],
      [() => caller.addMember("n2", free), "n2 is a member already"],
      [() => caller.removeMember("n9"), "n9 is not a member"],
      [() => caller.moveMember("n9", free), "n9 is not a member"],
      [() => caller.promoteMember("n9"), "n9 is not a member"],
      [() => caller.replaceMember("n9", "n5", free), "n9 is not a member"],
      [() => caller.replaceMember("gone", "n5", free), "gone is not a member"],
      [() => caller.replaceMember("n2", "n2", free, { waitMs: 0 }), "n2 still runs at"],
      [() => caller.replaceMember("n2", "n3", at["n3"]!), "n3 is a voter already"],
      [() => caller.replaceMember("n4", "n5", free), "n4 is a learner"],
      [() => caller.changeMembers({ voters: ["n1"], learners: ["n5"] }), "n5 has no address"],
    ];
    for (const [call, text] of cases) await expect(call()).rejects.toMatchObject(refusal(text));
    expect(stored((await leader()).id)).toEqual(before);
    await running["n3"]!.crash();
    // A call to a leader that has just crashed would have an unknown outcome.
    await until(() => ["n1", "n2"].includes(n1.status().leaderId!));
    await expect(n1.removeMember("n2")).rejects.toMatchObject({ reason: "silent" });
    expect(await members()).toBe("n1,n2,n3 + n4");
  });

  it("adds nobody to a server on port 0, which nobody could dial", async () => {
    const alone = { id: "n1", cluster: "c", members: { n1: "127.0.0.1:0" }, machine: sum };
    await using n1 = await startServer({ ...alone, dataDir: newFolder() });
    const added = n1.addMember("n2", await freeAddress());
    await expect(added).rejects.toMatchObject(refusal("start n1 with a fixed port"));
    expect(n1.status().configuration.learners).toEqual([]);
  });

  it("works on a storage without a registry, and keeps the last voter", async () => {
    const network = new LocalNetwork();
    const start = async (id: string): Promise<Server> => {
      const storage = memoryStorage({
        voters: id === "n1" ? [id] : [],
        outgoingVoters: [],
        learners: [],
      });
      const parts = { storage, transport: network.transport(id), peers: new Map([["n1", "here"]]) };
      const server = await startServer({ id, stateMachine: sum, timing, ...parts });
      owned(server);
      return server;
    };
    const [n1, n2] = [await start("n1"), await start("n2")];
    await expect(n1.removeMember("n1")).rejects.toMatchObject(refusal("the only voter"));
    await n1.addMember("n2", "here");
    await n2.removeMember("n1");
    await n2.removeMember("n1");
    expect(await n2.propose("3")).toBe(3);
  });
});

it("`setPeers` keeps the members that it leaves out, and takes an object", async () => {
  const given: ReadonlyMap<string, string>[] = [];
  const { transport } = scriptedTransport("n1", { setPeers: (it) => void given.push(it) });
  const storage = memoryStorage({ voters: ["n1", "n2"], outgoingVoters: [], learners: [] });
  const peers = new Map(Object.entries({ n2: "b", stranger: "s" }));
  const server = await startServer({ id: "n1", stateMachine: sum, peers, storage, transport });
  owned(server);
  server.setPeers({ n4: "d" });
  for (const bad of [null, "a:1", { n2: 1 }, ["ab"]]) {
    expect(() => server.setPeers(bad as never)).toThrow(TypeError);
  }
  expect(given.map((it) => Object.fromEntries(it))).toEqual([
    { n2: "b", stranger: "s" },
    { n2: "b", n4: "d" },
  ]);
});
