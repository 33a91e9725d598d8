/** Clusters on data directories, whose options a test may change between two starts. */
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import * as shell from "../../../shell/index.ts";
import { freePort } from "../../tools/free-port.ts";
import { asLocal } from "../parts.ts";

export const PAGE = "shell/api/README.md";
export const IDS = ["n1", "n2", "n3"];

export interface Parts {
  /** The servers show each other no identity, so their cluster gets no id. */
  isWithoutId?: boolean;
  options?: Partial<shell.ServerOptions<never, never>>;
}

export type Server = shell.EmbeddedServer<unknown, unknown>;

/** Servers in `root`, of which n1 is by far the first to campaign. `parts` may change meanwhile. */
export async function siteOf(
  root: string,
  parts: Parts,
  machineOf: (id: string, folder: string) => unknown,
) {
  const members: Record<string, string> = {};
  for (const id of IDS) members[id] = `127.0.0.1:${await freePort()}`;
  const network = new shell.LocalNetwork();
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
    const founding = { voters, outgoingVoters: [], learners: [] };
    const directory = join(folderOf(id), "log");
    const storage = shell.sqliteStorage({ directory, cluster: "c", server: id, founding });
    const server = await shell.startServer({
      id,
      create: !existsSync(directory),
      stateMachine: machineOf(id, folderOf(id)),
      peers: new Map(Object.entries(members)),
      storage: parts.isWithoutId ? asLocal(storage) : storage,
      transport: parts.isWithoutId ? network.transport(id) : shell.tcpTransport(tcp),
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
