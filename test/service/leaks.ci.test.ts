/**
 * Other users cannot read the files of a server, and the network cannot read tokens or commands.
 * `0.0.0.0` stands for an address beyond loopback: it leads only to the listeners of these tests.
 */
import { once } from "node:events";
import { chmodSync, readdirSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import { afterEach, expect, it, vi } from "vitest";
import { writeUserFile } from "../../cli/common/user-files.ts";
import { makePromiseClient } from "../../service/client/index.ts";
import { quorate } from "../cli/run.ts";
import { until } from "../tools/until.ts";
import {
  cleanUp,
  clientOf,
  freeAddress,
  newFolder,
  onCleanUp,
  run,
  runStoppable,
  tokens,
} from "./in-process.ts";

afterEach(async () => {
  vi.unstubAllEnvs();
  await cleanUp();
});

const beyondLoopback = (address: string): string => address.replace("127.0.0.1", "0.0.0.0");

/** Counts its connections, and answers each request with this problem. */
async function listener(problem: object = {}) {
  const seen = { connections: 0 };
  const server = createServer((_, response) =>
    response.writeHead(503, { "content-type": "application/json" }).end(JSON.stringify(problem)),
  ).on("connection", () => seen.connections++);
  await once(server.listen(0, "127.0.0.1"), "listening");
  onCleanUp(() => void server.close().closeAllConnections());
  return { seen, address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

it("only their owner can read the data, the journals, a backup and a trace", async () => {
  const before = process.umask(0o022);
  onCleanUp(() => void process.umask(before));
  const [folder, members] = [newFolder(), { n1: await freeAddress() }];
  const options = { dataDir: join(folder, "a/data"), journalDir: join(folder, "b/journal") };
  const open = (): string[] =>
    readdirSync(folder, { recursive: true, encoding: "utf8" }).filter(
      (it) => (statSync(join(folder, it)).mode & 0o077) !== 0,
    );
  const { service, stop } = await runStoppable("n1", members, options);
  const client = clientOf([service], 60_000);
  await client.put("password", "swordfish");
  await client.snapshot();
  const backup = await quorate(["backup", join(folder, "backup"), "--endpoints", service.api.url]);
  expect(backup.code).toBe(0);
  writeFileSync(join(folder, "old.trace"), "");
  for (const name of ["old.trace", "new.trace"]) writeUserFile(join(folder, name), "swordfish");
  expect(open()).toEqual([]);

  await stop();
  chmodSync(join(options.journalDir, readdirSync(options.journalDir)[0]!), 0o644);
  await run("n1", members, options);
  expect(open()).toEqual([]);
});

it("tokens travel in plain beyond loopback only if both ends say that a proxy encrypts", async () => {
  const own = await freeAddress();
  const url = beyondLoopback(own.client);
  const members = { n1: { ...own, client: url } };
  const api = { listen: { host: "0.0.0.0", port: Number(new URL(url).port) }, tokens };
  await expect(run("n1", members, { api })).rejects.toThrow("give tls, or proxyEncrypts");
  await run("n1", members, { api: { ...api, proxyEncrypts: true } });

  const options = { endpoints: [url], token: "admin", deadline: 60_000 };
  expect(() => makePromiseClient(options)).toThrow("use https, or proxyEncrypts");
  const client = makePromiseClient({ ...options, proxyEncrypts: true });
  onCleanUp(() => client.close());
  await client.put("a", "1");

  vi.stubEnv("QUORATE_TOKEN", "admin");
  const get = ["get", "a", "--endpoints", url];
  expect(await quorate(get)).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("--proxy-encrypts"),
  });
  expect(await quorate([...get, "--proxy-encrypts"])).toMatchObject({ code: 0, stdout: "1\n" });
  // It leaves out the member's own URL, and still reports.
  expect(await quorate(["status", "--endpoints", own.client])).toMatchObject({ code: 0 });
  vi.stubEnv("QUORATE_PROXY_ENCRYPTS", "true");
  expect(await quorate(get)).toMatchObject({ code: 0 });
});

it("a server without tokens and TLS beyond loopback takes none later", async () => {
  const api = { listen: { host: "0.0.0.0", port: 0 }, allowOpen: true };
  const service = await run("n1", { n1: await freeAddress() }, { api });
  expect(() => service.replaceTokens(tokens)).toThrow("could read the tokens");
});

it.each([
  [{ token: "admin" }, false],
  [{ token: "admin", proxyEncrypts: true }, true],
  [{}, true],
])("a client with %j follows a leader to plain HTTP beyond loopback: %s", async (how, follows) => {
  const leader = await listener();
  const url = `http://${beyondLoopback(leader.address)}`;
  const follower = await listener({ code: "not-leader", detail: "", leader: { id: "n2", url } });
  const endpoints = [`http://${follower.address}`];
  const client = makePromiseClient({ endpoints, retry: false, deadline: 60_000, ...how });
  onCleanUp(() => client.close());
  await expect(client.get("a")).rejects.toBeDefined();
  expect(leader.seen.connections > 0).toBe(follows);
});

it("the client refuses a token that no header can hold, without quoting it", () => {
  const make = () => makePromiseClient({ endpoints: ["http://127.0.0.1:1"], token: "Zq7K\n" });
  expect(make).toThrow(/^token: expected one line, of characters that an HTTP header can hold$/);
});

it("a server without TLS does not dial beyond loopback, and says so", async () => {
  const { seen, address } = await listener();
  const n2 = { ...(await freeAddress()), peer: beyondLoopback(address) };
  const lines: string[] = [];
  const say = (line: string) => lines.push(line);
  const logger = { info: say, warn: say, error: say };
  await run("n1", { n1: await freeAddress(), n2 }, { logger });
  await until(() => seen.connections > 0 || /without TLS a server dials only/.test(lines.join()));
  expect(seen.connections).toBe(0);
});

it("a server without TLS refuses a member beyond loopback, and takes it on loopback", async () => {
  const service = await run("n1", { n1: await freeAddress() });
  const client = clientOf([service], 60_000);
  // Only a member that is in the address book can move.
  await until(() => Effect.runSync(service.server.stale).addresses.has("n1"));
  const { seen, address } = await listener();
  const member = { id: "n2", peer: beyondLoopback(address), client: `http://${address}` };
  const refusal = { code: "malformed", message: expect.stringContaining("dials only 127.0.0.1") };
  await expect(client.members.add(member)).rejects.toMatchObject(refusal);
  await expect(client.members.replace("n1", member)).rejects.toMatchObject(refusal);
  await expect(client.members.add({ ...member, id: "n1" })).rejects.toMatchObject(refusal);
  expect([(await client.members.list()).learners, seen.connections]).toEqual([[], 0]);
  await client.members.add({ ...member, peer: address });
  expect((await client.members.list()).learners).toEqual(["n2"]);
});
