/** Clusters on the storages and transports that users combine, among them two of their own. */
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import * as Effect from "effect/Effect";
import * as Layer from "effect/Layer";
import type { Configuration } from "../../../kernel/index.ts";
import * as shell from "../../../shell/index.ts";
import { read } from "../../tools/all-pages.ts";
import { IN_PACKAGE, inFolder } from "../../tools/folders.ts";
import { freePort } from "../../tools/free-port.ts";
import { blocksOf } from "../../tools/pages.ts";

export const PAGE = "shell/embed/README.md";
export const IDS = ["n1", "n2", "n3"];

type Open = (file: string, create?: Configuration) => shell.StoragePlace["open"];

/** The storage that the manual prints. */
export const openOwnStorage: Open = await inFolder(async (folder) => {
  const { text } = blocksOf(read(PAGE)!).find((it) => it.text.includes("const openOwnStorage"))!;
  writeFileSync(join(folder, "own-storage.ts"), text);
  return (await import(join(folder, "own-storage.ts"))).openOwnStorage;
}, IN_PACKAGE);

/** `service` with methods that need their `this`, like those of a class. */
function asInstance<T extends object>(service: T): T {
  const methodOf = (member: (...given: unknown[]) => unknown) =>
    function (this: unknown, ...given: unknown[]) {
      if (this !== instance) throw new TypeError("a method is called without its object");
      return member(...given);
    };
  const members = Object.entries(service).map(([name, it]) => [
    name,
    typeof it === "function" ? methodOf(it) : it,
  ]);
  const instance: T = Object.create(Object.fromEntries(members));
  return instance;
}

/** Transports that carry JSON within this process. They have only the required members. */
function ownNetwork(parts: Parts) {
  const receivers = new Map<string, shell.Receiver>();
  function deliver<A>(to: string, value: A, take: (receiver: shell.Receiver, value: A) => void) {
    const text = JSON.stringify(value);
    setImmediate(() => receivers.has(to) && take(receivers.get(to)!, JSON.parse(text)));
  }
  const unreachable = Effect.fail(new shell.TransportError({ message: "unreachable" }));
  return (id: string) =>
    Layer.succeed(
      shell.Transport,
      asInstance<shell.Transport["Service"]>({
        start: (receiver) =>
          Effect.acquireRelease(
            Effect.sync(() => void receivers.set(id, receiver)),
            () => Effect.sync(() => receivers.delete(id)),
          ),
        setPeers() {},
        send: (sent) =>
          deliver(sent.to, sent, (it, message) => it.receive({ kind: "message", message })),
        sendSnapshot: (message, data) =>
          Effect.suspend(
            () => receivers.get(message.to)?.receiveSnapshot(message, data) ?? unreachable,
          ),
        ...(parts.transport === "own" && {
          report(to, whole) {
            const older = { ...whole, release: "0.8.0" };
            const sent = parts.olderMember === id ? older : whole;
            deliver(to, sent, (it, report) => it.reported?.(id, report));
          },
        }),
      }),
    );
}

export interface Parts {
  storage?: "directory" | "own" | "without identity";
  transport?: "tcp" | "own" | "without report";
  /** Over the own transport, this member names a release that is too old. */
  olderMember?: string;
  options?: Partial<shell.ServerOptions<never, never>>;
}

export type Server = shell.EmbeddedServer<unknown, unknown>;

function storageOf({ storage }: Parts, id: string, folder: string, founding: Configuration) {
  if (storage === "own")
    return Layer.effect(
      shell.Storage,
      Effect.map(openOwnStorage(join(folder, "raft.db"), founding), asInstance),
    );
  const options = { directory: join(folder, "log"), cluster: "c", server: id, founding };
  if (storage !== "without identity") return shell.sqliteStorage(options);
  const withoutIdentity = Effect.map(shell.openStorage(options), (opened) => {
    const { peerRegistry, ...rest } = opened;
    const { identity: _, ...registry } = peerRegistry!;
    return { ...rest, peerRegistry: registry };
  });
  return Layer.effect(shell.Storage, withoutIdentity);
}

/** Servers in `root`, of which n1 is by far the first to campaign. `parts` may change meanwhile. */
export async function siteOf(
  root: string,
  parts: Parts,
  machineOf: (id: string, folder: string) => unknown,
) {
  const members: Record<string, string> = {};
  for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
  const network = ownNetwork(parts);
  const running = new Map<string, Server>();
  const logged: (shell.LogFields & { level: string; text: string })[] = [];
  const note = (level: string) => (text: string, fields: shell.LogFields) =>
    logged.push({ ...fields, level, text });
  const logger = { info: note("info"), warn: note("warn"), error: note("error") };
  const folderOf = (id: string) => join(root, id);

  async function start(id: string, voters = IDS) {
    mkdirSync(folderOf(id), { recursive: true });
    const listen = shell.parseAddress(members[id]!)!;
    const tcp = { id, cluster: "c", listen, tls: null, insecure: "loopback" } as const;
    const server = await shell.startServer({
      id,
      stateMachine: machineOf(id, folderOf(id)),
      peers: new Map(Object.entries(members)),
      storage: storageOf(parts, id, folderOf(id), { voters, outgoingVoters: [], learners: [] }),
      transport: (parts.transport ?? "tcp") === "tcp" ? shell.tcpTransport(tcp) : network(id),
      timing: { electionTimeout: id === "n1" ? 300 : 4000, heartbeatInterval: 30 },
      kernel: { checkQuorum: false },
      logger,
      ...parts.options,
    } as shell.StartOptions<unknown, unknown>);
    running.set(id, server);
    return server;
  }

  async function crash(ids = [...running.keys()]) {
    await Promise.all(ids.map((id) => running.get(id)?.crash()));
    for (const id of ids) running.delete(id);
  }

  return {
    members,
    running,
    logged,
    start,
    crash,
    wipe: (id: string) => rmSync(folderOf(id), { recursive: true }),
    /** Crashes all servers, starts `ids`, and returns their leader once all of them are ready. */
    async restart(ids: readonly string[]) {
      await crash();
      const servers = await Promise.all(ids.map((id) => start(id)));
      await Promise.all(servers.map((it) => it.ready()));
      return running.get(servers[0]!.status().leaderId!)!;
    },
    [Symbol.asyncDispose]: () => crash(),
  };
}

export type Site = Awaited<ReturnType<typeof siteOf>>;
