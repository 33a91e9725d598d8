/** Options of `startServer` that have no effect get a warning. */

import { once } from "node:events";
import { expect, it } from "vitest";
import { LocalNetwork, type LogFields, memoryStorage, startServer } from "../../../shell/index.ts";
import { newFolder } from "../../tools/folders.ts";
import { sum } from "./servers.ts";

const simple = () => {
  return {
    id: "n1",
    cluster: "c",
    members: { n1: "127.0.0.1:0" },
    dataDir: newFolder(),
    machine: sum,
  };
};
const general = () => ({
  ...{ id: "n1", stateMachine: sum, peers: new Map<string, string>() },
  storage: memoryStorage({ voters: ["n1"], outgoingVoters: [], learners: [] }),
  transport: new LocalNetwork().transport("n1"),
});

it.each<[() => object, object, readonly string[]]>([
  [simple, { TLS: {}, peers: [] }, ["TLS", "peers"]],
  [
    simple,
    { timing: { electionTimout: 9 }, snapshots: { evry: 1 } },
    ["timing.electionTimout", "snapshots.evry"],
  ],
  [general, { dataDir: "data", other: undefined }, ["dataDir"]],
  [simple, { join: false, kernel: { leaseReads: true }, timing: { electionTimeout: 500 } }, []],
  [general, { maxRequests: 5, snapshots: { every: 9 }, onApplied: () => {} }, []],
])("%# a server starts, and warns of its unknown options only", async (form, given, expected) => {
  const warned: unknown[] = [];
  const warn = (_: string, { event, option }: LogFields) =>
    event === "unknown-option" && warned.push(option);
  const logger = { info: () => {}, warn, error: () => {} };
  const server = await startServer({ ...form(), ...given, logger } as never);
  await server.crash();
  expect(warned).toEqual(expected);
});

it("without a logger it is a warning of the process", async () => {
  const warned = once(process, "warning");
  await using _server = await startServer({ ...general(), ...{ loger: console } });
  expect(`${await warned}`).toContain("n1 ignores the unknown option loger: it knows id,");
});

it("options that an instance inherits have their effect", async () => {
  const seen: number[] = [];
  class Options {
    get stateMachine() {
      return sum;
    }
    onApplied(total: number) {
      seen.push(total);
    }
  }
  const { stateMachine: _, ...own } = general();
  await using server = await startServer(Object.assign(new Options(), own));
  await server.ready();
  await server.propose("2");
  await server.read();
  expect(seen).toContain(2);
});
