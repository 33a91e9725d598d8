/** Embedded servers over TCP: their addresses and limits, and a leader that stops. */

import { expect, it } from "vitest";
import { startServer } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { owned, sum } from "../api/servers.ts";

const address = async (): Promise<string> => `127.0.0.1:${await freePort()}`;

it("no forwarded proposal fails or counts twice while the leader stops", async () => {
  const members = { n1: await address(), n2: await address(), n3: await address() };
  const timing = { electionTimeout: 1500 };
  const common = { cluster: "c", members, machine: sum, forwardProposals: true, timing };
  const servers = await Promise.all(
    Object.keys(members).map((id) =>
      startServer({ ...common, id, dataDir: newFolder(), create: true }).then(owned),
    ),
  );
  await Promise.all(servers.map((it) => it.ready()));
  const leader = servers.find((it) => it.status().role === "leader");
  const others = servers.filter((it) => it !== leader);
  const totals: number[] = [];
  let [isStopping, isStopped] = [false, false];
  const write = async (server: (typeof servers)[number]): Promise<void> => {
    while (!isStopped) {
      totals.push(await server.propose("1"));
      if (totals.length < 32 || isStopping) continue;
      isStopping = true;
      void leader?.stop().then(() => (isStopped = true));
    }
  };
  await Promise.all([...others, ...others, ...others, ...others].map(write));
  expect(totals.toSorted((a, b) => a - b)).toEqual(totals.map((_, at) => at + 1));
  expect(await others[0]?.read()).toBe(totals.length);
});

it("a server listens apart from its advertised address, within its limits", async () => {
  const [advertised, listen, second] = [await address(), await address(), await address()];
  const common = { cluster: "c", machine: sum, limits: { maxFrameBytes: 1 << 16 } };
  const first = { id: "n1", members: { n1: advertised }, listen, dataDir: newFolder() };
  const leader = owned(await startServer({ ...common, ...first, create: true }));
  // As if a proxy led from the advertised address to the other.
  const members = { n1: listen, n2: second };
  const joiner = { id: "n2", members, join: true, dataDir: newFolder() };
  const learner = owned(await startServer({ ...common, ...joiner }));
  await leader.ready();
  leader.setPeers(new Map([["n2", second]]));
  await leader.changeMembers({ voters: ["n1"], learners: ["n2"] });
  await leader.propose("3");
  await learner.ready();
  expect(await learner.read()).toBe(3);
  await expect(leader.propose("0".repeat(1 << 16))).rejects.toThrow(/too large/);
});

it.each([
  [{ listen: "nowhere" }, /listen: expected host:port/],
  [{ listen: "0.0.0.0:0" }, /not a loopback address/],
  [{ limits: { maxFrameBytes: 0 } }, /limits.maxFrameBytes/],
])("the options %o are refused", async (bad, error) => {
  const good = { id: "n1", cluster: "c", members: { n1: "127.0.0.1:0" }, machine: sum };
  await expect(startServer({ ...good, dataDir: newFolder(), ...bad })).rejects.toThrow(error);
});
