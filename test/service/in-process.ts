/** Servers of the service in this process, on real disks and ports. */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import * as Exit from "effect/Exit";
import * as Scope from "effect/Scope";
import { tokenHash } from "../../service/api/auth.ts";
import { makePromiseClient, type PromiseClient } from "../../service/client/index.ts";
import type { Address } from "../../service/machines/cluster.ts";
import { runService, type Service, type ServiceOptions } from "../../service/service.ts";
import { freePort } from "../tools/free-port.ts";

const cleanups: (() => Promise<void> | void)[] = [];

/** Stops every server and client, and deletes their folders: for `afterEach`. */
export async function cleanUp(): Promise<void> {
  for (const cleanup of cleanups.splice(0).reverse()) await cleanup();
}

/** Does this in `cleanUp`. */
export function onCleanUp(cleanup: () => Promise<void> | void): void {
  cleanups.push(cleanup);
}

/** A new folder, deleted by `cleanUp`. */
export function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), "quorate-service-"));
  cleanups.push(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Free ports for a server. */
export async function freeAddress(): Promise<Address> {
  const port = await freePort();
  return { peer: `127.0.0.1:${port + 1000}`, client: `http://127.0.0.1:${port}` };
}

/** Runs server `id`, one of `members`, until `cleanUp`. */
export async function run(...given: Parameters<typeof runStoppable>): Promise<Service> {
  return (await runStoppable(...given)).service;
}

/** Like `run`, but the server can be stopped before the test ends. */
export async function runStoppable(
  id: string,
  members: Readonly<Record<string, Address>>,
  options: Partial<ServiceOptions> = {},
): Promise<{ readonly service: Service; readonly stop: () => Promise<void> }> {
  const scope = await Effect.runPromise(Scope.make());
  const stop = (): Promise<void> => Effect.runPromise(Scope.close(scope, Exit.void));
  cleanups.push(stop);
  const listenAt = (url: string) => {
    const { hostname: host, port } = new URL(url);
    return { host, port: Number(port) };
  };
  const { peer, client } = members[id] as Address;
  const { dataDir = newFolder() } = options;
  const service = runService({
    id,
    cluster: "test",
    dataDir,
    members: new Map(Object.entries(members)),
    create: !existsSync(join(dataDir, "mark")),
    join: false,
    peerListen: listenAt(`tcp://${peer}`),
    peerTls: null,
    insecure: "loopback",
    leaseReads: false,
    journalDir: null,
    api: { listen: listenAt(client) },
    ...options,
  });
  return { service: await Effect.runPromise(Scope.provide(service, scope)), stop };
}

/** A client of these servers, until `cleanUp`. */
export function clientOf(services: readonly Service[], deadline: number): PromiseClient {
  const client = makePromiseClient({ endpoints: services.map(({ api }) => api.url), deadline });
  cleanups.push(() => client.close());
  return client;
}

/** Tokens that are their own names. */
export const tokens = [
  { sha256: tokenHash("admin"), role: "admin" },
  { sha256: tokenHash("read"), role: "read" },
] as const;

/** Three servers with the tokens `admin` and `read`. They are patient on a busy machine. */
export async function cluster(): Promise<readonly Service[]> {
  const members = { n1: await freeAddress(), n2: await freeAddress(), n3: await freeAddress() };
  const timing = { electionTimeout: 1500 };
  return await Promise.all(
    Object.entries(members).map(([id, { client }]) => {
      const { hostname, port } = new URL(client);
      const listen = { host: hostname, port: Number(port) };
      return run(id, members, { timing, api: { listen, tokens } });
    }),
  );
}

/** The leader, and then the others, once all know it. */
export async function inOrder(
  services: readonly Service[],
): Promise<readonly [Service, Service, Service]> {
  for (;;) {
    const all = await Promise.all(services.map((it) => Effect.runPromise(it.server.status)));
    const leader = services.find(({ server }) => server.id === all[0]?.leaderId);
    if (leader !== undefined && all.every(({ leaderId }) => leaderId === leader.server.id)) {
      const others = services.filter((it) => it !== leader);
      return [leader, ...others] as unknown as [Service, Service, Service];
    }
    await new Promise((resolve) => setTimeout(resolve, 5));
  }
}
